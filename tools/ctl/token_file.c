/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/token_file.h"

#include <errno.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int ctl_new_token(struct ctl *c, const char *path, admin_token_text *make,
                  struct proto_hash *secret)
{
    struct certs_error why;
    char dir[CERTS_PATH_MAX], text[PROTO_OPERATOR_TEXT_LEN + 2];
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    int n = slash ? (int)(slash - path) + 1 : 0;
    if (snprintf(dir, sizeof dir, "%.*s.", n, path) >= (int)sizeof dir)
        return ctl_fail(c, CTL_USAGE, "usage", "--out: the path is too long");
    admin_make_token(make, text, secret);
    text[PROTO_OPERATOR_TEXT_LEN] = '\n';
    text[PROTO_OPERATOR_TEXT_LEN + 1] = '\0';
    int rv = certs_store_write(dir, name, text, 0600, false, &why);
    explicit_bzero(text, sizeof text);
    if (rv == -EEXIST) /* These commands have no --force. */
        return ctl_fail(c, CTL_USAGE, "files", "%s exists: --out needs a new file", path);
    return rv ? ctl_fail(c, CTL_USAGE, "files", "%s", why.text) : CTL_OK;
}

static int name_draft(struct ctl *c, struct token_file *file)
{
    char real[PATH_MAX];
    const char *path = c->conf.token_file;
    if (path == NULL)
        return ctl_fail(c, CTL_USAGE, "config", "%s: [operator] token_file is missing: give --out",
                        c->conf.path);
    if (realpath(path, real) != NULL)
        path = real;
    if (strlen(path) >= DISK_DIR_MAX)
        return ctl_fail(c, CTL_USAGE, "config", "the token file's path is too long: give --out");
    file->configured = disk_format("%s", path);
    file->written = disk_format("%s.pending", path);
    if (access(file->written.text, F_OK) == 0)
        return ctl_fail(c, CTL_USAGE, "files",
                        "%s is left from an unfinished run. If 'holdfastctl whoami --token-file' "
                        "accepts it, move it over the token file. Delete it only if the answer "
                        "is UNAUTHENTICATED",
                        file->written.text);
    return CTL_OK;
}

int token_file_begin(struct ctl *c, const struct args *a, struct token_file *file,
                     struct proto_hash *secret)
{
    const char *path = args_text(a, "out");
    *file = (struct token_file){0};
    if (path != NULL) {
        file->written = disk_format("%s", path);
        return ctl_new_token(c, path, proto_operator_make, secret);
    }
    const int rv = name_draft(c, file);
    if (rv != CTL_OK)
        return rv;
    return ctl_new_token(c, file->written.text, proto_operator_make, secret);
}

/* The file is rewritten and not renamed, so that it keeps its owner and its mode. */
static int install(struct ctl *c, const struct token_file *file)
{
    struct disk_path for_dir = file->configured, for_name = file->configured;
    const char *dir = dirname(for_dir.text), *name = basename(for_name.text);
    char text[PROTO_OPERATOR_TEXT_LEN + 8];
    struct certs_error why;
    int rv;
    if (certs_store_read(dir, disk_format("%s.pending", name).text, text, sizeof text, &why) == 0)
        rv = disk_write(c, dir, name, text, 0600);
    else
        rv = ctl_fail(c, CTL_USAGE, "files", "%s", why.text);
    explicit_bzero(text, sizeof text);
    if (rv == CTL_OK)
        return CTL_OK;
    const struct disk_path cause = disk_format("%s", c->error);
    return ctl_fail(c, rv, "files", "%s. The token is replaced, and the new one is in %s",
                    cause.text, file->written.text);
}

int token_file_end(struct ctl *c, const struct token_file *file, int rv)
{
    const bool is_draft = file->configured.text[0] != '\0';
    if (is_draft && rv == CTL_REFUSED) {
        (void)unlink(file->written.text);
        return rv;
    }
    if (is_draft && rv == CTL_OK)
        rv = install(c, file);
    if (is_draft && rv == CTL_OK) {
        (void)unlink(file->written.text);
        out_text(c, c->out, "token_file", file->configured.text);
    } else {
        out_text(c, c->out, "token_file", file->written.text);
    }
    return rv;
}

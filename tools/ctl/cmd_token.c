/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl token: replaces the operator token. The new one is written to a file before the
 * ledger hears of it, so that it cannot be lost.
 */
#include "tools/certs/store.h"
#include "tools/ctl/lost_machine.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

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

/* The first answer may have been lost. Then the retry is refused, as it has the old token. */
int ctl_check_new_token(struct ctl *c, const struct proto_hash *secret)
{
    c->cred = *secret;
    int rv = ctl_probe(c, PROTO_QUERY_whoami);
    if (rv == CTL_OK)
        c->error[0] = '\0';
    return rv;
}

static int rotate(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct proto_command cmd = {.head.kind = PROTO_CMD_operator_rotate};
    struct ctl_reply reply;
    int rv = ctl_open(c, true);
    if (rv == CTL_OK)
        rv = ctl_new_token(c, args_text(a, "out"), proto_operator_make,
                           &cmd.body.operator_rotate.secret);
    if (rv != CTL_OK)
        return rv;
    out_text(c, c->out, "token_file", args_text(a, "out"));
    rv = ctl_command(c, &cmd, &reply);
    if (rv == CTL_REFUSED && reply.result.code == PROTO_UNAUTHENTICATED)
        return ctl_check_new_token(c, &cmd.body.operator_rotate.secret);
    if (rv == CTL_OK)
        out_receipt(c, &reply);
    return rv;
}

static const struct args_option rotate_options[] = {
    {"out", "FILE", .help = "a new file for the new token", .required = true}, {0}};
const struct args_command cmd_token_rotate = {
    .name = "rotate",
    .summary = "Replaces the operator token. The old one is refused at once.",
    .run = rotate,
    .options = rotate_options,
    .notes = "Then put FILE in the place of the old operator.token. If the outcome is unknown, "
             "'holdfastctl whoami --token-file FILE' tells whether the new token is valid. A "
             "command that was sent with the old token is not recognised with the new one: do not "
             "repeat it by its --id.",
    .example = "holdfastctl token rotate --out new.token"};

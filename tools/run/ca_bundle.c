/* SPDX-License-Identifier: Apache-2.0
 * A temporary file with all CAs that the command should trust. For most clients, such a file
 * replaces the system's CAs. So it includes those, or the command could reach no other server.
 */
#include "tools/run/run.h"

#include "proto/base/shipped.h"
#include "proto/base/typed.h"
#include "proto/net/pem.h"
#include "tools/request/request.h"

#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

static void append_file(FILE *bundle, const char *path)
{
    char why[BASE_TYPED_WHY];
    if (path == NULL)
        return;
    char *pem = pem_text_read(path, PEM_BUNDLE_BYTES_MAX, why);
    if (pem == NULL)
        warnx("%s: %s", path, why);
    else if (strstr(pem, "PRIVATE KEY-----") != NULL) /* Every user can read the bundle. */
        warnx("%s is not used for CAs, because it has a private key", path);
    else
        (void)fprintf(bundle, "%s\n", pem);
    base_typed_free(pem);
}

static void append_system_cas(FILE *bundle)
{
    const char *path = base_shipped_authorities();
    if (path == NULL)
        path = request_system_cas();
    if (path != NULL && access(path, F_OK) == 0)
        append_file(bundle, path);
}

/* In a nested run, all variables name the same file. */
static void append_users_cas(FILE *bundle)
{
    const char *last = "";
    for (const char *const *name = run_ca_variables; *name != NULL; name++) {
        const char *path = run_variable(*name);
        if (path != NULL && strcmp(path, last) != 0) {
            append_file(bundle, path);
            last = path;
        }
    }
}

static FILE *create(char path[PATH_MAX])
{
    const char *folder = run_variable("TMPDIR");
    if (folder == NULL)
        folder = "/tmp";
    (void)snprintf(path, PATH_MAX, "%s/holdfast-run-ca-XXXXXX", folder);
    const int fd = mkstemp(path);
    if (fd < 0)
        return NULL;
    (void)fchmod(fd, 0644); /* The command may start a container with another user. */
    FILE *bundle = fdopen(fd, "w");
    if (bundle == NULL)
        (void)close(fd);
    return bundle;
}

bool run_ca_bundle_write(struct run *r, const char *own)
{
    run_ca_bundle_remove(r);
    FILE *bundle = create(r->ca_bundle);
    if (bundle == NULL) {
        warn("cannot make %s", r->ca_bundle);
        return false;
    }
    append_system_cas(bundle);
    append_users_cas(bundle);
    (void)fputs(own, bundle);
    r->has_own_ca = own[0] != '\0';
    const bool failed = ferror(bundle) != 0;
    if (fclose(bundle) != 0 || failed) {
        warn("cannot write %s", r->ca_bundle);
        return false;
    }
    return true;
}

void run_ca_bundle_remove(struct run *r)
{
    if (r->ca_bundle[0] != '\0')
        (void)unlink(r->ca_bundle);
    r->ca_bundle[0] = '\0';
}

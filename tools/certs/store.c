/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/store.h"

#include "proto/base/atomic_file.h"
#include "proto/net/pem.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static int fail_file(struct certs_error *error, const char *what, const char *path, int code)
{
    return certs_fail(error, -code, "%s %s: %s", what, path, strerror(code));
}

static int path_of(char *path, const char *dir, const char *name, const char *suffix,
                   struct certs_error *error)
{
    int len = snprintf(path, CERTS_PATH_MAX, "%s/%s%s", dir, name, suffix);
    if (len < 0 || len >= CERTS_PATH_MAX)
        return certs_fail(error, -ENAMETOOLONG, "the path of %.80s in that directory is too long",
                          name);
    return 0;
}

int certs_store_folder(const char *dir, struct certs_error *error)
{
    struct stat st;
    if (mkdir(dir, 0700) == 0)
        return 0;
    if (errno != EEXIST)
        return fail_file(error, "cannot create the directory", dir, errno);
    if (stat(dir, &st) != 0)
        return fail_file(error, "cannot look at", dir, errno);
    if (!S_ISDIR(st.st_mode))
        return fail_file(error, "cannot use", dir, ENOTDIR);
    return 0;
}

int certs_store_absent(const char *dir, const char *name, struct certs_error *error)
{
    char path[CERTS_PATH_MAX];
    struct stat st;
    int rc = path_of(path, dir, name, "", error);
    if (rc != 0)
        return rc;
    if (lstat(path, &st) == 0)
        return certs_fail(error, -EEXIST, "%s exists: --force replaces it", path);
    if (errno != ENOENT)
        return fail_file(error, "cannot look at", path, errno);
    return 0;
}

void certs_store_remove(const char *dir, const char *name)
{
    char path[CERTS_PATH_MAX];
    struct certs_error ignored;
    if (path_of(path, dir, name, "", &ignored) == 0)
        (void)unlink(path);
}

int certs_store_write(const char *dir, const char *name, const char *text, mode_t mode, bool force,
                      struct certs_error *error)
{
    char path[CERTS_PATH_MAX];
    char temporary[CERTS_PATH_MAX];
    char suffix[32];
    enum base_atomic_step step;
    int rc;

    snprintf(suffix, sizeof suffix, ".new-%ld", (long)getpid());
    if ((rc = path_of(path, dir, name, "", error)) != 0 ||
        (rc = path_of(temporary, dir, name, suffix, error)) != 0)
        return rc;
    const struct base_atomic_file file = {.path = path,
                                          .draft = temporary,
                                          .access = BASE_ATOMIC_KEEP_READERS,
                                          .mode = mode,
                                          .must_be_new = !force};
    rc = base_atomic_write(&file, text, strlen(text), &step);
    if (rc == 0 || step > BASE_ATOMIC_RENAME) /* A folder that cannot be synced is accepted. */
        return 0;
    if (step != BASE_ATOMIC_RENAME)
        return fail_file(error, "cannot write", temporary, -rc);
    if (rc == -EEXIST)
        return certs_fail(error, -EEXIST, "%s exists: --force replaces it", path);
    return fail_file(error, "cannot write", path, -rc);
}

int certs_store_read(const char *dir, const char *name, char *text, size_t size,
                     struct certs_error *error)
{
    char path[CERTS_PATH_MAX], why[BASE_TYPED_WHY];
    int rc = path_of(path, dir, name, "", error);
    if (rc != 0)
        return rc;
    char *pem = pem_text_read(path, PEM_FILE_BYTES_MAX, why);
    if (pem == NULL && errno == EILSEQ)
        return certs_fail(error, -EINVAL, "%s: %s", path, why);
    if (pem == NULL && errno != EFBIG)
        return fail_file(error, "cannot read", path, errno);
    if (pem == NULL || strlen(pem) >= size)
        rc = certs_fail(error, -EFBIG, "%s is too large to be a certificate or key", path);
    else
        memcpy(text, pem, strlen(pem) + 1);
    base_typed_free(pem);
    return rc;
}

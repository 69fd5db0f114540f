/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/files.h"

#include "proto/base/atomic_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static int fail(struct store_why *why, const char *what, const char *path)
{
    return store_why_set(why, -errno, "%s %s: %s", what, path, strerror(errno));
}

const char *files_path(const char *dir, const char *name, char out[PATH_MAX])
{
    (void)snprintf(out, PATH_MAX, "%s/%s", dir, name);
    return out;
}

/* ---- directories ---- */
int files_make_dir(const char *dir, struct store_why *why)
{
    char parent[PATH_MAX];
    if (mkdir(dir, 0700) != 0)
        return fail(why, "create", dir);
    (void)snprintf(parent, sizeof parent, "%s", dir);
    return files_sync_dir(dirname(parent), why);
}

int files_sync_dir(const char *dir, struct store_why *why)
{
    int fd = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return fail(why, "open", dir);
    int rv = fsync(fd) == 0 ? 0 : fail(why, "sync", dir);
    (void)close(fd);
    return rv;
}

static int remove_one(const char *path, const struct stat *st, int type, struct FTW *ftw)
{
    (void)st, (void)type, (void)ftw;
    return remove(path);
}

void files_remove(const char *path)
{
    (void)nftw(path, remove_one, 16, FTW_DEPTH | FTW_PHYS);
}

int files_copy(const char *from, const char *to, struct store_why *why)
{
    return files_copy_while(from, to, NULL, NULL, why);
}

int files_copy_while(const char *from, const char *to, bool (*goes_on)(void *ctx, size_t n),
                     void *ctx, struct store_why *why)
{
    char bytes[1 << 16];
    const int in = open(from, O_RDONLY | O_CLOEXEC);
    if (in < 0)
        return fail(why, "open", from);
    const int out = open(to, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    int rv = out < 0 ? fail(why, "create", to) : 0;
    for (ssize_t n; rv == 0 && (n = read(in, bytes, sizeof bytes)) != 0;) {
        errno = n < 0 ? errno : ENOSPC; /* the cause of a short write */
        if (n < 0)
            rv = fail(why, "read", from);
        else if (write(out, bytes, (size_t)n) != n)
            rv = fail(why, "write", to);
        else if (goes_on && !goes_on(ctx, (size_t)n))
            rv = store_why_set(why, -ECANCELED, "interrupted");
    }
    if (rv == 0 && fsync(out) != 0)
        rv = fail(why, "sync", to);
    (void)close(in);
    if (out >= 0)
        (void)close(out);
    return rv;
}

static int copy_tree(const char *from, const char *to, struct store_why *why)
{
    char inner_from[PATH_MAX], inner_to[PATH_MAX];
    DIR *d = opendir(from);
    if (!d && errno == ENOTDIR)
        return files_copy(from, to, why);
    if (!d)
        return fail(why, "open", from);
    int rv = files_make_dir(to, why);
    for (const struct dirent *e; rv == 0 && (e = readdir(d)) != NULL;)
        if (strcmp(e->d_name, ".") != 0 && strcmp(e->d_name, "..") != 0)
            rv = copy_tree(files_path(from, e->d_name, inner_from),
                           files_path(to, e->d_name, inner_to), why);
    (void)closedir(d);
    return rv ? rv : files_sync_dir(to, why);
}

int files_move(const char *from, const char *to, struct store_why *why)
{
    char path[PATH_MAX];
    if (rename(from, to) != 0) {
        if (errno != EXDEV)
            return fail(why, "rename", from);
        (void)snprintf(path, sizeof path, "%s.moving", to);
        files_remove(path);
        int rv = copy_tree(from, path, why);
        if (rv == 0 && rename(path, to) != 0)
            rv = fail(why, "rename", path);
        if (rv) {
            files_remove(path);
            return rv;
        }
    }
    (void)snprintf(path, sizeof path, "%s", to);
    return files_sync_dir(dirname(path), why);
}

/* ---- locks ---- */
int files_lock(const char *dir, const char *name, int flags)
{
    char path[PATH_MAX];
    int fd = open(files_path(dir, name, path), O_RDWR | O_CLOEXEC | flags, 0600);
    if (fd < 0)
        return -errno;
    if (flock(fd, LOCK_EX | LOCK_NB) == 0)
        return fd;
    int rv = errno == EWOULDBLOCK ? -EBUSY : -errno;
    (void)close(fd);
    return rv;
}

/* ---- text files ---- */
int files_write_text(const char *dir, const char *name, const char *text, struct store_why *why)
{
    static const char *const verbs[] = {
        [BASE_ATOMIC_CREATE] = "create",    [BASE_ATOMIC_CHOWN] = "chown",
        [BASE_ATOMIC_WRITE] = "write",      [BASE_ATOMIC_RENAME] = "rename",
        [BASE_ATOMIC_OPEN_FOLDER] = "open", [BASE_ATOMIC_SYNC_FOLDER] = "sync",
    };
    char fresh[PATH_MAX], path[PATH_MAX];
    files_path(dir, name, path);
    (void)snprintf(fresh, sizeof fresh, "%s/%s.new", dir, name);
    const struct base_atomic_file file = {.path = path, .draft = fresh, .reuses_draft = true};
    enum base_atomic_step step;
    const int rv = base_atomic_write(&file, text, strlen(text), &step);
    if (rv == 0)
        return 0;
    errno = -rv;
    return fail(why, verbs[step], step > BASE_ATOMIC_RENAME ? dir : fresh);
}

int files_read_line(const char *dir, const char *name, char *line, size_t size)
{
    char path[PATH_MAX];
    line[0] = '\0';
    int fd = open(files_path(dir, name, path), O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return -errno;
    ssize_t n = read(fd, line, size - 1);
    int rv = n < 0 ? -errno : 0;
    (void)close(fd);
    line[n > 0 ? n : 0] = '\0';
    line[strcspn(line, "\n")] = '\0';
    return rv;
}

int files_check_format(const char *dir, const char *name, struct store_why *why)
{
    static const char word[] = "format ";
    char line[32], path[PATH_MAX];
    if (files_read_line(dir, name, line, sizeof line) != 0 ||
        strncmp(line, word, strlen(word)) != 0)
        return 0;
    const uint64_t format = strtoull(line + strlen(word), NULL, 10);
    return format > 1 ? store_why_newer(why, files_path(dir, name, path), format, 1) : 0;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/atomic_file.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* Root renews a key, and a service reads it as another user: as its owner, or by its group.
 * Returns the mode for the new file. */
static mode_t keep_readers(int fd, const char *replaced, mode_t mode)
{
    struct stat old;
    if (lstat(replaced, &old) != 0 || !S_ISREG(old.st_mode) ||
        fchown(fd, old.st_uid, old.st_gid) != 0)
        return mode;
    return (old.st_mode & (S_IRGRP | S_IROTH)) == S_IRGRP ? mode | S_IRGRP : mode;
}

static int set_access(int fd, const struct base_atomic_file *file, enum base_atomic_step *step)
{
    if (file->access == BASE_ATOMIC_PRIVATE)
        return 0;
    struct stat old;
    const bool keeps_all = file->access == BASE_ATOMIC_KEEP_ALL && stat(file->path, &old) == 0;
    mode_t mode = file->mode;
    if (keeps_all)
        mode = old.st_mode & 0777;
    else if (file->access == BASE_ATOMIC_KEEP_READERS)
        mode = keep_readers(fd, file->path, mode);
    if (fchmod(fd, mode) != 0)
        return -errno;
    if (keeps_all && geteuid() == 0 && fchown(fd, old.st_uid, old.st_gid) != 0) {
        *step = BASE_ATOMIC_CHOWN;
        return -errno;
    }
    return 0;
}

static int write_and_sync(int fd, const char *bytes, size_t n)
{
    for (size_t done = 0; done < n;) {
        const ssize_t written = write(fd, bytes + done, n - done);
        if (written > 0)
            done += (size_t)written;
        else if (written == 0)
            return -ENOSPC;
        else if (errno != EINTR)
            return -errno;
    }
    return fsync(fd) == 0 ? 0 : -errno;
}

/* Unlike rename(2), link(2) fails if the name exists. */
static int give_name(const struct base_atomic_file *file)
{
    if (!file->must_be_new)
        return rename(file->draft, file->path) == 0 ? 0 : -errno;
    if (link(file->draft, file->path) != 0)
        return -errno;
    (void)unlink(file->draft);
    return 0;
}

static int sync_folder_of(const char *path, enum base_atomic_step *step)
{
    char copy[PATH_MAX];
    (void)snprintf(copy, sizeof copy, "%s", path);
    *step = BASE_ATOMIC_OPEN_FOLDER;
    const int fd = open(dirname(copy), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (fd < 0)
        return -errno;
    *step = BASE_ATOMIC_SYNC_FOLDER;
    const int rv = fsync(fd) == 0 ? 0 : -errno;
    (void)close(fd);
    return rv;
}

int base_atomic_write(const struct base_atomic_file *file, const void *bytes, size_t n,
                      enum base_atomic_step *step)
{
    const int if_exists = file->reuses_draft ? O_TRUNC : O_EXCL;
    *step = BASE_ATOMIC_CREATE;
    const int fd = open(file->draft, O_WRONLY | O_CREAT | O_CLOEXEC | if_exists, 0600);
    if (fd < 0)
        return -errno;

    *step = BASE_ATOMIC_WRITE;
    int rv = set_access(fd, file, step);
    if (rv == 0)
        rv = write_and_sync(fd, bytes, n);
    if (close(fd) != 0 && rv == 0)
        rv = -errno;
    if (rv == 0) {
        *step = BASE_ATOMIC_RENAME;
        rv = give_name(file);
    }
    if (rv != 0) {
        (void)unlink(file->draft);
        return rv;
    }
    return sync_folder_of(file->path, step);
}

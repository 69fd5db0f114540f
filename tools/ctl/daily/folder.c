/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/daily/folder.h"

#include "tools/ctl/host/rights.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

/* In a sticky folder, others cannot replace root's entries. */
static bool only_root_controls(int dir)
{
    struct stat st;
    if (fstat(dir, &st) != 0 || st.st_uid != 0)
        return false;
    return (st.st_mode & (S_IWGRP | S_IWOTH)) == 0 || (st.st_mode & S_ISVTX) != 0;
}

/* Opens the subfolder, and makes it if it is missing. Returns -1 for a symbolic link. */
static int descend(int dir, const char *name, bool is_last, struct child_user user)
{
    const bool made = mkdirat(dir, name, 0700) == 0;
    const int fd = openat(dir, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0 || !made)
        return fd;
    const int rv = is_last ? fchown(fd, user.uid, user.gid) : fchmod(fd, 0755);
    if (rv != 0)
        (void)unlinkat(dir, name, AT_REMOVEDIR);
    return fd;
}

static void make_as_root(const char *path, struct child_user user)
{
    struct disk_path copy = disk_format("%s", path);
    char *rest = NULL;
    const char *name = strtok_r(copy.text, "/", &rest);
    int dir = open("/", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    while (name && dir >= 0 && only_root_controls(dir)) {
        const char *next = strtok_r(NULL, "/", &rest);
        const int below = descend(dir, name, next == NULL, user);
        (void)close(dir);
        dir = below;
        name = next;
    }
    if (dir >= 0)
        (void)close(dir);
}

int folder_make_as(struct ctl *c, const char *path, struct child_user user)
{
    rights_resume(user);
    const int rv = disk_folders(c, path);
    (void)rights_restore();
    if (rv != CTL_OK && user.other) {
        const struct disk_path cause = disk_format("%s", c->error);
        return ctl_fail(c, rv, "files", "%s. The node's user (uid %u) must be able to write there",
                        cause.text, (unsigned)user.uid);
    }
    return rv;
}

int folder_make(struct ctl *c, const char *path, struct child_user user)
{
    if (user.other)
        make_as_root(path, user);
    return folder_make_as(c, path, user);
}

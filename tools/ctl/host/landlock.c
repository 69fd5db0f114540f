/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/host/landlock.h"

#include <fcntl.h>
#include <linux/landlock.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum {
    TRUNCATE = 1 << 14, /* It is of version 3 of the interface, so older headers lack it. */
    OF_FILES = LANDLOCK_ACCESS_FS_READ_FILE | LANDLOCK_ACCESS_FS_WRITE_FILE,
    OF_FOLDERS = LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_MAKE_DIR |
                 LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR,
    NEVER = LANDLOCK_ACCESS_FS_MAKE_SYM | LANDLOCK_ACCESS_FS_MAKE_CHAR |
            LANDLOCK_ACCESS_FS_MAKE_BLOCK | LANDLOCK_ACCESS_FS_MAKE_FIFO |
            LANDLOCK_ACCESS_FS_MAKE_SOCK,
};

bool landlock_open(struct landlock *l, bool links)
{
    const long version =
        syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
    if (version < 1)
        return false;
    l->handled = OF_FILES | OF_FOLDERS | NEVER;
    if (version >= 2 && links)
        l->handled |= LANDLOCK_ACCESS_FS_REFER;
    if (version >= 3)
        l->handled |= TRUNCATE;
    const struct landlock_ruleset_attr attr = {.handled_access_fs = l->handled};
    l->ruleset = (int)syscall(SYS_landlock_create_ruleset, &attr, sizeof attr, 0);
    return l->ruleset >= 0;
}

static void allow(const struct landlock *l, const char *path, uint64_t rights)
{
    struct stat st;
    const int fd = open(path, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0)
        return;
    if (fstat(fd, &st) != 0 || !S_ISDIR(st.st_mode))
        rights &= OF_FILES | TRUNCATE;
    const struct landlock_path_beneath_attr rule = {.allowed_access = rights & l->handled,
                                                    .parent_fd = fd};
    (void)syscall(SYS_landlock_add_rule, l->ruleset, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
    (void)close(fd);
}

void landlock_allow_reading(const struct landlock *l, const char *path)
{
    allow(l, path, LANDLOCK_ACCESS_FS_READ_FILE);
}

void landlock_allow_writing(const struct landlock *l, const char *path)
{
    allow(l, path, OF_FILES | OF_FOLDERS | TRUNCATE | LANDLOCK_ACCESS_FS_REFER);
}

bool landlock_enforce(struct landlock *l)
{
    const bool done = prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
                      syscall(SYS_landlock_restrict_self, l->ruleset, 0) == 0;
    (void)close(l->ruleset);
    return done;
}

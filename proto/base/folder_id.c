/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/base/folder_id.h"

#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

enum { INODE_SHIFT = 32 }; /* Inodes differ in their low bits, and so do times. */

uint64_t base_folder_id(const char *file)
{
    char path[PATH_MAX];
    struct statx about = {0};
    (void)snprintf(path, sizeof path, "%s", file);
    (void)statx(AT_FDCWD, dirname(path), 0, STATX_INO | STATX_BTIME, &about);
    uint64_t id = (uint64_t)about.stx_ino << INODE_SHIFT;
    if (about.stx_mask & STATX_BTIME)
        id ^= (uint64_t)about.stx_btime.tv_sec * 1000000000 + about.stx_btime.tv_nsec;
    return (id & INT64_MAX) | 1;
}

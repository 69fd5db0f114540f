/* SPDX-License-Identifier: Apache-2.0
 * Keeps the job from filling a disk. On the ledger's disk it leaves twice the space below which the
 * node refuses calls.
 */
#include "ledger/daily/job.h"

#include "ledger/node/disk_space.h"
#include "ledger/store/files.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

struct room {
    dev_t device;
    uint64_t free_bytes, reserve_bytes;
};

static bool measure(const struct node_config *config, const char *dir, struct room *out)
{
    struct statvfs v;
    struct stat st;
    if (statvfs(dir, &v) != 0 || v.f_blocks == 0 || stat(dir, &st) != 0)
        return false;
    out->device = st.st_dev;
    out->free_bytes = (uint64_t)v.f_bavail * v.f_frsize;
    out->reserve_bytes = 2 * disk_space_bound(config, (uint64_t)v.f_blocks * v.f_frsize);
    return true;
}

static uint64_t size_of(const char *dir, const char *name)
{
    char path[PATH_MAX];
    struct stat st;
    if (stat(files_path(dir, name, path), &st) != 0)
        return 0;
    return (uint64_t)st.st_size;
}

/* The audit's temporary file takes about one and a half states. */
static uint64_t bytes_needed(const struct daily_job *j)
{
    const char *data = j->config->data;
    const uint64_t state = size_of(data, "state/data.mdb");
    const uint64_t usage = size_of(data, "usage/usage.sqlite");
    return state + usage + j->log_bytes + state * 3 / 2;
}

/* Files that are shared with another backup free nothing. */
static uint64_t bytes_freed(const char *backup)
{
    static const char *const parts[] = {"log", "state", "usage"};
    char path[PATH_MAX];
    struct stat st;
    uint64_t bytes = 0;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        DIR *d = opendir(files_path(backup, parts[i], path));
        if (!d)
            continue;
        const int fd = dirfd(d);
        for (const struct dirent *e; fd >= 0 && (e = readdir(d)) != NULL;)
            if (fstatat(fd, e->d_name, &st, 0) == 0 && S_ISREG(st.st_mode) && st.st_nlink == 1)
                bytes += (uint64_t)st.st_blocks * S_BLKSIZE;
        (void)closedir(d);
    }
    return bytes;
}

/* An operator may have moved the log or the state to another disk. */
static bool has_ledger(const struct node_config *config, dev_t device)
{
    static const char *const parts[] = {".", "log", "state"};
    char path[PATH_MAX];
    struct stat st;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        if (stat(files_path(config->data, parts[i], path), &st) == 0 && st.st_dev == device)
            return true;
    return false;
}

static bool is_apart(const struct node_config *config, const char *path)
{
    struct stat st;
    return stat(path, &st) == 0 && !has_ledger(config, st.st_dev);
}

bool daily_room_is_off_disk(const struct daily_job *j)
{
    if (j->config->backup_copied)
        return true;
    return is_apart(j->config, j->folder) && is_apart(j->config, j->record.backup);
}

int daily_room_check(const struct daily_job *j, const char *replaced, struct store_why *why)
{
    struct room room;
    if (!measure(j->config, j->folder, &room))
        return 0;
    if (replaced)
        room.free_bytes += bytes_freed(replaced);
    uint64_t needed = bytes_needed(j);
    const char *note = "";
    if (has_ledger(j->config, room.device)) {
        needed += room.reserve_bytes;
        note = " with the ledger's reserve";
    }
    if (room.free_bytes >= needed)
        return 0;
    return store_why_set(why, -ENOSPC, "it needs %" PRIu64 " MB%s, and %s has %" PRIu64 " MB free",
                         (needed >> 20) + 1, note, j->folder, room.free_bytes >> 20);
}

/* The estimate can be too low, and two volumes can share a pool. But a disk that was short before
 * must not prevent a backup to another one, so the free space must also have fallen. */
int daily_room_watch(const struct node_config *config, uint64_t *most_free, struct store_why *why)
{
    struct room room;
    if (!measure(config, config->data, &room))
        return 0;
    *most_free = MAX(*most_free, room.free_bytes);
    if (room.free_bytes >= room.reserve_bytes ||
        *most_free - room.free_bytes <= room.reserve_bytes / 8)
        return 0;
    return store_why_set(why, -ENOSPC,
                         "it was stopped when the ledger's disk had only %" PRIu64 " MB free",
                         room.free_bytes >> 20);
}

/* SPDX-License-Identifier: Apache-2.0
 * The node deletes a file of facts after its store has taken it. So the files are copied first and
 * the store after them: each fact is then in one of the two.
 */
#include "ledger/usage/snapshot.h"

#include "ledger/store/files.h"
#include "ledger/usage/spool.h"

#include <dirent.h>
#include <errno.h>
#include <unistd.h>

enum { BUSY_MS = 10000 };

static int copy_spool(const char *from, const char *to, struct store_why *why)
{
    char source[PATH_MAX], target[PATH_MAX];
    DIR *d = opendir(from);
    if (!d)
        return store_why_set(why, -errno, "open %s: %s", from, strerror(errno));
    int rv = 0;
    for (const struct dirent *e; (rv == 0 || rv == -ENOENT) && (e = readdir(d)) != NULL;)
        if (strcmp(strchrnul(e->d_name, '.'), ".facts") == 0)
            rv = files_copy(files_path(from, e->d_name, source), files_path(to, e->d_name, target),
                            why);
    (void)closedir(d);
    return rv == -ENOENT ? 0 : rv;
}

/* One read transaction. The node goes on writing, into its write-ahead log. */
static int copy_store(const char *from, const char *to, struct store_why *why)
{
    char source[PATH_MAX], target[PATH_MAX];
    sqlite3 *in = NULL, *out = NULL;
    int rv = files_write_text(to, "usage.sqlite", "", why); /* with our mode, not SQLite's */
    if (rv)
        return rv;
    rv =
        sqlite3_open_v2(files_path(from, "usage.sqlite", source), &in, SQLITE_OPEN_READWRITE, NULL);
    if (rv == SQLITE_OK)
        rv = sqlite3_open_v2(files_path(to, "usage.sqlite", target), &out, SQLITE_OPEN_READWRITE,
                             NULL);
    if (rv == SQLITE_OK) {
        sqlite3_busy_timeout(in, BUSY_MS);
        sqlite3_backup *copy = sqlite3_backup_init(out, "main", in, "main");
        rv = copy ? sqlite3_backup_step(copy, -1) : sqlite3_errcode(out);
        sqlite3_backup_finish(copy);
    }
    if (rv == SQLITE_DONE)
        rv = usage_db_inspect(out);
    sqlite3_close(in);
    sqlite3_close(out);
    return rv == SQLITE_OK ? 0 : store_why_set(why, -EIO, "%s: %s", source, sqlite3_errstr(rv));
}

static int take_spool(const char *dir, struct usage_snapshot *out, struct store_why *why)
{
    struct usage_spool spool;
    struct usage_store *store = usage_store_new(dir, INT64_MAX, why);
    if (!store)
        return -EIO;
    usage_spool_init(&spool, &(struct usage_spool_config){.dir = dir}, (struct usage_mark){0});
    while (usage_spool_drain(&spool, store))
        continue;
    usage_spool_close(&spool);
    return usage_snapshot_close(store, dir, out, why);
}

int usage_snapshot_close(struct usage_store *store, const char *dir, struct usage_snapshot *out,
                         struct store_why *why)
{
    char path[PATH_MAX];
    const int rv = store->failing ? store_why_set(why, -EIO, "%s", store->db.why.text) : 0;
    *out = (struct usage_snapshot){store->at.index, store->gaps};
    usage_store_free(store);
    (void)unlink(files_path(dir, "LOCK", path));
    if (rv == 0 && access(files_path(dir, "usage.sqlite-wal", path), F_OK) == 0)
        return store_why_set(why, -EIO, "%s could not be merged: is the disk full?", path);
    return rv ? rv : files_sync_dir(dir, why);
}

int usage_snapshot_make(const char *from, const char *to, struct usage_snapshot *out,
                        struct store_why *why)
{
    int rv = files_make_dir(to, why);
    if (rv)
        return rv;
    rv = copy_spool(from, to, why);
    if (rv == 0)
        rv = copy_store(from, to, why);
    if (rv == 0)
        rv = take_spool(to, out, why);
    if (rv)
        files_remove(to);
    return rv;
}

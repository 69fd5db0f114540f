/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/store/env.h"

#include "ledger/store/env_meta.h"
#include "ledger/store/reader_id.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

enum { READERS_MAX = 126 };
enum { MB = 1 << 20, GROWTH_MB = 4096 /* that a reader leaves for the writer */ };

int env_errno(int code)
{
    switch (code) {
    case 0:
        return 0;
    case MDB_NOTFOUND:
        return -ENOENT;
    case MDB_MAP_FULL:
        return -ENOSPC;
    case MDB_CORRUPTED:
    case MDB_PAGE_NOTFOUND:
    case MDB_INVALID:
    case MDB_INCOMPATIBLE:
    case MDB_PANIC:
        return -EUCLEAN;
    case MDB_VERSION_MISMATCH:
        return -ENOTSUP;
    default:
        return code > 0 ? -code : -EIO;
    }
}

int env_fail(struct store_why *why, int code, const char *what, const char *dir)
{
    bool damaged = code == MDB_CORRUPTED || code == MDB_PAGE_NOTFOUND || code == MDB_INVALID ||
                   code == MDB_BAD_DBI || code == MDB_INCOMPATIBLE;
    const char *mend = code == MDB_MAP_FULL ? ". Its map is full: raise state_map_mb in [limits], "
                                              "or the limit of the address space (ulimit -v)"
                       : code == MDB_MAP_RESIZED
                           ? ". The node has outgrown this reader's map: try again, or raise the "
                             "limit of the address space (ulimit -v)"
                           : "";
    return store_why_set(why, env_errno(code), "%s %s: %s%s%s", what, dir,
                         damaged ? "damaged: " : "", mdb_strerror(code), mend);
}

/* A missing or empty file is a new environment, in mode WRITE. */
static int look_at_file(const char *dir, enum env_mode mode, struct store_why *why)
{
    char path[PATH_MAX];
    (void)snprintf(path, sizeof path, "%s/data.mdb", dir);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0)
        return errno == ENOENT ? 0
                               : store_why_set(why, -errno, "open %s: %s", path, strerror(errno));
    uint8_t first_byte;
    int rv = 0;
    if (pread(fd, &first_byte, 1, 0) != 0)
        rv = env_meta_check(fd, path, why);
    else if (mode != ENV_WRITE)
        rv = store_why_set(why, -EUCLEAN, "%s is empty: damaged", path);
    (void)close(fd);
    return rv;
}

/* Reads the list of free pages. Only writers use it, so a damaged list crashes the first write to a
 * file that can be read without a fault. */
static int look_at_free_pages(MDB_env *env)
{
    enum { FREE_TABLE = 0 };
    MDB_txn *txn;
    MDB_cursor *cursor;
    MDB_val key, pages;
    int rv = mdb_txn_begin(env, NULL, MDB_RDONLY, &txn);
    if (rv)
        return rv;
    if ((rv = mdb_cursor_open(txn, FREE_TABLE, &cursor)) == 0) {
        size_t sum = 0;
        while ((rv = mdb_cursor_get(cursor, &key, &pages, MDB_NEXT)) == 0) {
            size_t n = 0;
            if (pages.mv_size >= sizeof n)
                memcpy(&n, pages.mv_data, sizeof n);
            if (pages.mv_size < sizeof n || n > pages.mv_size / sizeof n - 1) {
                rv = MDB_CORRUPTED;
                break;
            }
            for (size_t i = 0; i < pages.mv_size; i += 512)
                sum +=
                    ((const volatile uint8_t *)pages.mv_data)[i]; /* a damaged page crashes here */
        }
        (void)sum;
        mdb_cursor_close(cursor);
    }
    mdb_txn_abort(txn);
    return rv == MDB_NOTFOUND ? 0 : rv;
}

uint64_t env_address_limit(void)
{
    struct rlimit limit;
    return getrlimit(RLIMIT_AS, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY ? limit.rlim_cur
                                                                                : 0;
}

uint64_t env_file_bytes(const char *dir)
{
    char path[PATH_MAX];
    struct stat st;
    (void)snprintf(path, sizeof path, "%s/data.mdb", dir);
    return stat(path, &st) == 0 ? (uint64_t)st.st_size : 0;
}

void env_close(MDB_env *env)
{
    reader_id_lend();
    mdb_env_close(env);
    reader_id_lent_back();
}

/* If a writer was killed in a commit while a reader kept the lock file open, read transactions miss
 * that commit. LMDB corrects this when it next takes the writer's lock. */
static int see_last_commit(MDB_env *env)
{
    MDB_txn *txn;
    const int rv = mdb_txn_begin(env, NULL, 0, &txn);
    if (rv == 0)
        mdb_txn_abort(txn);
    return rv;
}

/* map_bytes 0: the size that the file names. Returns a code of LMDB. */
static int map_file(MDB_env **out, const char *dir, enum env_mode mode, uint64_t map_bytes,
                    unsigned tables)
{
    static const unsigned flags[] = {
        [ENV_WRITE] = MDB_NOTLS, /* never NOSYNC or NOMETASYNC: a commit must be durable */
        [ENV_LIVE] = MDB_NOTLS | MDB_RDONLY,
        [ENV_COPY] = MDB_NOTLS | MDB_RDONLY | MDB_NOLOCK,
    };
    MDB_env *env = NULL;
    int rv;
    reader_id_lend();
    if ((rv = mdb_env_create(&env)) != 0 || (rv = mdb_env_set_maxdbs(env, tables)) != 0 ||
        (rv = mdb_env_set_maxreaders(env, READERS_MAX)) != 0 ||
        (map_bytes > 0 && (rv = mdb_env_set_mapsize(env, map_bytes / MB * MB)) != 0) ||
        (rv = mdb_env_open(env, dir, flags[mode], 0600)) != 0 ||
        (mode == ENV_WRITE && (rv = see_last_commit(env)) != 0) ||
        (mode == ENV_COPY && (rv = look_at_free_pages(env)) != 0))
        mdb_env_close(env);
    else
        *out = env;
    reader_id_lent_back();
    return rv;
}

static int no_address_space(struct store_why *why, const char *dir, uint64_t map_bytes)
{
    char limit[64] = "";
    const uint64_t file_bytes = env_file_bytes(dir);
    if (env_address_limit() > 0)
        (void)snprintf(limit, sizeof limit, ", which is %" PRIu64 " MB", env_address_limit() / MB);
    return store_why_set(why, -ENOMEM,
                         "open %s: there is no address space for a map of %" PRIu64 " MB. Raise "
                         "the limit (ulimit -v, or LimitAS of systemd%s), or lower state_map_mb "
                         "in [limits]",
                         dir, (file_bytes > map_bytes ? file_bytes : map_bytes) / MB, limit);
}

int env_open(MDB_env **out, const char *dir, enum env_mode mode, uint64_t map_bytes,
             unsigned tables, struct store_why *why)
{
    const uint64_t limit = env_address_limit();
    int rv = look_at_file(dir, mode, why);
    if (rv)
        return rv;
    if (mode != ENV_WRITE)
        map_bytes = env_file_bytes(dir) + (limit > 0 ? limit / 32 + MB : (uint64_t)GROWTH_MB * MB);
    rv = mode == ENV_WRITE || limit > 0 ? ENOMEM : map_file(out, dir, mode, 0, tables);
    if (rv == ENOMEM)
        rv = map_file(out, dir, mode, map_bytes, tables);
    if (rv)
        return rv == ENOMEM ? no_address_space(why, dir, map_bytes)
                            : env_fail(why, rv, "open", dir);
    if (mode == ENV_WRITE)
        env_sweep_readers(*out);
    return 0;
}

int env_open_tables(MDB_env *env, bool create, const struct env_table *tables, unsigned n)
{
    MDB_txn *txn;
    int rv = mdb_txn_begin(env, NULL, create ? 0 : MDB_RDONLY, &txn);
    if (rv)
        return rv;
    for (unsigned i = 0; i < n && rv == 0; i++)
        rv = mdb_dbi_open(txn, tables[i].name, tables[i].flags | (create ? MDB_CREATE : 0),
                          tables[i].out);
    if (rv) {
        mdb_txn_abort(txn);
        return rv;
    }
    return mdb_txn_commit(txn);
}

void env_sweep_readers(MDB_env *env)
{
    int dead;
    (void)mdb_reader_check(env, &dead);
}

uint64_t env_used_bytes(MDB_env *env)
{
    MDB_envinfo info;
    MDB_stat stat;
    if (mdb_env_info(env, &info) != 0 || mdb_env_stat(env, &stat) != 0)
        return 0;
    return ((uint64_t)info.me_last_pgno + 1) * stat.ms_psize;
}

/* SPDX-License-Identifier: Apache-2.0
 * Two tables: "records" has the machine's records, "meta" has one record "at": the position.
 * Its first four bytes are the format. Every later format keeps both tables and these bytes.
 * A third table, "more", has the records from STATE_MORE_FROM on. Older states lack it.
 *
 * Format 3 has checksums: at the end of "at", and in the tables "summed" and "summed more", to which
 * the records move in the order of their keys. So within a part, all keys with checksums are lower
 * than all keys without. In format 2 these tables are empty or missing.
 */
#include "ledger/store/state_store.h"

#include "ledger/store/env.h"
#include "ledger/store/files.h"
#include "ledger/store/state_sums.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#if defined __SANITIZE_THREAD__ /* which has little address space left */
#define MAP_BYTES_DEFAULT (UINT64_C(256) << 30)
#else
#define MAP_BYTES_DEFAULT (UINT64_C(4) << 40) /* a week of 20,000 calls a second */
#endif

enum {
    TABLES = 5,
    META_PLAIN = 2, /* the format without checksums; 1 had other keys of holds */
    META_FORMAT = 3,
    META_HEAD = 4 + 8 + 8 + 8 + 32 + 8 + 4, /* then the configuration */
};

static const char mark_name[] = "DAMAGED";
static const MDB_val meta_key = {2, (void *)(uintptr_t)"at"};

struct state_store {
    char dir[PATH_MAX - 64];
    enum state_store_mode mode;
    MDB_env *env;
    MDB_dbi records[STATE_PARTS], summed[STATE_PARTS], meta;
    /* An older state that is only read may lack tables. */
    unsigned parts;  /* of `records` */
    bool has_summed; /* `summed` is open. */
};

/* ---- open ---- */

static uint64_t map_setting;

void state_store_set_map(uint64_t bytes)
{
    map_setting = bytes;
}

static int open_env(struct state_store *s, enum env_mode mode, uint64_t map_bytes,
                    struct store_why *why)
{
    if (map_bytes > 0 || mode != ENV_WRITE)
        return env_open(&s->env, s->dir, mode, map_bytes, TABLES, why);
    const uint64_t limit = env_address_limit(), file_bytes = env_file_bytes(s->dir);
    const uint64_t least = file_bytes + file_bytes / 4 + (16 << 20);
    map_bytes = limit > 0 && limit / 4 < MAP_BYTES_DEFAULT ? limit / 4 : MAP_BYTES_DEFAULT;
    for (;; map_bytes /= 4) {
        const int rv =
            env_open(&s->env, s->dir, mode, map_bytes > least ? map_bytes : least, TABLES, why);
        if (rv != -ENOMEM || map_bytes <= least)
            return rv;
    }
}

static int open_tables(struct state_store *s)
{
    const struct env_table tables[TABLES] = {{"records", 0, &s->records[0]},
                                             {"meta", 0, &s->meta},
                                             {"more", 0, &s->records[1]},
                                             {"summed", 0, &s->summed[0]},
                                             {"summed more", 0, &s->summed[1]}};
    int rv = env_open_tables(s->env, s->mode == STATE_STORE_WRITE, tables, TABLES);
    s->has_summed = rv == 0;
    s->parts = STATE_PARTS;
    if (rv == MDB_NOTFOUND)
        rv = env_open_tables(s->env, false, tables, TABLES - STATE_PARTS);
    if (rv == MDB_NOTFOUND) {
        s->parts = 1;
        rv = env_open_tables(s->env, false, tables, TABLES - STATE_PARTS - 1);
    }
    return rv;
}

static int start(struct state_store *s, uint64_t map_bytes, struct store_why *why)
{
    static const enum env_mode mode[] = {[STATE_STORE_WRITE] = ENV_WRITE,
                                         [STATE_STORE_LIVE] = ENV_LIVE,
                                         [STATE_STORE_COPY] = ENV_COPY};
    struct stat st;
    int rv = 0;
    if (stat(s->dir, &st) != 0 && errno == ENOENT && s->mode == STATE_STORE_WRITE)
        rv = files_make_dir(s->dir, why);
    if (rv == 0)
        rv = open_env(s, mode[s->mode], map_bytes, why);
    if (rv) {
        s->env = NULL;
        return rv;
    }
    rv = open_tables(s);
    if (rv)
        return env_fail(why, rv == MDB_NOTFOUND ? MDB_CORRUPTED : rv, "state", s->dir);
    return s->mode == STATE_STORE_WRITE ? files_sync_dir(s->dir, why) : 0;
}

int state_store_open(struct state_store **out, const char *dir, enum state_store_mode mode,
                     const struct state_store_config *config, struct store_why *why)
{
    struct state_store *s = calloc(1, sizeof *s);
    if (!s || snprintf(s->dir, sizeof s->dir, "%s", dir) >= (int)sizeof s->dir) {
        free(s);
        return store_why_set(why, -ENOMEM, "no memory, or path too long: %s", dir);
    }
    s->mode = mode;
    int rv = start(s, config && config->map_bytes ? config->map_bytes : map_setting, why);
    if (rv) {
        state_store_close(s);
        return rv;
    }
    *out = s;
    return 0;
}

void state_store_close(struct state_store *s)
{
    if (!s)
        return;
    if (s->env)
        env_close(s->env);
    free(s);
}

int state_store_copy(struct state_store *s, int fd, struct store_why *why)
{
    int rv = mdb_env_copyfd2(s->env, fd, MDB_CP_COMPACT);
    return rv ? env_fail(why, rv, "copy", s->dir) : 0;
}

static uint64_t bytes_of(const MDB_stat *st)
{
    return (st->ms_branch_pages + st->ms_leaf_pages + st->ms_overflow_pages) *
           (uint64_t)st->ms_psize;
}

uint64_t state_store_copy_bytes(struct state_store *s)
{
    MDB_txn *txn;
    MDB_stat st = {0};
    uint64_t bytes = 0;
    if (mdb_txn_begin(s->env, NULL, MDB_RDONLY, &txn) != 0)
        return 0;
    for (unsigned part = 0; part < s->parts; part++)
        if (mdb_stat(txn, s->records[part], &st) == 0)
            bytes += bytes_of(&st);
    for (unsigned part = 0; s->has_summed && part < STATE_PARTS; part++)
        if (mdb_stat(txn, s->summed[part], &st) == 0)
            bytes += bytes_of(&st);
    if (mdb_stat(txn, s->meta, &st) == 0)
        bytes += bytes_of(&st);
    mdb_txn_abort(txn);
    return bytes + 3 * (uint64_t)st.ms_psize; /* two heads, and the list of tables */
}

int state_store_forgets(struct state_store *s)
{
    return env_errno(mdb_env_set_flags(s->env, MDB_NOSYNC, 1));
}

uint64_t state_store_bytes(struct state_store *s)
{
    return env_used_bytes(s->env);
}

uint64_t state_store_map_bytes(struct state_store *s)
{
    MDB_envinfo info = {0};
    (void)mdb_env_info(s->env, &info);
    return info.me_mapsize;
}

static int64_t entries_of(MDB_txn *txn, MDB_dbi table)
{
    MDB_stat st;
    if (mdb_stat(txn, table, &st) != 0)
        return 0;
    return (int64_t)st.ms_entries;
}

static int64_t summed_entries(MDB_txn *txn, const struct state_store *s)
{
    int64_t sum = 0;
    for (unsigned part = 0; s->has_summed && part < STATE_PARTS; part++)
        sum += entries_of(txn, s->summed[part]);
    return sum;
}

static int64_t entries(MDB_txn *txn, const struct state_store *s)
{
    int64_t sum = summed_entries(txn, s);
    for (unsigned part = 0; part < s->parts; part++)
        sum += entries_of(txn, s->records[part]);
    return sum;
}

uint64_t state_store_records(struct state_store *s)
{
    MDB_txn *txn;
    if (mdb_txn_begin(s->env, NULL, MDB_RDONLY, &txn) != 0)
        return 0;
    const int64_t n = entries(txn, s);
    mdb_txn_abort(txn);
    return (uint64_t)n;
}

/* ---- write ---- */

/* Writes to one part, in the order of keys. Its cursors end with the transaction. */
struct part_writer {
    MDB_cursor *plain, *summed;
    bool has_plain;   /* The keys after those with checksums still get none. */
    bool is_past_end; /* The next key is higher than all keys with checksums. */
};

/* adopted: so many old records get their checksums first; 0: the store has no checksums. */
static int open_writer(struct part_writer *w, MDB_txn *txn, const struct state_store *s,
                       unsigned part, uint64_t adopted)
{
    int rv = mdb_cursor_open(txn, s->records[part], &w->plain);
    if (rv == 0)
        rv = mdb_cursor_open(txn, s->summed[part], &w->summed);
    if (rv == 0)
        rv = state_sums_adopt(w->summed, w->plain, adopted);
    w->has_plain = adopted == 0 || entries_of(txn, s->records[part]) > 0;
    w->is_past_end = adopted == 0;
    return rv;
}

static int write_plain(MDB_cursor *cursor, MDB_val key, MDB_val value)
{
    if (value.mv_data)
        return mdb_cursor_put(cursor, &key, &value, 0);
    int rv = mdb_cursor_get(cursor, &key, &value, MDB_SET);
    if (rv == 0)
        rv = mdb_cursor_del(cursor, 0);
    return rv == MDB_NOTFOUND ? 0 : rv;
}

/* A damaged key could lead a write astray, and the old value would stay. So the place is checked. */
static int write_change(struct part_writer *w, const uint8_t *at)
{
    const struct state_change change = state_change_at(at);
    MDB_val key = {change.klen, change.key}, value = {change.vlen, change.value}, old;
    int rv = MDB_NOTFOUND;
    if (!w->is_past_end)
        rv = state_sums_find(w->summed, &key, &old, &w->is_past_end);
    if (rv != 0 && rv != MDB_NOTFOUND)
        return rv;
    if (w->is_past_end && w->has_plain)
        return write_plain(w->plain, key, value);
    if (change.value)
        return state_sums_put(w->summed, &key, &value, w->is_past_end);
    if (rv == MDB_NOTFOUND)
        return 0;
    return mdb_cursor_del(w->summed, 0);
}

/* Writes in the order of keys. LMDB then stays on a page for all its records, instead of searching
 * from the root for each; that saves a third of a checkpoint's time. grown: by how many records the
 * table of each first byte has grown. */
static int write_changes(MDB_txn *txn, const struct state_store *s, const struct state_changes *c,
                         struct part_writer writer[STATE_PARTS], int64_t grown[SWEEP_TABLES])
{
    enum { AHEAD = 8 };
    size_t n;
    struct state_change_place *place = state_changes_sort(c, &n);
    if (!place)
        return ENOMEM;
    int64_t before = entries(txn, s);
    int rv = 0;
    for (size_t i = 0; i < n && rv == 0; i++) {
        uint8_t table = place[i].at[STATE_CHANGE_HEAD];
        if (i + AHEAD < n)
            __builtin_prefetch(place[i + AHEAD].at);
        if (i + 1 == n || !state_change_same_key(place[i].at, place[i + 1].at))
            rv = write_change(&writer[state_part(&table, 1)], place[i].at);
        if (i + 1 == n || place[i + 1].at[STATE_CHANGE_HEAD] != table) {
            int64_t now = entries(txn, s);
            grown[table] = now - before;
            before = now;
        }
    }
    free(place);
    return rv;
}

static int write_meta(MDB_txn *txn, MDB_dbi table, const struct state_meta *m, bool has_checksums)
{
    uint8_t b[META_HEAD + ENTRY_CONF_MAX];
    CHECK(m->conf.len <= ENTRY_CONF_MAX);
    base_put_le(b, has_checksums ? META_FORMAT : META_PLAIN, 4);
    base_put_le(b + 4, m->applied_index, 8);
    base_put_le(b + 12, m->applied_term, 8);
    base_put_le(b + 20, (uint64_t)m->clock_us, 8);
    memcpy(b + 28, m->chain.b, 32);
    base_put_le(b + 60, m->conf.index, 8);
    base_put_le(b + 68, m->conf.len, 4);
    memcpy(b + META_HEAD, m->conf.data, m->conf.len);
    MDB_val key = meta_key, value = {META_HEAD + m->conf.len, b};
    if (!has_checksums)
        return mdb_put(txn, table, &key, &value, 0);
    MDB_cursor *cursor; /* It ends with the transaction. */
    const int rv = mdb_cursor_open(txn, table, &cursor);
    return rv ? rv : state_sums_put(cursor, &key, &value, false);
}

int state_store_write(struct state_store *s, const struct state_changes *c,
                      const struct state_meta *meta, struct store_why *why)
{
    return state_store_checkpoint(s, c, meta, NULL, why);
}

static int write_all(MDB_txn *txn, const struct state_store *s, const struct state_changes *c,
                     const struct state_meta *meta, struct state_sweep *sweep)
{
    int64_t grown[SWEEP_TABLES] = {0};
    struct part_writer writer[STATE_PARTS];
    const bool has_checksums = meta->has_checksums || summed_entries(txn, s) > 0;
    const MDB_dbi *swept = s->records;
    uint64_t adopted = 0;
    int rv = 0;
    if (has_checksums) {
        swept = s->summed; /* A dead record that has not moved yet is deleted after its move. */
        adopted = STATE_ADOPTED + c->count;
    }
    for (unsigned part = 0; part < STATE_PARTS && rv == 0; part++)
        rv = open_writer(&writer[part], txn, s, part, adopted);
    if (rv == 0 && c->n > 0)
        rv = write_changes(txn, s, c, writer, grown);
    if (rv == 0 && sweep)
        rv = state_sweep_run(sweep, txn, swept, has_checksums, meta->clock_us, grown);
    return rv ? rv : write_meta(txn, s->meta, meta, has_checksums);
}

int state_store_checkpoint(struct state_store *s, const struct state_changes *c,
                           const struct state_meta *meta, struct state_sweep *sweep,
                           struct store_why *why)
{
    CHECK(s->mode == STATE_STORE_WRITE);
    env_sweep_readers(s->env);
    MDB_txn *txn;
    int rv = mdb_txn_begin(s->env, NULL, 0, &txn);
    if (rv)
        return env_fail(why, rv, "begin a write to", s->dir);
    rv = write_all(txn, s, c, meta, sweep);
    if (rv != 0)
        mdb_txn_abort(txn);
    else
        rv = mdb_txn_commit(txn);
    return rv ? env_fail(why, rv, "write a checkpoint to", s->dir) : 0;
}

/* ---- read ---- */

int state_reader_open(struct state_reader *r, struct state_store *s, struct store_why *why)
{
    MDB_txn *txn;
    int rv = mdb_txn_begin(s->env, NULL, MDB_RDONLY, &txn);
    if (rv)
        return env_fail(why, rv, "read", s->dir);
    *r = (struct state_reader){.store = s, .txn = txn};
    return 0;
}

void state_reader_close(struct state_reader *r)
{
    if (r->txn)
        mdb_txn_abort(r->txn);
    *r = (struct state_reader){0};
}

int state_reader_refresh(struct state_reader *r)
{
    mdb_txn_reset(r->txn);
    return env_errno(mdb_txn_renew(r->txn));
}

/* Returns whether the position would be sound with today's format number in its place. */
static bool has_damaged_format(const MDB_val *value)
{
    uint8_t b[META_HEAD + ENTRY_CONF_MAX + STATE_SUM_BYTES];
    if (value->mv_size < META_HEAD || value->mv_size > sizeof b)
        return false;
    memcpy(b, value->mv_data, value->mv_size);
    base_put_le(b, META_FORMAT, 4);
    return state_sums_verify(&meta_key, &(MDB_val){value->mv_size, b});
}

/* *format 0: the position is missing or damaged. */
static int find_meta(struct state_reader *r, MDB_val *value, uint64_t *format)
{
    MDB_val key = meta_key;
    int rv = mdb_get(r->txn, r->store->meta, &key, value);
    *format = rv == 0 && value->mv_size >= 4 ? base_get_le(value->mv_data, 4) : 0;
    if (*format > META_FORMAT && has_damaged_format(value))
        *format = 0;
    if (*format == META_FORMAT && !(r->store->has_summed && state_sums_verify(&key, value)))
        *format = 0;
    return rv;
}

int state_reader_format(struct state_reader *r, struct store_why *why)
{
    MDB_val value;
    uint64_t format;
    (void)find_meta(r, &value, &format);
    return format > META_FORMAT ? store_why_newer(why, r->store->dir, format, META_FORMAT) : 0;
}

int state_reader_meta(struct state_reader *r, struct state_meta *m)
{
    MDB_val value;
    uint64_t format;
    *m = (struct state_meta){0};
    int rv = find_meta(r, &value, &format);
    if (rv == MDB_NOTFOUND && summed_entries(r->txn, r->store) > 0)
        return -EUCLEAN;
    if (rv == MDB_NOTFOUND)
        return 0; /* nothing was written yet */
    if (rv)
        return env_errno(rv);
    const uint8_t *b = value.mv_data;
    if (format > META_FORMAT)
        return -ENOTSUP;
    if (format < META_PLAIN || value.mv_size < META_HEAD)
        return -EUCLEAN;
    m->has_checksums = format == META_FORMAT;
    m->applied_index = base_get_le(b + 4, 8);
    m->applied_term = base_get_le(b + 12, 8);
    m->clock_us = (int64_t)base_get_le(b + 20, 8);
    memcpy(m->chain.b, b + 28, 32);
    m->conf.index = base_get_le(b + 60, 8);
    m->conf.len = (uint32_t)base_get_le(b + 68, 4);
    if (m->conf.len > ENTRY_CONF_MAX || value.mv_size != META_HEAD + m->conf.len)
        return -EUCLEAN;
    memcpy(m->conf.data, b + META_HEAD, m->conf.len);
    return 0;
}

/* An older state has all its records in the first part. */
static unsigned part_of(const struct state_reader *r, const void *key, size_t klen)
{
    return r->store->parts > 1 ? state_part(key, klen) : 0;
}

static int get_summed(struct state_reader *r, const MDB_val *key, MDB_val *value)
{
    MDB_cursor *c;
    bool is_past_end;
    if (!r->store->has_summed)
        return MDB_NOTFOUND;
    int rv = mdb_cursor_open(r->txn, r->store->summed[state_part(key->mv_data, key->mv_size)], &c);
    if (rv)
        return rv;
    rv = state_sums_find(c, key, value, &is_past_end);
    mdb_cursor_close(c);
    return rv;
}

int state_reader_get(struct state_reader *r, const void *key, size_t klen, const void **value,
                     size_t *vlen)
{
    MDB_val k = {klen, (void *)(uintptr_t)key}, v;
    int rv = get_summed(r, &k, &v);
    if (rv == MDB_NOTFOUND)
        rv = mdb_get(r->txn, r->store->records[part_of(r, key, klen)], &k, &v);
    if (rv)
        return env_errno(rv);
    *value = v.mv_data;
    *vlen = v.mv_size;
    return 0;
}

static bool below(const void *a, size_t an, const void *b, size_t bn)
{
    int order = an > 0 && bn > 0 ? memcmp(a, b, an < bn ? an : bn) : 0;
    return order < 0 || (order == 0 && an < bn);
}

struct scan {
    MDB_val prefix, first;
    state_visit *visit;
    void *ctx;
};

static int scan_table(struct state_reader *r, MDB_dbi table, bool summed, const struct scan *scan)
{
    const size_t plen = scan->prefix.mv_size;
    MDB_cursor *c;
    MDB_val k = scan->first, v;
    int rv = mdb_cursor_open(r->txn, table, &c);
    if (rv)
        return env_errno(rv);
    int stop = 0;
    if (summed)
        rv = state_sums_first(c, &k, &v);
    else
        rv = mdb_cursor_get(c, &k, &v, k.mv_size > 0 ? MDB_SET_RANGE : MDB_FIRST);
    while (rv == 0) {
        if (k.mv_size < plen || (plen > 0 && memcmp(k.mv_data, scan->prefix.mv_data, plen) != 0))
            break;
        stop = scan->visit(scan->ctx, k.mv_data, k.mv_size, v.mv_data, v.mv_size);
        if (stop)
            break;
        if (summed)
            rv = state_sums_next(c, &k, &v);
        else
            rv = mdb_cursor_get(c, &k, &v, MDB_NEXT);
    }
    mdb_cursor_close(c);
    if (stop)
        return stop;
    return rv == MDB_NOTFOUND ? 0 : env_errno(rv);
}

int state_reader_scan(struct state_reader *r, const void *prefix, size_t plen, const void *from,
                      size_t flen, state_visit *visit, void *ctx)
{
    const struct state_store *s = r->store;
    struct scan scan = {.prefix = {plen, (void *)(uintptr_t)prefix}, .visit = visit, .ctx = ctx};
    scan.first = scan.prefix;
    if (from && !below(from, flen, prefix, plen))
        scan.first = (MDB_val){flen, (void *)(uintptr_t)from};
    int rv = 0;
    for (unsigned part = 0; part < s->parts && rv == 0; part++) {
        if (plen > 0 && part != part_of(r, prefix, plen))
            continue;
        if (s->has_summed)
            rv = scan_table(r, s->summed[part], true, &scan);
        if (rv == 0)
            rv = scan_table(r, s->records[part], false, &scan);
    }
    return rv;
}

/* ---- damage ---- */

static int count_down(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    uint64_t *left = ctx;
    (void)key, (void)klen, (void)value, (void)vlen;
    return --*left == 0;
}

static int check_table(struct state_reader *r, MDB_dbi table, uint64_t limit)
{
    uint64_t left = limit;
    const int rv = scan_table(r, table, true, &(struct scan){.visit = count_down, .ctx = &left});
    if (rv < 0)
        return rv;
    if (left > 0 && limit - left != (uint64_t)entries_of(r->txn, table))
        return -EUCLEAN;
    return 0;
}

int state_store_check(struct state_store *s, uint64_t limit, struct store_why *why)
{
    struct state_reader r = {0};
    struct state_meta meta;
    int rv = state_reader_open(&r, s, why);
    if (rv)
        return rv;
    rv = state_reader_meta(&r, &meta);
    for (unsigned part = 0; rv == 0 && s->has_summed && part < STATE_PARTS; part++)
        rv = check_table(&r, s->summed[part], limit);
    state_reader_close(&r);
    if (rv == -EUCLEAN)
        return store_why_set(why, rv, "state %s has a damaged record", s->dir);
    return rv ? store_why_set(why, rv, "read %s: %s", s->dir, strerror(-rv)) : 0;
}

void state_store_mark_damaged(struct state_store *s)
{
    struct store_why why;
    const int rv = files_write_text(s->dir, mark_name, "a record is damaged\n", &why);
    (void)rv;
}

bool state_store_is_marked(const char *dir)
{
    char path[PATH_MAX];
    return access(files_path(dir, mark_name, path), F_OK) == 0;
}

int state_store_unmark(const char *dir, struct store_why *why)
{
    char path[PATH_MAX];
    if (unlink(files_path(dir, mark_name, path)) != 0 && errno != ENOENT)
        return store_why_set(why, -errno, "delete %s: %s", path, strerror(errno));
    return files_sync_dir(dir, why);
}

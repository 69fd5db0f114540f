/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/requests.h"

#include <stdlib.h>

enum {
    BUCKET_BITS = 10,
    BUCKETS = 1 << BUCKET_BITS,
    RUN_BYTES = 9 * USAGE_RUN_ENTRIES, /* with the rows of SQLite, about */
};

struct entry {
    uint64_t key, id;
};

/* The key depends on the org, because a provider may give one ID to the calls of all orgs. The
 * product spreads the hash's last bits over the first ones. */
static uint64_t key_of(const struct proto_uuid *org, uint64_t hash)
{
    uint64_t random;
    memcpy(&random, org->b + sizeof org->b - sizeof random, sizeof random);
    return (hash ^ random) * UINT64_C(0x9e3779b97f4a7c15);
}

static unsigned bucket_of(uint64_t key)
{
    return (unsigned)(key >> (64 - BUCKET_BITS));
}

/* The bits of an entry that hold the distance of its id from the run's first one. */
static uint64_t id_mask(uint64_t first_id, uint64_t last_id)
{
    return UINT64_MAX >> __builtin_clzll((last_id - first_id) | 1);
}

void usage_requests_close(struct usage_requests *r)
{
    base_buf_close(&r->waiting);
}

/* ---- writing ---- */

void usage_requests_note(struct usage_requests *r, struct usage_db *db, const struct usage_fact *f)
{
    const uint64_t hash = usage_fact_request(f);
    const struct entry e = {key_of(&f->org, hash), f->id};
    if (hash != 0 && base_buf_add(&r->waiting, &e, sizeof e) != 0)
        usage_db_fail(db, "out of memory");
}

/* The entries are in the order of their ids, and keep that order in each bucket. */
static void write_run(struct usage_db *db, const struct entry *entries, size_t n, uint64_t *sorted)
{
    const uint64_t first_id = entries[0].id;
    const uint64_t last_id = entries[n - 1].id;
    const uint64_t mask = id_mask(first_id, last_id);
    size_t next[BUCKETS + 1] = {0};
    for (size_t i = 0; i < n; i++)
        next[bucket_of(entries[i].key) + 1]++;
    for (unsigned bucket = 1; bucket < BUCKETS; bucket++)
        next[bucket] += next[bucket - 1];
    for (const struct entry *e = entries; e < entries + n; e++)
        sorted[next[bucket_of(e->key)]++] = (e->key << BUCKET_BITS & ~mask) | (e->id - first_id);
    USAGE_RUN(db, "INSERT INTO runs VALUES (NULL, ?, ?)", USAGE_INT(first_id), USAGE_INT(last_id));
    const int64_t run = sqlite3_last_insert_rowid(db->sqlite);
    for (size_t bucket = 0, at = 0; bucket < BUCKETS; at = next[bucket++])
        if (next[bucket] > at)
            USAGE_RUN(db, "REPLACE INTO requests VALUES (?, ?)",
                      USAGE_INT(run * BUCKETS + (int64_t)bucket),
                      USAGE_BYTES(sorted + at, (next[bucket] - at) * sizeof *sorted));
}

static void make_run(struct usage_db *db)
{
    struct base_buf all = {0};
    sqlite3_stmt *rows = USAGE_SQL(db, "SELECT entries FROM new_requests ORDER BY rowid", {0});
    while (usage_db_row(db, rows)) {
        const struct proto_str row = usage_db_bytes(rows, 0);
        if (base_buf_add(&all, row.p, row.n - row.n % sizeof(struct entry)) != 0)
            usage_db_fail(db, "out of memory");
    }
    const size_t n = all.end / sizeof(struct entry);
    uint64_t *sorted = calloc(n + 1, sizeof *sorted);
    if (!sorted)
        usage_db_fail(db, "out of memory");
    else if (n > 0)
        write_run(db, (const void *)all.base, n, sorted);
    USAGE_RUN(db, "DELETE FROM new_requests", {0});
    free(sorted);
    base_buf_close(&all);
}

void usage_requests_write(struct usage_requests *r, struct usage_db *db)
{
    if (r->waiting.end == 0)
        return;
    USAGE_RUN(db, "INSERT INTO new_requests VALUES (?)",
              USAGE_BYTES(r->waiting.base, r->waiting.end));
    const bool is_known = r->new_entries > 0;
    r->new_entries += (int64_t)(r->waiting.end / sizeof(struct entry));
    base_buf_clear(&r->waiting);
    if (is_known && r->new_entries < USAGE_RUN_ENTRIES)
        return;
    const int64_t bytes =
        usage_db_number(db, USAGE_SQL(db, "SELECT sum(length(entries)) FROM new_requests", {0}));
    r->new_entries = bytes / (int64_t)sizeof(struct entry);
    if (r->new_entries >= USAGE_RUN_ENTRIES) {
        make_run(db);
        r->new_entries = 0;
    }
}

void usage_requests_trim(struct usage_db *db)
{
    const int64_t dead =
        usage_db_number(db, USAGE_SQL(db,
                                      "SELECT max(run) FROM runs WHERE last_id < "
                                      "(SELECT first_id FROM blocks ORDER BY block LIMIT 1)",
                                      {0}));
    if (dead == 0)
        return;
    USAGE_RUN(db, "DELETE FROM requests WHERE bucket < ?", USAGE_INT((dead + 1) * BUCKETS));
    USAGE_RUN(db, "DELETE FROM runs WHERE run <= ?", USAGE_INT(dead));
}

int64_t usage_requests_bytes(struct usage_db *db)
{
    return RUN_BYTES * usage_db_number(db, USAGE_SQL(db, "SELECT count(*) FROM runs", {0}));
}

/* ---- reading ---- */

struct search {
    uint64_t key;
    uint64_t *ids;
    uint32_t n, most;
};

static void search_new(struct usage_db *db, struct search *s)
{
    sqlite3_stmt *rows = USAGE_SQL(db, "SELECT entries FROM new_requests ORDER BY rowid DESC", {0});
    while (s->n < s->most && usage_db_row(db, rows)) {
        const struct proto_str row = usage_db_bytes(rows, 0);
        struct entry e;
        for (size_t i = row.n / sizeof e; i > 0 && s->n < s->most; i--) {
            memcpy(&e, row.p + (i - 1) * sizeof e, sizeof e);
            if (e.key == s->key)
                s->ids[s->n++] = e.id;
        }
    }
    sqlite3_reset(rows);
}

static void search_runs(struct usage_db *db, struct search *s)
{
    sqlite3_stmt *rows =
        USAGE_SQL(db,
                  "SELECT first_id, last_id, entries FROM runs CROSS JOIN requests "
                  "ON bucket = run * ? + ? ORDER BY run DESC",
                  USAGE_INT(BUCKETS), USAGE_INT(bucket_of(s->key)));
    while (s->n < s->most && usage_db_row(db, rows)) {
        const uint64_t first_id = (uint64_t)sqlite3_column_int64(rows, 0);
        const uint64_t mask = id_mask(first_id, (uint64_t)sqlite3_column_int64(rows, 1));
        const struct proto_str row = usage_db_bytes(rows, 2);
        uint64_t e;
        for (size_t i = row.n / sizeof e; i > 0 && s->n < s->most; i--) {
            memcpy(&e, row.p + (i - 1) * sizeof e, sizeof e);
            if ((e & ~mask) == (s->key << BUCKET_BITS & ~mask))
                s->ids[s->n++] = first_id + (e & mask);
        }
    }
    sqlite3_reset(rows);
}

uint32_t usage_requests_find(struct usage_db *db, const struct proto_uuid *org, uint64_t hash,
                             uint64_t *ids, uint32_t most)
{
    struct search s = {.key = key_of(org, hash), .ids = ids, .most = most};
    search_new(db, &s);
    search_runs(db, &s);
    return s.n;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/blocks.h"

#include "ledger/usage/requests.h"

#include <sys/param.h>

enum { ROW_BYTES = 128 /* of a row and its index, about */ };

struct block {
    struct base_buf facts;
    uint64_t first_id, last_id;
    int64_t since_us, until_us; /* of its earliest and latest fact; time can be set back */
    struct usage_spread spread;
};

void usage_blocks_init(struct usage_blocks *b, struct usage_db *db, int64_t keep_bytes)
{
    memset(b, 0, sizeof *b);
    b->db = db;
    b->keep_bytes = keep_bytes;
    usage_table_init(&b->waiting, sizeof(struct block));
    if (!usage_packer_init(&b->packer))
        usage_db_fail(db, "out of memory");
}

static void forget_waiting(struct usage_blocks *b)
{
    for (uint32_t i = 0; i < b->waiting.n; i++)
        base_buf_close(&((struct block *)usage_table_value(&b->waiting, i))->facts);
    usage_table_close(&b->waiting);
}

void usage_blocks_close(struct usage_blocks *b)
{
    forget_waiting(b);
    usage_packer_close(&b->packer);
}

/* ---- writing ---- */

static void write_block(struct usage_blocks *b, struct block *k)
{
    if (!k || k->facts.end == 0)
        return;
    const struct usage_fact *first = (const void *)k->facts.base;
    const struct proto_str packed =
        usage_pack(&b->packer, (struct proto_str){k->facts.base, (uint32_t)k->facts.end});
    if (packed.n == 0)
        usage_db_fail(b->db, "out of memory");
    USAGE_RUN(b->db, "INSERT INTO blocks VALUES (NULL, ?, ?, ?, ?, ?, ?)", USAGE_ORG(&first->org),
              USAGE_INT(k->first_id), USAGE_INT(k->last_id), USAGE_INT(k->since_us),
              USAGE_INT(k->until_us), USAGE_BYTES(packed.p, packed.n));
    USAGE_RUN(b->db, "REPLACE INTO spreads VALUES (?, ?, ?)", USAGE_INT(k->last_id),
              USAGE_INT(k->spread.least), USAGE_INT(k->spread.most));
    b->bytes += packed.n + ROW_BYTES;
    base_buf_clear(&k->facts);
}

void usage_blocks_add(struct usage_blocks *b, const struct usage_fact *f)
{
    struct block *k = usage_table_put(&b->waiting, &f->org, sizeof f->org);
    if (!k || base_buf_add(&k->facts, f, f->size) != 0) {
        usage_db_fail(b->db, "out of memory");
        return;
    }
    if (k->facts.end == f->size)
        *k = (struct block){.facts = k->facts,
                            .first_id = f->id,
                            .since_us = f->time_us,
                            .spread = {INT64_MAX, INT64_MIN}};
    k->spread.least = MIN(k->spread.least, usage_fact_spent(f));
    k->spread.most = MAX(k->spread.most, usage_fact_spent(f));
    k->last_id = f->id;
    k->since_us = f->time_us < k->since_us ? f->time_us : k->since_us;
    k->until_us = f->time_us > k->until_us ? f->time_us : k->until_us;
    if (k->facts.end > USAGE_BLOCK_BYTES - USAGE_FACT_MAX)
        write_block(b, k);
}

static void trim(struct usage_blocks *b, int64_t keep_bytes)
{
    int64_t last = 0;
    sqlite3_stmt *rows =
        USAGE_SQL(b->db, "SELECT block, length(facts) FROM blocks ORDER BY block", {0});
    while (b->bytes > keep_bytes && usage_db_row(b->db, rows)) {
        last = sqlite3_column_int64(rows, 0);
        b->bytes -= sqlite3_column_int64(rows, 1) + ROW_BYTES;
    }
    sqlite3_reset(rows);
    USAGE_RUN(b->db,
              "REPLACE INTO trimmed SELECT org, last_id, until FROM blocks WHERE block <= ? ORDER "
              "BY block",
              USAGE_INT(last));
    USAGE_RUN(b->db,
              "DELETE FROM spreads WHERE last_id IN (SELECT last_id FROM blocks WHERE block <= ?)",
              USAGE_INT(last));
    USAGE_RUN(b->db, "DELETE FROM blocks WHERE block <= ?", USAGE_INT(last));
    usage_requests_trim(b->db);
}

void usage_blocks_write(struct usage_blocks *b)
{
    for (uint32_t i = 0; i < b->waiting.n; i++)
        write_block(b, usage_table_value(&b->waiting, i));
    forget_waiting(b);
    /* The index counts, too. It shrinks in large steps, so it may take at most half of the room. */
    const int64_t half = b->keep_bytes / 2;
    if (b->bytes <= half)
        return;
    const int64_t index_bytes = usage_requests_bytes(b->db);
    const int64_t keep_bytes = b->keep_bytes - MIN(index_bytes, half);
    if (b->bytes > keep_bytes)
        trim(b, keep_bytes);
}

/* ---- reading ---- */

static bool walk_block(struct usage_blocks *b, const struct usage_walk *w, struct proto_str packed)
{
    const struct usage_fact *all[USAGE_BLOCK_BYTES / sizeof(struct usage_fact)], *f;
    struct proto_str facts = usage_unpack(&b->packer, packed);
    const bool empty = facts.n == 0;
    unsigned n = 0;
    while ((f = usage_fact_next(&facts)) != NULL)
        if (f->time_us >= w->since_us && f->time_us < w->until_us &&
            (w->after == 0 || (w->backwards ? f->id < w->after : f->id > w->after)))
            all[n++] = f;
    if (empty || facts.n > 0)
        usage_db_damaged(b->db, "a block of calls is damaged");
    for (unsigned i = 0; i < n; i++)
        if (!w->on_fact(w->ctx, all[w->backwards ? n - 1 - i : i]))
            return false;
    return true;
}

/* The query reads only the index of the blocks, so a block that is skipped costs little. */
static void walk_skipping(struct usage_blocks *b, const struct usage_walk *w,
                          const struct usage_value *values)
{
    sqlite3_stmt *rows = usage_db_bind(
        b->db,
        "SELECT block, least, most FROM blocks LEFT JOIN spreads USING (last_id) WHERE org = ? AND "
        "until >= ? AND since < ? AND first_id < ? ORDER BY blocks.last_id DESC",
        values);
    bool goes_on = true;
    while (goes_on && usage_db_row(b->db, rows)) {
        const struct usage_spread spread = {sqlite3_column_int64(rows, 1),
                                            sqlite3_column_int64(rows, 2)};
        if (sqlite3_column_type(rows, 1) != SQLITE_NULL && w->skips(w->ctx, spread))
            continue;
        sqlite3_stmt *block = USAGE_SQL(b->db, "SELECT facts FROM blocks WHERE block = ?",
                                        USAGE_INT(sqlite3_column_int64(rows, 0)));
        goes_on = usage_db_row(b->db, block) && walk_block(b, w, usage_db_bytes(block, 0));
        sqlite3_reset(block);
    }
    sqlite3_reset(rows);
}

void usage_blocks_walk(struct usage_blocks *b, const struct usage_walk *w)
{
#define BLOCKS "SELECT facts FROM blocks WHERE org = ? AND until >= ? AND since < ? AND "
    const struct usage_value values[] = {
        USAGE_ORG(w->org), USAGE_INT(w->since_us), USAGE_INT(w->until_us),
        USAGE_INT(w->backwards && w->after == 0 ? INT64_MAX : w->after)};
    write_block(b, usage_table_get(&b->waiting, w->org, sizeof *w->org));
    if (w->backwards && w->skips) {
        walk_skipping(b, w, values);
        return;
    }
    sqlite3_stmt *rows = usage_db_bind(b->db,
                                       w->backwards ? BLOCKS "first_id < ? ORDER BY last_id DESC"
                                                    : BLOCKS "last_id > ? ORDER BY last_id",
                                       values);
    while (usage_db_row(b->db, rows) && walk_block(b, w, usage_db_bytes(rows, 0)))
        continue;
    sqlite3_reset(rows);
}

bool usage_blocks_lack(struct usage_blocks *b, const struct usage_walk *w)
{
    return usage_db_number(
        b->db,
        USAGE_SQL(b->db, "SELECT 1 FROM trimmed WHERE org = ? AND last_id > ? AND until >= ?",
                  USAGE_ORG(w->org), USAGE_INT(w->after), USAGE_INT(w->since_us)));
}

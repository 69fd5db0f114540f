/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/bundle.h"

enum { BUNDLE_BYTES = 64000 };

/* Each row is these sizes, its who and its sum. */
struct sizes {
    uint16_t who, sum;
};

struct bundle {
    struct usage_db *db;
    int64_t series, time_us;
    char *bytes;
    size_t n;
};

static bool read_loose(struct usage_db *db, int64_t series, int64_t since_us, int64_t until_us,
                       usage_on_row *on_row, void *ctx)
{
    sqlite3_stmt *rows =
        USAGE_SQL(db, "SELECT time, who, sum FROM sums WHERE series = ? AND time >= ? AND time < ?",
                  USAGE_INT(series), USAGE_INT(since_us), USAGE_INT(until_us));
    while (usage_db_row(db, rows))
        if (!on_row(ctx, sqlite3_column_int64(rows, 0), usage_db_bytes(rows, 1),
                    usage_db_bytes(rows, 2)))
            return false;
    return true;
}

static void delete_loose(struct usage_db *db, int64_t series, int64_t before_us)
{
    USAGE_RUN(db, "DELETE FROM sums WHERE series = ? AND time < ?", USAGE_INT(series),
              USAGE_INT(before_us));
}

static bool damaged(struct usage_db *db)
{
    usage_db_damaged(db, "a row of sums is damaged");
    return false;
}

static void write_bundle(struct bundle *b)
{
    if (b->n > 0)
        USAGE_RUN(b->db, "INSERT INTO bundles VALUES (?, ?, ?)", USAGE_INT(b->series),
                  USAGE_INT(b->time_us), USAGE_BYTES(b->bytes, b->n));
    b->n = 0;
}

static bool add_row(void *ctx, int64_t time_us, struct proto_str who, struct proto_str sum)
{
    struct bundle *b = ctx;
    const struct sizes sizes = {(uint16_t)who.n, (uint16_t)sum.n};
    const size_t n = sizeof sizes + who.n + sum.n;
    if (who.n == 0 || n > BUNDLE_BYTES)
        return damaged(b->db);
    if (sum.n == 0) /* all its figures are 0 */
        return true;
    if (time_us != b->time_us || b->n + n > BUNDLE_BYTES)
        write_bundle(b);
    char *p = mempcpy(b->bytes + b->n, &sizes, sizeof sizes);
    memcpy(mempcpy(p, who.p, who.n), sum.p, sum.n);
    b->n += n;
    b->time_us = time_us;
    return true;
}

void usage_bundle_make(struct usage_db *db, int64_t series, int64_t before_us)
{
    char bytes[BUNDLE_BYTES];
    struct bundle b = {.db = db, .series = series, .bytes = bytes};
    (void)read_loose(db, series, INT64_MIN, before_us, add_row, &b);
    write_bundle(&b);
    delete_loose(db, series, before_us);
}

bool usage_bundle_read(struct usage_db *db, int64_t series, int64_t since_us, int64_t until_us,
                       usage_on_row *on_row, void *ctx)
{
    sqlite3_stmt *bundles =
        USAGE_SQL(db, "SELECT time, bytes FROM bundles WHERE series = ? AND time >= ? AND time < ?",
                  USAGE_INT(series), USAGE_INT(since_us), USAGE_INT(until_us));
    while (usage_db_row(db, bundles)) {
        const int64_t time_us = sqlite3_column_int64(bundles, 0);
        const struct proto_str bytes = usage_db_bytes(bundles, 1);
        struct sizes n;
        for (size_t at = sizeof n; at < bytes.n; at += sizeof n + n.who + n.sum) {
            memcpy(&n, bytes.p + at - sizeof n, sizeof n);
            if (at + n.who + n.sum > bytes.n)
                return damaged(db);
            if (!on_row(ctx, time_us, (struct proto_str){bytes.p + at, n.who},
                        (struct proto_str){bytes.p + at + n.who, n.sum}))
                return false;
        }
    }
    return read_loose(db, series, since_us, until_us, on_row, ctx);
}

int64_t usage_bundle_last(struct usage_db *db, int64_t series, int64_t before_us)
{
#define LAST(table) "ifnull((SELECT max(time) FROM " table " WHERE series = ?1 AND time < ?2), -1)"
    return usage_db_number(db, USAGE_SQL(db, "SELECT max(" LAST("bundles") ", " LAST("sums") ")",
                                         USAGE_INT(series), USAGE_INT(before_us)));
}

void usage_bundle_delete(struct usage_db *db, int64_t series, int64_t before_us)
{
    USAGE_RUN(db, "DELETE FROM bundles WHERE series = ? AND time < ?", USAGE_INT(series),
              USAGE_INT(before_us));
    delete_loose(db, series, before_us);
}

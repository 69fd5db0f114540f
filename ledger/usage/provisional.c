/* SPDX-License-Identifier: Apache-2.0
 * A row has its call as an encoded proto_provisional_row. The other columns are what SQL selects by,
 * and the amounts that an adjustment changes.
 */
#include "ledger/usage/provisional.h"

#include "proto/base/bytes.h"
#include "proto/wire/hash.h"

#define DAY_US INT64_C(86400000000)

enum { CALL_BYTES = 2048 };

/* SQLite's numbers have a sign, so a share has 63 bits. */
static uint64_t share_of(const struct proto_provisional_row *call)
{
    const struct proto_provisional_row shared = {.time_us = call->time_us / DAY_US,
                                                 .key = call->key,
                                                 .customer = call->customer,
                                                 .provider = call->provider,
                                                 .model = call->model,
                                                 .price = call->price,
                                                 .estimated = call->estimated};
    uint8_t bytes[CALL_BYTES];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct proto_hash hash;
    proto_provisional_row_put(&w, &shared);
    proto_sha256_of(bytes, w.n, &hash);
    return base_get_le(hash.b, sizeof(uint64_t)) >> 1;
}

void usage_provisional_add(struct usage_db *db, const struct usage_fact *opened,
                           const struct usage_fact *end, const struct usage_fact *joined)
{
    struct proto_provisional_row rows, call;
    struct usage_who who;
    if (!usage_fact_provisional(opened, &rows) || !usage_fact_provisional(end, &call))
        return;
    usage_who_unpack(&who, usage_fact_who(joined));
    call.id = end->id;
    call.time_us = proto_uuid_time_ms(&end->hold) * 1000;
    call.hold = end->hold;
    call.key = who.key;
    call.customer = USAGE_NAME(&who, customer);
    call.model = USAGE_NAME(&who, model);
    call.price = rows.price;
    call.like = rows.like;
    call.estimated = (end->flags & PROTO_FLAG_ESTIMATED) != 0;
    call.calls = 1;
    call.share = share_of(&call);
    uint8_t bytes[CALL_BYTES];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_provisional_row_put(&w, &call);
    USAGE_RUN(
        db, "REPLACE INTO provisional VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", USAGE_INT(call.id),
        USAGE_ORG(&end->org), USAGE_BYTES(end->hold.b, sizeof end->hold.b), USAGE_INT(call.share),
        USAGE_BYTES(call.price.p, call.price.n), USAGE_BYTES(call.provider.p, call.provider.n),
        USAGE_INT(end->status > 0 && end->status < 400), USAGE_INT(call.paid), USAGE_INT(call.fee),
        USAGE_BYTES(bytes, w.n));
}

void usage_provisional_adjust(struct usage_db *db, const struct usage_fact *f)
{
    struct usage_ended ended;
    if (!proto_uuid_none(&f->hold))
        USAGE_RUN(db,
                  "UPDATE provisional SET paid = paid + ?, fee = fee + ? "
                  "WHERE org = ? AND id BETWEEN ? AND ? AND hold = ?",
                  USAGE_INT(f->cost), USAGE_INT(f->fee), USAGE_ORG(&f->org),
                  USAGE_INT(f->link << USAGE_ID_BITS), USAGE_INT((f->link + 1) << USAGE_ID_BITS),
                  USAGE_BYTES(f->hold.b, sizeof f->hold.b));
    else if (usage_fact_ended(f, &ended))
        USAGE_RUN(db, "DELETE FROM provisional WHERE org = ? AND id BETWEEN ? AND ? AND share = ?",
                  USAGE_ORG(&f->org), USAGE_INT(ended.first), USAGE_INT(ended.last),
                  USAGE_INT(ended.share));
}

void usage_provisional_forget(struct usage_db *db)
{
    USAGE_RUN(db, "DELETE FROM provisional", {0});
}

void usage_provisional_tidy(struct usage_db *db)
{
    USAGE_RUN(db,
              "DELETE FROM provisional WHERE id IN (SELECT id FROM trimmed CROSS JOIN provisional "
              "USING (org) WHERE id <= last_id)",
              {0});
}

/* With min() in a query, SQLite takes `call` from the row that has the minimum. */
static sqlite3_stmt *select_rows(struct usage_db *db, const struct proto_query_head *q)
{
    if (q->of == PROTO_PROVISIONAL_MODELS)
        return USAGE_SQL(
            db,
            "SELECT call, sum(paid), 0, count(*), min(id) FROM provisional "
            "WHERE org = ? AND served GROUP BY price, provider ORDER BY 4 DESC LIMIT ?",
            USAGE_ORG(&q->org), USAGE_INT(PROTO_PROVISIONAL_LISTED));
    return USAGE_SQL(
        db, "SELECT call, paid, fee, 1 FROM provisional WHERE org = ? AND id > ? ORDER BY id",
        USAGE_ORG(&q->org), USAGE_INT(q->after));
}

void usage_provisional_read(struct usage_db *db, const struct proto_query_head *q,
                            bool (*on_row)(void *ctx, const struct proto_provisional_row *row),
                            void *ctx)
{
    sqlite3_stmt *rows = select_rows(db, q);
    for (bool more = true; more && usage_db_row(db, rows);) {
        const struct proto_str bytes = usage_db_bytes(rows, 0);
        struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
        struct proto_provisional_row row;
        if (!proto_provisional_row_get(&r, &row)) {
            usage_db_damaged(db, "a call at a provisional price is damaged");
            break;
        }
        if (q->of == PROTO_PROVISIONAL_MODELS)
            row = (struct proto_provisional_row){.time_us = row.time_us,
                                                 .model = row.model,
                                                 .provider = row.provider,
                                                 .price = row.price,
                                                 .like = row.like};
        row.paid = sqlite3_column_int64(rows, 1);
        row.fee = sqlite3_column_int64(rows, 2);
        row.calls = sqlite3_column_int64(rows, 3);
        more = on_row(ctx, &row);
    }
    sqlite3_reset(rows);
}

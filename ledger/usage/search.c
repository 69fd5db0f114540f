/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/search.h"

#include "ledger/usage/requests.h"
#include "ledger/usage/rollup.h"
#include "proto/message/request_id.h"
#include "proto/text/printed.h"

#include <stdlib.h>

enum {
    REQUEST_CALLS = 64, /* If more calls have one request ID, only the latest are found. */
    REQUEST_FACTS = 8 * REQUEST_CALLS,
};

void usage_search_note_late(struct usage_db *db, const struct usage_fact *f)
{
    if (!proto_uuid_none(&f->hold))
        USAGE_RUN(db, "REPLACE INTO late VALUES (?, ?, ?)", USAGE_ORG(&f->org),
                  USAGE_BYTES(f->hold.b, sizeof f->hold.b), USAGE_INT(f->id));
}

void usage_search_tidy(struct usage_db *db)
{
    USAGE_RUN(db, "DELETE FROM late WHERE id <= (SELECT last_id FROM trimmed WHERE org = late.org)",
              {0});
}

struct search {
    struct usage_blocks *blocks;
    const struct proto_query *q;
    bool (*on_fact)(void *ctx, const struct usage_fact *f);
    void *ctx;
    uint64_t last_id; /* the walk ends with this fact */
    uint64_t told;    /* the last fact that on_fact has got */
    uint64_t next;
    uint32_t left; /* facts that may still be read */
    bool only_one; /* the walk ends at the first fact that is found */
    bool by_id;    /* the fact `last_id` is wanted, whatever it holds */
    bool full;     /* on_fact wants no more */
};

static bool has_id(const struct usage_fact *f, const struct proto_uuid *id)
{
    struct proto_cause cause;
    if (!proto_uuid_none(&f->hold))
        return proto_uuid_eq(&f->hold, id);
    return usage_fact_cause(f, &cause) && memcmp(cause.tally.b, id->b, PROTO_TALLY_ID_BYTES) == 0;
}

static bool is_at(const struct usage_fact *f, const struct proto_usage_query *q)
{
    if (f->id >> USAGE_ID_BITS != q->index)
        return false;
    if (q->place == 0)
        return f->event == PROTO_EVENT_REFUSED;
    const bool has_receipt = f->event == PROTO_EVENT_SETTLED || f->event == PROTO_EVENT_RELEASED ||
                             f->event == PROTO_EVENT_CORRECTED;
    const uint32_t place = usage_fact_place(f);
    return has_receipt && (place == 0 || place == q->place);
}

static bool is_wanted(const struct search *s, const struct usage_fact *f)
{
    const struct proto_usage_query *q = &s->q->usage;
    if (s->by_id)
        return f->id == s->last_id;
    if (proto_uuid_none(&q->call))
        return f->id == q->row || is_at(f, q);
    return has_id(f, &q->call);
}

static bool on_candidate(void *ctx, const struct usage_fact *f)
{
    struct search *s = ctx;
    const bool found = f->id <= s->last_id && is_wanted(s, f);
    if (found) {
        s->told = f->id;
        s->full = !s->on_fact(s->ctx, f);
    }
    if (s->full || f->id >= s->last_id || (found && s->only_one))
        return false;
    if (s->left == 0)
        s->next = f->id;
    return s->left-- > 0;
}

static void read_facts(struct search *s, uint64_t first_id, uint64_t last_id,
                       struct proto_span time)
{
    const uint64_t before = s->told >= first_id ? s->told : first_id - 1;
    const struct usage_walk walk = {.org = &s->q->head.org,
                                    .after = before,
                                    .since_us = time.start_us,
                                    .until_us = time.end_us,
                                    .ctx = s,
                                    .on_fact = on_candidate};
    s->last_id = last_id;
    if (!s->full && s->next == 0 && before < last_id)
        usage_blocks_walk(s->blocks, &walk);
}

/* 0: there is no further one. */
static uint64_t next_late(const struct search *s, const struct proto_uuid *id, uint64_t after)
{
    struct usage_db *db = s->blocks->db;
    return (uint64_t)usage_db_number(
        db,
        USAGE_SQL(db, "SELECT min(id) FROM late WHERE org = ? AND hold = ? AND id > ?",
                  USAGE_ORG(&s->q->head.org), USAGE_BYTES(id->b, sizeof id->b), USAGE_INT(after)));
}

static void find_by_id(struct search *s, struct proto_span period)
{
    const int64_t made_us = proto_uuid_time_ms(&s->q->usage.call) * 1000;
    if (period.start_us != 0 || period.end_us != USAGE_NEVER_US) {
        read_facts(s, 1, INT64_MAX, period);
        return;
    }
    s->only_one = true;
    read_facts(s, 1, INT64_MAX,
               (struct proto_span){made_us - CORE_ID_AHEAD_MAX_US, made_us + USAGE_NEAR_US});
    for (uint64_t id = s->told; (id = next_late(s, &s->q->usage.call, id)) != 0;)
        read_facts(s, id, id, period);
}

static void find_by_place(struct search *s, struct proto_span period)
{
    const struct proto_usage_query *q = &s->q->usage;
    if (q->row != 0 && q->row <= INT64_MAX)
        read_facts(s, q->row, q->row, period);
    if (q->index != 0 && q->index <= INT64_MAX >> USAGE_ID_BITS)
        read_facts(s, q->index << USAGE_ID_BITS, ((q->index + 1) << USAGE_ID_BITS) - 1, period);
}

struct hold_of {
    uint64_t id;
    struct proto_uuid hold;
};

static bool take_hold(void *ctx, const struct usage_fact *f)
{
    struct hold_of *wanted = ctx;
    if (f->id == wanted->id)
        wanted->hold = f->hold;
    return false;
}

/* Returns none if the fact is deleted. */
static struct proto_uuid hold_of(const struct search *s, uint64_t id)
{
    struct hold_of wanted = {.id = id};
    const struct usage_walk walk = {.org = &s->q->head.org,
                                    .after = id - 1,
                                    .until_us = USAGE_NEVER_US,
                                    .ctx = &wanted,
                                    .on_fact = take_hold};
    usage_blocks_walk(s->blocks, &walk);
    return wanted.hold;
}

static int by_number(const void *first, const void *second)
{
    const uint64_t *a = first, *b = second;
    return (*a > *b) - (*a < *b);
}

/* The index has the end of each call. Its other facts, such as an adjustment, are in `late`. */
static void find_by_request(struct search *s, uint64_t hash, struct proto_span period)
{
    uint64_t ids[REQUEST_FACTS];
    const uint32_t calls =
        usage_requests_find(s->blocks->db, &s->q->head.org, hash, ids, REQUEST_CALLS);
    uint32_t n = calls;
    for (uint32_t i = 0; i < calls; i++) {
        const struct proto_uuid hold = hold_of(s, ids[i]);
        for (uint64_t id = 0; n < REQUEST_FACTS && (id = next_late(s, &hold, id)) != 0;)
            ids[n++] = id;
    }
    qsort(ids, n, sizeof *ids, by_number);
    s->by_id = true;
    for (uint32_t i = 0; i < n; i++)
        read_facts(s, ids[i], ids[i], period);
}

uint64_t usage_search(struct usage_blocks *b, const struct proto_query *q, uint32_t most,
                      bool (*on_fact)(void *ctx, const struct usage_fact *f), void *ctx)
{
    const struct proto_span period = {q->usage.since_us, q->usage.until_us};
    struct search s = {
        .blocks = b, .q = q, .on_fact = on_fact, .ctx = ctx, .told = q->head.after, .left = most};
    if (q->usage.request != 0) {
        find_by_request(&s, q->usage.request, period);
    } else if (proto_uuid_none(&q->usage.call)) {
        find_by_place(&s, period);
    } else {
        /* A provider's ID can look like a hold's. And a stream can get another hold after its
         * client has got the ID of the first one. */
        const struct proto_printed id = proto_uuid_string(&q->usage.call);
        find_by_id(&s, period);
        find_by_request(&s, proto_request_hash(proto_str_of(id.text)), period);
    }
    return s.next;
}

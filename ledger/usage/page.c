/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/page.h"

#include "ledger/usage/provisional.h"
#include "ledger/usage/search.h"
#include "proto/base/log.h"
#include "proto/base/random.h"

#include <stdlib.h>

static bool is_full(const struct usage_page *p)
{
    return p->code != PROTO_OK || p->n == PROTO_ANSWER_ROWS || p->rows.end >= USAGE_PAGE_BYTES;
}

static void add(struct usage_page *p, const struct proto_writer *row)
{
    if (usage_add_row(&p->rows, row))
        p->n++;
    else
        p->code = PROTO_USAGE_BUSY;
}

/* ---- sums ---- */

static void forget(struct usage_kept *k)
{
    base_buf_close(&k->rows);
    free(k->ranking);
    *k = (struct usage_kept){.rows.limit = USAGE_REPORT_BYTES};
}

void usage_reports_close(struct usage_reports *reports)
{
    for (unsigned i = 0; i < USAGE_REPORTS_KEPT; i++)
        forget(&reports->kept[i]);
}

/* The one that was read longest ago makes room. An org that has half of all gives up its own. */
static struct usage_kept *place_for(struct usage_reports *all, const struct proto_uuid *org)
{
    struct usage_kept *oldest = all->kept, *own = NULL;
    unsigned owned = 0;
    for (struct usage_kept *k = all->kept; k < all->kept + USAGE_REPORTS_KEPT; k++) {
        const bool is_own = proto_uuid_eq(&k->org, org);
        owned += is_own;
        if (is_own && (!own || k->used < own->used))
            own = k;
        if (k->used < oldest->used)
            oldest = k;
    }
    return oldest->used != 0 && owned >= USAGE_REPORTS_KEPT / 2 ? own : oldest;
}

/* The name is random, so that another node does not take it for one of its own. With a place in the
 * rows it stays below 2^53, for JavaScript. */
static struct usage_kept *new_report(struct usage_reports *all, const struct proto_query *q,
                                     struct core_sight sight)
{
    struct usage_kept *k = place_for(all, &q->head.org);
    forget(k);
    base_random(&k->name, sizeof k->name);
    k->name = (k->name >> 11) / USAGE_REPORT_BYTES * USAGE_REPORT_BYTES;
    k->org = q->head.org;
    k->sight = sight;
    k->key = q->usage.key;
    return k;
}

/* A cursor opens no report that the asker could not make. An API key always filters by itself. */
static bool may_continue(const struct usage_kept *k, const struct proto_query *q,
                         struct core_sight sight)
{
    return proto_uuid_eq(&k->org, &q->head.org) && core_sight_eq(k->sight, sight) &&
           (q->usage.key == 0 || q->usage.key == k->key);
}

static struct usage_kept *find_report(struct usage_reports *all, const struct proto_query *q,
                                      struct core_sight sight)
{
    for (struct usage_kept *k = all->kept; k < all->kept + USAGE_REPORTS_KEPT; k++)
        if (may_continue(k, q, sight) && q->head.after - k->name < k->rows.end)
            return k;
    return NULL;
}

/* Returns where the next page begins. */
static size_t copy_rows(struct usage_page *p, const struct base_buf *rows, size_t at)
{
    while (at < rows->end && !is_full(p)) {
        struct proto_reader r = proto_reader_over(rows->base + at, rows->end - at);
        struct proto_str row;
        if (!proto_get_bin(&r, &row, USAGE_ROW_MAX)) {
            p->code = PROTO_NOT_FOUND;
            break;
        }
        add(p, &(struct proto_writer){.base = (void *)row.p, .n = row.n});
        at = (size_t)(row.p + row.n - rows->base);
    }
    return at;
}

static void read_sums(struct usage_page *p, struct usage_store *s, struct usage_reports *all,
                      const struct proto_query *q, const struct usage_zone *zone)
{
    struct usage_kept *k = q->head.after ? find_report(all, q, p->members.sight)
                                         : new_report(all, q, p->members.sight);
    if (!k) {
        p->code = PROTO_NOT_FOUND;
        return;
    }
    if (q->head.after == 0)
        p->code = usage_report(&s->rollup, q, zone, &p->members, &k->rows);
    const size_t next = copy_rows(p, &k->rows, q->head.after % USAGE_REPORT_BYTES);
    p->next = p->code == PROTO_OK && next < k->rows.end ? k->name + next : 0;
    k->used = p->next ? ++all->uses : 0;
}

/* ---- single calls ---- */

struct listing {
    struct usage_page *page;
    const struct proto_usage_query *q;
    struct usage_who wanted;
    uint32_t seen;
    struct usage_ranking *ranking;
};

static struct proto_str bill_of(const struct usage_fact *f, char room[PROTO_BILL_BYTES])
{
    struct proto_writer w = proto_writer_over(room, PROTO_BILL_BYTES);
    struct proto_bill bill;
    if (usage_fact_bill(f, &bill))
        proto_bill_put(&w, &bill);
    return (struct proto_str){room, w.full ? 0 : (uint32_t)w.n};
}

static void add_call(struct usage_page *p, const struct usage_fact *f, const struct usage_who *who,
                     bool with_bill)
{
    char bill[PROTO_BILL_BYTES];
    uint8_t bytes[USAGE_ROW_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
#define X(name) .name = USAGE_NAME(who, name),
    struct proto_call_row row = {.id = f->id,
                                 .time_us = f->time_us,
                                 .org = f->org,
                                 .hold = f->hold,
                                 .event = f->event,
                                 .status = f->status,
                                 .reason = usage_fact_reason(f),
                                 .spent = usage_fact_spent(f),
                                 .cost = f->cost,
                                 .fee = f->fee,
                                 .written_off = f->written_off,
                                 .calls = f->calls,
                                 .errors = usage_fact_is_error(f),
                                 .refused = f->refused,
                                 .input_tokens = f->input,
                                 .cached_tokens = f->cached,
                                 .output_tokens = f->output,
                                 .took_ms = f->took_ms,
                                 .first_byte_ms = f->first_ms,
                                 .estimated = f->flags & PROTO_FLAG_ESTIMATED,
                                 .late = f->flags & PROTO_FLAG_LATE,
                                 .team = f->team,
                                 .key = f->key,
                                 PROTO_USAGE_NAMES(X)};
#undef X
    row.cause.n = usage_fact_cause(f, row.cause.e);
    row.tries = usage_fact_tries(f);
    if (with_bill)
        row.bill = bill_of(f, bill);
    proto_call_row_put(&w, &row);
    add(p, &w);
}

static bool is_wanted(const struct listing *l, const struct usage_fact *f, struct usage_who *who)
{
    usage_who_unpack(who, usage_fact_who(f));
    return (!l->q->event || f->event == l->q->event) && (!l->q->failed || f->status >= 400) &&
           usage_who_matches(who, &l->wanted) &&
           usage_members_pass(&l->page->members, l->q, f->key, f->team);
}

static bool on_fact(void *ctx, const struct usage_fact *f)
{
    struct listing *l = ctx;
    struct usage_who who;
    if (is_wanted(l, f, &who))
        add_call(l->page, f, &who, proto_usage_searches(l->q));
    if (is_full(l->page) || ++l->seen == USAGE_PAGE_FACTS)
        l->page->next = f->id;
    return l->page->next == 0;
}

static void read_calls(struct usage_page *p, struct usage_store *s, const struct proto_query *q)
{
    struct listing l = {.page = p, .q = &q->usage};
    const struct usage_walk walk = {.org = &q->head.org,
                                    .backwards = q->head.kind == PROTO_QUERY_calls,
                                    .after = q->head.after,
                                    .since_us = q->usage.since_us,
                                    .until_us = q->usage.until_us,
                                    .ctx = &l,
                                    .on_fact = on_fact};
    (void)usage_who_wanted(&l.wanted, l.q);
    if (walk.backwards && proto_usage_searches(l.q)) {
        const uint64_t next = usage_search(&s->blocks, q, USAGE_PAGE_FACTS, on_fact, &l);
        p->next = p->next ? p->next : next;
    } else if (!walk.backwards && !l.q->partial && usage_blocks_lack(&s->blocks, &walk))
        p->code = PROTO_USAGE_INCOMPLETE;
    else
        usage_blocks_walk(&s->blocks, &walk);
}

/* ---- calls in the order of their cost ---- */

static bool on_ranked_fact(void *ctx, const struct usage_fact *f)
{
    struct listing *l = ctx;
    struct usage_who who;
    if (usage_ranking_takes(l->ranking, usage_fact_spent(f)) && is_wanted(l, f, &who))
        usage_ranking_add(l->ranking, f);
    if (++l->seen == USAGE_PAGE_FACTS)
        l->page->next = f->id;
    return l->page->next == 0;
}

static bool has_no_candidate(void *ctx, struct usage_spread spread)
{
    const struct listing *l = ctx;
    return !usage_ranking_takes(l->ranking, spread.least) &&
           !usage_ranking_takes(l->ranking, spread.most);
}

/* Returns the search that the query begins or continues, or NULL. */
static struct usage_kept *search_of(struct usage_page *p, struct usage_reports *all,
                                    const struct proto_query *q)
{
    if (q->head.after == 0) {
        struct usage_kept *k = new_report(all, q, p->members.sight);
        k->ranking = usage_ranking_new(q->usage.order);
        if (k->ranking)
            return k;
        p->code = PROTO_USAGE_BUSY;
        return NULL;
    }
    for (struct usage_kept *k = all->kept; k < all->kept + USAGE_REPORTS_KEPT; k++)
        if (k->ranking && q->head.after - k->name <= PROTO_ANSWER_ROWS &&
            may_continue(k, q, p->members.sight))
            return k;
    p->code = PROTO_NOT_FOUND;
    return NULL;
}

/* Returns whether the search has reached the start of the period. */
static bool search_further(struct usage_page *p, struct usage_store *s, struct usage_kept *k,
                           const struct proto_query *q)
{
    struct listing l = {.page = p, .q = &q->usage, .ranking = k->ranking};
    const struct usage_walk walk = {.org = &q->head.org,
                                    .backwards = true,
                                    .after = k->resume,
                                    .since_us = q->usage.since_us,
                                    .until_us = q->usage.until_us,
                                    .ctx = &l,
                                    .on_fact = on_ranked_fact,
                                    .skips = has_no_candidate};
    (void)usage_who_wanted(&l.wanted, l.q);
    usage_blocks_walk(&s->blocks, &walk);
    k->resume = p->next;
    return p->next == 0;
}

/* A cursor is k->name + 1 + the number of calls on earlier pages. */
static void read_ranked(struct usage_page *p, struct usage_store *s, struct usage_reports *all,
                        const struct proto_query *q)
{
    struct usage_kept *k = search_of(p, all, q);
    if (!k)
        return;
    uint64_t given = q->head.after > k->name ? q->head.after - k->name - 1 : 0;
    if (given > 0 || search_further(p, s, k, q)) {
        for (; given < k->ranking->n && !is_full(p); given++) {
            struct usage_who who;
            usage_who_unpack(&who, usage_fact_who(k->ranking->first[given]));
            add_call(p, k->ranking->first[given], &who, false);
        }
        if (given >= k->ranking->n) {
            forget(k);
            return;
        }
    }
    k->used = ++all->uses;
    p->next = k->name + 1 + given;
}

/* ---- calls at a provisional price ---- */

static bool on_provisional(void *page, const struct proto_provisional_row *row)
{
    struct usage_page *p = page;
    uint8_t bytes[USAGE_ROW_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_provisional_row_put(&w, row);
    add(p, &w);
    p->next = is_full(p) ? row->id : 0;
    return !is_full(p);
}

/* ---- gaps ---- */

static void read_gaps(struct usage_page *p, struct usage_db *db)
{
    sqlite3_stmt *rows = USAGE_SQL(db, "SELECT since, until FROM gaps ORDER BY rowid DESC", {0});
    while (!is_full(p) && usage_db_row(db, rows)) {
        uint8_t bytes[USAGE_ROW_MAX];
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
        const struct proto_gap_row row = {sqlite3_column_int64(rows, 0),
                                          sqlite3_column_int64(rows, 1)};
        proto_gap_row_put(&w, &row);
        add(p, &w);
    }
}

static bool meets_gap(struct usage_db *db, const struct proto_query *q)
{
    const uint64_t after = q->head.kind == PROTO_QUERY_facts ? q->head.after >> USAGE_ID_BITS : 0;
    return usage_db_number(
        db,
        USAGE_SQL(db, "SELECT 1 FROM gaps WHERE until >= ? AND since < ? AND last_entry >= ?",
                  USAGE_INT(q->usage.since_us), USAGE_INT(q->usage.until_us), USAGE_INT(after)));
}

/* ---- any of them ---- */

static bool is_dimension(unsigned by)
{
    return by < PROTO_BY_time || by == PROTO_BY_member;
}

static bool is_valid(const struct proto_query *q)
{
    const struct proto_usage_query *u = &q->usage;
    return u->since_us >= 0 && u->since_us <= u->until_us && u->until_us <= USAGE_NEVER_US &&
           is_dimension(u->by) && is_dimension(u->also_by) && u->step <= PROTO_STEP_MONTH &&
           u->order <= PROTO_ORDER_CHEAPEST && q->head.after <= INT64_MAX;
}

void usage_page_read(struct usage_page *p, struct usage_store *s, struct usage_reports *reports,
                     const struct proto_query *query, const struct usage_zone *zone)
{
    struct proto_query q = *query;
    if (q.usage.until_us == 0)
        q.usage.until_us = USAGE_NEVER_US;
    if (!is_valid(&q))
        p->code = PROTO_MALFORMED;
    else if (q.head.kind == PROTO_QUERY_gaps)
        read_gaps(p, &s->db);
    else if (q.head.kind == PROTO_QUERY_provisional)
        usage_provisional_read(&s->db, &q.head, on_provisional, p);
    else if (!q.usage.partial && meets_gap(&s->db, &q))
        p->code = PROTO_USAGE_INCOMPLETE;
    else if (q.head.kind == PROTO_QUERY_usage)
        read_sums(p, s, reports, &q, zone);
    else if (q.head.kind == PROTO_QUERY_calls && q.usage.order && !proto_usage_searches(&q.usage))
        read_ranked(p, s, reports, &q);
    else
        read_calls(p, s, &q);
    if (!usage_db_end(&s->db)) {
        base_log_seldom(BASE_LOG_ERROR, "usage cannot be read", s->db.why.text, NULL);
        p->code = PROTO_USAGE_OFF; /* to ask again would not help */
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/usage/report.h"

#include <stdlib.h>
#include <time.h>

enum { RANKED_BY = USAGE_CALLS + 1 }; /* so many of the first figures */

/* The key of a group. It ends with the last byte of `who` that is used. */
struct group {
    int64_t time_us;
    bool other;
    uint8_t who[USAGE_WHO_MAX];
};
enum { GROUP_HEAD = offsetof(struct group, who) };

struct report {
    const struct proto_usage_query *q;
    struct usage_who wanted;
    unsigned columns, filters;
    struct usage_table groups; /* struct group -> its first `figures` */
    unsigned figures;
    struct usage_table top; /* who has a group of its own; empty: all */
    uint64_t rows_read, until_ms;
    enum proto_code code;
};

static uint64_t processor_ms(void)
{
    struct timespec t;
    (void)clock_gettime(CLOCK_THREAD_CPUTIME_ID, &t);
    return (uint64_t)t.tv_sec * 1000 + (uint64_t)t.tv_nsec / 1000000;
}

/* ---- adding up ---- */

/* Whether calls that the filters ask for may be hidden in this row. */
static bool hides(const struct report *r, const struct usage_who *who)
{
    return r->filters >= PROTO_BY(customer) &&
           proto_str_eq(USAGE_NAME(who, provider), proto_str_of(USAGE_FOLDED));
}

static bool add(struct report *r, int64_t time_us, const struct usage_who *who,
                struct proto_str sum)
{
    struct group g;
    uint32_t n = usage_who_pack(who, r->columns, g.who);
    g.time_us = time_us;
    g.other = r->top.n > 0 && !usage_table_get(&r->top, g.who, n);
    uint64_t *figure = usage_table_put(&r->groups, &g, GROUP_HEAD + (g.other ? 0 : n));
    if (figure)
        usage_sum_add(figure, r->figures, sum);
    return figure != NULL;
}

static bool on_row(void *ctx, int64_t time_us, struct proto_str packed, struct proto_str sum)
{
    struct report *r = ctx;
    struct usage_who who;
    usage_who_unpack(&who, packed);
    if (!r->q->partial && hides(r, &who))
        r->code = PROTO_USAGE_INCOMPLETE;
    if (sum.n > 0 && usage_who_matches(&who, &r->wanted) && !add(r, time_us, &who, sum))
        r->code = PROTO_USAGE_TOO_WIDE;
    if (++r->rows_read % 4096 == 0 && processor_ms() > r->until_ms)
        r->code = PROTO_USAGE_TOO_WIDE;
    return r->code == PROTO_OK;
}

static void add_up(struct report *r, struct usage_rollup *rollup, const struct proto_uuid *org,
                   unsigned step, unsigned figures)
{
    const struct usage_reading reading = {.org = org,
                                          .columns = r->columns | r->filters,
                                          .step = step,
                                          .since_us = r->q->since_us,
                                          .until_us = r->q->until_us,
                                          .ctx = r,
                                          .on_row = on_row};
    r->figures = figures;
    usage_table_close(&r->groups);
    usage_table_init(&r->groups, figures * (uint32_t)sizeof(uint64_t));
    if (r->columns == 0 && step == 0) /* the total is there, even if it is 0 */
        (void)add(r, 0, &r->wanted, proto_str_of(""));
    usage_rollup_read(rollup, &reading);
}

/* ---- order ---- */

static int compare(const void *first, const void *second, void *groups)
{
    const uint32_t i = *(const uint32_t *)first, k = *(const uint32_t *)second;
    const struct proto_str a = usage_table_key(groups, i), b = usage_table_key(groups, k);
    const struct group *x = (const void *)a.p, *y = (const void *)b.p;
    const int64_t *of_x = usage_table_value(groups, i), *of_y = usage_table_value(groups, k);
    if (x->time_us != y->time_us)
        return x->time_us < y->time_us ? -1 : 1;
    if (x->other != y->other)
        return x->other - y->other;
    for (unsigned f = 0; f < RANKED_BY; f++)
        if (of_x[f] != of_y[f])
            return of_x[f] > of_y[f] ? -1 : 1;
    return memcmp(a.p, b.p, a.n < b.n ? a.n : b.n);
}

/* The numbers of the first n groups, in their order; to be freed. It sorts few at a time, and passes
 * over those that come after the nth so far. */
static uint32_t *first_groups(struct usage_table *groups, uint32_t n)
{
    uint32_t *order = calloc(2 * (size_t)n + 1, sizeof *order), held = 0;
    if (!order)
        return NULL;
    for (uint32_t i = 0; i < groups->n; i++) {
        if (i < 2 * n || compare(&i, &order[n - 1], groups) < 0)
            order[held++] = i;
        if (held == 2 * n) {
            qsort_r(order, held, sizeof *order, compare, groups);
            held = n;
        }
    }
    qsort_r(order, held, sizeof *order, compare, groups);
    return order;
}

static struct proto_str who_of(const struct report *r, uint32_t group)
{
    const struct proto_str key = usage_table_key(&r->groups, group);
    return (struct proto_str){key.p + GROUP_HEAD, key.n - GROUP_HEAD};
}

static bool choose_top(struct report *r)
{
    const uint32_t n = r->q->top < r->groups.n ? r->q->top : r->groups.n;
    uint32_t *order = first_groups(&r->groups, n), i = 0;
    while (order && i < n && usage_table_put(&r->top, who_of(r, order[i]).p, who_of(r, order[i]).n))
        i++;
    free(order);
    return i == n;
}

/* ---- rows ---- */

bool usage_add_row(struct base_buf *rows, const struct proto_writer *row)
{
    uint8_t bin[USAGE_ROW_MAX + 8];
    struct proto_writer w = proto_writer_over(bin, sizeof bin);
    proto_put_bin(&w, row->base, row->n);
    return base_buf_add(rows, bin, w.n) == 0;
}

static bool write_row(const struct report *r, uint32_t group, struct base_buf *rows)
{
    const struct group *g = (const void *)usage_table_key(&r->groups, group).p;
    uint8_t bytes[USAGE_ROW_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct usage_who who;
    usage_who_unpack(&who, who_of(r, group));
#define X(name) .name = USAGE_NAME(&who, name),
    struct proto_usage_row row = {.time_us = g->time_us,
                                  .other = g->other,
                                  .team = who.team,
                                  .key = who.key,
                                  PROTO_USAGE_NAMES(X)};
#undef X
    usage_sum_show(usage_table_value(&r->groups, group), &row);
    proto_usage_row_put(&w, &row);
    return usage_add_row(rows, &w);
}

static bool write_rows(struct report *r, struct base_buf *rows)
{
    uint32_t *order = first_groups(&r->groups, r->groups.n), i = 0;
    while (order && i < r->groups.n && write_row(r, order[i], rows))
        i++;
    free(order);
    return i == r->groups.n;
}

enum proto_code usage_report(struct usage_rollup *rollup, const struct proto_query *q,
                             struct base_buf *rows)
{
    struct report r = {.q = &q->usage,
                       .columns = proto_usage_columns(&q->usage) & (PROTO_BY(time) - 1),
                       .until_ms = processor_ms() + USAGE_REPORT_MS};
    r.filters = usage_who_wanted(&r.wanted, r.q);
    usage_table_init(&r.top, 0);
    if (r.q->top > 0) { /* there may be a million names: find the top with small sums first */
        add_up(&r, rollup, &q->head.org, 0, RANKED_BY);
        if (r.code == PROTO_OK && !choose_top(&r))
            r.code = PROTO_USAGE_TOO_WIDE;
    }
    if (r.code == PROTO_OK)
        add_up(&r, rollup, &q->head.org, r.q->step, USAGE_FIGURES);
    if (r.code == PROTO_OK && !write_rows(&r, rows))
        r.code = PROTO_USAGE_TOO_WIDE;
    usage_table_close(&r.groups);
    usage_table_close(&r.top);
    return r.code;
}

/* SPDX-License-Identifier: Apache-2.0
 * There may be a million names, and a whole sum is large. So for the `top`, the rows are read twice:
 * first to rank the names by two figures, then to add up. They come in the same order both times.
 */
#include "ledger/usage/report.h"

#include "proto/message/period.h"

#include <stdlib.h>
#include <time.h>

enum { RANKED_BY = USAGE_CALLS + 1 }; /* so many of the first figures */
#define UNWANTED UINT32_MAX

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
    const struct usage_members *members;
    bool by_member;            /* and not by key: a group has the member in the place of the key */
    struct usage_table groups; /* struct group -> its sum */
    struct usage_table ranks;  /* struct group without a time -> its first figures */
    struct base_buf rank_of;   /* for each row its number there, or UNWANTED; uint32_t */
    bool *is_top;              /* by that number */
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

/* False: the filters leave the row out. */
static bool read_who(struct report *r, struct usage_who *who, struct proto_str packed,
                     struct proto_str sum)
{
    usage_who_unpack(who, packed);
    if (!usage_members_pass(r->members, r->q, who->key, who->team))
        return false;
    if (!r->q->partial && hides(r, who) && !usage_sum_only_refusals(sum))
        r->code = PROTO_USAGE_INCOMPLETE;
    if (r->filters != 0 && !usage_who_matches(who, &r->wanted))
        return false;
    if (r->by_member)
        who->key = usage_member_of(r->members, who->key);
    return true;
}

/* who NULL: the others. */
static void add(struct report *r, struct usage_table *to, int64_t time_us,
                const struct usage_who *who, struct proto_str sum)
{
    struct group g;
    g.time_us = time_us;
    g.other = !who;
    uint64_t *figure =
        usage_table_put(to, &g, GROUP_HEAD + (who ? usage_who_pack(who, r->columns, g.who) : 0));
    if (figure)
        usage_sum_add(figure, to->value_size / sizeof *figure, sum);
    else
        r->code = PROTO_USAGE_TOO_WIDE;
}

static bool go_on(struct report *r)
{
    if (++r->rows_read % 4096 == 0 && processor_ms() > r->until_ms)
        r->code = PROTO_USAGE_TOO_WIDE;
    return r->code == PROTO_OK;
}

static bool add_row(void *ctx, int64_t time_us, struct proto_str packed, struct proto_str sum)
{
    struct report *r = ctx;
    struct usage_who who;
    if (sum.n > 0 && read_who(r, &who, packed, sum))
        add(r, &r->groups, time_us, &who, sum);
    return go_on(r);
}

static bool rank_row(void *ctx, int64_t time_us, struct proto_str packed, struct proto_str sum)
{
    struct report *r = ctx;
    struct usage_who who;
    uint32_t number = UNWANTED;
    (void)time_us;
    if (sum.n > 0 && read_who(r, &who, packed, sum)) {
        add(r, &r->ranks, 0, &who, sum);
        number = r->ranks.last;
    }
    if (base_buf_add(&r->rank_of, &number, sizeof number) != 0)
        r->code = PROTO_USAGE_TOO_WIDE;
    return go_on(r);
}

static bool add_ranked_row(void *ctx, int64_t time_us, struct proto_str packed,
                           struct proto_str sum)
{
    struct report *r = ctx;
    uint32_t number;
    if (base_buf_len(&r->rank_of) == 0) /* another program has changed the file */
        return false;
    memcpy(&number, base_buf_at(&r->rank_of), sizeof number);
    base_buf_take(&r->rank_of, sizeof number);
    if (number != UNWANTED && r->is_top[number])
        return add_row(r, time_us, packed, sum);
    if (number != UNWANTED)
        add(r, &r->groups, time_us, NULL, sum);
    return go_on(r);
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

static void choose_top(struct report *r)
{
    const uint32_t n = r->q->top < r->ranks.n ? r->q->top : r->ranks.n;
    uint32_t *order = first_groups(&r->ranks, n);
    r->is_top = order ? calloc(r->ranks.n + 1, sizeof *r->is_top) : NULL;
    for (uint32_t i = 0; r->is_top && i < n; i++)
        r->is_top[order[i]] = true;
    if (!r->is_top)
        r->code = PROTO_USAGE_TOO_WIDE;
    free(order);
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
                                  .key = r->by_member ? 0 : who.key,
                                  .member = r->by_member ? who.key : 0,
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

static bool write_time(int64_t time_us, struct base_buf *rows)
{
    uint8_t bytes[USAGE_ROW_MAX];
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    proto_usage_row_put(
        &w, &(struct proto_usage_row){.time_us = time_us < USAGE_NEVER_US ? time_us : 0});
    return usage_add_row(rows, &w);
}

enum proto_code usage_report(struct usage_rollup *rollup, const struct proto_query *q,
                             const struct usage_zone *zone, const struct usage_members *members,
                             struct base_buf *rows)
{
    const unsigned asked = proto_usage_columns(&q->usage);
    const unsigned of_keys =
        usage_needs_members(&q->usage, members->sight) ? PROTO_BY(team) | PROTO_BY(key) : 0;
    struct report r = {.q = &q->usage,
                       .members = members,
                       .by_member = (asked & PROTO_BY(member)) && !(asked & PROTO_BY(key)),
                       .columns = asked & (PROTO_BY(time) - 1),
                       .until_ms = processor_ms() + USAGE_REPORT_MS};
    r.columns |= r.by_member ? PROTO_BY(key) : 0;
    r.filters = usage_who_wanted(&r.wanted, r.q);
    struct usage_reading reading = {.org = &q->head.org,
                                    .columns = r.columns | r.filters | of_keys,
                                    .step = r.q->step,
                                    .since_us = r.q->since_us,
                                    .until_us = r.q->until_us,
                                    .zone = zone,
                                    .ctx = &r,
                                    .on_row = r.q->top ? rank_row : add_row};
    usage_rollup_fit(rollup, &reading);
    if (q->head.of == PROTO_USAGE_PERIOD)
        return write_time(reading.since_us, rows) && write_time(reading.until_us, rows)
                   ? PROTO_OK
                   : PROTO_USAGE_BUSY;
    usage_table_init(&r.groups, sizeof(struct usage_sum));
    usage_table_init(&r.ranks, RANKED_BY * sizeof(uint64_t));
    base_buf_init(&r.rank_of, USAGE_TABLE_BYTES);
    if (r.columns == 0 && r.q->step == 0) /* the total is there, even if it is 0 */
        add(&r, &r.groups, 0, &r.wanted, proto_str_of(""));
    usage_rollup_read(rollup, &reading);
    if (r.q->top && r.code == PROTO_OK)
        choose_top(&r);
    reading.on_row = add_ranked_row;
    if (r.is_top)
        usage_rollup_read(rollup, &reading);
    if (r.code == PROTO_OK && !write_rows(&r, rows))
        r.code = PROTO_USAGE_TOO_WIDE;
    usage_table_close(&r.groups);
    usage_table_close(&r.ranks);
    base_buf_close(&r.rank_of);
    free(r.is_top);
    return r.code;
}

/* SPDX-License-Identifier: Apache-2.0
 * The query `month`. It goes through the org's records, from the latest to the first. The accounts at
 * the close of a month are those of now, less all that later months have moved.
 *
 * Sums may leave int64 on their way, so they are unsigned.
 */
#include "ledger/core/month.h"
#include "ledger/core/page.h"

/* What an org has, or how that has changed. */
struct standing {
    uint64_t account[CORE_ACCOUNTS], drawn, debt;
};

struct tally {
    int32_t name;
    struct standing closing, moved;
    struct core_month sum; /* of the month's records; without accounts */
    bool has_record;
    struct proto_span room; /* between the months before and after it that have a record */
    bool follows, precedes; /* these are the very next ones */
};

static struct standing standing_of(const int64_t *account, int64_t drawn, int64_t debt)
{
    struct standing s = {.drawn = (uint64_t)drawn, .debt = (uint64_t)debt};
    memcpy(s.account, account, sizeof s.account);
    return s;
}

/* to += a - b */
static void add_change(struct standing *to, const struct standing *a, const struct standing *b)
{
    for (unsigned i = 0; i < CORE_ACCOUNTS; i++)
        to->account[i] += a->account[i] - b->account[i];
    to->drawn += a->drawn - b->drawn;
    to->debt += a->debt - b->debt;
}

static uint64_t balance_of(const struct standing *s)
{
    return s->account[CORE_AVAILABLE] + s->account[CORE_PROMO] + s->account[CORE_HELD] - s->drawn;
}

static void add_record(struct tally *t, const struct core_month *month)
{
#define X(name) t->sum.name = core_add_capped(t->sum.name, month->name);
    CORE_MONTH_SUMS(X)
#undef X
    t->sum.start_us = month->start_us;
    if (!t->has_record)
        t->sum.end_us = month->end_us;
    t->has_record = true;
}

static void note_neighbour(struct tally *t, const struct core_month *month)
{
    if (month->name < t->name && month->end_us > t->room.start_us) {
        t->room.start_us = month->end_us;
        t->follows = month->name == t->name - 1;
    } else if (month->name > t->name && month->start_us < t->room.end_us) {
        t->room.end_us = month->start_us;
        t->precedes = month->name == t->name + 1;
    }
}

static void read_records(struct page *p, struct tally *t)
{
    struct standing after = t->closing = standing_of(p->org->account, p->org->drawn, p->org->debt);
    const struct core_month *month;
    for (uint32_t i = p->org->months; i > 0 && (month = core_month_get(p->m, &p->q->org, i)); i--) {
        const struct standing before = standing_of(month->account, month->drawn, month->debt);
        if (month->name > t->name)
            add_change(&t->closing, &before, &after);
        if (month->name == t->name) {
            add_change(&t->moved, &after, &before);
            add_record(t, month);
        }
        note_neighbour(t, month);
        after = before;
    }
}

static int64_t within(int64_t time_us, struct proto_span room)
{
    time_us = time_us < room.end_us ? time_us : room.end_us;
    return time_us > room.start_us ? time_us : room.start_us;
}

/* A quiet month follows the present calendar, as far as its neighbours let it. */
static struct proto_span bounds_of(struct page *p, const struct tally *t)
{
    if (t->has_record)
        return (struct proto_span){t->sum.start_us, t->sum.end_us};
    const struct proto_span w = core_month_window(p->m, p->org, t->name);
    return (struct proto_span){within(t->follows ? INT64_MIN : w.start_us, t->room),
                               within(t->precedes ? INT64_MAX : w.end_us, t->room)};
}

static bool is_booked(struct page *p, int64_t start_us)
{
    const struct core_month *begin = core_month_get(p->m, &(struct proto_uuid){{0}}, 0);
    return p->org->all_months || (begin && begin->start_us <= start_us);
}

static void fill_amounts(struct proto_month_row *v, const struct tally *t)
{
    const struct core_month *s = &t->sum;
    const uint64_t *moved = t->moved.account;
    v->opening = (int64_t)(balance_of(&t->closing) - balance_of(&t->moved));
    v->payments = s->payments;
    v->grants = s->grants;
    v->refunds = s->refunds;
    v->chargebacks = s->chargebacks;
    v->reversed = s->reversed;
    v->written_off = (int64_t)(0 - moved[CORE_WRITEOFF] - (uint64_t)s->unpaid_usage);
    v->spend = (int64_t)(moved[CORE_USAGE] + (uint64_t)s->usage_back - (uint64_t)s->unpaid_usage);
    v->fee = (int64_t)(moved[CORE_FEES] + (uint64_t)s->fees_back);
    v->given_back = core_add_capped(s->usage_back, s->fees_back);
    v->closing = (int64_t)balance_of(&t->closing);
    v->promo = (int64_t)t->closing.account[CORE_PROMO];
    v->held = (int64_t)t->closing.account[CORE_HELD];
    v->drawn = (int64_t)t->closing.drawn;
    v->debt = (int64_t)t->closing.debt;
}

static struct proto_month_row row_of(struct page *p, int32_t name)
{
    struct tally t = {.name = name, .room = {INT64_MIN, INT64_MAX}};
    read_records(p, &t);
    const struct proto_span bounds = bounds_of(p, &t);
    const uint32_t since_year_0 = (uint32_t)(name + 1970 * 12);
    struct proto_month_row v = {.month = since_year_0 / 12 * 100 + since_year_0 % 12 + 1,
                                .since_us = bounds.start_us,
                                .until_us = bounds.end_us,
                                .now_us = core_now_us(p->m),
                                .booked = is_booked(p, bounds.start_us)};
    if (v.booked)
        fill_amounts(&v, &t);
    return v;
}

static bool month_row(struct page *p, int32_t name)
{
    const struct proto_month_row v = row_of(p, name);
    RETURN_ROW(p, month_row, &v)
}

int32_t core_month_present(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org)
{
    const struct core_month *open = core_month_get(m, org_id, org->months);
    const int64_t now_us = core_now_us(m);
    if (open && open->start_us <= now_us && now_us < open->end_us)
        return open->name;
    return core_month_name_now(m, org);
}

struct proto_month_row core_month_row(struct core_machine *m, const struct proto_uuid *org_id,
                                      struct core_org *org, int32_t name)
{
    const struct proto_query_head head = {.org = *org_id};
    return row_of(&(struct page){.m = m, .q = &head, .org = org}, name);
}

static void read_month(struct page *p)
{
    const uint32_t of = p->q->of, month = of % 100;
    if (of == 0)
        (void)month_row(p, core_month_present(p->m, &p->q->org, p->org));
    else if (of < PROTO_MONTH_FIRST || of > PROTO_MONTH_LAST || month < 1 || month > 12)
        p->code = PROTO_MALFORMED;
    else
        (void)month_row(p, (int32_t)((of / 100 - 1970) * 12 + month - 1));
}

const struct core_reader core_read_month = {.rows = read_month};

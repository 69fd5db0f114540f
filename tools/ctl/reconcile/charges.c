/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/reconcile/charges.h"

#include "proto/base/clock.h"
#include "proto/level.h"
#include "proto/provisional.h"
#include "proto/str.h"
#include "tools/ctl/price/price.h"

#include <search.h>
#include <stdlib.h>
#include <sys/param.h>

#define MINUTE_US INT64_C(60000000)
#define HOUR_US (60 * MINUTE_US)
#define SKEW_US MINUTE_US         /* A provider may date a call this much before or after it ran. */
#define LONGEST_US (25 * HOUR_US) /* A batch ends within 24 hours. */

struct sum {
    struct tally_charge charge;
    bool is_named; /* These calls name one of the providers. The others name none. */
};

struct reading {
    struct ctl *c;
    const struct tally_ids *providers;
    struct charges *out;
    void *sums; /* a tsearch() tree of struct sum */
    int today;
    bool has_batches; /* of the org that is being read */
};

static int day_of(int64_t us)
{
    return (int)(us / BILL_DAY_US);
}

/* ---- adding up ---- */

static int sum_order(const void *left, const void *right)
{
    const struct sum *a = left, *b = right;
    const int orders[] = {a->charge.day - b->charge.day, a->charge.first - b->charge.first,
                          a->charge.last - b->charge.last, a->charge.exact - b->charge.exact,
                          a->is_named - b->is_named};
    for (size_t i = 0; i < sizeof orders / sizeof *orders; i++)
        if (orders[i] != 0)
            return orders[i];
    return strcmp(a->charge.model, b->charge.model);
}

/* Returns false if memory runs out. */
static bool add(struct reading *r, const struct sum *more)
{
    struct sum **found = (struct sum **)tfind(more, &r->sums, sum_order);
    if (!found) {
        struct sum *copy = malloc(sizeof *copy);
        if (copy && tsearch(memcpy(copy, more, sizeof *copy), &r->sums, sum_order))
            return true;
        free(copy);
        return false;
    }
    struct tally_charge *sum = &(*found)->charge;
    tally_add(&sum->cost, more->charge.cost);
    tally_add(&sum->blind, more->charge.blind);
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++)
        tally_add(&sum->tokens[kind], more->charge.tokens[kind]);
    return true;
}

/* Returns a charge for calls that ran between these times. */
static struct tally_charge charge_between(int64_t start_us, int64_t end_us, struct proto_str model)
{
    struct tally_charge charge = {.day = day_of(start_us),
                                  .first = day_of(start_us - SKEW_US),
                                  .last = day_of(MIN(end_us, start_us + LONGEST_US) + SKEW_US)};
    (void)snprintf(charge.model, sizeof charge.model, "%.*s", (int)model.n, model.p);
    return charge;
}

static bool is_ours(const struct reading *r, struct proto_str provider)
{
    for (unsigned i = 0; i < r->providers->n; i++)
        if (proto_str_is(provider, r->providers->e[i].text))
            return true;
    return false;
}

static void note_call(struct reading *r, int day)
{
    if (r->out->first_call == 0 || day < r->out->first_call)
        r->out->first_call = day;
}

/* ---- single calls ---- */

/* The surplus of a provisional price corrects its day. Other adjustments change only what an org
 * has paid, and not what its calls have cost. */
static bool take_adjustment(struct reading *r, const struct proto_call_row *f)
{
    char reason[PROTO_NAME_MAX + 1];
    int64_t day_us;
    (void)snprintf(reason, sizeof reason, "%.*s", (int)f->reason.n, f->reason.p);
    if (!proto_uuid_none(&f->hold) || !proto_str_starts_with(f->reason, PROTO_SURPLUS_REASON) ||
        !args_date_parse(reason + strlen(PROTO_SURPLUS_REASON), &day_us))
        return true;
    const int64_t noon_us = day_us + BILL_DAY_US / 2;
    struct sum sum = {charge_between(noon_us, noon_us, f->model), f->provider.n > 0};
    sum.charge.exact = !f->estimated;
    sum.charge.cost = f->cost;
    return add(r, &sum);
}

/* Adds one call to the sums. A correction counts only with what it adds to an assumed call,
 * because the assumed charge still serves as an upper bound. */
static bool take_fact(struct reading *r, const union admin_row *row)
{
    const struct proto_call_row *f = &row->facts;
    const bool is_named = f->provider.n > 0, is_settled = f->event == PROTO_EVENT_SETTLED;
    if (f->event == PROTO_EVENT_REFUSED || f->event == PROTO_EVENT_RELEASED ||
        (is_named && !is_ours(r, f->provider)))
        return true;
    if (f->event == PROTO_EVENT_ADJUSTED)
        return take_adjustment(r, f);
    const int64_t start_us = MIN(proto_uuid_time_ms(&f->hold) * 1000, f->time_us);
    struct sum sum = {charge_between(start_us, f->time_us, f->model), is_named};
    struct tally_charge *c = &sum.charge;
    c->exact = is_settled && is_named && !f->estimated;
    c->cost = MAX(f->cost, 0);
    c->tokens[TALLY_INPUT] = f->input_tokens - f->cached_tokens;
    c->tokens[TALLY_CACHED] = f->cached_tokens;
    c->tokens[TALLY_OUTPUT] = f->output_tokens;
    /* A batch takes no time of its own, and its estimate counts no tokens for unread lines. */
    if (!c->exact && (f->input_tokens == 0 || f->took_ms == 0))
        c->blind = c->cost;
    if (is_named)
        note_call(r, c->day);
    return add(r, &sum);
}

/* ---- sums, and holds ---- */

/* A row has the calls that have ended in one hour. */
static bool take_hour(struct reading *r, const union admin_row *row)
{
    const struct proto_usage_row *u = &row->usage;
    const bool is_named = u->provider.n > 0;
    if (is_named && !is_ours(r, u->provider))
        return true;
    struct sum exact = {{.day = day_of(u->time_us),
                         .first = day_of(u->time_us - (r->has_batches ? LONGEST_US : HOUR_US)),
                         .last = day_of(u->time_us + HOUR_US - 1)},
                        true};
    struct sum uncertain = exact;
    uncertain.charge.cost = u->estimated;
    if (!is_named)
        return add(r, &uncertain);
    uncertain.charge.cost += u->given_back;
    exact.charge.exact = true;
    exact.charge.cost = MAX(u->cost - u->estimated, 0);
    if (u->cost > 0)
        note_call(r, exact.charge.day);
    return add(r, &exact) && add(r, &uncertain);
}

/* An unconfirmed hold names no model and no provider. */
static int read_holds(struct reading *r, const struct proto_uuid *org)
{
    struct ctl_cursor at = ctl_cursor(r->c, PROTO_QUERY_holds, org);
    while (ctl_next(&at)) {
        const struct proto_hold_row *hold = &at.row.holds;
        struct sum sum = {charge_between(hold->created_us, BILL_END_US, proto_str_of("")), true};
        sum.charge.day = 0;
        sum.charge.cost = hold->amount;
        if (!add(r, &sum))
            ctl_reject(&at);
    }
    return ctl_done(&at);
}

static int look_for_batches(struct reading *r, const struct proto_uuid *org)
{
    r->has_batches = false;
    if (ledger_client_level(r->c->client) < PROTO_LEVEL_BATCHES)
        return CTL_OK;
    struct ctl_cursor at = ctl_cursor(r->c, PROTO_QUERY_batches, org);
    r->has_batches = ctl_next(&at);
    return ctl_done(&at);
}

/* ---- the orgs ---- */

/* Reads the query's rows from the day *since on. If the node lacks some, it raises *since to the
 * first day from which it has all, or to `end`. */
static int read_from(struct reading *r, struct proto_query q, int *since, int end,
                     bool (*take)(struct reading *r, const union admin_row *row))
{
    for (; *since < end; ++*since) {
        bool has_rows = false;
        q.usage.since_us = *since * BILL_DAY_US;
        struct ctl_cursor at = {.c = r->c, .query = q};
        for (; ctl_next(&at); has_rows = true)
            if (!take(r, &at.row))
                ctl_reject(&at);
        const int rv = ctl_done(&at);
        if (rv == CTL_OK || has_rows ||
            strcmp(r->c->code, proto_code_name(PROTO_USAGE_INCOMPLETE)) != 0)
            return rv;
        price_forgive(r->c);
    }
    return CTL_OK;
}

/* Holds are read first, so one that ends meanwhile is not missed. */
static int read_org(struct reading *r, const struct proto_uuid *org, int since)
{
    struct proto_query q = {.head = {.kind = PROTO_QUERY_facts, .org = *org}};
    int detailed = since, complete = since;
    int rv = read_holds(r, org);
    if (rv == CTL_OK)
        rv = read_from(r, q, &detailed, r->today + 1, take_fact);
    if (rv != CTL_OK || detailed == since)
        return rv;
    q.head.kind = PROTO_QUERY_usage;
    q.usage = (struct proto_usage_query){
        .until_us = detailed * BILL_DAY_US, .by = PROTO_BY_provider, .step = PROTO_STEP_HOUR};
    rv = look_for_batches(r, org);
    if (rv == CTL_OK)
        rv = read_from(r, q, &complete, detailed, take_hour);
    r->out->detailed = MAX(r->out->detailed, detailed);
    r->out->complete = MAX(r->out->complete, complete);
    return rv;
}

/* ---- the rows ---- */

/* Moves the tree's sums into an array. Returns false if memory runs out. */
static bool drain(struct reading *r, struct base_buf *all)
{
    bool ok = true;
    while (r->sums) {
        struct sum *sum = *(struct sum **)r->sums;
        (void)tdelete(sum, &r->sums, sum_order);
        ok = ok && base_buf_add(all, sum, sizeof *sum) == 0;
        free(sum);
    }
    return ok;
}

/* A call without a provider, such as an assumed one, counts if ours has served its model. */
static bool belongs(const struct base_buf *all, const struct sum *sum)
{
    if (sum->is_named)
        return true;
    TALLY_EACH (sum, other, *all)
        if (other->is_named && strcmp(other->charge.model, sum->charge.model) == 0)
            return true;
    return false;
}

int charges_read(struct ctl *c, const struct tally_ids *providers, int since, struct charges *out)
{
    struct reading r = {c, providers, out, .today = day_of(base_wall_us())};
    struct base_buf all = {0};
    *out = (struct charges){0};
    struct ctl_cursor at = ctl_cursor(c, PROTO_QUERY_orgs, NULL);
    while (ctl_next(&at))
        at.status = read_org(&r, &at.row.orgs.org, since);
    const int rv = ctl_done(&at);
    bool ok = drain(&r, &all);
    TALLY_EACH (sum, sum, all)
        if (ok && belongs(&all, sum))
            ok = base_buf_add(&out->rows, &sum->charge, sizeof sum->charge) == 0;
    base_buf_close(&all);
    return ok ? rv : ctl_fail(c, CTL_USAGE, "memory", "no memory");
}

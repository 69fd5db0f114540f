/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_count.h"

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/forecast.h"
#include "ledger/core/budget/threshold.h"
#include "ledger/core/calendar.h"
#include "ledger/core/name.h"
#include "proto/message/recount.h"

#include <sys/param.h>

/* Only a recount may have `written_off`. That keeps the field behind the level of `recount`. */
static bool get_entry(struct proto_reader *r, bool is_recount, struct proto_counted *c,
                      struct proto_recount *bounds)
{
    *bounds = (struct proto_recount){0};
    if (!proto_counted_get(r, c))
        return false;
    return is_recount ? proto_recount_get(r, bounds) : c->written_off == 0;
}

enum proto_code core_budget_count_check(const struct core_command *x, const struct core_budget *b)
{
    const struct proto_budget_put *put = &x->c->body.budget_put;
    struct proto_reader r = proto_reader_over(put->counted.p, put->counted.n);
    struct proto_counted c;
    struct proto_recount bounds;
    while (r.p != r.end) {
        if (!get_entry(&r, put->recount, &c, &bounds) || (c.name.n > 0) != (b->wildcard != 0))
            return PROTO_MALFORMED;
        if (c.amount < 0 || c.written_off < 0 || bounds.explained < 0 || bounds.room < 0)
            return PROTO_AMOUNT_INVALID;
    }
    return PROTO_OK;
}

/* Idle names wait for their next reserve: their alerts could use up those of the day. */
static void look_again(struct core_machine *m, const struct core_command *x,
                       const struct core_budget_match *match)
{
    if (match->budget->wildcard && match->counter->open == 0)
        match->counter->revision = 0;
    else
        core_threshold_look(m, &x->org_id, &match->ref, match->counter);
}

enum method { RAISES, SETS, ADDS };

/* Returns the change of what was charged. */
static int64_t count_one(struct core_machine *m, struct core_command *x, struct core_budget *b,
                         const struct proto_counted *c, const struct proto_recount *bounds,
                         enum method method)
{
    struct core_budget_match match;
    core_budget_find(m, &x->org_id, x->org, b, c->name, &match);
    match.pool = NULL;
    int64_t charged = core_budget_spent(&match);
    if (match.counter)
        charged -= match.counter->written_off;
    const bool sets = method == SETS && match.counter && match.ahead == 0;
    const int64_t kept = sets ? proto_recount_kept(bounds, charged) : 0;
    const int64_t amount = core_add_capped(c->amount, kept);
    const int64_t missing = method == ADDS ? amount : amount - charged;
    if ((missing <= 0 && !sets) || core_budget_is_shared(&match.ref))
        return 0;
    struct core_counter *counter = core_budget_use(m, &x->org_id, &match);
    if (b->wildcard && missing > 0)
        core_name_charge(m, &x->org_id, &match.ref.instance);
    if (sets) {
        counter->written_off = c->written_off;
        counter->spent = core_add_capped(amount, c->written_off);
    } else {
        counter->spent = core_add_capped(counter->spent, missing);
    }
    look_again(m, x, &match);
    return missing;
}

void core_budget_count(struct core_machine *m, struct core_command *x, struct core_budget *b)
{
    const struct proto_budget_put *put = &x->c->body.budget_put;
    struct proto_reader r = proto_reader_over(put->counted.p, put->counted.n);
    struct proto_counted c;
    struct proto_recount bounds;
    int64_t added = 0, removed = 0;
    const int64_t start_us = core_org_window_now(m, x->org, b->window).start_us;
    if (put->counted.n == 0 || put->counted_since_us < start_us)
        return;
    enum method method = RAISES;
    if (put->recount)
        method = put->counted_since_us == start_us ? SETS : ADDS;
    core_forecast_counts_from(m, b, x->org->created_us);
    if (b->changed_us != 0 && core_machine_level(m) >= PROTO_LEVEL_RECOUNT) {
        b->recounted_us = MAX(start_us, x->org->created_us);
        core_touch(m, b);
    }
    while (r.p != r.end && get_entry(&r, put->recount, &c, &bounds)) {
        const int64_t change = count_one(m, x, b, &c, &bounds, method);
        added = core_add_capped(added, MAX(change, 0));
        removed = core_add_capped(removed, MAX(-change, 0));
    }
    proto_text_put(&x->after, " counted=");
    proto_text_money(&x->after, added);
    if (removed > 0) {
        proto_text_put(&x->after, " uncounted=");
        proto_text_money(&x->after, removed);
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget_count.h"

#include "ledger/core/budget_check.h"
#include "ledger/core/budget_member.h"
#include "ledger/core/calendar.h"
#include "ledger/core/forecast.h"
#include "ledger/core/name.h"
#include "ledger/core/threshold.h"

enum proto_code core_budget_count_check(const struct core_command *x, const struct core_budget *b)
{
    const struct proto_str list = x->c->body.budget_put.counted;
    struct proto_reader r = proto_reader_over(list.p, list.n);
    struct proto_counted c;
    while (r.p != r.end) {
        if (!proto_counted_get(&r, &c) || (c.name.n > 0) != (b->wildcard != 0))
            return PROTO_MALFORMED;
        if (c.amount < 0)
            return PROTO_AMOUNT_INVALID;
    }
    return PROTO_OK;
}

/* Returns what it has added. */
static int64_t raise_counter(struct core_machine *m, struct core_command *x, struct core_budget *b,
                             const struct proto_counted *c)
{
    struct core_budget_match match;
    core_budget_find(m, &x->org_id, x->org, b, c->name, &match);
    const int64_t missing = c->amount - core_budget_spent(&match);
    if (missing <= 0 || core_budget_is_shared(&match.ref))
        return 0;
    struct core_counter *counter = core_budget_use(m, &x->org_id, &match);
    if (b->wildcard)
        core_name_charge(m, &x->org_id, &match.ref.instance);
    counter->spent += missing;
    /* Idle names wait for their next reserve: their alerts could use up those of the day. */
    if (b->wildcard && counter->open == 0)
        counter->revision = 0;
    else
        core_threshold_look(m, &x->org_id, &match.ref, counter);
    return missing;
}

void core_budget_count(struct core_machine *m, struct core_command *x, struct core_budget *b)
{
    const struct proto_budget_put *put = &x->c->body.budget_put;
    struct proto_reader r = proto_reader_over(put->counted.p, put->counted.n);
    struct proto_counted c;
    int64_t added = 0;
    if (put->counted.n == 0 ||
        put->counted_since_us < core_org_window_now(m, x->org, b->window).start_us)
        return;
    core_forecast_counts_from(m, b, x->org->created_us);
    while (r.p != r.end && proto_counted_get(&r, &c))
        added = core_add_capped(added, raise_counter(m, x, b, &c));
    proto_text_put(&x->after, " counted=");
    proto_text_money(&x->after, added);
}

void core_budget_carry(struct core_machine *m, struct core_command *x, struct core_budget *own,
                       bool to_own)
{
    const bool is_own = own->scope == PROTO_SCOPE_member && !own->wildcard;
    const struct core_budget_index *defaults =
        is_own ? core_member_budgets(m, &x->org_id, 0) : NULL;
    for (uint32_t i = 0; defaults && i < defaults->n; i++) {
        struct core_budget *b =
            core_get_numbered(m, CORE_TABLE_budget, &x->org_id, defaults->budget[i]);
        struct core_budget_match from, to;
        if (!b || b->window != own->window || !core_budget_replaces(own, b))
            continue;
        core_budget_find_member(m, &x->org_id, x->org, to_own ? b : own, own->subject, &from);
        core_budget_find_member(m, &x->org_id, x->org, to_own ? own : b, own->subject, &to);
        const int64_t missing = core_budget_spent(&from) - core_budget_spent(&to);
        if (missing <= 0)
            continue;
        if (to_own)
            core_forecast_counts_from(m, own, b->since_us);
        struct core_counter *counter = core_budget_use(m, &x->org_id, &to);
        counter->spent += missing;
        counter->revision = 0; /* the next reserve looks at its thresholds */
    }
}

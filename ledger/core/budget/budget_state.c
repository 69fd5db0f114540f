/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_state.h"

#include "ledger/core/budget/budget_raise.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/forecast.h"
#include "ledger/core/budget/refusing.h"
#include "ledger/core/child/aside.h"
#include "ledger/core/name.h"
#include "ledger/core/people/user.h"
#include "proto/message/budget_state.h"

static void add_amounts(const struct core_budget_match *match, struct proto_budget_row *row)
{
    row->limit = row->left = match->budget->limit;
    row->soft_limit = match->budget->soft_limit;
    row->spent = core_budget_spent(match);
    row->held = core_budget_held(match);
    row->set_aside = match->aside;
    row->shared = core_budget_is_shared(&match->ref);
    row->raised = core_counter_raised(match->budget, match->counter);
    if (row->limit == PROTO_NO_LIMIT)
        return;
    const int64_t unheld = core_budget_limit(match) - row->spent - row->held;
    row->left = unheld > row->set_aside ? unheld - row->set_aside : 0;
}

/* A counter that refuses calls gets no forecast, because its spending has stopped. */
static void add_forecast(struct page *p, const struct core_budget_match *match,
                         struct proto_budget_row *row)
{
    struct proto_forecast f = {.outlook = PROTO_OUTLOOK_used_up};
    if (row->refusing_since_us == 0) {
        const struct proto_spending spending =
            core_spending(p->m, match->budget, &match->window, row->spent, proto_budget_whole(row));
        f = proto_forecast_of(&spending);
    }
    row->outlook = f.outlook;
    row->forecast = f.amount;
    row->runs_out_us = f.runs_out_us;
    row->forecast_from_us = f.from_us;
    row->counts_since_us = core_forecast_since(p->m, match->budget, &match->window);
}

static uint8_t state_of(const struct proto_budget_row *row)
{
    const __int128 taken = (__int128)row->spent + row->held + row->set_aside;
    const __int128 whole = proto_budget_whole(row);
    if (row->refusing_since_us != 0)
        return PROTO_BUDGET_STATE_refusing;
    if (row->spent >= whole)
        return PROTO_BUDGET_STATE_used_up;
    if (row->outlook == PROTO_OUTLOOK_at_risk)
        return PROTO_BUDGET_STATE_at_risk;
    if (taken * 100 >= whole * CORE_LOW_PERCENT)
        return PROTO_BUDGET_STATE_low;
    if (taken == 0)
        return PROTO_BUDGET_STATE_unused;
    if (row->outlook == PROTO_OUTLOOK_on_track)
        return PROTO_BUDGET_STATE_on_track;
    return PROTO_BUDGET_STATE_unknown;
}

/* Returns whether the counter still limits calls. A spender's counter outlasts that if the member
 * leaves, the key is revoked, or another budget replaces the default. */
static bool binds(struct page *p, const struct core_budget_match *match)
{
    const struct core_budget *b = match->budget;
    if (!proto_scope_has_record_defaults(b->scope))
        return true;
    const uint32_t spender = core_budget_subject(b, &match->ref);
    if (!core_spender_get(p->m, &p->q->org, b->scope, spender).is_live)
        return false;
    return !b->wildcard || !core_budget_is_replaced(p->m, &p->q->org, b, spender);
}

static uint32_t replacing(struct page *p, const struct core_budget_match *match)
{
    const struct core_budget *b = match->budget;
    if (!core_budget_is_for_each_spender(b))
        return core_budget_replacing_for_name(p->m, &p->q->org, b, match->instance);
    return core_budget_replacing_for_spender(p->m, &p->q->org, b,
                                             core_budget_subject(b, &match->ref));
}

void core_budget_name_spender(struct page *p, const struct core_budget_match *match,
                              struct proto_budget_row *row)
{
    const struct core_budget *b = match->budget;
    const uint32_t spender = core_budget_subject(b, &match->ref);
    if (b->scope == PROTO_SCOPE_member)
        row->member = spender;
    if (b->scope != PROTO_SCOPE_key || spender == 0)
        return;
    row->key_revoked = !core_spender_get(p->m, &p->q->org, b->scope, spender).is_live;
    row->name = core_name_of(p->m, &p->q->org, b->scope, spender, core_str("", 0));
    if (b->wildcard)
        row->key = spender;
}

void core_budget_state(struct page *p, struct core_budget_match *match,
                       struct proto_budget_row *row)
{
    if (!match->budget->deleted)
        match->aside = core_aside_kept(p->m, &p->q->org, p->org, match);
    add_amounts(match, row);
    if (match->budget->deleted || row->key_revoked)
        return;
    row->replaced_by = replacing(p, match);
    if (row->replaced_by != 0)
        return;
    const bool applies = binds(p, match);
    if (applies)
        row->refusing_since_us = core_refusing_since(p->m, &p->q->org, match);
    add_forecast(p, match, row);
    if (applies)
        row->state = state_of(row);
}

/* ---- budgets for each spender or name ---- */

/* Adds one spender or name to the row `each`. Returns since when its calls are refused, or 0. */
static int64_t compare(struct page *p, struct core_budget_match *match,
                       struct proto_budget_row *each)
{
    struct proto_budget_row one = {.name = match->instance};
    const uint32_t subject = core_budget_subject(match->budget, &match->ref);
    if (!core_sight_covers_subject(p->m, &p->q->org, p->sight, match->budget->scope, subject))
        return 0;
    core_budget_name_spender(p, match, &one);
    core_budget_state(p, match, &one);
    proto_budget_add_subject(each, &one);
    return one.refusing_since_us;
}

static void compare_refused(struct page *p, struct core_budget *b, struct proto_budget_row *row)
{
    struct core_streak_walk walk = core_streak_walk(p->m, &p->q->org, p->org, b);
    struct core_budget_match match;
    row->refusing_more = walk.is_cut;
    while (core_streak_next(p->m, &p->q->org, p->org, b, &walk, &match))
        if (compare(p, &match, row) != 0)
            row->refusing_count++;
}

/* A list must not slow down as customers sign up, so many keys are not compared at all. */
static void compare_spenders(struct page *p, struct core_budget *b, struct proto_budget_row *row)
{
    const uint32_t last = core_spender_last(p->m, &p->q->org, b->scope);
    row->compared_all = last <= CORE_MEMBERS_COMPARED;
    if (b->scope == PROTO_SCOPE_key && !row->compared_all)
        return;
    for (uint32_t spender = 1; spender <= last && spender <= CORE_MEMBERS_COMPARED; spender++) {
        struct core_budget_match match;
        core_budget_find_spender(p->m, &p->q->org, p->org, b, spender, &match);
        if (match.counter != NULL)
            (void)compare(p, &match, row);
    }
    row->fullest_address = core_user_address(p->m, &p->q->org, row->fullest_member);
}

void core_budget_state_of_each(struct page *p, struct core_budget *b, struct proto_budget_row *row)
{
    row->state = PROTO_BUDGET_STATE_unused;
    compare_refused(p, b, row);
    if (core_budget_is_for_each_spender(b))
        compare_spenders(p, b, row);
    if (row->state == PROTO_BUDGET_STATE_unused && !row->compared_all)
        row->state = PROTO_BUDGET_STATE_unknown;
}

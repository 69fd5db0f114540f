/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/lead_raise.h"

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_raise.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/people/user.h"

/* ---- what a lead may raise ---- */

static enum proto_code check_cover(struct core_machine *m, const struct proto_uuid *org,
                                   uint32_t team, const struct core_budget *b)
{
    if (b->models_bytes != 0 || b->window == PROTO_WINDOW_absolute)
        return PROTO_BUDGET_FIXED;
    struct core_key k;
    core_key_budget_index(&k, org, PROTO_SCOPE_team, false, team, core_str("", 0));
    const struct core_budget_index *index = core_get(m, &k);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_budget *of_team =
            core_get_numbered(m, CORE_TABLE_budget, org, index->budget[i]);
        if (of_team && core_budget_is_ceiling(of_team) &&
            proto_window_rank(of_team->window) >= proto_window_rank(b->window))
            return PROTO_OK;
    }
    return PROTO_TEAM_UNCAPPED;
}

enum proto_code core_lead_raise_check(struct core_machine *m, const struct proto_uuid *org,
                                      uint32_t team, const struct core_budget *b, uint32_t user)
{
    const struct core_user *u = core_user_live(m, org, user);
    if (b->scope != PROTO_SCOPE_member || b->deleted || !u || u->team != team)
        return PROTO_NOT_OWN_TEAM;
    const bool binds = b->wildcard ? !core_budget_is_replaced(m, org, b, user) : b->subject == user;
    if (!binds)
        return PROTO_NOT_OWN_TEAM;
    return check_cover(m, org, team, b);
}

bool core_lead_may_raise(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_budget *b, uint32_t user)
{
    const struct core_user *u = core_user_live(m, org, user);
    if (!u || u->team == 0)
        return false;
    const struct core_team *team = core_get_numbered(m, CORE_TABLE_team, org, u->team);
    return team && team->has_lead && core_lead_raise_check(m, org, u->team, b, user) == PROTO_OK;
}

/* ---- when a raise ends ---- */

/* Ends the lead's raises of these budgets, except those that a budget of `team` covers. */
static void end_listed(struct core_machine *m, const struct proto_uuid *org,
                       const struct core_budget_index *index, uint32_t user, uint32_t team)
{
    for (uint32_t i = 0; index && i < index->n; i++) {
        struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org, index->budget[i]);
        if (!b || check_cover(m, org, team, b) == PROTO_OK)
            continue;
        struct core_budget_match match;
        core_budget_find_spender(m, org, core_org_get(m, org), b, user, &match);
        struct core_counter *c = match.counter;
        if (core_counter_raised(b, c) == 0 || c->raised_by_lead == 0)
            continue;
        c->raised -= c->raised_by_lead;
        c->raised_by_lead = 0;
        c->revision = 0; /* The next reserve looks at the thresholds again. */
        core_touch(m, c);
    }
}

static void end_uncovered(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                          bool leaves_team)
{
    const struct core_user *u = core_user_get(m, org, user);
    if (!u || u->team == 0)
        return;
    const uint32_t team = leaves_team ? 0 : u->team;
    end_listed(m, org, core_spender_budgets(m, org, PROTO_SCOPE_member, user), user, team);
    end_listed(m, org, core_team_defaults(m, org, PROTO_SCOPE_member, u->team), user, team);
    end_listed(m, org, core_spender_budgets(m, org, PROTO_SCOPE_member, 0), user, team);
}

void core_lead_raises_end(struct core_machine *m, const struct proto_uuid *org, uint32_t user)
{
    end_uncovered(m, org, user, true);
}

/* A change of the limit alone ends no raise, so it needs no look at each member. */
static bool may_end_raises(const struct core_budget *before, const struct core_budget *now)
{
    const bool has_same_calls =
        before->window == now->window && before->models_bytes == now->models_bytes;
    if (before->scope == PROTO_SCOPE_member)
        return !has_same_calls;
    if (before->scope != PROTO_SCOPE_team)
        return false;
    return !has_same_calls || now->deleted || now->generation != before->generation ||
           !core_budget_is_ceiling(now);
}

void core_lead_raises_review(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *before)
{
    const struct core_budget *now = core_get_numbered(m, CORE_TABLE_budget, org, before->number);
    if (core_machine_level(m) < PROTO_LEVEL_LEADS || !now || !may_end_raises(before, now))
        return;
    if (before->scope == PROTO_SCOPE_member && !before->wildcard) {
        end_uncovered(m, org, before->subject, false);
        return;
    }
    const uint32_t team = before->scope == PROTO_SCOPE_team ? before->subject : before->team;
    const uint32_t users = core_people_get(m, org)->users;
    for (uint32_t user = 1; user <= users; user++) {
        const struct core_user *u = core_user_get(m, org, user);
        if (u && (team == 0 || u->team == team))
            end_uncovered(m, org, user, false);
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_carry.h"

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/forecast.h"
#include "ledger/core/budget/lead_raise.h"
#include "ledger/core/people/user.h"

static bool may_carry(const struct core_budget *from, const struct core_budget *to)
{
    return from->window == to->window && core_budgets_are_alike(from, to);
}

/* Raises the spender's counter in `to` to that in `from`. Returns whether it was lower. */
static bool carry(struct core_machine *m, struct core_command *x, uint32_t spender,
                  struct core_budget *from, struct core_budget *to)
{
    struct core_budget_match old, new;
    if (!may_carry(from, to))
        return false;
    core_budget_find_spender(m, &x->org_id, x->org, from, spender, &old);
    core_budget_find_spender(m, &x->org_id, x->org, to, spender, &new);
    const int64_t missing = core_budget_spent(&old) - core_budget_spent(&new);
    if (missing <= 0)
        return false;
    struct core_counter *counter = core_budget_use(m, &x->org_id, &new);
    counter->spent += missing;
    counter->revision = 0; /* the next reserve looks at its thresholds */
    return true;
}

/* Carries the spending from each of the defaults to b, or the other way. */
static void carry_each(struct core_machine *m, struct core_command *x, uint32_t spender,
                       const struct core_budget_index *defaults, struct core_budget *b, bool to_b)
{
    for (uint32_t i = 0; defaults && i < defaults->n; i++) {
        struct core_budget *by_default =
            core_get_numbered(m, CORE_TABLE_budget, &x->org_id, defaults->budget[i]);
        if (!by_default)
            continue;
        if (!to_b)
            (void)carry(m, x, spender, b, by_default);
        else if (carry(m, x, spender, by_default, b))
            core_forecast_counts_from(m, b, by_default->since_us);
    }
}

static bool may_carry_any(struct core_machine *m, const struct core_command *x,
                          const struct core_budget_index *defaults, const struct core_budget *to)
{
    for (uint32_t i = 0; defaults && i < defaults->n; i++) {
        const struct core_budget *from =
            core_get_numbered(m, CORE_TABLE_budget, &x->org_id, defaults->budget[i]);
        if (from && may_carry(from, to))
            return true;
    }
    return false;
}

/* An org can have very many keys, so the walk is left out for a new tier, which has none yet. */
static void carry_whole_team(struct core_machine *m, struct core_command *x, struct core_budget *b)
{
    const struct core_budget_index *of_org = core_spender_budgets(m, &x->org_id, b->scope, 0);
    const struct core_team *team = core_get_numbered(m, CORE_TABLE_team, &x->org_id, b->team);
    if (!may_carry_any(m, x, of_org, b) || (b->scope == PROTO_SCOPE_key && team->keys == 0))
        return;
    const uint32_t last = core_spender_last(m, &x->org_id, b->scope);
    for (uint32_t number = 1; number <= last; number++) {
        const struct core_spender spender = core_spender_get(m, &x->org_id, b->scope, number);
        const bool is_revoked = b->scope == PROTO_SCOPE_key && !spender.is_live;
        if (spender.team == b->team && !is_revoked)
            carry_each(m, x, number, of_org, b, true);
    }
}

void core_budget_carry(struct core_machine *m, struct core_command *x, struct core_budget *own,
                       bool to_own)
{
    const struct proto_uuid *org = &x->org_id;
    if (!proto_scope_has_record_defaults(own->scope))
        return;
    if (own->team != 0 && to_own)
        carry_whole_team(m, x, own);
    if (own->wildcard)
        return;
    const uint32_t team = core_spender_get(m, org, own->scope, own->subject).team;
    carry_each(m, x, own->subject, core_spender_budgets(m, org, own->scope, 0), own, to_own);
    carry_each(m, x, own->subject, core_team_defaults(m, org, own->scope, team), own, to_own);
}

void core_budget_carry_to_team(struct core_machine *m, struct core_command *x, uint8_t scope,
                               uint32_t spender, uint32_t from, uint32_t to)
{
    const struct core_budget_index *of_org = core_spender_budgets(m, &x->org_id, scope, 0);
    const struct core_budget_index *of_old = core_team_defaults(m, &x->org_id, scope, from);
    const struct core_budget_index *of_new = core_team_defaults(m, &x->org_id, scope, to);
    for (uint32_t i = 0; of_new && i < of_new->n; i++) {
        struct core_budget *b =
            core_get_numbered(m, CORE_TABLE_budget, &x->org_id, of_new->budget[i]);
        if (!b)
            continue;
        carry_each(m, x, spender, of_org, b, true);
        carry_each(m, x, spender, of_old, b, true);
    }
}

void core_budget_change_team(struct core_machine *m, struct core_command *x, uint32_t user,
                             uint32_t team)
{
    struct core_user *u = core_user_get(m, &x->org_id, user);
    if (!u || u->team == team)
        return;
    const uint32_t former = u->team;
    core_lead_raises_end(m, &x->org_id, user);
    core_user_set_lead(m, &x->org_id, u, false);
    u->team = team;
    core_touch(m, u);
    core_budget_carry_to_team(m, x, PROTO_SCOPE_member, user, former, team);
}

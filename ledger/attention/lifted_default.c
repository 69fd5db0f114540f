/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/lifted_default.h"

#include "ledger/core/budget/budget_added.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/people/user.h"
#include "proto/rules/budget_default.h"

static bool paces(const struct core_budget *b, const struct core_budget *by_default)
{
    return proto_budget_paces(b->window, b->limit, by_default->window, by_default->limit);
}

/* Returns the budgets that have the subject of b. */
static const struct core_budget_index *
siblings_of(struct core_machine *m, const struct proto_uuid *org, const struct core_budget *b)
{
    struct core_key k;
    if (b->wildcard)
        core_key_budget_index(&k, org, b->scope, true, b->team, core_str("", 0));
    else
        core_key_budget_index(&k, org, b->scope, false, b->subject,
                              core_str(b->selector, b->selector_n));
    return core_get(m, &k);
}

/* Returns whether a budget in the list would replace the default even if it were new. */
static bool has_successor(struct core_machine *m, const struct proto_uuid *org,
                          const struct core_budget_index *list,
                          const struct core_budget *by_default)
{
    for (uint32_t i = 0; list && i < list->n; i++) {
        const struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org, list->budget[i]);
        if (b && core_budget_replaces(b, by_default) && !paces(b, by_default))
            return true;
    }
    return false;
}

const struct core_budget *lifted_default(struct core_machine *m, const struct proto_uuid *org,
                                         const struct core_budget *b)
{
    const bool of_members = b->scope == PROTO_SCOPE_member;
    if (b->deleted || core_budget_may_add(b) || b->mode == PROTO_MODE_alert_only ||
        !proto_scope_has_defaults(b->scope))
        return NULL;
    const struct core_user *u = of_members ? core_user_get(m, org, b->subject) : NULL;
    const struct core_budget_index *of_team = core_team_defaults(m, org, b->scope, u ? u->team : 0);
    const struct core_budget for_all = {.scope = b->scope, .wildcard = true};
    const struct core_budget_index *const lists[] = {of_team, siblings_of(m, org, &for_all)};
    for (size_t k = 0; k < sizeof lists / sizeof *lists; k++) {
        for (uint32_t i = 0; lists[k] && i < lists[k]->n; i++) {
            const struct core_budget *wider =
                core_get_numbered(m, CORE_TABLE_budget, org, lists[k]->budget[i]);
            if (wider && core_budget_is_default(wider) && core_budget_replaces(b, wider) &&
                !has_successor(m, org, siblings_of(m, org, b), wider) &&
                core_budget_replacing(m, org, of_team, wider) == 0)
                return wider;
        }
    }
    return NULL;
}

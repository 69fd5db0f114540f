/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_added.h"

#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/limit_index.h"

/* Returns whether the default binds the calls of `own` because that is added to it. */
static bool binds_beside(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_budget *by_default, const struct core_budget *own)
{
    const bool is_narrower = !own->wildcard || (own->team != 0 && by_default->team == 0);
    if (own->deleted || own->scope != by_default->scope || !is_narrower ||
        !core_budget_is_added(own, by_default) || !core_budgets_are_alike(own, by_default))
        return false;
    return own->subject == 0 || !core_budget_is_replaced(m, org, by_default, own->subject);
}

void core_budget_keep_added(struct core_machine *m, const struct core_command *x,
                            const struct core_budget *old, const struct core_budget *edited)
{
    if (core_machine_level(m) < PROTO_LEVEL_ADDED_CAPS || !core_budget_is_default(old) ||
        (edited->limit >= old->limit && edited->window == old->window))
        return;
    /* An added budget has a shorter window, and matters only if the default falls to its limit. */
    const unsigned rank = proto_window_rank(old->window);
    uint32_t number = 0;
    while (
        (number = core_limit_index_find(m, &x->org_id, 0, rank - 1, edited->limit - 1, number))) {
        struct core_budget *own = core_get_numbered(m, CORE_TABLE_budget, &x->org_id, number);
        if (own == NULL || !binds_beside(m, &x->org_id, old, own))
            continue;
        own->may_add |= (uint8_t)(1U << edited->window);
        core_touch(m, own);
    }
}

/* SPDX-License-Identifier: Apache-2.0
 * Says when a budget is added to a default, and does not replace it (budget_default.h).
 *
 * Lowering a default frees nobody from it. If it falls to the limit of a budget that was added to it,
 * that budget stays added to the defaults of this window, until it gets a higher limit, or another
 * window or subject.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_ADDED_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_ADDED_H

#include "ledger/core/budget/budget_write.h"
#include "proto/rules/budget_default.h"

/* core_budget.may_add has this bit from PROTO_LEVEL_ADDED_CAPS on. Older budgets have 0. */
enum { CORE_MAY_ADD = 1 };

/* No default for keys is older than that level, so no key's budget has to keep the former rule. */
static inline bool core_budget_may_add(const struct core_budget *b)
{
    return b->may_add != 0 || b->scope == PROTO_SCOPE_key;
}

/* Returns the other bits, which are the argument `stays_added` of proto_budget_is_added. */
static inline uint8_t core_budget_stays_added(const struct core_budget *b)
{
    return b->may_add & (uint8_t)~CORE_MAY_ADD;
}

/* Compares only the windows and the limits. */
static inline bool core_budget_is_added(const struct core_budget *own,
                                        const struct core_budget *by_default)
{
    return core_budget_may_add(own) &&
           proto_budget_is_added(own->window, own->limit, core_budget_stays_added(own),
                                 by_default->window, by_default->limit);
}

/* Call this before `edited` takes the place of the stored budget `old`. */
void core_budget_keep_added(struct core_machine *m, const struct core_command *x,
                            const struct core_budget *old, const struct core_budget *edited);

#endif

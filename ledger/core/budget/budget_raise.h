/* SPDX-License-Identifier: Apache-2.0
 * What an edit of a budget does to its raises, from PROTO_LEVEL_TYPED_LIMIT on:
 *
 * - A lower limit, or another window, ends all raises.
 * - A higher limit absorbs the raise, so the total is the new limit or the old total, whichever is
 *   greater. Under a `*` budget each raise is personal, and is added to the new limit.
 * - Any other edit keeps them.
 *
 * A `*` budget has too many counters to visit. So a raise is valid only while its counter has the
 * `raise_round` of the budget, and the budget ends all raises by starting another round.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_RAISE_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_RAISE_H

#include "ledger/core/handler.h"

/* Returns the valid raise in a counter of b. The counter may be NULL. */
static inline int64_t core_counter_raised(const struct core_budget *b, const struct core_counter *c)
{
    return c && c->raise_round == b->raise_round ? c->raised : 0;
}

/* Call it before b, which has the same subject, is stored in the place of `old`. */
void core_budget_edit_raises(struct core_machine *m, const struct core_command *x,
                             struct core_budget *old, struct core_budget *b);

#endif

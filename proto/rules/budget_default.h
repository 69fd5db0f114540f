/* SPDX-License-Identifier: Apache-2.0
 * The part of the rule on defaults (ledger/core/budget/budget_default.h) that the ledger shares with the
 * admin layer.
 */
#ifndef HOLDFAST_PROTO_RULES_BUDGET_DEFAULT_H
#define HOLDFAST_PROTO_RULES_BUDGET_DEFAULT_H

#include "proto/rules/budget.h"
#include "proto/rules/window.h"

/* Returns whether a budget only paces a default: it has a shorter window and a lower limit. */
static inline bool proto_budget_paces(unsigned window, int64_t limit, unsigned default_window,
                                      int64_t default_limit)
{
    return proto_window_rank(window) < proto_window_rank(default_window) && limit < default_limit;
}

/* Returns whether a budget is added to a default. `stays_added` has the bit 1 << window for each window
 * whose default has fallen to the budget's limit (ledger/core/budget/budget_added.h). */
static inline bool proto_budget_is_added(unsigned window, int64_t limit, unsigned stays_added,
                                         unsigned default_window, int64_t default_limit)
{
    if (default_window <= PROTO_WINDOW_LAST && (stays_added & 1U << default_window))
        return proto_window_rank(window) < proto_window_rank(default_window);
    return proto_budget_paces(window, limit, default_window, default_limit);
}

#endif

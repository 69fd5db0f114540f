/* SPDX-License-Identifier: Apache-2.0
 * Decides how much of a candidate's `wanted` amount an admitted call gets (proto/command.h).
 *
 * A hold exceeds its need only if money is ample: in the balance, and in each budget and child key
 * of the call, the open holds and the new one together must stay within a twentieth of the unspent
 * money. So larger holds take at most 5% of the room of other calls, and an outage can break only a
 * few of them at once. An unconfirmed hold counts as spent, because it may stay for a day.
 *
 * Below PROTO_LEVEL_ALL_WANTED, all earlier holds count as spent, so each hold is judged alone.
 */
#ifndef HOLDFAST_LEDGER_CORE_LARGER_HOLD_H
#define HOLDFAST_LEDGER_CORE_LARGER_HOLD_H

#include "ledger/core/child/child_hold.h"

/* A call that has passed core_ceilings_check with this path and these budgets. */
struct core_admitted {
    const struct core_org *org;
    const struct core_path *path;
    const struct core_budget_matches *budgets;
    int64_t needed; /* The candidate's `amount`, with the fee. */
};

/* Returns the amount to hold, with the fee. It is at least call->needed. The candidate must want
 * more than its `amount`. */
int64_t core_larger_hold(const struct core_machine *m, const struct core_admitted *call,
                         const struct proto_candidate *candidate);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Decides how much of a candidate's `wanted` amount an admitted call gets (proto/message/command.h).
 *
 * A hold exceeds its need only if money is ample in the balance, and in each budget and child key
 * that can refuse the call. The reserve's `share` says what is ample:
 *
 *   SMALL       The open holds and the new one together stay within a twentieth of the unspent
 *               money, and of what is left below a soft limit that throttles or downgrades. So an
 *               outage can break only a few such holds at once.
 *   OPTIONAL    They stay within a quarter of the unspent money. The excess is an optional part
 *               (optional.h), which soft limits and auto-topup ignore, so they do not limit it.
 *   OWN_LIMIT   The same, but the hold gets all of `wanted` if that is at most a quarter of the
 *               free money, which is neither spent nor held.
 *
 * An unconfirmed hold counts as spent, because it may stay for a day. Below PROTO_LEVEL_ALL_WANTED,
 * all earlier holds count as spent, so each hold is judged alone.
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
                         const struct proto_candidate *candidate, enum proto_share share);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Lets a new budget start with the money that was spent before it existed. The sender of budget_put
 * reads these amounts from the usage store, and passes them in the field `counted`. They change the
 * budget's counters, but no account balance.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_COUNT_H
#define HOLDFAST_LEDGER_CORE_BUDGET_COUNT_H

#include "ledger/core/handler.h"

/* Validates the `counted` amounts of command x for budget b. Returns OK or an error code. */
enum proto_code core_budget_count_check(const struct core_command *x, const struct core_budget *b);
/* Raises the counters of b to the `counted` amounts of command x, and writes the total increase to
 * the audit trail. b must be the stored record. */
void core_budget_count(struct core_machine *m, struct core_command *x, struct core_budget *b);
/* Carries a member's spending over between the member's own budget and the default budgets that it
 * replaces (see budget_member.h). to_own is true when `own` takes effect, and false when the
 * defaults apply again. If `own` and a default have the same window, the budget that now applies
 * starts with at least what the other has counted. So a member cannot spend a month's allowance
 * twice. Does nothing unless `own` is the budget of a single member. */
void core_budget_carry(struct core_machine *m, struct core_command *x, struct core_budget *own,
                       bool to_own);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The field `counted` of budget_put: a budget begins with what was spent before it was made. The
 * sender has the amounts from the usage store. They change counters, but no account.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_COUNT_H
#define HOLDFAST_LEDGER_CORE_BUDGET_COUNT_H

#include "ledger/core/handler.h"

/* Whether the amounts of x fit the budget b. */
enum proto_code core_budget_count_check(const struct core_command *x, const struct core_budget *b);
/* Raises the counters of b, which is stored, and tells the audit trail by how much. */
void core_budget_count(struct core_machine *m, struct core_command *x, struct core_budget *b);
/* A member's own budget takes the place of defaults, or gives it back (budget_member.h). Among those of
 * one window, the one that counts from now on gets at least what the other has spent. So nobody begins
 * a month twice. Does nothing for other budgets. */
void core_budget_carry(struct core_machine *m, struct core_command *x, struct core_budget *own,
                       bool to_own);

#endif

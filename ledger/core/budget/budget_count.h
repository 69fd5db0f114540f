/* SPDX-License-Identifier: Apache-2.0
 * Lets a new budget include the money that was spent before the budget existed. For example, a
 * monthly budget that is created on the 15th can count the spending since the 1st.
 *
 * The sender of the command budget_put reads the earlier spending from the usage store (the
 * database for reports), and passes the amounts in the command's field `counted`. The amounts raise
 * the budget's spending counters, but change no account balance.
 *
 * After an edit of the window or the models, the sender adds the flag `recount`, and the amounts can
 * also lower the counters. These stay the same records, so running calls go on counting in them.
 * proto/message/recount.h tells what stays in them.
 * A recount from a time after the window's start is about late charges, and adds its amounts.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_COUNT_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_COUNT_H

#include "ledger/core/handler.h"

/* Validates the `counted` amounts of command x for budget b. Returns OK or an error code. */
enum proto_code core_budget_count_check(const struct core_command *x, const struct core_budget *b);
/* Raises the spending counters of budget b to the amounts in the field `counted` of command x.
 * Writes the total increase to the audit trail. `b` must point to the budget's stored record, not
 * to a copy. */
void core_budget_count(struct core_machine *m, struct core_command *x, struct core_budget *b);

#endif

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
/* Carries a member's spending over when a different budget begins to apply to that member, so that
 * the member cannot spend a month's allowance twice.
 *
 * An org can have default budgets, which apply to each member. `own` is a budget for one member,
 * and replaces defaults for that member (budget_member.h).
 *
 * Pass true as to_own when `own` takes effect. The spending in `own` is then raised to what the
 * member has spent under a replaced default. Pass false when the defaults apply again. The member's
 * spending in the defaults is then raised to what was spent under `own`.
 *
 * Spending is carried over only between budgets with the same window, such as a month. If `own` is
 * the default of a team, it takes over from the org's defaults for each of the team's members. For any
 * other budget, the function does nothing. */
void core_budget_carry(struct core_machine *m, struct core_command *x, struct core_budget *own,
                       bool to_own);
/* Puts the member into the team. The defaults that bind the member there take over what was spent
 * under the former ones. */
void core_budget_change_team(struct core_machine *m, struct core_command *x, uint32_t user,
                             uint32_t team);

#endif

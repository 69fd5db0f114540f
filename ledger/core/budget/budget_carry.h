/* SPDX-License-Identifier: Apache-2.0
 * Carries the spending of a member or key over when a different budget begins to apply, so that
 * nobody can spend a month's allowance twice. budget_spender.h explains the words.
 *
 * Spending is carried over only between budgets that are alike (budget_default.h) and have the same
 * window. A counter is raised to the other one, and never lowered.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_CARRY_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_CARRY_H

#include "ledger/core/handler.h"

/* Pass true as to_own when a spender's budget `own` takes effect. It then takes over what was spent
 * under the defaults. Pass false when the defaults apply again, so that they take over from `own`.
 *
 * If `own` is the default of a team, it takes over from the org's defaults for each of the team's
 * spenders. For any other budget, the function does nothing. */
void core_budget_carry(struct core_machine *m, struct core_command *x, struct core_budget *own,
                       bool to_own);
/* The defaults of the team `to` take over what the spender has spent under those of the org, and of
 * the team `from`. */
void core_budget_carry_to_team(struct core_machine *m, struct core_command *x, uint8_t scope,
                               uint32_t spender, uint32_t from, uint32_t to);
/* Puts the member into the team, and carries the member's spending over. */
void core_budget_change_team(struct core_machine *m, struct core_command *x, uint32_t user,
                             uint32_t team);

#endif

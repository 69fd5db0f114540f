/* SPDX-License-Identifier: Apache-2.0
 * What a call with a personal key learns about the budget that binds it, from PROTO_LEVEL_BINDING on.
 * That is the budget with the least left, and it may be the team's or the org's. A child key may be in
 * untrusted hands, so it learns none of this. Nothing here decides about a call.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_BINDING_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_BINDING_H

#include "ledger/core/budget/budget_check.h"

/* Returns the team's or org's budget that has less left than `own`, or zeros. Call it before the hold
 * is counted. */
struct core_budget_left core_budget_wider(const struct core_budget_matches *matches,
                                          const struct core_budget_left *own);
/* x is refused. Sets refused.ask_lead if a lead can raise every budget that the amount does not fit. */
void core_budget_refer_to_lead(struct core_machine *m, struct core_command *x,
                               const struct core_budget_matches *matches);

#endif

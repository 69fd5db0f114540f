/* SPDX-License-Identifier: Apache-2.0
 * Decides which budgets a team's lead may raise, and when such a raise ends early.
 *
 * A lead divides the team's money, and never adds to it. So a member's budget can be raised only
 * while a hard budget of the team covers it. That budget counts all of the member's calls, because
 * personal keys work only in their member's team.
 *
 * A counter records which part of its raise is a lead's. That part ends when the member leaves the
 * team, or when the team's budget no longer covers the member's. An admin's part stays.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_LEAD_RAISE_H
#define HOLDFAST_LEDGER_CORE_BUDGET_LEAD_RAISE_H

#include "ledger/core/state.h"
#include "proto/message/codes.h"

/* Returns OK if a lead of `team` may raise `b` for this user. Otherwise it returns the cause. */
enum proto_code core_lead_raise_check(struct core_machine *m, const struct proto_uuid *org,
                                      uint32_t team, const struct core_budget *b, uint32_t user);
/* Returns whether the user's team has a lead, and a lead may raise `b` for the user. */
bool core_lead_may_raise(struct core_machine *m, const struct proto_uuid *org,
                         const struct core_budget *b, uint32_t user);

/* Ends what leads have added to the user's budgets. Call it before the user leaves the team. */
void core_lead_raises_end(struct core_machine *m, const struct proto_uuid *org, uint32_t user);
/* Ends the raises that have lost their cover. Call it after a budget was changed or deleted, with
 * that budget as it was before. */
void core_lead_raises_review(struct core_machine *m, const struct proto_uuid *org,
                             const struct core_budget *before);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * An index of budgets by their limits, to compare a budget with those above and below it (F14). It
 * finds the lowest-numbered budget whose limit is above a given one. Both finding and keeping it
 * take a few steps, however many budgets the org has or ever had.
 *
 * An org has one tree for all budgets but those of the org itself, and one tree for each team, for
 * the budgets of the team's keys. A tree is over the numbers of budgets:
 *
 *   level 0: a node for CORE_LIMIT_INDEX_FAN budgets;  level n: for that many nodes of level n - 1
 *
 * Each node has the highest limit below it for each length of window. A tree has as many levels as
 * its highest number needs.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_LIMIT_INDEX_H
#define HOLDFAST_LEDGER_CORE_BUDGET_LIMIT_INDEX_H

#include "ledger/core/state.h"

/* team: 0 for the org's tree. */

/* Adds, changes or (member false) removes a budget. Its record has its new values already. */
void core_limit_index_set(struct core_machine *m, const struct proto_uuid *org, uint32_t team,
                          uint32_t number, bool member);
/* The lowest number after `after` of a budget with a limit above `limit` and a window of at most
 * this rank; 0: none. */
uint32_t core_limit_index_find(struct core_machine *m, const struct proto_uuid *org, uint32_t team,
                               unsigned rank, int64_t limit, uint32_t after);

#endif

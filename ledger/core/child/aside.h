/* SPDX-License-Identifier: Apache-2.0
 * Keeps money set aside for a child key, so that a job starts whole or not at all. No money moves
 * between accounts. Others must only leave room.
 *
 * While a child is set aside, its parent's `free` contains what the child has left. If the parent
 * is the root, the `free` of the key, its member, its team and its org contains it. The holds of
 * that child's tree are *inside*. `running` is their sum, and `covered` their part of a counter.
 *
 * Every hold passes the usual checks, so no ceiling is weakened. Holds that are not inside must
 * also leave `free` in the balance, and free + running - covered in each budget of these four
 * subjects. `running` counts because a hold of an earlier window may still return to the child.
 * Budgets for models, providers and names keep nothing.
 */
#ifndef HOLDFAST_LEDGER_CORE_CHILD_ASIDE_H
#define HOLDFAST_LEDGER_CORE_CHILD_ASIDE_H

#include "ledger/core/budget/budget_check.h"
#include "ledger/core/child/child.h"

/* Adds to the sums of the org, and of the root with its team and member. */
void core_aside_add(struct core_machine *m, const struct proto_uuid *org_id, uint32_t root,
                    uint32_t team, uint32_t user, struct core_aside more);
/* Returns the sums of a team, member or key. */
struct core_aside core_aside_of(struct core_machine *m, const struct proto_uuid *org_id,
                                uint8_t scope, uint32_t subject);
/* Adds `more` to the `free` that c's parent keeps for it. c must be queued. */
void core_aside_tell_parent(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_child *c, int64_t more);

/* Returns what holds that are not inside must leave in this budget. */
int64_t core_aside_kept(struct core_machine *m, const struct proto_uuid *org_id,
                        const struct core_org *org, const struct core_budget_match *match);
/* Sets `aside` or `inside` in each match, for core_budget_check. */
void core_aside_mark(struct core_machine *m, const struct proto_uuid *org_id,
                     const struct core_org *org, bool inside, struct core_budget_matches *matches);

#endif

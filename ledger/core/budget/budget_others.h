/* SPDX-License-Identifier: Apache-2.0
 * Applies budgets to the *other models* of a call: those that the provider may run beside the
 * requested one, such as a fallback or the model of an image tool (`others` in proto/message/command.h).
 *
 * A budget that applies to the requested model counts the whole call. A budget that applies only to
 * other models holds a *part* of the call's amount: the most that those models can cost. When the
 * call ends, that budget counts what they did cost. A part includes the hold's optional part
 * (optional.h), but does not grow with an extend.
 *
 * A budget for each model needs a counter for each other model, and a default fallback can be any of
 * dozens. From PROTO_LEVEL_ANY_MODEL on, a hold that cannot have so many counters has one part in the
 * budget's *pool* instead. That is a counter which counts against every model of the budget. The
 * settle moves the part to the model that has run. If that is not known, its cost stays in the pool.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_OTHERS_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_OTHERS_H

#include "ledger/core/budget/budget_check.h"

/* Returns OK if `others` is a valid list, and otherwise the error code. */
enum proto_code core_others_check(struct proto_str others);
/* Adds the budgets of the reserve's other models to `matches`, which has those of its candidate. */
void core_others_match(struct core_machine *m, const struct core_subject *s,
                       const struct proto_reserve *c, uint32_t candidate,
                       struct core_budget_matches *matches);
/* Moves each part in a pool to the model that has run, if `ending` names exactly one. The hold's
 * amount must still be in its counters. */
void core_others_leave_pools(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_org *org, struct core_hold *h,
                             const struct proto_command *ending);
/* Sets others[i] to what counter i counts, for each counter in which the hold has a part. The org
 * has paid `spent` for the whole call. `ending` is the command that ends the hold, or NULL. Unless
 * it tells which models have run, a counter counts its whole part. None counts more than `spent`. */
void core_others_spent(struct core_machine *m, const struct proto_uuid *org_id,
                       const struct core_org *org, const struct core_hold *h,
                       const struct proto_command *ending, int64_t spent,
                       int64_t others[CORE_HOLD_COUNTERS_ALL]);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The counters of budgets: one for each window, and for each name under a `*` budget.
 *
 * After a cluster_set_time there may be counters of windows that have not begun. What was spent
 * there counts in the window in which the time was set. It moves there with the first hold of that
 * window: so the command costs the same however many counters there are, and money always stands in
 * one counter only. What is not moved counts when its window begins: that of holds which are still
 * open, of windows that ended CORE_COUNTER_KEEP_US before the time was set back, and of hourly ones
 * that ended CORE_AHEAD_HOURLY_US before.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_COUNTER_H
#define HOLDFAST_LEDGER_CORE_BUDGET_COUNTER_H

#include "ledger/core/state.h"

#define CORE_AHEAD_HOURLY_US INT64_C(345600000000) /* four days */

/* NULL: there is none, or it is dead. */
struct core_counter *core_counter_get(struct core_machine *m, const struct proto_uuid *org_id,
                                      const struct core_counter_ref *ref);

/* Whether money that was spent ahead must still be added to c, the counter of the budget's present
 * window. c may be NULL. */
bool core_counter_lacks(struct core_machine *m, const struct core_org *org,
                        const struct core_budget *b, const struct core_counter *c);
/* That money. ref: of the present window's counter. take: it is taken out of the other counters,
 * and the caller adds it to this one. */
int64_t core_counter_ahead(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org, const struct core_budget *b,
                           const struct core_counter_ref *ref, bool take);

#endif

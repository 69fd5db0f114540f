/* SPDX-License-Identifier: Apache-2.0
 * Thresholds of budgets: when people are told how much is spent (F19). What counts is settled money,
 * not held money, in percent of the limit. Thresholds are those of the budget, and its soft limit.
 *
 *   armed --the level reaches it--> told: one alert, for the highest one that was reached
 *     ^                              |
 *     '--the level falls more than CORE_REARM points below it, or a new window begins
 *
 * A ceiling refuses calls before all is spent. So the first refusal of a window at CORE_REFUSED_FROM
 * percent or more counts as 100 %.
 *
 * A counter knows the amount at which the next alert is due. So a settle that reaches no threshold
 * costs one comparison. A changed budget counts from its next reserve on.
 * The same look also serves the alert on a forecast (forecast.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_THRESHOLD_H
#define HOLDFAST_LEDGER_CORE_BUDGET_THRESHOLD_H

#include "ledger/core/handler.h"

enum { CORE_REARM = 5, CORE_REFUSED_FROM = 90 }; /* percent */

/* Compares the counter with the thresholds of its budget, and writes the alert if one is due. */
void core_threshold_look(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_counter_ref *ref, struct core_counter *c);
/* More was spent. */
static inline void core_threshold_spent(struct core_machine *m, const struct proto_uuid *org_id,
                                        const struct core_counter_ref *ref, struct core_counter *c)
{
    if (c->spent >= c->alert_at)
        core_threshold_look(m, org_id, ref, c);
}
/* x is refused by this budget. */
void core_threshold_refused(struct core_machine *m, struct core_command *x,
                            const struct core_counter_ref *ref, struct core_counter *c);

struct core_budget_match;
/* Fills *a with the subject and the figures of the match, which need not have a counter. Returns
 * false if the budget does not bind that subject in the present window. */
bool core_threshold_describe(struct core_machine *m, const struct core_command *x,
                             const struct core_budget_match *match, struct core_alert *a);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Forecasts how much will have been spent under a budget by the end of its window, such as the
 * month (F70). proto/rules/forecast.h has the formula. Forecasts need the cluster's feature level
 * PROTO_LEVEL_BILLING.
 *
 * A "counter" holds a budget's spending in one window. A wildcard budget (`*`) has many counters,
 * for example one for each customer. Each counter has its own forecast. The forecast ignores money
 * that is held but not yet charged. The ledger compares the forecast with the same spending limit
 * that it uses for the budget's alert thresholds, such as "80% spent" (threshold.h).
 *
 * A forecast needs the time at which the counter began to count. If the budget's field since_us
 * lies between the start of the window and now, that time is since_us. Otherwise it is the start of
 * the window. since_us is set as follows:
 *
 * - It becomes the current time when the budget is created, or is changed to apply to something
 *   else, such as another team. It stays 0 if that happened before PROTO_LEVEL_BILLING.
 * - It moves back to the org's created_us when the command budget_put adds spending from before the
 *   budget existed (the field `counted`).
 * - When a member's own budget takes over the member's spending from a default budget
 *   (budget_spender.h), since_us moves back to that of the default, if that is earlier.
 *
 * After a change of the window, the counters keep the start of the old one as their name. If they
 * have been recounted since, they count from recounted_us.
 *
 * A wildcard budget whose window never ends (`absolute`) has no forecast, because each of its
 * counters began at an unknown time.
 *
 * A counter is *watched* if its budget has forecast_alert set, and the counter has not caused a
 * `forecast` alert yet. The ledger checks a watched counter's forecast whenever it checks the alert
 * thresholds, except when it refuses a call. Once a watched counter has any spending, the check
 * runs each time a hold is created or ended. Counters that are not watched cause no extra work.
 *
 * If the forecast says that the budget is at risk of being exceeded (at_risk), the ledger writes a
 * `forecast` alert. A counter causes at most one such alert. It causes no second one even if the
 * budget's limit is raised later, or if the first was dropped because the org had too many alerts
 * that day.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_FORECAST_H
#define HOLDFAST_LEDGER_CORE_BUDGET_FORECAST_H

#include "ledger/core/state.h"
#include "proto/rules/forecast.h"

/* Returns the time at which the budget began to count in its current window `window`, or 0 if that
 * is unknown. */
static inline int64_t core_forecast_since(const struct core_machine *m, const struct core_budget *b,
                                          const struct proto_span *window)
{
    if (b->wildcard && b->window == PROTO_WINDOW_absolute)
        return 0;
    if (b->recounted_us != 0 && window->start_us == b->changed_start_us)
        return b->recounted_us;
    return b->since_us > window->start_us && b->since_us <= core_now_us(m) ? b->since_us
                                                                           : window->start_us;
}

static inline struct proto_spending core_spending(const struct core_machine *m,
                                                  const struct core_budget *b,
                                                  const struct proto_span *window, int64_t spent,
                                                  int64_t limit)
{
    return (struct proto_spending){.spent = spent,
                                   .limit = limit,
                                   .since_us = core_forecast_since(m, b, window),
                                   .now_us = core_now_us(m),
                                   .end_us = window->end_us,
                                   .window = b->window};
}

/* Moves the budget's since_us back to the given time. Call it after adding earlier spending to the
 * budget's counters. */
static inline void core_forecast_counts_from(struct core_machine *m, struct core_budget *stored,
                                             int64_t since_us)
{
    if (since_us < stored->since_us) {
        stored->since_us = since_us;
        core_touch(m, stored);
    }
}

#endif

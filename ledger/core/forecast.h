/* SPDX-License-Identifier: Apache-2.0
 * Applies the spending forecast of proto/forecast.h to the ledger's budgets (F70), from
 * PROTO_LEVEL_BILLING on.
 *
 * A forecast needs the time at which a counter began to count. That is the start of its window, or
 * the budget's since_us if that is later and not in the future. A budget's since_us is
 *  - the time at which the budget was created or got another subject, or 0 if that was at an
 *    earlier feature level;
 *  - no later than the org's created_us, once budget_put has added the window's earlier spending
 *    (`counted`);
 *  - no later than the default budget's since_us, once a member's own budget has taken over its
 *    spending.
 * An `absolute` budget with the selector `*` has no forecast, because each of its counters began at
 * an unknown time. The forecast uses the same limit as the alert thresholds, and ignores held
 * money.
 *
 * A counter is *watched* if its budget has forecast_alert set, and the counter has not caused a
 * `forecast` alert yet. The ledger checks a watched counter's forecast whenever it checks the alert
 * thresholds (threshold.h), except for a refused call. If the forecast is at_risk, the ledger
 * writes a `forecast` alert. It never watches that counter again, even if the budget's limit is
 * raised, or if the alert was dropped because the org had too many alerts that day. While a watched
 * counter has any spending, every reserve and every end of a hold repeats the check. Other counters
 * cause no extra work.
 */
#ifndef HOLDFAST_LEDGER_CORE_FORECAST_H
#define HOLDFAST_LEDGER_CORE_FORECAST_H

#include "ledger/core/state.h"
#include "proto/forecast.h"

/* Returns the time at which the budget began to count in its current window `window`, or 0 if that
 * is unknown. */
static inline int64_t core_forecast_since(const struct core_machine *m, const struct core_budget *b,
                                          const struct proto_span *window)
{
    if (b->wildcard && b->window == PROTO_WINDOW_absolute)
        return 0;
    return b->since_us > window->start_us && b->since_us <= core_now_us(m) ? b->since_us
                                                                           : window->start_us;
}

static inline struct proto_forecast core_forecast(const struct core_machine *m,
                                                  const struct core_budget *b,
                                                  const struct proto_span *window, int64_t spent,
                                                  int64_t limit)
{
    return proto_forecast_of(&(struct proto_spending){.spent = spent,
                                                      .limit = limit,
                                                      .since_us = core_forecast_since(m, b, window),
                                                      .now_us = core_now_us(m),
                                                      .end_us = window->end_us,
                                                      .window = b->window});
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

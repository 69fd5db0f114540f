/* SPDX-License-Identifier: Apache-2.0
 * What the ledger adds to the method of proto/forecast.h (F70). All of it is of PROTO_LEVEL_BILLING.
 *
 * A counter counts since the start that it is named after, or since its budget's since_us if that is
 * later and not in the future. A budget's since_us is
 *  - the time at which it was made, or got another subject; 0 for one of an earlier level;
 *  - at most the org's created_us, once a budget_put with `counted` was accepted for the window;
 *  - at most that of the default, once a member's own budget has taken money over from it.
 * The names of an `absolute` budget with the selector `*` begin at unknown times: they have no forecast.
 * The limit is what 100 % is for the thresholds. Held money does not count.
 *
 * The alert. A counter is watched while its budget has forecast_alert, and it has had no such alert.
 * Each look at its thresholds (threshold.h), but not that of a refusal, ends with a look at its
 * forecast. If that is at_risk, an alert of the kind `forecast` is written, and the counter is never
 * watched again: also not after a raise, and also if the org has had all its alerts of the day.
 * A look that leaves a counter watched makes every further reserve and every end of a hold look again,
 * if anything is spent. Counters that are not watched cost nothing.
 */
#ifndef HOLDFAST_LEDGER_CORE_FORECAST_H
#define HOLDFAST_LEDGER_CORE_FORECAST_H

#include "ledger/core/state.h"
#include "proto/forecast.h"

/* 0: it is not known. window: the budget's present one. */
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

/* The budget's counters now have money that was spent from that time on. */
static inline void core_forecast_counts_from(struct core_machine *m, struct core_budget *stored,
                                             int64_t since_us)
{
    if (since_us < stored->since_us) {
        stored->since_us = since_us;
        core_touch(m, stored);
    }
}

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Forecasts a budget's spending at the end of its window (F70). Queries, the dashboard and alerts
 * all use this formula:
 *
 *   counted  = now - since
 *   wait     = a tenth of the window: of an hour, a day, 7 days or 30 days (also for `absolute`)
 *   pace     = spent / max(counted, wait)
 *   forecast = spent + pace * (end - now); `absolute` takes now + 30 days as its end
 *   runs out = now + (limit - spent) / pace
 *
 * Each result is computed with one division, which rounds down. Then a forecast of $1 or more is
 * rounded down to whole cents, but not below `spent`, and the time `runs out` is rounded up to a
 * whole minute.
 *
 * A short period gives an unreliable pace. So there is no forecast while counted < wait, unless at
 * least half of the limit is spent.
 */
#ifndef HOLDFAST_PROTO_FORECAST_H
#define HOLDFAST_PROTO_FORECAST_H

#include "proto/types.h"

/* These are the verdicts of a forecast, as X(number, name). The value 0 means that there is no
 * verdict, because the limit is 0 or the start of the counting is unknown. */
#define PROTO_OUTLOOKS(X)                                                                          \
    X(1, too_early) /* There is no forecast yet. */                                                \
    X(2, on_track)  /* The forecast is within the limit. */                                        \
    X(3, at_risk)   /* The limit is not reached yet, but the forecast exceeds it. */               \
    X(4, used_up)   /* The limit is reached. This takes precedence over too_early. */

#define X(number, name) PROTO_OUTLOOK_##name = (number),
enum proto_outlook { PROTO_OUTLOOKS(X) };
#undef X

struct proto_spending {
    int64_t spent, limit; /* Neither amount may be negative. */
    int64_t since_us;     /* The spending was counted from this time on. It is 0 if unknown. */
    int64_t now_us, end_us;
    unsigned window; /* The kind of window is an enum proto_window. */
};

struct proto_forecast {
    uint8_t outlook;
    /* This is the expected spending. It is 0 if there is no forecast, or if nothing is spent. */
    int64_t amount;
    int64_t runs_out_us; /* For at_risk, this is when the limit will be reached. */
    /* For too_early, this is when a forecast will be available, or 0 if the window ends before
     * that. */
    int64_t from_us;
};

struct proto_forecast proto_forecast_of(const struct proto_spending *s);
/* Returns the outlook's name as a static string, or "?" for an unknown number. */
const char *proto_outlook_name(unsigned outlook);

#endif

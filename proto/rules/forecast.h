/* SPDX-License-Identifier: Apache-2.0
 * Forecasts how much of a budget will be spent by the end of its *window*, the period after which
 * the budget resets (F70). Queries, the dashboard and alerts all use the formulas below. The inputs
 * come from struct proto_spending: `spent` is the spending between the times `since` and `now`,
 * `limit` is the budget's amount, and `end` is the window's end.
 *
 *   counted  = now - since
 *   wait     = length / 10, where the window's length is an hour, a day, 7 days or 30 days
 *   pace     = spent / max(counted, 1 second)
 *   forecast = spent + pace * (end - now)
 *   runs out = now + (limit - spent) / pace
 *
 * A budget with the window `absolute` never resets. For such a budget, the formulas use a length of
 * 30 days, and `end` is 30 days from now.
 *
 * `forecast` and `runs out` are each computed with one division, which rounds down. A forecast of
 * $1 or more is then rounded down to whole cents, but not below `spent`. The time `runs out` is
 * rounded up to a whole minute.
 *
 * The pace is unreliable shortly after `since`. So there is no forecast while counted < wait.
 */
#ifndef HOLDFAST_PROTO_RULES_FORECAST_H
#define HOLDFAST_PROTO_RULES_FORECAST_H

#include "proto/base/types.h"

/* These are the verdicts of a forecast, as X(number, name). The value 0 means that there is no
 * verdict, because `limit` or since_us in struct proto_spending is 0. */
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
    /* `spent` is the spending since this time. since_us is 0 if the time is unknown. */
    int64_t since_us;
    int64_t now_us, end_us;
    unsigned window; /* The kind of window is an enum proto_window. */
    /* There is a forecast while counted < wait, if at least half of the limit is spent and the
     * forecast exceeds the limit. Alerts below PROTO_LEVEL_NO_GUESS need this. */
    bool guesses;
    /* The pace is spent / max(counted, wait). Alerts below PROTO_LEVEL_REFUSING need this. */
    bool damped;
};

struct proto_forecast {
    uint8_t outlook;
    /* `amount` is the expected total spending at the window's end. It is 0 if there is no forecast,
     * or if nothing has been spent. */
    int64_t amount;
    /* If `outlook` is at_risk, the spending is expected to reach the budget's limit at this
     * time. */
    int64_t runs_out_us;
    /* If `outlook` is too_early, a forecast will be available from this time on. from_us is 0 if
     * the window ends first. */
    int64_t from_us;
};

struct proto_forecast proto_forecast_of(const struct proto_spending *s);
/* Returns the outlook's name as a static string, or "?" for an unknown number. */
const char *proto_outlook_name(unsigned outlook);

#endif

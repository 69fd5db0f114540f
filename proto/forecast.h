/* SPDX-License-Identifier: Apache-2.0
 * The forecast of a budget's counter (F70). Rows, pages and alerts all take it from here.
 *
 *   counted  = now - since
 *   wait     = a tenth of the window: of an hour, a day, 7 days or 30 days (also for `absolute`)
 *   pace     = spent / max(counted, wait)
 *   forecast = spent + pace * (end - now); `absolute` takes now + 30 days as its end
 *   runs out = now + (limit - spent) / pace
 *
 * Each takes one division, which rounds down. Then a forecast of $1 or more is rounded down to whole
 * cents, but not below `spent`, and the time is rounded up to a whole minute.
 *
 * A short time says little. So there is no forecast while counted < wait, unless at least half of the
 * limit is spent.
 */
#ifndef HOLDFAST_PROTO_FORECAST_H
#define HOLDFAST_PROTO_FORECAST_H

#include "proto/types.h"

/* X(number, name). 0: there is none: the limit is 0, or nobody knows since when it counts. */
#define PROTO_OUTLOOKS(X)                                                                          \
    X(1, too_early) /* there is no forecast yet */                                                 \
    X(2, on_track)  /* forecast <= limit */                                                        \
    X(3, at_risk)   /* spent < limit < forecast */                                                 \
    X(4, used_up)   /* limit <= spent, however early it is */

#define X(number, name) PROTO_OUTLOOK_##name = (number),
enum proto_outlook { PROTO_OUTLOOKS(X) PROTO_OUTLOOK_LAST = 4 };
#undef X

struct proto_spending {
    int64_t spent, limit; /* not negative */
    int64_t since_us;     /* it was spent from then on; 0: not known */
    int64_t now_us, end_us;
    unsigned window; /* enum proto_window */
};

struct proto_forecast {
    uint8_t outlook;
    int64_t amount;      /* 0: none, or nothing is spent */
    int64_t runs_out_us; /* only if at_risk */
    int64_t from_us; /* only if too_early: when there will be a forecast; 0: not in this window */
};

struct proto_forecast proto_forecast_of(const struct proto_spending *s);
/* Static text; "?" for an unknown number. */
const char *proto_outlook_name(unsigned outlook);

#endif

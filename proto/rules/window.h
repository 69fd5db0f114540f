/* SPDX-License-Identifier: Apache-2.0
 * Computes budget windows in UTC. A *window* is the period in which a budget counts spending before
 * it resets, such as a day. Each window is a half-open interval [start, end), in microseconds since
 * 1970. Weekly windows begin on Monday, and monthly windows on the org's billing day (1..28). The
 * code uses only integer arithmetic on the proleptic Gregorian calendar. zone.h computes the same
 * windows in an org's time zone.
 */
#ifndef HOLDFAST_PROTO_RULES_WINDOW_H
#define HOLDFAST_PROTO_RULES_WINDOW_H

#include "proto/rules/budget.h"

struct proto_span {
    int64_t start_us;
    /* A budget that never resets has the window `absolute`. Then start_us is 0, and end_us is
     * INT64_MAX. */
    int64_t end_us;
};

struct proto_span proto_window_utc(unsigned window, unsigned billing_day, int64_t time_us);
/* Ranks a kind of window by its length: hourly is 1, daily 2, weekly 3, monthly 4 and absolute
 * 5. */
unsigned proto_window_rank(unsigned window);

#endif

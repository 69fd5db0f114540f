/* SPDX-License-Identifier: Apache-2.0
 * Computes budget windows as half-open intervals [start, end), in microseconds since 1970. It uses
 * only integer arithmetic on the proleptic Gregorian calendar. Weeks begin on Monday; months on the
 * org's billing day (1..28). zone.h has the same windows in an org's time zone.
 */
#ifndef HOLDFAST_PROTO_WINDOW_H
#define HOLDFAST_PROTO_WINDOW_H

#include "proto/budget.h"

struct proto_span {
    int64_t start_us;
    int64_t end_us; /* An absolute window never ends: its start is 0, and its end is INT64_MAX. */
};

struct proto_span proto_window_utc(unsigned window, unsigned billing_day, int64_t time_us);
/* Ranks a kind of window by its length: hourly is 1, daily 2, weekly 3, monthly 4 and absolute
 * 5. */
unsigned proto_window_rank(unsigned window);

#endif

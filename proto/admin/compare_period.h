/* SPDX-License-Identifier: Apache-2.0
 * The two periods of a comparison, like with like. Days, weeks and months are the org's.
 *
 * The period before a week or a month is the week or month before. Before N days, it is the N days
 * before, at the same times of day. Before any other time, it is the same length of time.
 * A period that still runs ends now, and is compared with the same part of the one before.
 */
#ifndef HOLDFAST_PROTO_ADMIN_COMPARE_PERIOD_H
#define HOLDFAST_PROTO_ADMIN_COMPARE_PERIOD_H

#include "proto/zone.h"

enum { COMPARE_STEPS_MAX = 366 }; /* days, hours or minutes of a named period */

struct compare_calendar {
    struct proto_str offsets; /* a valid list */
    unsigned billing_day;
    int64_t now_us;
};

struct compare_periods {
    struct proto_span present, before;
    bool running;
};

/* name: "7d", "24h", "15m": so many days, hours or minutes, of which the last is the present one.
 * "today", "yesterday", "week", "last-week"; "month", "last-month": billing months.
 * False: no such name. */
bool compare_periods_named(const struct compare_calendar *c, struct proto_str name,
                           struct compare_periods *out);
/* span: begins before now. Its end may be 0: now. */
struct compare_periods compare_periods_of(const struct compare_calendar *c, struct proto_span span);

#endif

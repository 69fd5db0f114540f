/* SPDX-License-Identifier: Apache-2.0
 * The operation `usage compare` compares an org's spend in one period with its spend in the
 * previous period. These functions choose the two periods. Days, weeks and months follow the org's
 * time zone.
 *
 * A week or a month is compared with the previous week or month. N days are compared with the N
 * days before them, at the same times of day. Any other period is compared with an equally long one
 * right before it.
 *
 * If a period is not over yet, only its elapsed part is compared. For example, at noon on Tuesday
 * both this week and the previous week are counted up to Tuesday noon.
 */
#ifndef HOLDFAST_PROTO_ADMIN_STATEMENT_COMPARE_PERIOD_H
#define HOLDFAST_PROTO_ADMIN_STATEMENT_COMPARE_PERIOD_H

#include "proto/rules/zone.h"

/* This is the largest count allowed in the name of a period, such as the 7 in "7d". */
enum { COMPARE_STEPS_MAX = 366 };

struct compare_calendar {
    /* These are the time zone's UTC offsets. They must pass proto_zone_valid(). */
    struct proto_str offsets;
    unsigned billing_day;
    int64_t now_us;
};

struct compare_periods {
    struct proto_span present, before;
    bool running;
};

/* Sets *out to the period that `name` describes, and to the period before it. "7d" means the last 7
 * days, including the current one. "24h" and "15m" do the same with hours and minutes. The other
 * names are "today", "yesterday", "week", "last-week", and the billing months "month" and
 * "last-month". Returns false for an unknown name. */
bool compare_periods_named(const struct compare_calendar *c, struct proto_str name,
                           struct compare_periods *out);
/* Returns the period that `span` describes, and the period before it. `span` must begin in the
 * past. If span.end_us is 0, the span ends now. */
struct compare_periods compare_periods_of(const struct compare_calendar *c, struct proto_span span);

#endif

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/statement/compare_period.h"

#include "proto/text/plain.h"

#define MINUTE_US INT64_C(60000000)
#define HOUR_US (60 * MINUTE_US)
#define DAY_US (24 * HOUR_US)

/* What the org's clocks show. */
static int64_t local_of(const struct compare_calendar *c, int64_t time_us)
{
    return time_us + proto_zone_minutes(c->offsets, time_us) * MINUTE_US;
}

static struct proto_span window_at(const struct compare_calendar *c, unsigned window,
                                   int64_t time_us)
{
    return proto_zone_window(c->offsets, window, c->billing_day, time_us);
}

/* The period before begins at before_us. local: a day may have 23 or 25 hours. */
static struct compare_periods pair(const struct compare_calendar *c, struct proto_span span,
                                   int64_t before_us, bool local)
{
    struct compare_periods p = {span, {before_us, span.start_us}, span.end_us > c->now_us};
    if (!p.running)
        return p;
    const int64_t end_us =
        local ? proto_zone_instant(c->offsets, local_of(c, before_us) + local_of(c, c->now_us) -
                                                   local_of(c, span.start_us))
              : before_us + c->now_us - span.start_us;
    p.present.end_us = c->now_us;
    p.before.end_us = end_us < span.start_us ? end_us : span.start_us;
    return p;
}

static struct compare_periods of_days(const struct compare_calendar *c, struct proto_span span)
{
    const int64_t first_us = local_of(c, span.start_us);
    const int64_t days = (local_of(c, span.end_us) - first_us + DAY_US / 2) / DAY_US;
    return pair(c, span, proto_zone_instant(c->offsets, first_us - days * DAY_US), true);
}

static struct compare_periods of_window(const struct compare_calendar *c, unsigned window,
                                        struct proto_span span)
{
    return pair(c, span, window_at(c, window, span.start_us - 1).start_us, true);
}

static struct compare_periods of_length(const struct compare_calendar *c, struct proto_span span)
{
    return pair(c, span, 2 * span.start_us - span.end_us, false);
}

static bool is_midnight(const struct compare_calendar *c, int64_t time_us)
{
    return window_at(c, PROTO_WINDOW_daily, time_us).start_us == time_us;
}

struct compare_periods compare_periods_of(const struct compare_calendar *c, struct proto_span span)
{
    const struct compare_calendar months[] = {*c, {c->offsets, 1, c->now_us}};
    span.end_us = span.end_us ? span.end_us : c->now_us;
    for (unsigned i = 0; i < sizeof months / sizeof *months; i++) {
        const struct proto_span month = window_at(&months[i], PROTO_WINDOW_monthly, span.start_us);
        if (month.start_us == span.start_us && month.end_us == span.end_us)
            return of_window(&months[i], PROTO_WINDOW_monthly, span);
    }
    return is_midnight(c, span.start_us) && is_midnight(c, span.end_us) ? of_days(c, span)
                                                                        : of_length(c, span);
}

static bool by_steps(const struct compare_calendar *c, struct proto_str name,
                     struct compare_periods *out)
{
    const char unit = name.p[--name.n];
    const int64_t step_us = unit == 'd' ? DAY_US : unit == 'h' ? HOUR_US : MINUTE_US;
    const int64_t local_us = local_of(c, c->now_us), left_us = step_us - local_us % step_us;
    int64_t n;
    if ((step_us == MINUTE_US && unit != 'm') || !proto_plain_integer(name, &n) || n < 1 ||
        n > COMPARE_STEPS_MAX)
        return false;
    if (unit == 'd')
        *out = of_days(
            c, (struct proto_span){proto_zone_instant(c->offsets, local_us + left_us - n * step_us),
                                   proto_zone_instant(c->offsets, local_us + left_us)});
    else
        *out = of_length(
            c, (struct proto_span){c->now_us + left_us - n * step_us, c->now_us + left_us});
    return true;
}

bool compare_periods_named(const struct compare_calendar *c, struct proto_str name,
                           struct compare_periods *out)
{
    static const struct {
        const char *name;
        unsigned window;
        bool last;
    } windows[] = {
        {"today", PROTO_WINDOW_daily, false},   {"yesterday", PROTO_WINDOW_daily, true},
        {"week", PROTO_WINDOW_weekly, false},   {"last-week", PROTO_WINDOW_weekly, true},
        {"month", PROTO_WINDOW_monthly, false}, {"last-month", PROTO_WINDOW_monthly, true}};
    for (unsigned i = 0; i < sizeof windows / sizeof *windows; i++) {
        const unsigned window = windows[i].window;
        const struct proto_span now = window_at(c, window, c->now_us);
        if (proto_plain_word(windows[i].name, name).n == 0)
            continue;
        *out = of_window(c, window, windows[i].last ? window_at(c, window, now.start_us - 1) : now);
        return true;
    }
    name = proto_plain_trim(name);
    return name.n > 1 && by_steps(c, name, out);
}

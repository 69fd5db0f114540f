/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/rules/forecast.h"

#include "proto/rules/budget.h"
#include "proto/rules/money.h"
#include "proto/wire/fields.h"

#define SECOND_US INT64_C(1000000)
#define MINUTE_US (60 * SECOND_US)
#define HOUR_US (60 * MINUTE_US)
#define DAY_US (24 * HOUR_US)

static const int64_t length_us[PROTO_WINDOW_LAST + 1] = {[PROTO_WINDOW_absolute] = 30 * DAY_US,
                                                         [PROTO_WINDOW_hourly] = HOUR_US,
                                                         [PROTO_WINDOW_daily] = DAY_US,
                                                         [PROTO_WINDOW_weekly] = 7 * DAY_US,
                                                         [PROTO_WINDOW_monthly] = 30 * DAY_US};

/* a * b / c, rounded down, but at most `most`. None is negative, and c is not 0. */
static int64_t scale(int64_t a, int64_t b, int64_t c, int64_t most)
{
    __extension__ const unsigned __int128 x = (unsigned __int128)a * (uint64_t)b / (uint64_t)c;
    return x < (uint64_t)most ? (int64_t)x : most;
}

static int64_t rounded(int64_t amount, int64_t least)
{
    const int64_t cents = amount - amount % (PROTO_NANOS_PER_DOLLAR / 100);
    if (amount < PROTO_NANOS_PER_DOLLAR)
        return amount;
    return cents > least ? cents : least;
}

struct proto_forecast proto_forecast_of(const struct proto_spending *s)
{
    const bool used_up = s->limit > 0 && s->spent >= s->limit;
    if (s->limit == 0 || s->since_us == 0)
        return (struct proto_forecast){.outlook = used_up ? PROTO_OUTLOOK_used_up : 0};
    const int64_t wait_us = length_us[s->window] / 10, counted_us = s->now_us - s->since_us;
    const int64_t left_us =
        s->window == PROTO_WINDOW_absolute ? length_us[s->window] : s->end_us - s->now_us;
    const bool is_early = counted_us < wait_us;
    const struct proto_forecast too_early = {
        .outlook = PROTO_OUTLOOK_too_early,
        .from_us = wait_us - counted_us < left_us ? s->since_us + wait_us : 0};
    if (is_early && used_up)
        return (struct proto_forecast){.outlook = PROTO_OUTLOOK_used_up};
    if (is_early && (!s->guesses || s->spent < s->limit - s->spent))
        return too_early;
    const int64_t least_us = s->damped ? wait_us : SECOND_US;
    const int64_t took_us = counted_us > least_us ? counted_us : least_us;
    /* INT64_MAX would mean "no limit". */
    const int64_t spent = s->spent < INT64_MAX ? s->spent : INT64_MAX - 1;
    struct proto_forecast f = {
        .outlook = used_up ? PROTO_OUTLOOK_used_up : PROTO_OUTLOOK_on_track,
        .amount = rounded(spent + scale(spent, left_us, took_us, INT64_MAX - 1 - spent), spent)};
    if (!used_up && f.amount > s->limit) {
        const int64_t at_us = s->now_us + scale(s->limit - spent, took_us, spent, left_us);
        f.outlook = PROTO_OUTLOOK_at_risk;
        f.runs_out_us = (at_us + MINUTE_US - 1) / MINUTE_US * MINUTE_US;
    }
    if (is_early && f.outlook == PROTO_OUTLOOK_on_track)
        return too_early;
    return f;
}

PROTO_DEFINE_NAME(proto_outlook_name, PROTO_OUTLOOKS)

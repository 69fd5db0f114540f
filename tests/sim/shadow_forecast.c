/* SPDX-License-Identifier: Apache-2.0
 * The shadow's forecasts (proto/rules/forecast.h, ledger/core/budget/forecast.h), as far as the alert needs them.
 */
#include "shadow.h"

#define DOLLAR INT64_C(1000000000)

int64_t shadow_named_start(const struct shadow *s, unsigned org, unsigned window)
{
    const struct shadow_org *o = &s->org[org];
    int64_t start_us, end_us;
    shadow_window(o, window, shadow_now(s), &start_us, &end_us);
    return shadow_now(s) < o->kept[window].until_us ? o->kept[window].start_us : start_us;
}

int64_t shadow_budget_start(const struct shadow *s, unsigned org, const struct shadow_budget *b)
{
    const int64_t start_us = shadow_named_start(s, org, b->window);
    return b->moved_us && b->moved_us >= start_us ? b->moved_start_us : start_us;
}

bool shadow_at_risk(const struct shadow *s, const struct shadow_budget *b, struct shadow_alert *a)
{
    const bool endless = b->window == PROTO_WINDOW_absolute;
    const int64_t now_us = shadow_now(s), start_us = shadow_budget_start(s, a->org, b);
    int64_t since_us = start_us < b->since_us && b->since_us <= now_us ? b->since_us : start_us;
    if (b->recounted_us && b->moved_us >= shadow_named_start(s, a->org, b->window))
        since_us = b->recounted_us;
    const int64_t length_us = b->window == PROTO_WINDOW_hourly   ? HOUR
                              : b->window == PROTO_WINDOW_daily  ? DAY
                              : b->window == PROTO_WINDOW_weekly ? 7 * DAY
                                                                 : 30 * DAY;
    const bool early = now_us - since_us < length_us / 10;
    if (!since_us || (endless && shadow_wild(b)) || a->spent >= a->limit ||
        (early && (shadow_level(s) >= 21 || 2 * (__int128)a->spent < a->limit)))
        return false;
    const int64_t least_us = shadow_level(s) >= 12 ? MINUTE / 60 : length_us / 10;
    const __int128 took_us = now_us - since_us < least_us ? least_us : now_us - since_us;
    const __int128 left_us = endless ? length_us : a->reset_us - now_us;
    int64_t forecast = shadow_capped(a->spent + a->spent * left_us / took_us);
    if (forecast >= DOLLAR)
        forecast -= forecast % (DOLLAR / 100);
    if (forecast <= a->limit)
        return false;
    const int64_t at_us = now_us + (int64_t)((a->limit - a->spent) * took_us / a->spent);
    a->forecast = forecast;
    a->runs_out_us = at_us + (MINUTE - at_us % MINUTE) % MINUTE;
    return true;
}

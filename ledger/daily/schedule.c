/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/daily/schedule.h"

#define TICK_US (DAILY_TICK_S * INT64_C(1000000))
#define HOUR_US INT64_C(3600000000)
#define DAY_US (24 * HOUR_US)

static int64_t own_tick(const struct node_config *config)
{
    return (config->id - 1) % (HOUR_US / TICK_US);
}

int64_t daily_next_start(const struct node_config *config, int64_t now_us)
{
    const int64_t hour = (config->backup_hour + config->id - 1) % 24;
    const int64_t today_us = now_us - now_us % DAY_US + hour * HOUR_US + own_tick(config) * TICK_US;
    return today_us > now_us ? today_us : today_us + DAY_US;
}

bool daily_is_due(const struct node_config *config, const struct daily_record *r, int64_t now_us)
{
    const bool clock_went_back = r->began_us > now_us || r->due_us > now_us + DAY_US;
    if (now_us % HOUR_US / TICK_US != own_tick(config))
        return false;
    if (clock_went_back)
        return true;
    if (r->began_us >= r->due_us)
        return now_us / HOUR_US - r->began_us / HOUR_US >= DAILY_RETRY_HOURS;
    return now_us >= r->due_us;
}

bool daily_is_overdue(const struct daily_record *r, int64_t now_us)
{
    return r->state != DAILY_OFF && now_us - DAILY_OVERDUE_HOURS * HOUR_US > r->due_us;
}

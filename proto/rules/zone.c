/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/rules/zone.h"

#define SECOND_US INT64_C(1000000)
#define MINUTE_US (60 * SECOND_US)

enum { FROM_BYTES = 6, MINUTES_BYTES = 2 };

struct proto_zone_entry proto_zone_get(struct proto_str offsets, uint32_t i)
{
    const uint8_t *p = (const uint8_t *)offsets.p + (size_t)i * PROTO_ZONE_ENTRY;
    return (struct proto_zone_entry){(int64_t)base_get_be(p, FROM_BYTES),
                                     (int16_t)base_get_be(p + FROM_BYTES, MINUTES_BYTES)};
}

void proto_zone_put(char to[PROTO_ZONE_ENTRY], struct proto_zone_entry e)
{
    base_put_be((uint8_t *)to, (uint64_t)e.from_s, FROM_BYTES);
    base_put_be((uint8_t *)to + FROM_BYTES, (uint16_t)e.minutes, MINUTES_BYTES);
}

static uint32_t entries(struct proto_str offsets)
{
    return offsets.n / PROTO_ZONE_ENTRY;
}

bool proto_zone_valid(struct proto_str offsets)
{
    int64_t before_s = -1;
    if (offsets.n == 0 || offsets.n > PROTO_OFFSETS_MAX || offsets.n % PROTO_ZONE_ENTRY != 0)
        return false;
    for (uint32_t i = 0; i < entries(offsets); i++) {
        const struct proto_zone_entry e = proto_zone_get(offsets, i);
        if (e.from_s <= before_s || e.from_s > PROTO_ZONE_FROM_MAX_S ||
            e.minutes < PROTO_ZONE_MINUTES_MIN || e.minutes > PROTO_ZONE_MINUTES_MAX)
            return false;
        before_s = e.from_s;
    }
    return true;
}

struct proto_str proto_zone_of(struct proto_str offsets, int64_t utc_offset,
                               char room[PROTO_ZONE_ENTRY])
{
    if (offsets.n > 0)
        return offsets;
    proto_zone_put(room, (struct proto_zone_entry){0, (int)utc_offset * 60});
    return (struct proto_str){room, PROTO_ZONE_ENTRY};
}

static int64_t from_us(struct proto_str offsets, uint32_t i)
{
    return proto_zone_get(offsets, i).from_s * SECOND_US;
}

/* The entry that holds at this time. */
static uint32_t find(struct proto_str offsets, int64_t time_us)
{
    uint32_t low = 0, high = entries(offsets) - 1;
    while (low < high) {
        const uint32_t middle = (low + high + 1) / 2;
        if (from_us(offsets, middle) <= time_us)
            low = middle;
        else
            high = middle - 1;
    }
    return low;
}

int proto_zone_minutes(struct proto_str offsets, int64_t time_us)
{
    return proto_zone_get(offsets, find(offsets, time_us)).minutes;
}

int64_t proto_zone_instant(struct proto_str offsets, int64_t local_us)
{
    /* No clock shows it before those that are furthest east. */
    for (uint32_t i = find(offsets, local_us - PROTO_ZONE_MINUTES_MAX * MINUTE_US);; i++) {
        const int64_t time_us = local_us - proto_zone_get(offsets, i).minutes * MINUTE_US;
        if (i > 0 && time_us < from_us(offsets, i))
            return from_us(offsets, i);
        if (i + 1 == entries(offsets) || time_us < from_us(offsets, i + 1))
            return time_us;
    }
}

struct proto_span proto_zone_window(struct proto_str offsets, unsigned window, unsigned billing_day,
                                    int64_t time_us)
{
    if (window == PROTO_WINDOW_absolute || window == PROTO_WINDOW_hourly)
        return proto_window_utc(window, billing_day, time_us);
    int64_t local_us = time_us + proto_zone_minutes(offsets, time_us) * MINUTE_US;
    for (;;) {
        const struct proto_span local = proto_window_utc(window, billing_day, local_us);
        const int64_t end_us = proto_zone_instant(offsets, local.end_us);
        if (end_us > time_us)
            return (struct proto_span){proto_zone_instant(offsets, local.start_us), end_us};
        local_us = local.end_us; /* the clocks were set back into a day that is over */
    }
}

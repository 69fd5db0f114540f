/* SPDX-License-Identifier: Apache-2.0
 * Holds the time zone in which a usage report counts its days and hours. It is a copy of the org's
 * time zone, for use on the thread that computes the reports.
 */
#ifndef HOLDFAST_LEDGER_USAGE_ZONE_H
#define HOLDFAST_LEDGER_USAGE_ZONE_H

#include "ledger/usage/days.h"
#include "proto/message/usage.h"
#include "proto/rules/zone.h"

struct usage_zone {
    uint32_t n; /* This is the length of `offsets` in bytes. 0 means that the zone is UTC. */
    char offsets[PROTO_OFFSETS_MAX];
};

/* Sets z to the org's time zone. `offsets` is the encoded list of the zone's UTC offsets over time
 * (proto/rules/zone.h). If that list is empty, the zone has the fixed offset utc_offset, in hours. */
static inline void usage_zone_set(struct usage_zone *z, struct proto_str offsets,
                                  int64_t utc_offset)
{
    char room[PROTO_ZONE_ENTRY];
    const struct proto_str list = proto_zone_of(offsets, utc_offset, room);
    z->n = list.n;
    memcpy(z->offsets, list.p, list.n);
}

/* Returns the calendar month, day, hour or minute (chosen by `step`) that contains time_us. Days
 * are the same as for daily budgets. Hours are counted from the start of the day, so that no hour
 * spans two days. */
static inline struct proto_span usage_zone_span(const struct usage_zone *z, unsigned step,
                                                int64_t time_us)
{
    char room[PROTO_ZONE_ENTRY];
    const struct proto_str list = proto_zone_of((struct proto_str){z->offsets, z->n}, 0, room);
    if (step == PROTO_STEP_MONTH)
        return proto_zone_window(list, PROTO_WINDOW_monthly, 1, time_us);
    const struct proto_span day = proto_zone_window(list, PROTO_WINDOW_daily, 1, time_us);
    if (step == PROTO_STEP_DAY)
        return day;
    const int64_t length_us = step == PROTO_STEP_HOUR ? USAGE_HOUR_US : USAGE_MINUTE_US;
    const int64_t start_us = time_us - (time_us - day.start_us) % length_us;
    return (struct proto_span){start_us, start_us + length_us < day.end_us ? start_us + length_us
                                                                           : day.end_us};
}

#endif

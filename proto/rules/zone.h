/* SPDX-License-Identifier: Apache-2.0
 * Represents a time zone as a list of UTC offsets. Commands carry such a list, so that the ledger
 * reads no zone file.
 *
 * Each entry of the list has two big-endian numbers. The first 6 bytes are the Unix time from which
 * the entry applies. The last 2 bytes are the signed offset in minutes east of UTC. The entries are
 * sorted by time. The first entry also applies before its time, and the last one applies forever.
 * So a fixed offset is one entry.
 *
 * A *local time* is a date and time as the zone's clocks show it. It is encoded as microseconds
 * since 1970-01-01 00:00, as if it were a time in UTC.
 */
#ifndef HOLDFAST_PROTO_RULES_ZONE_H
#define HOLDFAST_PROTO_RULES_ZONE_H

#include "proto/rules/window.h"

enum {
    PROTO_ZONE_ENTRY = 8,
    PROTO_ZONE_ENTRIES = 128,
    PROTO_OFFSETS_MAX = PROTO_ZONE_ENTRIES * PROTO_ZONE_ENTRY,
    PROTO_ZONE_NAME_MAX = 64,
    PROTO_ZONE_MINUTES_MIN = -12 * 60,
    PROTO_ZONE_MINUTES_MAX = 14 * 60,
};
/* No entry may begin after the end of the year 9999. */
#define PROTO_ZONE_FROM_MAX_S INT64_C(253402300799)

struct proto_zone_entry {
    int64_t from_s;
    int minutes;
};
struct proto_zone_entry proto_zone_get(struct proto_str offsets, uint32_t i);
void proto_zone_put(char to[PROTO_ZONE_ENTRY], struct proto_zone_entry e);

/* Returns whether the list is well-formed and has at least one entry. The functions below require
 * such a list. */
bool proto_zone_valid(struct proto_str offsets);
/* Returns an org's time zone as a list of offsets. An org has either such a list (`offsets`) or one
 * fixed offset in hours (utc_offset). If `offsets` is not empty, it is returned unchanged.
 * Otherwise the function builds a list with one entry for utc_offset in the buffer `room`. */
struct proto_str proto_zone_of(struct proto_str offsets, int64_t utc_offset,
                               char room[PROTO_ZONE_ENTRY]);

int proto_zone_minutes(struct proto_str offsets, int64_t time_us);
/* Converts a local time to UTC. A clock change, as for daylight saving time, can repeat or skip a
 * local time. For a repeated time, the function returns the first occurrence. For a skipped time,
 * it returns the moment of the clock change. */
int64_t proto_zone_instant(struct proto_str offsets, int64_t local_us);
/* Returns the budget period that contains time_us in the time zone `offsets`. `window` is the kind
 * of period, such as daily (window.h). A day lasts from the first moment with its local date until
 * the first moment with a later date, even if the clocks are then set back. Hourly windows ignore
 * the zone, and begin at the full hours of UTC. */
struct proto_span proto_zone_window(struct proto_str offsets, unsigned window, unsigned billing_day,
                                    int64_t time_us);

#endif

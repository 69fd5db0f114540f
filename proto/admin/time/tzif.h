/* SPDX-License-Identifier: Apache-2.0
 * Parses a time zone file in the format TZif, version 2 or later (RFC 8536). It also reads "slim"
 * files, which have few transitions and a rule for all later years in their footer. It uses no I/O,
 * clock or environment variable.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TIME_TZIF_H
#define HOLDFAST_PROTO_ADMIN_TIME_TZIF_H

#include "proto/base/types.h"

/* From the Unix time `time_s` on, local time is `east_s` seconds ahead of UTC. */
struct tzif_change {
    int64_t time_s;
    int32_t east_s;
};

/* Writes the UTC offset at `from_s` and then each later change to `out`, at most `max` entries in
 * all. Returns the number of entries, or 0 if the file is damaged or counts leap seconds. */
unsigned tzif_changes(struct proto_str file, int64_t from_s, struct tzif_change *out, unsigned max);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Reads the system's time zone database, below $TZDIR or /usr/share/zoneinfo. The functions are
 * thread-safe. They block, but read only one small file or the names in a few folders.
 */
#ifndef HOLDFAST_PROTO_ADMIN_TIME_ZONE_DATA_H
#define HOLDFAST_PROTO_ADMIN_TIME_ZONE_DATA_H

#include "proto/rules/zone.h"

const char *zone_data_folder(void);

/* Writes the UTC offsets of the zone `name` to `offsets`, in the format of proto/rules/zone.h. The list
 * starts at the Unix time `from_s`, and has as many later changes as fit. Returns the list's size
 * in bytes, or one of these errors:
 *   -ENOENT   No zone has this name.
 *   -ENOPKG   The time zone database is not installed.
 *   -EBADMSG  The zone's file is damaged.
 *   -ERANGE   One of the offsets is outside the supported range. */
int zone_data_read(const char *name, int64_t from_s, char offsets[PROTO_OFFSETS_MAX]);

/* Writes the name of the zone that is closest to a mistyped name. Returns false if none is
 * close. */
bool zone_data_suggest(const char *typed, char name[PROTO_ZONE_NAME_MAX + 1]);

#endif

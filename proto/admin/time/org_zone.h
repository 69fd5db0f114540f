/* SPDX-License-Identifier: Apache-2.0
 * Reads an org's time zone from admin requests, and writes it into JSON answers. A zone that is a
 * fixed number of whole hours from UTC is sent to the ledger as `utc_offset`, which even the oldest
 * ledger versions understand. Any other zone is sent as its name and a list of its UTC offsets over
 * time (proto/rules/zone.h).
 */
#ifndef HOLDFAST_PROTO_ADMIN_TIME_ORG_ZONE_H
#define HOLDFAST_PROTO_ADMIN_TIME_ORG_ZONE_H

#include "proto/admin/admin.h"

enum { ADMIN_ZONE_YEARS_BACK = 5, ADMIN_ZONE_TEXT = PROTO_ZONE_NAME_MAX + 1 };

/* Reads the request's fields time_zone and utc_offset into `body`, the body of the ledger command.
 * The operations `org create` and `org set` call this function after their fields have been parsed.
 * Returns false if it refuses the request. */
bool admin_zone_complete(struct admin_reader *r, void *body);

/* Writes the zone's display name, such as "Europe/Amsterdam", "UTC+05:30" or "UTC". */
void admin_zone_name(struct proto_str zone, int64_t utc_offset, char name[ADMIN_ZONE_TEXT]);
/* Adds the org's time zone to `to`, the JSON object that describes the org. If `all` is set, the
 * zone's list of UTC offsets is added, too. CSV output does not have these fields. */
void admin_zone_write_row(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_org_row *org,
                          bool all);
/* Adds the time zone's fields to the answer of a command, if the command has set the zone. */
void admin_zone_write_change(yyjson_mut_doc *doc, yyjson_mut_val *to,
                             const struct proto_org_set *set);

#endif

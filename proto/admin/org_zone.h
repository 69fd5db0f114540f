/* SPDX-License-Identifier: Apache-2.0
 * Reads an org's time zone from requests, and writes it into answers. An offset of whole hours is
 * sent to the ledger as `utc_offset`, which every feature level supports. Any other zone is sent as
 * its name and its list of offsets (proto/zone.h).
 */
#ifndef HOLDFAST_PROTO_ADMIN_ORG_ZONE_H
#define HOLDFAST_PROTO_ADMIN_ORG_ZONE_H

#include "proto/admin/admin.h"

enum { ADMIN_ZONE_YEARS_BACK = 5, ADMIN_ZONE_TEXT = PROTO_ZONE_NAME_MAX + 1 };

/* Reads the fields time_zone and utc_offset into the command. It is the `complete` callback of `org
 * create` and `org set`. */
bool admin_zone_complete(struct admin_reader *r, void *body);

/* Writes the zone's name for people, such as "Europe/Amsterdam", "UTC+05:30" or "UTC". */
void admin_zone_name(struct proto_str zone, int64_t utc_offset, char name[ADMIN_ZONE_TEXT]);
/* Adds the time zone's fields to an org's row in JSON; CSV does not have them. If `all` is set, the
 * list of offsets is added, too. */
void admin_zone_write_row(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_org_row *org,
                          bool all);
/* Adds the time zone's fields to the answer of a command, if the command has set the zone. */
void admin_zone_write_change(yyjson_mut_doc *doc, yyjson_mut_val *to,
                             const struct proto_org_set *set);

#endif

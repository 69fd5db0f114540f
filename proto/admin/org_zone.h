/* SPDX-License-Identifier: Apache-2.0
 * An org's time zone in requests and answers. Whole hours travel as `utc_offset`, which every feature
 * level knows. Any other zone travels as its name and its offsets (proto/zone.h).
 */
#ifndef HOLDFAST_PROTO_ADMIN_ORG_ZONE_H
#define HOLDFAST_PROTO_ADMIN_ORG_ZONE_H

#include "proto/admin/admin.h"

enum { ADMIN_ZONE_YEARS_BACK = 5, ADMIN_ZONE_TEXT = PROTO_ZONE_NAME_MAX + 1 };

/* The `complete` of org create and org set: reads time_zone and utc_offset. */
bool admin_zone_complete(struct admin_reader *r, void *body);

/* "Europe/Amsterdam", "UTC+05:30", "UTC" */
void admin_zone_name(struct proto_str zone, int64_t utc_offset, char name[ADMIN_ZONE_TEXT]);
/* Adds the members about the zone that an org's row has in JSON, but not in CSV. all: with the list. */
void admin_zone_write_row(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_org_row *org,
                          bool all);
/* Adds them to the answer of a command that has set the zone. */
void admin_zone_write_change(yyjson_mut_doc *doc, yyjson_mut_val *to,
                             const struct proto_org_set *set);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The edges' reports and the providers' health as JSON. `key` is providers.key, which opens the
 * sealed texts. It may be NULL.
 */
#ifndef HOLDFAST_PROTO_ADMIN_HEALTH_H
#define HOLDFAST_PROTO_ADMIN_HEALTH_H

#include "proto/admin/admin.h"
#include "proto/message/daily_bill.h"
#include "proto/message/refused_edges.h"
#include "proto/status/health.h"

/* Adds name, state, build, seen, shares, version and error to the object. */
void admin_edge_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct proto_edge_row *edge,
                      const struct vault *key);
/* Adds the list `refused_edges`. */
void admin_refused_edges_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                               const struct refused_edges *refused);
/* Adds state, calls, failures, paused_targets and last_error. If p is NULL, the state is idle. */
void admin_health_write(yyjson_mut_doc *doc, yyjson_mut_val *to,
                        const struct proto_provider_health *p, const struct vault *key);
/* Adds `backup`, `last_backup`, `audit` and `audited_until`, of a node or of the cluster. It adds
 * `forked` only if that is true. */
void admin_daily_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct daily_facts *daily);
/* Adds `bill` and `bill_agrees_through`. */
void admin_bill_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct daily_bill *bill);

#endif

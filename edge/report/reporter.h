/* SPDX-License-Identifier: Apache-2.0
 * Sends this edge's report to the leader (proto/message/edges.h): every PROTO_EDGE_REPORT_S, and at
 * once when the edge's state or its version of the shared providers changes. It also surveys the
 * nodes, because the leader cannot see its followers' disks, stores and certificates. The survey
 * also shows whether the ledger accepts this machine's clock, and which nodes this edge misses.
 * An edge that misses the leader reports to another node (proto/message/risks.h).
 *
 * It runs on one worker, with that worker's ledger client. Free that client before the reporter.
 */
#ifndef HOLDFAST_EDGE_REPORT_REPORTER_H
#define HOLDFAST_EDGE_REPORT_REPORTER_H

#include "edge/exchange/exchange.h"
#include "edge/tls/certificates.h"

struct edge_reporter;

/* The first two arguments must outlive it. Returns NULL if memory runs out. */
struct edge_reporter *edge_reporter_new(const struct edge_certificates *certificates,
                                        const char *build, const char *name);
void edge_reporter_tick(struct edge_reporter *r, const struct edge_context *ctx);
/* Returns whether a report has been answered, or has timed out. */
bool edge_reporter_has_reported(const struct edge_reporter *r);
/* The edge has handed over, so it reports as `draining`, although its calls are served as usual. */
void edge_reporter_retire(struct edge_reporter *r);
/* Sends the last report, which says `stopping`. Call it on each tick, until it returns true: the
 * leader has answered, or a moment has passed. */
bool edge_reporter_sign_off(struct edge_reporter *r, const struct edge_context *ctx);
void edge_reporter_free(struct edge_reporter *r); /* r may be NULL. */

#endif

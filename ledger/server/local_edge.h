/* SPDX-License-Identifier: Apache-2.0
 * Watches the edge that `setup` or `grow` has installed beside this node. Loop thread.
 *
 * The edge beside node N has the certificate edge-N, and asks every node for its status every few
 * seconds (edge/report/reporter.h). It is missing until its first request, as soon as its
 * connections have closed, and after LOCAL_EDGE_SILENT_S without a request. There is no grace
 * period, because a check between two restarts must not pass before the edge is back.
 *
 * Nothing is stored, and the leader is not involved. The verdict is therefore also correct after an
 * election.
 */
#ifndef HOLDFAST_LEDGER_SERVER_LOCAL_EDGE_H
#define HOLDFAST_LEDGER_SERVER_LOCAL_EDGE_H

#include "ledger/node/config.h"
#include "ledger/node/request.h"

enum { LOCAL_EDGE_SILENT_S = 20 };

/* Zero-initialise this struct. */
struct local_edge {
    unsigned connections; /* Open connections on which the edge has asked for the status */
    uint64_t heard_ms;
};

/* Takes every request on the client port, and labels the connections of the local edge. */
void local_edge_on_request(struct local_edge *edge, uint32_t node, const struct request *r);
void local_edge_on_closed(struct local_edge *edge, uint64_t label);
/* Returns whether this machine is configured to run an edge. */
bool local_edge_is_expected(const struct node_config *config);
/* A draining edge may still count as running, so `status` also asks the leader. */
bool local_edge_is_running(const struct local_edge *edge);

#endif

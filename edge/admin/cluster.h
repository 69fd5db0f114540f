/* SPDX-License-Identifier: Apache-2.0
 * GET /admin/v1/cluster: the nodes, the edges, the history, backups and audits, as `status` finds
 * them. It is for those who may see the providers. The ledger says who asks, so it needs a majority.
 */
#ifndef HOLDFAST_EDGE_ADMIN_CLUSTER_H
#define HOLDFAST_EDGE_ADMIN_CLUSTER_H

#include "edge/admin/call.h"

void admin_cluster_serve(struct admin_call *c);

#endif

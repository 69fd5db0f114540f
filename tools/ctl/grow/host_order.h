/* SPDX-License-Identifier: Apache-2.0
 * Checks the order of `grow --hosts`: a machine that has joined must keep its node's position. The
 * addresses that the nodes have announced decide. So machines that have not joined may be reordered.
 */
#ifndef HOLDFAST_TOOLS_CTL_GROW_HOST_ORDER_H
#define HOLDFAST_TOOLS_CTL_GROW_HOST_ORDER_H

#include "proto/client/cluster_conf.h"
#include "tools/ctl/host/place.h"

struct host_order {
    const struct cluster_conf *cluster; /* the installation's cluster.conf */
    unsigned own;                       /* this machine's node */
    const char *const *hosts;
    unsigned n; /* at most LEDGER_NODES_MAX */
};

/* Fails with the right order in the message. */
int host_order_check(struct ctl *c, const struct place *p, const struct host_order *given);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The *tenure* of a cluster is the time for which it has had a majority without a long pause. It
 * tells a working cluster from old machines that return (ledger/server/retirement.h).
 *
 * A tenure is only in memory, and the nodes pass it on by gossip. So it outlasts restarts of one node
 * after the other, but it ends when all nodes are off at once. Pure functions of the view.
 */
#ifndef HOLDFAST_LEDGER_NODE_TENURE_H
#define HOLDFAST_LEDGER_NODE_TENURE_H

#include "ledger/node/view.h"
#include "proto/client/gossip.h"

/* Two of three machines have no majority while one of them reboots. */
enum { TENURE_PAUSE_MINUTES = 10 };

/* Extends the tenure to the last time at which this node has heard a majority. */
void tenure_observe(struct gossip_tenure *t, const struct view *v);
/* Adds what another node knows. A tenure that has paused for too long does not count. */
void tenure_merge(struct gossip_tenure *t, const struct gossip_tenure *other, int64_t now_us);
/* Returns whether the tenure still lasts, and has had a majority both before and after that time. */
bool tenure_spans(const struct gossip_tenure *t, int64_t time_us, int64_t now_us);

#endif

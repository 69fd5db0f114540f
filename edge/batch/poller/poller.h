/* SPDX-License-Identifier: Apache-2.0
 * Settles batches from their results (F72). proto/batches.h has the protocol. Each edge with a section
 * [batches] runs one poller, on the loop of one worker. It keeps nothing that the ledger lacks, so it may
 * stop at any moment: the poller of any edge then begins that batch again.
 */
#ifndef HOLDFAST_EDGE_POLLER_POLLER_H
#define HOLDFAST_EDGE_POLLER_POLLER_H

#include "edge/service/service.h"

extern struct edge_service poller_service;

#endif

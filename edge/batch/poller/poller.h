/* SPDX-License-Identifier: Apache-2.0
 * The poller settles batches from their results (F72); proto/batches.h describes the protocol. Each
 * edge with a section [batches] runs it on one worker. All durable state is in the ledger, so the
 * poller may stop at any moment. The poller of any edge then repeats an interrupted poll.
 */
#ifndef HOLDFAST_EDGE_POLLER_POLLER_H
#define HOLDFAST_EDGE_POLLER_POLLER_H

#include "edge/service/service.h"

extern struct edge_service poller_service;

#endif

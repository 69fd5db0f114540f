/* SPDX-License-Identifier: Apache-2.0
 * The poller asks providers at intervals whether their batches have ended (F72). It downloads the
 * results of a finished batch, and has the ledger charge for the usage in them. proto/batches.h
 * describes the protocol. Each edge with the configuration section [batches] runs the poller on one
 * worker thread. All durable state is in the ledger, so the poller may stop at any moment. The
 * poller of any edge then repeats an interrupted poll.
 */
#ifndef HOLDFAST_EDGE_POLLER_POLLER_H
#define HOLDFAST_EDGE_POLLER_POLLER_H

#include "edge/service/service.h"

extern struct edge_service poller_service;

#endif

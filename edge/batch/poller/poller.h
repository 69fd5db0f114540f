/* SPDX-License-Identifier: Apache-2.0
 * A batch is a set of LLM requests that a provider answers later (feature F72). The poller asks
 * providers at intervals whether their batches have ended. It downloads the results of a finished
 * batch, and has the ledger charge for the usage in them. proto/message/batches.h describes the
 * protocol. Each edge with the configuration section [batches] runs the poller on one worker
 * thread. All durable state is in the ledger, so the poller may stop at any moment. If a poll is
 * interrupted, this edge or another one repeats it.
 */
#ifndef HOLDFAST_EDGE_POLLER_POLLER_H
#define HOLDFAST_EDGE_POLLER_POLLER_H

#include "edge/service/service.h"

extern struct edge_service poller_service;

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Settles batches from their results (F72). proto/batches.h has the protocol. Each edge with a section
 * [batches] runs one poller, on the loop of one worker. It keeps nothing that the ledger lacks, so it may
 * stop at any moment: the poller of any edge then begins that batch again.
 */
#ifndef HOLDFAST_EDGE_POLLER_POLLER_H
#define HOLDFAST_EDGE_POLLER_POLLER_H

#include "edge/exchange/generation.h"

struct poller;

/* NULL: no memory. The other functions accept NULL. */
struct poller *poller_new(struct ledger_client *ledger, struct fetcher *fetcher,
                          const struct edge_batches_config *config);
/* Call it several times a second. g: the newest one; it has the providers, and a new token. */
void poller_tick(struct poller *p, struct edge_generation *g, uint64_t now_ms);
/* Ends its requests to providers, and begins none. Call it before fetch_close and ledger_client_free. */
void poller_stop(struct poller *p);
/* After ledger_client_free. */
void poller_free(struct poller *p);

#endif

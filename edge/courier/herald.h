/* SPDX-License-Identifier: Apache-2.0
 * Posts each head (F59) to the webhook of `heads_url`: in order, one at a time, until it has arrived.
 * The courier tells the ledger `posted` with its lease, so the next courier goes on from there. A head
 * may arrive twice; it has the same id then. On the courier's thread.
 */
#ifndef HOLDFAST_EDGE_COURIER_HERALD_H
#define HOLDFAST_EDGE_COURIER_HERALD_H

#include "edge/courier/parcel.h"

struct herald {
    struct parcel parcel; /* the delivery; it has no items. First, so it leads to its herald */
    /* Set by the courier. */
    struct parcel_sender *sender;
    struct ledger_client *ledger;
    /* For it to read. */
    uint32_t posted; /* the number of the last head that has arrived; 0: none */
    bool busy;       /* with a question to the ledger, or a delivery */
    /* Its own. */
    struct proto_head_row next; /* number 0: none is known */
    uint64_t wake_at_ms, pause_ms;
};

/* Takes the next step. Call it often, but only while the lease lasts for an attempt. */
void herald_tick(struct herald *h);
/* After the ledger's client is freed. Stops a delivery. */
void herald_close(struct herald *h);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * About once an hour, the ledger writes a head: a hash over everything that it has decided since
 * the previous head (feature F59, proto/message/head.h). A copy of the heads outside the ledger can
 * reveal later changes to the ledger's history. The herald posts each head to the webhook that the
 * setting `heads_url` names. It posts the heads in order, and retries each until it is delivered.
 *
 * The herald runs on the thread of the courier, which delivers alerts and emails. Only one edge's
 * courier is active at a time: the one that holds a lease from the ledger. Each renewal of that
 * lease stores the herald's progress in the ledger, so that another edge can continue from there. A
 * head may be delivered twice, with the same id.
 */
#ifndef HOLDFAST_EDGE_COURIER_HERALD_H
#define HOLDFAST_EDGE_COURIER_HERALD_H

#include "edge/courier/parcel.h"

struct herald {
    /* `parcel` is the state of the HTTP POST. It must be the first field, because its callback
     * casts the parcel pointer to a herald pointer. */
    struct parcel parcel;
    /* The courier sets `sender` and `ledger`. */
    struct parcel_sender *sender;
    struct ledger_client *ledger;
    /* The courier may read `posted` and `busy`. */
    uint32_t posted; /* This is the sequence number of the last delivered head, or 0. */
    bool busy;       /* A ledger query or a delivery is in progress. */
    /* The remaining fields are private to herald.c. */
    /* `next` is the head to post next. next.number is 0 until that head has been read from the
     * ledger. */
    struct proto_head_row next;
    uint64_t wake_at_ms, pause_ms;
};

/* Reads the next head from the ledger, or posts it, if it is time to do so. Call this function
 * often while the courier is on duty. may_send: its lease has enough time left for one attempt. */
void herald_tick(struct herald *h, bool may_send);
/* Returns true if a head waits to be posted. */
bool herald_has_head(const struct herald *h);
/* Cancels a running delivery. Call it after the ledger client has been freed. */
void herald_close(struct herald *h);

#endif

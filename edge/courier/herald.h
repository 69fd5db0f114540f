/* SPDX-License-Identifier: Apache-2.0
 * The herald posts each head of the ledger's hash chain (F59) to the webhook `heads_url`. It posts
 * them in order, and retries each until it is delivered. The courier stores the progress in the
 * ledger when it renews its lease, so the next courier continues from the stored position. A head
 * may be delivered twice, with the same id. The herald runs on the courier's thread.
 */
#ifndef HOLDFAST_EDGE_COURIER_HERALD_H
#define HOLDFAST_EDGE_COURIER_HERALD_H

#include "edge/courier/parcel.h"

struct herald {
    /* The parcel performs the HTTP post. It must be the first field, because its callback casts
     * it to the herald. */
    struct parcel parcel;
    /* The courier sets the next two fields. */
    struct parcel_sender *sender;
    struct ledger_client *ledger;
    /* The courier may read the next two fields. */
    uint32_t posted; /* This is the sequence number of the last delivered head, or 0. */
    bool busy;       /* A ledger query or a delivery is in progress. */
    /* The remaining fields are private to herald.c. */
    struct proto_head_row next; /* This head is posted next. Its number is 0 if none is known. */
    uint64_t wake_at_ms, pause_ms;
};

/* Queries or posts the next head, if that is due. Call it often, but only while the courier's
 * lease will outlast one delivery attempt. */
void herald_tick(struct herald *h);
/* Cancels a running delivery. Call it after the ledger client has been freed. */
void herald_close(struct herald *h);

#endif

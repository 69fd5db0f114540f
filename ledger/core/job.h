/* SPDX-License-Identifier: Apache-2.0
 * The *outbox* is the ledger's queue of messages to deliver, such as alerts and invitation mails.
 * Each queued message is an *item*. A *courier* is a service in a gateway process that delivers the
 * items, and reports each attempt to the ledger.
 *
 * This file defines the callbacks that differ for each kind of item. outbox.c implements the queue,
 * the retries, and the lease that entitles a courier to deliver items. To add a kind of item, add a
 * value to core_item_kind, a row to the table in job.c, and the item's fields to proto_item_row.
 */
#ifndef HOLDFAST_LEDGER_CORE_JOB_H
#define HOLDFAST_LEDGER_CORE_JOB_H

#include "ledger/core/state.h"

struct core_job {
    /* Returns true if the item no longer needs to be delivered; the caller then deletes the item.
     * This callback runs when the item is due for delivery. */
    bool (*ends)(struct core_machine *m, const struct proto_uuid *org,
                 const struct core_outbox_item *item);
    /* Records a courier's report of a delivery attempt. `last` says that a failed attempt will not
     * be retried. This callback may be NULL. */
    void (*note)(struct core_machine *m, const struct proto_uuid *org,
                 const struct core_outbox_item *item, const struct proto_report *r, bool last);
    /* Returns how long to keep an item whose delivery has finally failed, as a deadline on the
     * ledger's clock. Until then, the command outbox_retry can queue the item again. If this
     * callback is NULL, such an item is deleted at once. */
    int64_t (*kept_until)(struct core_machine *m, const struct proto_uuid *org,
                          const struct core_outbox_item *item);
};

const struct core_job *core_job_of(const struct core_outbox_item *item);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Defines the callbacks for each kind of outbox item, such as an alert or an invitation mail. They
 * decide when an item is obsolete, and record the result of a delivery attempt. The queue, the
 * lease and the retries are in outbox.c. A new kind needs a value in core_item_kind, a row in
 * job.c, and its fields in proto_item_row.
 */
#ifndef HOLDFAST_LEDGER_CORE_JOB_H
#define HOLDFAST_LEDGER_CORE_JOB_H

#include "ledger/core/state.h"

struct core_job {
    /* Returns true if the item is obsolete; the caller then deletes the item. This callback runs
     * when the item is due. */
    bool (*ends)(struct core_machine *m, const struct proto_uuid *org,
                 const struct core_outbox_item *item);
    /* Records a courier's report of a delivery attempt. `last` says that a failed attempt will not
     * be retried. This callback may be NULL. */
    void (*note)(struct core_machine *m, const struct proto_uuid *org,
                 const struct core_outbox_item *item, const struct proto_report *r, bool last);
    /* Returns until when, on the ledger's clock, an undeliverable item is kept for the command
     * outbox_retry. If this callback is NULL, such an item is deleted at once. */
    int64_t (*kept_until)(struct core_machine *m, const struct proto_uuid *org,
                          const struct core_outbox_item *item);
};

const struct core_job *core_job_of(const struct core_outbox_item *item);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The kinds of items in the outbox. outbox.c has the queue, the lease and the retries. A kind says
 * when its item ends, and notes what became of an attempt. To add one: a value of core_item_kind, a
 * row in job.c, and its fields in proto_item_row.
 */
#ifndef HOLDFAST_LEDGER_CORE_JOB_H
#define HOLDFAST_LEDGER_CORE_JOB_H

#include "ledger/core/state.h"

struct core_job {
    /* The item is due. True: it is not needed any more, and the caller deletes it. */
    bool (*ends)(struct core_machine *m, const struct proto_uuid *org,
                 const struct core_outbox_item *item);
    /* A courier has reported. last: if this attempt has failed, there is no further one. May be NULL. */
    void (*note)(struct core_machine *m, const struct proto_uuid *org,
                 const struct core_outbox_item *item, const struct proto_report *r, bool last);
    /* Until when a dead item is kept for outbox_retry, on the clock. NULL: it is deleted at once. */
    int64_t (*kept_until)(struct core_machine *m, const struct proto_uuid *org,
                          const struct core_outbox_item *item);
};

const struct core_job *core_job_of(const struct core_outbox_item *item);

#endif

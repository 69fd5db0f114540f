/* SPDX-License-Identifier: Apache-2.0
 * Queues *notices*: mails that warn a user of the date on which their personal keys and admin
 * tokens will stop working (standing.h).
 *
 * Whenever a courier that can send these mails leases the outbox, the ledger checks the next few
 * users of the cluster. So API calls do no work for notices, and a cluster without mail queues
 * none. The user's record stores the announced date, so each date is announced once.
 */
#ifndef HOLDFAST_LEDGER_CORE_NOTICE_H
#define HOLDFAST_LEDGER_CORE_NOTICE_H

#include "ledger/core/standing.h"
#include "proto/bounds.h"

enum {
    CORE_NOTICE_STEPS = 1024, /* One search stops after reading this many records. */
    /* No notice is queued while the org's outbox holds this many items. The rest of the outbox is
     * reserved for alerts. */
    CORE_NOTICE_ITEMS_MAX = CORE_ITEMS_MAX / 2,
};

struct core_notice {
    struct core_standing standing;
    /* `keys` is true if the user has personal keys that will stop working. `tokens` is true if the
     * user has admin tokens that will stop working. If both are false, no mail is needed. */
    bool keys, tokens;
};

/* Returns what the mail for this outbox item must announce, given the user's current state. */
struct core_notice core_notice_of_item(struct core_machine *m, const struct proto_uuid *org,
                                       const struct core_outbox_item *item);

/* This callback adds a notice to the outbox. It returns false if the outbox is full. */
typedef bool core_notice_add(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, uint32_t user, uint32_t serial);
/* Looks for users who need a notice, and calls `add` for each. It resumes where the previous search
 * stopped, and goes no further than the last user of the last org. */
void core_notice_search(struct core_machine *m, core_notice_add *add);

#endif

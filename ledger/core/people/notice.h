/* SPDX-License-Identifier: Apache-2.0
 * Queues *notices*: mails that warn a user of the date on which their personal API keys and admin
 * tokens will stop working unless they sign in (standing.h).
 *
 * Notices wait in the *outbox*, the ledger's queue of messages to deliver. A *courier* is a service
 * in a gateway process that delivers these messages. The courier asks the ledger for a
 * lease, which entitles it to deliver them. Whenever the ledger grants a lease to a courier that
 * can send notices, it also runs core_notice_search. Each search checks some users for credentials
 * that will soon stop working. Successive searches cycle through all users of the cluster.
 *
 * So API calls do no work for notices, and a cluster that cannot send mail queues no notices. The
 * user's record stores the announced date, so each date is announced once.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_NOTICE_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_NOTICE_H

#include "ledger/core/people/standing.h"
#include "proto/message/bounds.h"

enum {
    /* One call of core_notice_search stops after reading this many user and token records. */
    CORE_NOTICE_STEPS = 1024,
    /* No notice is queued while the org's outbox holds this many items, unless the reserve of its
     * share has room (alert_share.h). The rest of the outbox is kept for alerts. */
    CORE_NOTICE_ITEMS_MAX = CORE_ITEMS_MAX / 2,
};

struct core_notice {
    /* This says when and why the user's credentials will stop working. */
    struct core_standing standing;
    /* `keys` is true if the user has personal keys that will stop working. `tokens` is true if the
     * user has admin tokens that will stop working. If both are false, no mail is needed. */
    bool keys, tokens;
};

/* Returns what the mail for this outbox item must announce, given the user's current state. */
struct core_notice core_notice_of_item(struct core_machine *m, const struct proto_uuid *org,
                                       const struct core_outbox_item *item);

/* This callback adds a notice for `user` to the outbox. `serial` is the notice's sequence number
 * among that user's notices. The callback returns false if the outbox is full. */
typedef bool core_notice_add(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, uint32_t user, uint32_t serial);
/* Looks for users who need a notice, and calls `add` for each. The search resumes where the
 * previous one stopped. It stops after CORE_NOTICE_STEPS records, or after the last user of the
 * last org. In the second case, the next search begins again with the first org. */
void core_notice_search(struct core_machine *m, core_notice_add *add);
/* Returns true if it finds a user who needs a notice. It searches in the same way, but changes no
 * record, and has its own position in memory. It stays at such a user until the notice is queued. */
bool core_notice_is_due(struct core_machine *m);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Counts, for each org, how many requests with its credentials were refused with the error
 * FORBIDDEN (F36). Such a request either lacked a permission or tried to access another org. The
 * counts are kept in memory only, outside the replicated state and the log's hash chain. Only the
 * query `refusals` reads them.
 *
 * The counts differ between nodes. Every node counts the refused commands in the log that it
 * applies. Only the leader counts refused queries, and commands that it refuses without logging
 * them.
 */
#ifndef HOLDFAST_LEDGER_CORE_REFUSALS_H
#define HOLDFAST_LEDGER_CORE_REFUSALS_H

#include "ledger/core/authority.h"

enum {
    /* Counts are kept for the current hour and for this many hours before it. */
    CORE_REFUSAL_HOURS = 24,
    /* Counts are kept for at most this many orgs. When there is no room for another org, an org
     * with few refusals is evicted. */
    CORE_REFUSAL_ORGS = 4096,
};

/* Counts one refused request. `who` is the request's sender, and the count goes to the sender's own
 * org. other_org says that the request tried to access a different org. */
void core_refusals_note(struct core_machine *m, const struct core_authority *who, bool other_org);
static inline bool core_is_other_org(const struct core_authority *who,
                                     const struct proto_uuid *named)
{
    return !proto_uuid_none(named) && !proto_uuid_eq(named, &who->org);
}

#endif

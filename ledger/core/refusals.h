/* SPDX-License-Identifier: Apache-2.0
 * Counts how often each org's credentials got FORBIDDEN (F36), either for a missing right or for
 * trying to access another org. The counts are kept in memory only, outside the replicated state
 * and the hash chain. Only the query `refusals` reads them.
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
    /* The table holds this many orgs. When there is no room, an org with few refusals is
     * evicted. */
    CORE_REFUSAL_ORGS = 4096,
};

/* Counts one FORBIDDEN answer to `who`. other_org says that the request named another org. */
void core_refusals_note(struct core_machine *m, const struct core_authority *who, bool other_org);
static inline bool core_is_other_org(const struct core_authority *who,
                                     const struct proto_uuid *named)
{
    return !proto_uuid_none(named) && !proto_uuid_eq(named, &who->org);
}

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Counts what the credentials of each org were refused (F36): rights that they lack, and attempts on
 * other orgs. The counts are in memory only. They are no part of the state or of the chain, and only
 * the query `refusals` reads them.
 *
 * Nodes differ in them. Every node counts the refused commands of the log that it applies. Only the
 * leader counts queries, and commands that it refuses without an entry.
 */
#ifndef HOLDFAST_LEDGER_CORE_REFUSALS_H
#define HOLDFAST_LEDGER_CORE_REFUSALS_H

#include "ledger/core/authority.h"

enum {
    CORE_REFUSAL_HOURS = 24,  /* whole hours of the clock that are kept, besides the present one */
    CORE_REFUSAL_ORGS = 4096, /* when there is no room, an org with few refusals is forgotten */
};

/* `who` has got FORBIDDEN. */
void core_refusals_note(struct core_machine *m, const struct core_authority *who, bool other_org);
static inline bool core_is_other_org(const struct core_authority *who,
                                     const struct proto_uuid *named)
{
    return !proto_uuid_none(named) && !proto_uuid_eq(named, &who->org);
}

#endif

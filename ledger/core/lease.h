/* SPDX-License-Identifier: Apache-2.0
 * A lease frees a dead call's place under limits on parallel calls (F88). A hold gets one if a limit
 * counts it and its reserve has PROTO_RESERVE_LEASED. The lease changes neither the hold's money nor
 * its deadline, and ends when the hold is no longer open.
 *
 *    reserve --> FRESH --60 s--> SILENT --40 s--> LAPSED: the call does not count
 *                  ^               |                |
 *                  '----extend-----'----------------'
 *
 * The second span begins with the entry that notes the silence. So after an outage of any length,
 * the edges have all of it to renew their leases. No lease lapses in a new term's grace period either.
 *
 * An extend after a lapse counts the call again, also above the limit: that call does run.
 */
#ifndef HOLDFAST_LEDGER_CORE_LEASE_H
#define HOLDFAST_LEDGER_CORE_LEASE_H

#include "ledger/core/state.h"

/* The hold is new, and its rates count it. */
void core_lease_begin(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct proto_uuid *id, struct core_hold *h);
/* These three do nothing if the hold has no lease. */
void core_lease_renew(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct proto_uuid *id, struct core_hold *h);
/* Call it after core_rate_settle, which needs the lease's last state. */
void core_lease_end(struct core_machine *m, struct core_hold *h);
/* The host has read the hold from the store at a restart. */
void core_lease_restore(struct core_machine *m, const struct proto_uuid *org_id,
                        const struct proto_uuid *id, const struct core_hold *h);

/* Takes the steps that are due: at most CORE_EXPIRE_PER_ENTRY of each kind. */
void core_leases_expire(struct core_machine *m);
/* Returns when the next step of any lease is due, on the clock; INT64_MAX: never. */
int64_t core_leases_next_us(const struct core_machine *m);

/* Returns when the next lease lapses, on the clock; INT64_MAX: never. */
static inline int64_t core_leases_lapse_us(const struct core_machine *m)
{
    const struct core_open_hold *first = core_expiry_queue_first(&m->silent_leases);
    if (!first)
        return INT64_MAX;
    if (first->deadline_us < m->group.grace_until_us)
        return m->group.grace_until_us;
    return first->deadline_us;
}

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The holds of an org that people may decide about: those that are unconfirmed, and open ones of
 * revoked keys.
 */
#ifndef HOLDFAST_LEDGER_CORE_HOLD_LIST_H
#define HOLDFAST_LEDGER_CORE_HOLD_LIST_H

#include "ledger/core/hold.h"

enum { CORE_HOLD_WALK_RECORDS = 4096 };

/* A walk visits the open and unconfirmed holds in steps of CORE_HOLD_WALK_RECORDS, in no order.
 * Entries may be applied between two steps. A hold that keeps its state meanwhile is visited once.
 * The order differs from node to node, so no command may depend on it. */
struct core_hold_walk {
    uint32_t place;                     /* where the next step begins; 0 at first */
    uint32_t records;                   /* read in this step; 0 at its start */
    const struct core_open_hold *found; /* the org and id of the latest hold */
};

/* Returns the next hold, or NULL at the end of the step. */
const struct core_hold *core_hold_walk_next(struct core_machine *m, struct core_hold_walk *walk);
bool core_hold_walk_has_ended(const struct core_machine *m, const struct core_hold_walk *walk);

static inline uint32_t core_unconfirmed_holds(const struct core_machine *m)
{
    return m->expiry.n - m->group.open_holds;
}

#endif

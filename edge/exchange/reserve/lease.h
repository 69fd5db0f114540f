/* SPDX-License-Identifier: Apache-2.0
 * Renews the lease of a long call, so that limits on parallel calls go on counting it (F88,
 * proto/rules/lease.h). The ledger says which holds have a lease. Every extend renews it, so a short call
 * or a growing stream needs no further command. A failed renewal never ends a call.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_LEASE_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_LEASE_H

#include "edge/exchange/reserve/extend.h"

struct exchange_lease {
    uint64_t due_ms;   /* of the next renewal; 0: the hold has no lease */
    uint64_t asked_ms; /* The last renewal was sent then. */
    struct exchange_extend renewal;
};

/* The call's new hold has a lease. */
void exchange_begin_lease(struct exchange_lease *lease, uint64_t now_ms);
/* Runs on each sweep, in every state, also while another thread works on the call. */
void exchange_keep_lease(struct exchange_lease *lease, const struct edge_reserve *hold,
                         uint64_t now_ms);
/* The ledger has accepted an extend that was sent at asked_ms. */
void exchange_lease_renewed(struct exchange_lease *lease, uint64_t asked_ms);
/* A settlement has taken the hold over. A later answer of the ledger is ignored. */
void exchange_end_lease(struct exchange_lease *lease);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Renews the lease of a long call, so that limits on parallel calls go on counting it (F88,
 * proto/lease.h). The ledger says which holds have a lease. Every extend renews it, so a short call
 * or a growing stream needs no further command. A failed renewal never ends a call.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_LEASE_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_LEASE_H

#include "edge/exchange/step.h"

struct exchange_lease {
    uint64_t due_ms;                        /* of the next renewal; 0: the hold has no lease */
    struct exchange_lease_renewal *renewal; /* under way; NULL: none */
};

/* The call's new hold has a lease. */
void exchange_begin_lease(struct edge_exchange *x);
/* Runs on each sweep, in every state, also while another thread works on the call. */
void exchange_keep_lease(struct edge_exchange *x);
/* The ledger has accepted an extend that was sent at asked_ms. */
void exchange_lease_renewed(struct edge_exchange *x, uint64_t asked_ms);
/* A settlement has taken the hold over. A later answer of the ledger is ignored. */
void exchange_end_lease(struct edge_exchange *x);

#endif

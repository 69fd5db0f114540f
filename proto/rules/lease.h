/* SPDX-License-Identifier: Apache-2.0
 * The times of a call's lease, on which the edge and the ledger agree. The lease keeps the call's
 * place under limits on parallel calls. ledger/core/lease.h has the rules.
 */
#ifndef HOLDFAST_PROTO_RULES_LEASE_H
#define HOLDFAST_PROTO_RULES_LEASE_H

/* Each is counted from the call's reserve or last extend. */
enum {
    PROTO_LEASE_RENEW_MS = 40000,  /* The edge renews the lease. */
    PROTO_LEASE_SILENT_MS = 60000, /* The ledger notes that no renewal has come. */
    PROTO_LEASE_MS = 100000,       /* The call stops counting. */
};

#endif

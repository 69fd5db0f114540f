/* SPDX-License-Identifier: Apache-2.0
 * A worker caches the auto-topup state of orgs whose calls are refused for lack of credit (F41).
 * The cache has EDGE_TOPUP_ORGS slots. If an org loses its slot, the ledger is asked again.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_TOPUP_H
#define HOLDFAST_EDGE_EXCHANGE_TOPUP_H

#include "proto/billing.h"

/* EDGE_TOPUP_MS is both the lifetime of a cached state and the timeout of its query. */
enum { EDGE_TOPUP_ORGS = 256, EDGE_TOPUP_MS = 1000 };

/* The cache starts as all zeros. */
struct edge_topups {
    struct edge_topup {
        struct proto_uuid org;
        bool asking;
        uint64_t until_ms; /* `row` is valid until this time. */
        struct proto_topup_row row;
    } orgs[EDGE_TOPUP_ORGS];
};

#endif

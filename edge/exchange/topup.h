/* SPDX-License-Identifier: Apache-2.0
 * What a worker knows of the auto-topup of orgs whose calls are refused for lack of credit (F41).
 *
 * Bound: EDGE_TOPUP_ORGS places. An org that loses its place to another one is asked for again.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_TOPUP_H
#define HOLDFAST_EDGE_EXCHANGE_TOPUP_H

#include "proto/billing.h"

/* EDGE_TOPUP_MS: an answer is kept so long, and a question may take so long. */
enum { EDGE_TOPUP_ORGS = 256, EDGE_TOPUP_MS = 1000 };

/* It begins as zeros. */
struct edge_topups {
    struct edge_topup {
        struct proto_uuid org;
        bool asking;
        uint64_t until_ms; /* of `row` */
        struct proto_topup_row row;
    } orgs[EDGE_TOPUP_ORGS];
};

#endif

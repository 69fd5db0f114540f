/* SPDX-License-Identifier: Apache-2.0
 * Keeps the history of an org's fee rate. The fee is a surcharge on the cost of each call, and its
 * rate is given in parts per million (ppm).
 *
 * A call pays the rate that applied when money was first held for it, no matter how the hold is
 * later extended or ended. So each change of the rate stores the old rate, with the log position of
 * the change.
 *
 * The history is stored only once the cluster's feature level (the version of the ledger's rules)
 * has reached PROTO_LEVEL_BILLING. At a lower level, a new rate also applies to running calls.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_FEE_H
#define HOLDFAST_LEDGER_CORE_BILLING_FEE_H

#include "ledger/core/handler.h"

/* Changes the fee rate of x->org. If x is a `reserve` command, the hold that x creates already gets
 * the new rate. */
void core_fee_set(struct core_machine *m, const struct core_command *x, uint32_t fee_ppm);

uint32_t core_fee_earlier(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org, const struct core_hold *h);
static inline uint32_t core_fee_of(struct core_machine *m, const struct proto_uuid *org_id,
                                   const struct core_org *org, const struct core_hold *h)
{
    return h->index > org->fee_index ? org->fee_ppm : core_fee_earlier(m, org_id, org, h);
}

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Keeps the history of an org's fee rate. A call pays the rate that applied when its hold was
 * reserved, no matter how the hold is extended or ended. So each change of the rate stores the old
 * rate, with the log position at which the old rate ended.
 *
 * Below PROTO_LEVEL_BILLING no history is stored, so a new rate also applies to running calls.
 */
#ifndef HOLDFAST_LEDGER_CORE_FEE_H
#define HOLDFAST_LEDGER_CORE_FEE_H

#include "ledger/core/handler.h"

/* Changes the fee rate of x->org. If command x is itself a reserve, its hold gets the new rate. */
void core_fee_set(struct core_machine *m, const struct core_command *x, uint32_t fee_ppm);

uint32_t core_fee_earlier(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org, const struct core_hold *h);
static inline uint32_t core_fee_of(struct core_machine *m, const struct proto_uuid *org_id,
                                   const struct core_org *org, const struct core_hold *h)
{
    return h->index > org->fee_index ? org->fee_ppm : core_fee_earlier(m, org_id, org, h);
}

#endif

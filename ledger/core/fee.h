/* SPDX-License-Identifier: Apache-2.0
 * A call pays the fee that its org had at the reserve, however it ends, and for each extend. So each
 * change of the fee leaves a record of the old one, with the place in the log where it ended.
 *
 * Below PROTO_LEVEL_BILLING a change leaves none, and so counts for the calls that run.
 */
#ifndef HOLDFAST_LEDGER_CORE_FEE_H
#define HOLDFAST_LEDGER_CORE_FEE_H

#include "ledger/core/handler.h"

/* Changes the fee of x->org. If x is a reserve, it gets the new one. */
void core_fee_set(struct core_machine *m, const struct core_command *x, uint32_t fee_ppm);

uint32_t core_fee_earlier(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org, const struct core_hold *h);
static inline uint32_t core_fee_of(struct core_machine *m, const struct proto_uuid *org_id,
                                   const struct core_org *org, const struct core_hold *h)
{
    return h->index > org->fee_index ? org->fee_ppm : core_fee_earlier(m, org_id, org, h);
}

#endif

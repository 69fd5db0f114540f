/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/billing/fee.h"

#include "ledger/core/billing/billing.h"

void core_fee_set(struct core_machine *m, const struct core_command *x, uint32_t fee_ppm)
{
    struct core_org *org = x->org;
    if (fee_ppm != org->fee_ppm && org->keys > 0 && m->group.level >= PROTO_LEVEL_BILLING) {
        struct core_key k;
        core_key_org_number(&k, CORE_TABLE_fee, &x->org_id,
                            ++core_billing_change(m, &x->org_id)->fees);
        struct core_fee *old = core_put(m, &k, sizeof *old);
        *old = (struct core_fee){m->at.index, x->ordinal, org->fee_ppm};
        org->fee_index = m->at.index;
    }
    org->fee_ppm = fee_ppm;
    core_touch(m, org);
}

static bool ended_after(const struct core_fee *f, const struct core_hold *h)
{
    return f->index > h->index || (f->index == h->index && f->ordinal > h->ordinal);
}

/* A binary search for the first fee that ended after the reserve. */
uint32_t core_fee_earlier(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org, const struct core_hold *h)
{
    uint32_t fee_ppm = org->fee_ppm;
    for (uint32_t low = 0, high = core_billing_get(m, org_id)->fees; low < high;) {
        const uint32_t middle = low + (high - low) / 2;
        const struct core_fee *f = core_get_numbered(m, CORE_TABLE_fee, org_id, middle + 1);
        if (f && ended_after(f, h)) {
            fee_ppm = f->fee_ppm;
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return fee_ppm;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/invariants.h"

#include "ledger/core/hold.h"

/* The sum is unsigned, because it may leave int64 on its way to 0. */
static uint64_t sum_of_accounts(const struct core_org *org)
{
    uint64_t sum = 0;
    for (unsigned a = 0; a < CORE_ACCOUNTS; a++)
        sum += (uint64_t)org->account[a];
    return sum;
}

void core_org_invariants(const struct core_machine *m, const struct core_org *org)
{
    if (m->failed)
        return;
    const int64_t available = org->account[CORE_AVAILABLE];
    const int64_t promo = org->account[CORE_PROMO];
    const int64_t held = org->account[CORE_HELD];
    INVARIANT(sum_of_accounts(org) == 0);
    INVARIANT(available >= 0 && promo >= 0 && held >= 0);
    INVARIANT(available + promo + held == org->transactions);

    /* Held money is unconfirmed, or it belongs to open holds, of which a part is optional. */
    INVARIANT(org->unconfirmed >= 0 && org->unconfirmed <= held);
    INVARIANT(org->optional >= 0 && org->optional <= held - org->unconfirmed);
    INVARIANT(org->open_holds > 0 || held == org->unconfirmed);
    INVARIANT(org->open_holds <= m->group.open_holds);
    INVARIANT(org->held_promo >= 0 && org->held_promo <= held);

    /* Money that arrives pays the debt and the credit line first (credit.h). */
    INVARIANT(org->drawn >= 0 && org->debt >= 0);
    INVARIANT(available == 0 || org->drawn == 0);
    INVARIANT(available == 0 || org->debt == 0);
}

static void open_hold_invariants(const struct core_org *org, const struct core_hold *h)
{
    INVARIANT(org->open_holds > 0);
    INVARIANT(core_hold_amount(h) <= org->account[CORE_HELD] - org->unconfirmed);
    INVARIANT(core_hold_optional(h) >= 0 && core_hold_optional(h) <= core_hold_amount(h));
    INVARIANT(core_hold_optional(h) <= org->optional);
    INVARIANT(core_hold_freed(h) == 0);
}

void core_hold_invariants(const struct core_machine *m, const struct core_org *org,
                          const struct core_hold *h)
{
    if (m->failed)
        return;
    INVARIANT(h->from_promo >= 0 && h->from_available >= 0);
    for (unsigned i = 0; i < core_hold_parts_n(h); i++)
        INVARIANT(core_hold_parts(h)[i] <= core_hold_amount(h));
    if (h->state == CORE_HOLD_OPEN) {
        open_hold_invariants(org, h);
        return;
    }
    INVARIANT(core_hold_optional(h) == 0 && core_hold_freed(h) >= 0);
    if (h->state == CORE_HOLD_UNCONFIRMED) {
        INVARIANT(core_hold_amount(h) <= org->unconfirmed);
        return;
    }
    INVARIANT(!core_hold_is_queued(m, h->index, h->ordinal));
    INVARIANT(h->assumed_cost >= 0 && h->assumed_cost <= core_hold_amount(h));
    INVARIANT(h->state == CORE_HOLD_ASSUMED || h->assumed_cost == 0);
}

void core_counter_invariants(const struct core_machine *m, const struct core_counter *c)
{
    if (m->failed)
        return;
    INVARIANT(c->unconfirmed >= 0 && c->unconfirmed <= c->held);
    INVARIANT(c->growing >= 0 && c->growing <= c->held - c->unconfirmed);
    INVARIANT(c->optional >= 0 && c->optional <= c->held - c->unconfirmed);
    INVARIANT(c->open > 0 || c->held == 0);
}

bool core_hold_is_queued(const struct core_machine *m, uint64_t index, uint32_t ordinal)
{
    return core_expiry_queue_find(&m->expiry, index, ordinal) != NULL ||
           core_expiry_queue_find(&m->fresh_leases, index, ordinal) != NULL ||
           core_expiry_queue_find(&m->silent_leases, index, ordinal) != NULL;
}

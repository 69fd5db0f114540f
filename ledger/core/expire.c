/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/expire.h"

#include "ledger/core/billing/fee.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/budget/budget_check.h"
#include "ledger/core/charge.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/head.h"
#include "ledger/core/invariants.h"
#include "ledger/core/lease.h"
#include "ledger/core/low_balance.h"
#include "ledger/core/optional.h"
#include "ledger/core/rate.h"
#include "proto/base/bytes.h"

#include <errno.h>

static void hash_number(struct proto_sha256 *h, uint64_t v, unsigned bytes)
{
    uint8_t be[8];
    base_put_be(be, v, bytes);
    proto_sha256_add(h, be, bytes);
}

/* The deadline has passed, and nobody has said how the call ended. */
static void suspend(struct core_machine *m, const struct core_open_hold *o, struct core_org *org,
                    struct core_hold *h)
{
    int64_t amount = core_hold_amount(h);
    int64_t seconds = org->unconfirmed_s > 0 ? org->unconfirmed_s : PROTO_UNCONFIRMED_S;
    core_budget_unconfirm(m, &o->org, h);
    if (core_hold_has_child(h))
        core_path_unconfirm(m, &o->org, h);
    core_rate_end(m, &o->org, org, h);
    core_lease_end(m, h);
    core_hold_end(m, &o->org, org, h);
    h->state = CORE_HOLD_UNCONFIRMED;
    h->end_us = m->at.clock_us + seconds * 1000000;
    org->unconfirmed += amount;
    core_topup_unconfirmed(m, &o->org, h);
    core_optional_free(m, &o->org, org, h, &o->id);
    struct core_open_hold again = *o;
    again.deadline_us = h->end_us;
    core_expiry_queue_add(&m->expiry, &again); /* there is room: it was just taken out */
    CORE_INVARIANT(m, core_hold_granted(h) == amount); /* It is still held, or it was freed. */
}

/* Nobody will say it any more. */
static void assume(struct core_machine *m, const struct core_open_hold *o, struct core_org *org,
                   struct core_hold *h)
{
    struct core_charge all = {0}, nothing = {0};
    core_charge_split(core_hold_amount(h), core_fee_of(m, &o->org, org, h), &all.cost, &all.fee);
    bool charged = !org->waive_unconfirmed && core_charge_fits(org, all.cost, all.fee);
    core_charge_pay(m, &o->org, org, h, &o->id, charged ? &all : &nothing);
    CORE_INVARIANT(m, !charged || all.paid_cost + all.paid_fee == core_hold_amount(h));
    CORE_INVARIANT(m, charged || nothing.released == core_hold_amount(h));
    h->state = charged ? CORE_HOLD_ASSUMED : CORE_HOLD_WAIVED;
    h->assumed_cost = charged ? all.cost : 0;
    h->end_us = m->at.clock_us;
    core_head_add_ending(m, &o->org, &o->id, h->assumed_cost, charged ? all.fee : 0);
    core_low_balance_look(m, &o->org, org);
    core_topup_look(m, &o->org, org);
}

static void expire_one(struct core_machine *m, const struct core_open_hold *o,
                       struct proto_sha256 *tail)
{
    struct core_hold *h = core_hold_get(m, &o->org, &o->id);
    struct core_org *org = core_org_get(m, &o->org);
    if (!h || !org || h->state > CORE_HOLD_UNCONFIRMED) {
        core_fail(m, -EIO, "a hold in the expiry queue has no record: the state is damaged");
        return;
    }
    INVARIANTS(core_hold_invariants(m, org, h));
    CORE_INVARIANT(m, h->deadline_us <= m->at.clock_us);
    CORE_INVARIANT(m, h->state == CORE_HOLD_OPEN || h->end_us <= m->at.clock_us);
    if (h->state == CORE_HOLD_OPEN)
        suspend(m, o, org, h);
    else
        assume(m, o, org, h);
    INVARIANTS(core_hold_invariants(m, org, h));
    INVARIANTS(core_org_invariants(m, org));
    core_touch(m, h);
    proto_sha256_add(tail, o->org.b, sizeof o->org.b);
    proto_sha256_add(tail, o->id.b, sizeof o->id.b);
    hash_number(tail, h->state, 1);
    hash_number(tail, (uint64_t)core_hold_amount(h), 8);
}

uint32_t core_expire(struct core_machine *m, struct proto_sha256 *tail)
{
    static const uint8_t prefix = 0x02;
    struct core_open_hold due[CORE_EXPIRE_PER_ENTRY];
    uint32_t n = 0;
    while (n < CORE_EXPIRE_PER_ENTRY && m->at.clock_us >= m->group.grace_until_us) {
        const struct core_open_hold *o = core_expiry_queue_first(&m->expiry);
        if (!o || o->deadline_us > m->at.clock_us)
            break;
        due[n++] = *o;
        core_expiry_queue_remove(&m->expiry, o->index, o->ordinal);
    }
    proto_sha256_init(tail);
    proto_sha256_add(tail, &prefix, 1);
    hash_number(tail, (uint64_t)m->at.clock_us, 8);
    hash_number(tail, n, 4);
    for (uint32_t i = 0; i < n && m->failed == 0; i++)
        expire_one(m, &due[i], tail);
    return n;
}

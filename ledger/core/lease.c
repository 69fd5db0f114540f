/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/lease.h"

#include "ledger/core/hold.h"
#include "ledger/core/rate.h"
#include "proto/rules/lease.h"

#include <errno.h>

#define FRESH_US (PROTO_LEASE_SILENT_MS * INT64_C(1000))
#define SILENT_US (PROTO_LEASE_MS * INT64_C(1000) - FRESH_US)

/* NULL: time does not change this hold's lease. */
static struct core_expiry_queue *queue_of(struct core_machine *m, const struct core_hold *h)
{
    switch (core_hold_lease(h)) {
    case CORE_LEASE_FRESH:
        return &m->fresh_leases;
    case CORE_LEASE_SILENT:
        return &m->silent_leases;
    default:
        return NULL;
    }
}

static void enqueue(struct core_machine *m, const struct proto_uuid *org_id,
                    const struct proto_uuid *id, const struct core_hold *h)
{
    struct core_expiry_queue *q = queue_of(m, h);
    if (!q)
        return;
    if (core_expiry_queue_grow(q)) {
        core_fail(m, -ENOMEM, "no memory for the leases of open holds");
        return;
    }
    const struct core_open_hold o = {.deadline_us = h->end_us,
                                     .index = h->index,
                                     .ordinal = h->ordinal,
                                     .org = *org_id,
                                     .id = *id};
    core_expiry_queue_add(q, &o);
}

static void dequeue(struct core_machine *m, const struct core_hold *h)
{
    struct core_expiry_queue *q = queue_of(m, h);
    if (q)
        core_expiry_queue_remove(q, h->index, h->ordinal);
}

static void set_state(struct core_machine *m, struct core_hold *h, enum core_lease lease)
{
    dequeue(m, h);
    h->candidate = (uint8_t)((h->candidate & ~CORE_HOLD_LEASE_BITS) | (int)lease);
    h->end_us = 0;
    if (lease == CORE_LEASE_FRESH)
        h->end_us = m->at.clock_us + FRESH_US;
    else if (lease == CORE_LEASE_SILENT)
        h->end_us = m->at.clock_us + SILENT_US;
    core_touch(m, h);
}

static void move(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                 const struct proto_uuid *id, struct core_hold *h, enum core_lease next)
{
    if (next != core_hold_lease(h))
        core_rate_recount(m, org_id, org, h, next);
    set_state(m, h, next);
    enqueue(m, org_id, id, h);
}

/* ---- by commands ---- */
void core_lease_begin(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct proto_uuid *id, struct core_hold *h)
{
    set_state(m, h, CORE_LEASE_FRESH);
    enqueue(m, org_id, id, h);
}

void core_lease_renew(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct proto_uuid *id, struct core_hold *h)
{
    if (core_hold_lease(h) != CORE_LEASE_NONE)
        move(m, org_id, org, id, h, CORE_LEASE_FRESH);
}

void core_lease_end(struct core_machine *m, struct core_hold *h)
{
    if (core_hold_lease(h) != CORE_LEASE_NONE)
        set_state(m, h, CORE_LEASE_NONE);
}

void core_lease_restore(struct core_machine *m, const struct proto_uuid *org_id,
                        const struct proto_uuid *id, const struct core_hold *h)
{
    dequeue(m, h); /* The host may give a hold twice. */
    enqueue(m, org_id, id, h);
}

/* ---- by time ---- */
static void expire(struct core_machine *m, const struct core_expiry_queue *q, enum core_lease next)
{
    for (uint32_t n = 0; n < CORE_EXPIRE_PER_ENTRY && m->failed == 0; n++) {
        const struct core_open_hold *first = core_expiry_queue_first(q);
        if (!first || first->deadline_us > m->at.clock_us)
            return;
        const struct core_open_hold due = *first;
        struct core_hold *h = core_hold_get(m, &due.org, &due.id);
        struct core_org *org = core_org_get(m, &due.org);
        if (!h || !org || queue_of(m, h) != q) {
            core_fail(m, -EIO, "a lease has no open hold: the state is damaged");
            return;
        }
        move(m, &due.org, org, &due.id, h, next);
    }
}

void core_leases_expire(struct core_machine *m)
{
    expire(m, &m->fresh_leases, CORE_LEASE_SILENT);
    if (m->at.clock_us >= m->group.grace_until_us)
        expire(m, &m->silent_leases, CORE_LEASE_LAPSED);
}

int64_t core_leases_next_us(const struct core_machine *m)
{
    const struct core_open_hold *first = core_expiry_queue_first(&m->fresh_leases);
    const int64_t lapse_us = core_leases_lapse_us(m);
    if (first && first->deadline_us < lapse_us)
        return first->deadline_us;
    return lapse_us;
}

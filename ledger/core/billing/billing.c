/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/billing/billing.h"

#include "proto/base/bytes.h"

#include <errno.h>

static void billing_key(struct core_key *k, const struct proto_uuid *org)
{
    core_key_bytes(k, CORE_TABLE_billing, org->b, sizeof org->b);
}

const struct core_billing *core_billing_get(struct core_machine *m, const struct proto_uuid *org)
{
    static const struct core_billing none;
    struct core_key k;
    billing_key(&k, org);
    const struct core_billing *b = core_get(m, &k);
    return b ? b : &none;
}

struct core_billing *core_billing_change(struct core_machine *m, const struct proto_uuid *org)
{
    struct core_key k;
    billing_key(&k, org);
    return core_get_to_change(m, &k, sizeof(struct core_billing));
}

/* ---- payments ---- */
struct core_paying core_payment_get(struct core_machine *m, const struct proto_uuid *org,
                                    uint32_t number)
{
    struct core_paying y = {.org_id = *org, .org = core_org_get(m, org), .number = number};
    y.p = y.org ? core_get_numbered(m, CORE_TABLE_payment, org, number) : NULL;
    return y;
}

static void id_key(struct core_key *k, struct proto_str stripe_id)
{
    core_key_bytes(k, CORE_TABLE_stripe_id, stripe_id.p, stripe_id.n);
}

struct core_paying core_payment_find(struct core_machine *m, struct proto_str stripe_id)
{
    struct core_key k;
    if (stripe_id.n == 0)
        return (struct core_paying){0};
    id_key(&k, stripe_id);
    const struct core_payment_ref *ref = core_get(m, &k);
    return ref ? core_payment_get(m, &ref->org, ref->payment) : (struct core_paying){0};
}

struct core_paying core_payment_make(struct core_machine *m, const struct proto_uuid *org,
                                     int64_t amount, const struct core_actor *by)
{
    struct core_paying y = {.org_id = *org,
                            .org = core_org_get(m, org),
                            .number = ++core_billing_change(m, org)->payments};
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_payment, org, y.number);
    y.p = core_put(m, &k, sizeof *y.p);
    y.p->state = PROTO_PAYMENT_open;
    y.p->amount = amount;
    y.p->created_us = core_now_us(m);
    y.p->by = *by;
    return y;
}

void core_payment_note_id(struct core_machine *m, const struct core_paying *y,
                          struct core_text *field, struct proto_str stripe_id)
{
    struct core_key k;
    if (stripe_id.n == 0 || field->n > 0)
        return;
    core_text_set(field, stripe_id);
    core_touch(m, y->p);
    id_key(&k, stripe_id);
    struct core_payment_ref *ref = core_put(m, &k, sizeof *ref);
    ref->org = y->org_id;
    ref->payment = y->number;
}

void core_payment_mark_stuck(struct core_machine *m, struct core_payment *p, bool stuck)
{
    if (p->stuck == stuck)
        return;
    struct core_billing *all = core_billing_change(m, &core_all_orgs);
    all->stuck = stuck ? all->stuck + 1 : all->stuck - 1;
    p->stuck = stuck;
    core_touch(m, p);
}

void core_payment_end(struct core_machine *m, const struct core_paying *y,
                      enum proto_payment_state state)
{
    y->p->state = (uint8_t)state;
    y->p->ended_us = core_now_us(m);
    core_payment_mark_stuck(m, y->p, false);
    core_touch(m, y->p);
    if (y->org->topup_payment != y->number)
        return;
    y->org->topup_payment = 0;
    core_touch(m, y->org);
    if (y->p->turn > 0)
        core_billing_change(m, &y->org_id)->topup_ended_us = m->at.clock_us;
}

void core_payment_drop(struct core_machine *m, const struct core_paying *y)
{
    y->p->cancel = 1;
    y->p->trying = y->p->woken = 0;
    core_payment_schedule(m, y, 0);
    core_payment_end(m, y, PROTO_PAYMENT_cancelled);
}

/* ---- their shares of debt and write-offs ---- */
int64_t core_payment_share(struct core_machine *m, struct core_payment *p, enum core_share change,
                           int64_t amount)
{
    int64_t *share = change >= CORE_WRITE_OFF_UNDONE ? &p->written_off : &p->debt;
    const int64_t part = amount < *share ? amount : *share;
    *share -= part;
    if (change == CORE_DEBT_WRITTEN_OFF)
        p->written_off += part;
    if (change == CORE_WRITE_OFF_OWED)
        p->debt += part;
    core_touch(m, p);
    return amount - part;
}

void core_payments_share(struct core_machine *m, const struct proto_uuid *org,
                         enum core_share change, int64_t amount)
{
    struct core_payment *p;
    for (uint32_t number = core_billing_get(m, org)->short_payment;
         amount > 0 && (p = core_payment_get(m, org, number).p); number = p->next_short)
        amount = core_payment_share(m, p, change, amount);
}

/* ---- when they are due ---- */
int64_t core_payment_due_us(const struct core_machine *m, const struct core_paying *y)
{
    const struct core_open_hold *o = core_expiry_queue_find(&m->due, y->org->number, y->number);
    return o ? o->deadline_us : 0;
}

static void enqueue(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                    const struct core_due *due)
{
    const struct core_open_hold o = {
        .deadline_us = due->due_us, .index = due->org_number, .ordinal = number, .org = *org};
    if (core_expiry_queue_grow(&m->due)) {
        core_fail(m, -ENOMEM, "no memory for the payments that are due");
        return;
    }
    core_expiry_queue_remove(&m->due, o.index, o.ordinal);
    core_expiry_queue_add(&m->due, &o);
}

void core_payment_schedule(struct core_machine *m, const struct core_paying *y, int64_t due_us)
{
    struct core_key k;
    if (m->failed)
        return;
    core_key_org_number(&k, CORE_TABLE_due, &y->org_id, y->number);
    struct core_due *due = core_get_to_change(m, &k, sizeof *due);
    *due = (struct core_due){.due_us = due_us, .org_number = y->org->number};
    enqueue(m, &y->org_id, y->number, due);
    if (due_us == 0 && m->failed == 0) {
        core_expiry_queue_remove(&m->due, y->org->number, y->number);
        core_drop(m, due);
    }
}

void core_payment_hurry(struct core_machine *m, const struct core_paying *y)
{
    const int64_t due_us = core_payment_due_us(m, y);
    if (y->p->trying) {
        y->p->woken = 1;
        core_touch(m, y->p);
    } else if (due_us == 0 || due_us > m->at.clock_us) {
        core_payment_schedule(m, y, m->at.clock_us);
    }
}

int core_due_restore(struct core_machine *m, const uint8_t *key, size_t klen, const void *value,
                     size_t vlen)
{
    struct core_due due;
    struct proto_uuid org;
    if (klen != 1 + sizeof org.b + 4 || vlen != sizeof due) {
        core_fail(m, -EIO, "a stored due time of a payment has the wrong size");
        return m->failed;
    }
    memcpy(&due, value, sizeof due); /* the store's bytes need not be aligned */
    memcpy(org.b, key + 1, sizeof org.b);
    enqueue(m, &org, (uint32_t)base_get_be(key + klen - 4, 4), &due);
    return m->failed;
}

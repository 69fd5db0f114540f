/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/billing/debt.h"

#include "ledger/core/account.h"
#include "ledger/core/month.h"
#include "proto/wire/level.h"

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static int64_t own_money_held(const struct core_org *org)
{
    return org->account[CORE_HELD] - org->held_promo;
}

/* A write-off from below PROTO_LEVEL_DEBT joins the org's sum here. */
static void enlist(struct core_machine *m, const struct core_paying *y)
{
    struct core_billing *b = core_billing_change(m, &y->org_id);
    if (y->p->is_short)
        return;
    b->written_off += y->p->written_off;
    y->p->is_short = 1;
    y->p->next_short = b->short_payment;
    b->short_payment = y->number;
    core_touch(m, y->p);
}

void core_debt_incur(struct core_machine *m, const struct core_command *x, uint32_t payment,
                     int64_t missing)
{
    const struct core_paying y = core_payment_get(m, &x->org_id, payment);
    int64_t debt = 0;
    if (missing > 0 && core_machine_level(m) >= PROTO_LEVEL_DEBT) {
        struct core_billing *b = core_billing_change(m, &x->org_id);
        debt = least(missing, own_money_held(x->org) - x->org->debt);
        b->written_off += missing - debt;
        b->short_index = m->at.index;
        core_month_enter(m, &x->org_id, x->org);
        x->org->debt += debt;
        core_touch(m, x->org);
        if (y.p)
            enlist(m, &y);
    }
    if (y.p) {
        y.p->debt += debt;
        y.p->written_off += missing - debt;
    }
    core_transfer(m, &x->org_id, x->org, CORE_WRITEOFF, CORE_FUNDING, missing - debt,
                  CORE_TRANSFER_CHARGEBACK, &x->c->head.id);
}

void core_debt_write_off(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, const struct proto_uuid *ref)
{
    const int64_t amount = org->debt - own_money_held(org);
    if (amount <= 0)
        return;
    core_transfer(m, org_id, org, CORE_WRITEOFF, CORE_FUNDING, amount, CORE_TRANSFER_CHARGEBACK,
                  ref);
    org->debt -= amount;
    core_billing_change(m, org_id)->written_off += amount;
    core_payments_share(m, org_id, CORE_DEBT_WRITTEN_OFF, amount);
}

int64_t core_debt_recover(struct core_machine *m, const struct core_command *x, uint32_t payment,
                          int64_t amount)
{
    const struct core_paying y = core_payment_get(m, &x->org_id, payment);
    int64_t undone = least(amount, y.p->written_off);
    if (core_machine_level(m) >= PROTO_LEVEL_DEBT) {
        struct core_billing *b = core_billing_change(m, &x->org_id);
        if (undone > 0)
            enlist(m, &y);
        undone = least(amount, b->written_off);
        b->written_off -= undone;
    }
    core_payments_share(m, &x->org_id, CORE_WRITE_OFF_UNDONE,
                        core_payment_share(m, y.p, CORE_WRITE_OFF_UNDONE, undone));
    return undone;
}

void core_debt_revive(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct proto_uuid *ref, uint64_t index, int64_t amount)
{
    const struct core_billing *old = core_billing_get(m, org_id);
    const int64_t revived = core_credit_fitting(org, least(amount - org->drawn, old->written_off));
    if (revived == 0 || index > old->short_index)
        return;
    struct core_billing *b = core_billing_change(m, org_id);
    b->written_off -= revived;
    b->guard_spent -= least(revived, b->guard_spent); /* The org does not get this money. */
    core_payments_share(m, org_id, CORE_WRITE_OFF_OWED, revived);
    core_transfer(m, org_id, org, CORE_FUNDING, CORE_WRITEOFF, revived, CORE_TRANSFER_CHARGEBACK,
                  ref);
    org->debt += revived;
}

/* SPDX-License-Identifier: Apache-2.0
 * An org's entries by hand are kept as two sums in its billing record.
 */
#include "ledger/core/billing/by_hand.h"

#include "ledger/core/month.h"

#include <sys/param.h>

void core_by_hand_note(struct core_machine *m, const struct core_command *x)
{
    if (core_machine_level(m) < PROTO_LEVEL_BY_HAND ||
        core_billing_get(m, &x->org_id)->payments == 0)
        return;
    struct core_billing *b = core_billing_change(m, &x->org_id);
    if (x->c->head.kind == PROTO_CMD_refund)
        b->refunded_by_hand = core_add_capped(b->refunded_by_hand, x->c->body.refund.amount);
    else
        b->disputed_by_hand = core_add_capped(b->disputed_by_hand, x->c->body.chargeback.amount);
}

/* The daily check's event begins with the object's status. No dispute has one of these. */
static bool is_refund(struct proto_str event)
{
    const char *colon = event.n > 0 ? memchr(event.p, ':', event.n) : NULL;
    if (colon == NULL)
        return false;
    const struct proto_str status = core_str(event.p, (size_t)(colon - event.p));
    return proto_str_eq(status, proto_str_of("succeeded")) ||
           proto_str_eq(status, proto_str_of("pending"));
}

enum core_checked core_by_hand_checked(struct core_machine *m, const struct core_paying *y,
                                       const struct proto_payment_wake *wake)
{
    /* If the payment is due already, a webhook has told of the change. */
    if (!wake->checked || (!y->p->checked && core_payment_due_us(m, y) != 0))
        return CORE_CHECKED_NO;
    if (core_machine_level(m) >= PROTO_LEVEL_BY_HAND && y->p->checked != CORE_CHECKED_ANY &&
        is_refund(wake->event))
        return CORE_CHECKED_REFUNDS;
    return CORE_CHECKED_ANY;
}

/* Returns how much of the org's payments its deposits lack. */
static int64_t lacking_of(struct core_machine *m, const struct core_paying *y)
{
    int64_t kept = 0;
    for (uint32_t i = core_billing_get(m, &y->org_id)->payments; i > 0; i--) {
        const struct core_payment *p = core_payment_get(m, &y->org_id, i).p;
        if (p && p->state == PROTO_PAYMENT_paid)
            kept = core_add_capped(kept, p->amount - p->taken_back);
    }
    return MAX(kept - y->org->deposits, 0);
}

/* What the two sums do not explain was entered below PROTO_LEVEL_BY_HAND. As much of it as the org's
 * statements allow counts as refunds, so that no refund hides a dispute. */
static void add_earlier_entries(struct core_machine *m, const struct core_paying *y,
                                struct core_billing *b, int64_t lacking)
{
    const int64_t earlier = lacking - core_add_capped(b->refunded_by_hand, b->disputed_by_hand);
    if (earlier <= 0)
        return;
    int64_t all_refunds = 0;
    for (uint32_t i = y->org->months; i > 0; i--) {
        const struct core_month *month = core_month_get(m, &y->org_id, i);
        if (month)
            all_refunds = core_add_capped(all_refunds, month->refunds);
    }
    const int64_t refunds = MIN(earlier, MAX(all_refunds - b->refunded_by_hand, 0));
    b->refunded_by_hand += refunds;
    b->disputed_by_hand += earlier - refunds;
}

/* Returns the refunds' part of `rise`. Edges before 0.13.0 do not report `refunded`. */
static int64_t refunds_in(const struct core_payment *p, int64_t rise, int64_t refunded)
{
    if (refunded == 0 && p->checked == CORE_CHECKED_REFUNDS)
        return rise;
    return MIN(MAX(refunded - p->taken_back, 0), rise);
}

struct core_by_hand core_by_hand_match(struct core_machine *m, const struct core_paying *y,
                                       int64_t rise, int64_t refunded)
{
    struct core_by_hand result = {0};
    const int64_t lacking = lacking_of(m, y);
    if (core_machine_level(m) < PROTO_LEVEL_BY_HAND) {
        if (y->p->checked && lacking >= rise)
            result.matched = rise;
        return result;
    }
    struct core_billing *b = core_billing_change(m, &y->org_id);
    add_earlier_entries(m, y, b, lacking);
    const int64_t refund = refunds_in(y->p, rise, refunded);
    result.matched = MIN(rise - refund, MIN(b->disputed_by_hand, lacking));
    b->disputed_by_hand -= result.matched;
    if (y->p->checked && refund <= MIN(b->refunded_by_hand, lacking - result.matched)) {
        b->refunded_by_hand -= refund;
        result.matched += refund;
    }
    if (result.matched > 0)
        result.doubt = PROTO_DOUBT_NOT_TAKEN;
    else if (lacking > 0 || b->refunded_by_hand > 0 || b->disputed_by_hand > 0)
        result.doubt = PROTO_DOUBT_TAKEN;
    return result;
}

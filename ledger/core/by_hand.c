/* SPDX-License-Identifier: Apache-2.0
 * An org's entries by hand are kept as two sums in its billing record.
 */
#include "ledger/core/by_hand.h"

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
    const int64_t refund = MIN(MAX(refunded - y->p->taken_back, 0), rise);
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

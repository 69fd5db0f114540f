/* SPDX-License-Identifier: Apache-2.0
 * hold_end: the operator says how a call ended, because no edge will, or none that can be trusted
 * (F62). It charges a part of the hold, and gives the rest back.
 */
#include "ledger/core/charge.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/invariants.h"
#include "ledger/core/rate.h"

static enum proto_code hold_end_check(const struct proto_command *c)
{
    const struct proto_hold_end *v = &c->body.hold_end;
    if (proto_uuid_none(&v->hold))
        return PROTO_MALFORMED;
    return v->amount < 0 ? PROTO_AMOUNT_INVALID : PROTO_OK;
}

static void hold_end_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_hold_end *v = &x->c->body.hold_end;
    struct core_hold *h = core_hold_get(m, &x->org_id, &v->hold);
    struct core_charge ch = {.tokens = CORE_TOKENS_AS_RESERVED, .basis = PROTO_BASIS_BY_HAND};
    x->reason = v->reason;
    if (!h) {
        core_answer(x, core_closed_get(m, &x->org_id, &v->hold) ? PROTO_HOLD_CLOSED
                                                                : PROTO_HOLD_UNKNOWN);
        return;
    }
    if (!core_hold_is_batch(h) && !core_hold_undecided(m, &x->org_id, h)) {
        core_answer(x, PROTO_HOLD_OPEN);
        return;
    }
    if (v->amount > core_hold_granted(h)) {
        core_answer(x, PROTO_ADJUST_EXCEEDS_CHARGE);
        return;
    }
    core_charge_split(v->amount, core_fee_of(m, &x->org_id, x->org, h), &ch.cost, &ch.fee);
    CORE_INVARIANT(m, ch.cost + ch.fee == v->amount);
    if (!core_charge_fits(x->org, ch.cost, ch.fee)) {
        core_answer(x, PROTO_AMOUNT_OVERFLOW);
        return;
    }
    proto_text_put(&x->before, "held=");
    proto_text_money(&x->before, core_hold_amount(h));
    proto_text_put(&x->after, "charged=");
    proto_text_money(&x->after, v->amount);
    core_answer_settled(x, core_charge_close(m, x, h, &v->hold, &ch));
    CORE_INVARIANT(m, !(ch.flags & PROTO_FLAG_OVERRUN));
}

const struct core_handler core_handle_hold_end = {.check = hold_end_check, .run = hold_end_run};

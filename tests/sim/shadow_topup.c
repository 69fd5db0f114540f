/* SPDX-License-Identifier: Apache-2.0
 * The shadow's auto-topup (ledger/core/topup.h).
 */
#include "shadow.h"

struct shadow_payment *shadow_topup_open(struct shadow *s, unsigned org)
{
    for (unsigned i = s->org[org].billing.payments ? s->till.payments : 0; i-- > 0;) {
        struct shadow_payment *p = &s->till.payment[i];
        if (p->org == org && p->automatic)
            return p->state == PROTO_PAYMENT_open ? p : NULL;
    }
    return NULL;
}

static void give_up(struct shadow *s, struct shadow_payment *p)
{
    if (!p || p->given_up)
        return;
    shadow_seen.given_up_during_try += p->trying;
    p->given_up = p->unchecked = true;
    if (p->intent.s[0]) {
        shadow_payment_hurry(s, p);
        return;
    }
    p->trying = false;
    p->due_us = 0;
    shadow_payment_end(s, p, PROTO_PAYMENT_cancelled);
}

void shadow_topup_turn(struct shadow *s, unsigned org, unsigned state)
{
    s->org[org].billing.topup = state;
    give_up(s, shadow_topup_open(s, org));
}

static void make(struct shadow *s, unsigned org)
{
    const struct shadow_billing *b = &s->org[org].billing;
    struct shadow_payment *p = shadow_payment_new(s, org, b->amount, b->topup_by);
    p->automatic = true;
    p->capped = s->clock_us < b->month_until_us && (__int128)b->topped_up + b->amount > b->cap;
    p->due_us = p->capped ? b->month_until_us : s->clock_us;
    if (p->due_us < b->topup_ended_us + MINUTE)
        p->due_us = b->topup_ended_us + MINUTE;
    shadow_seen.cap_reached += p->capped;
    if (p->capped)
        shadow_alert_owners(s,
                            &(struct shadow_alert){.org = org,
                                                   .kind = PROTO_ALERT_topup_capped,
                                                   .subject = p->number,
                                                   .spent = b->topped_up,
                                                   .limit = b->cap,
                                                   .reset_us = b->month_until_us - s->behind_us});
}

void shadow_topup_look(struct shadow *s, unsigned org)
{
    const struct shadow_org *o = &s->org[org];
    const int64_t *a = o->account;
    if (o->billing.topup != PROTO_TOPUP_on)
        return;
    struct shadow_payment *open = shadow_topup_open(s, org);
    if (a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD] >= o->billing.threshold)
        give_up(s, open);
    else if (!open)
        make(s, org);
}

void shadow_topup_paid(struct shadow *s, const struct shadow_payment *p)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    struct shadow_payment *open = shadow_topup_open(s, p->org);
    if (p->automatic) {
        int64_t start_us, end_us;
        shadow_window(&s->org[p->org], PROTO_WINDOW_monthly, shadow_now(s), &start_us, &end_us);
        if (s->clock_us >= b->month_until_us) {
            b->month_until_us = shadow_on_clock(s, end_us);
            b->topped_up = 0;
        }
        b->topped_up += p->amount;
    } else if (b->topup == PROTO_TOPUP_failed) {
        shadow_seen.failure_ended_by_payment++;
        b->topup = PROTO_TOPUP_on;
    } else if (open && open->rest_us > s->clock_us) {
        shadow_seen.pause_ended_by_payment++;
        open->rest_us = 0;
        shadow_payment_hurry(s, open);
    }
}

unsigned shadow_topup_set(struct shadow *s, unsigned org, uint32_t member,
                          const struct proto_topup_set *v)
{
    struct shadow_org *o = &s->org[org];
    if (o->deleted)
        return PROTO_ORG_DELETED;
    if (o->credit_line)
        return PROTO_TOPUP_OR_CREDIT;
    if (!o->billing.card)
        return PROTO_NO_CARD;
    o->billing.threshold = v->threshold;
    o->billing.amount = v->amount;
    o->billing.cap = v->cap;
    o->billing.topup_by = member;
    shadow_topup_turn(s, org, PROTO_TOPUP_on);
    return PROTO_OK;
}

/* SPDX-License-Identifier: Apache-2.0
 * The shadow's money that enters, leaves or is given back, and the references that it has.
 */
#include "shadow.h"

#include <stdio.h>
#include <stdlib.h>

/* ---- references ---- */
bool shadow_reference_used(const struct shadow *s, unsigned org, struct proto_str reference)
{
    for (unsigned i = 0; i < s->references && reference.n; i++)
        if (s->reference[i].org == org && shadow_name_is(&s->reference[i].text, reference))
            return true;
    return false;
}

void shadow_reference_use(struct shadow *s, unsigned org, struct proto_str reference)
{
    if (s->references == SHADOW_REFERENCES)
        abort();
    s->reference[s->references].org = org;
    s->reference[s->references].text = shadow_name_of(reference);
    s->references += reference.n > 0;
}

/* ---- in and out ---- */
static bool can_grow(const struct shadow_org *o, __int128 amount)
{
    const int64_t *a = o->account;
    return amount + a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD] <= INT64_MAX;
}

void shadow_deposit(struct shadow_org *o, int64_t amount)
{
    const int64_t drawn = o->drawn;
    shadow_move(o, CORE_FUNDING, CORE_AVAILABLE, amount);
    o->deposits += amount;
    o->repaid += drawn - o->drawn;
}

static int64_t gone(const struct shadow_org *o, int64_t amount)
{
    return amount - shadow_least(amount, o->account[CORE_AVAILABLE]);
}

static int64_t owed_again(const struct shadow_org *o, int64_t amount)
{
    return shadow_borrow(o, shadow_least(gone(o, amount), o->repaid));
}

void shadow_take_back(struct shadow *s, struct shadow_org *o, struct shadow_payment *p,
                      int64_t amount)
{
    const int64_t owed = owed_again(o, amount), lost = gone(o, amount) - owed;
    shadow_move(o, CORE_AVAILABLE, CORE_FUNDING, amount - lost);
    if (shadow_level(s) >= 9) {
        shadow_debt_make(s, o, p, lost);
    } else {
        shadow_move(o, CORE_WRITEOFF, CORE_FUNDING, lost);
        if (p)
            p->written_off += lost;
    }
    o->deposits -= shadow_least(amount, o->deposits);
    o->repaid = shadow_least(o->repaid - owed, o->deposits);
}

static unsigned pay_refused(const struct shadow_org *o, unsigned kind, int64_t amount)
{
    const int64_t *a = o->account;
    if (kind == PROTO_CMD_deposit || kind == PROTO_CMD_grant)
        return !can_grow(o, amount) || (__int128)a[CORE_FUNDING] - amount < INT64_MIN ||
                       (__int128)o->deposits + amount > INT64_MAX
                   ? PROTO_AMOUNT_OVERFLOW
                   : PROTO_OK;
    if (amount > o->deposits)
        return PROTO_REFUND_EXCEEDS_DEPOSITS;
    const int64_t lost = gone(o, amount) - owed_again(o, amount);
    return kind == PROTO_CMD_chargeback && (__int128)a[CORE_WRITEOFF] - lost < INT64_MIN
               ? PROTO_AMOUNT_OVERFLOW
               : PROTO_OK;
}

static void pay(struct shadow *s, unsigned org, unsigned kind, const struct proto_deposit *v,
                struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    shadow_code(r, shadow_reference_used(s, org, v->reference) ? PROTO_REFERENCE_USED
                                                               : pay_refused(o, kind, v->amount));
    if (r->code == PROTO_OK && kind == PROTO_CMD_refund && v->amount > o->account[CORE_AVAILABLE])
        shadow_short_of(s, org, v->amount, 0, r);
    if (r->code != PROTO_OK)
        return;
    shadow_reference_use(s, org, v->reference);
    if (kind == PROTO_CMD_deposit)
        shadow_deposit(o, v->amount);
    else if (kind == PROTO_CMD_grant)
        shadow_move(o, CORE_FUNDING, CORE_PROMO, v->amount);
    else
        shadow_take_back(s, o, NULL, v->amount);
    if (kind == PROTO_CMD_refund && shadow_level(s) >= 6)
        o->billing.stated_refunds = shadow_capped((__int128)o->billing.stated_refunds + v->amount);
    if (kind == PROTO_CMD_deposit || kind == PROTO_CMD_grant)
        shadow_topup_funded(o);
    else if (shadow_level(s) >= 10 && o->billing.payments > 0) {
        int64_t *sum = kind == PROTO_CMD_refund ? &o->billing.refunds : &o->billing.chargebacks;
        *sum = shadow_capped((__int128)*sum + v->amount);
    }
    shadow_balances(o, r);
}

/* ---- given back ---- */
static void adjust(struct shadow *s, unsigned org, const struct proto_adjust *v,
                   struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_hold *h = shadow_hold_find(s, org, &v->hold);
    const int from = v->from_fees ? CORE_FEES : CORE_USAGE;
    if (!h || h->state != SETTLED) {
        shadow_code(r, PROTO_NOT_FOUND);
        return;
    }
    int64_t left =
        v->from_fees ? h->fee - h->adjusted_fees : h->cost - h->written_off - h->adjusted_usage;
    if (v->amount > left || v->amount > o->account[from]) {
        shadow_code(r, PROTO_ADJUST_EXCEEDS_CHARGE);
        return;
    }
    if (!can_grow(o, v->amount)) {
        shadow_code(r, PROTO_AMOUNT_OVERFLOW);
        return;
    }
    int64_t cash = shadow_least(v->amount, h->paid_available);
    shadow_debt_correct(o, h, cash);
    shadow_move(o, from, CORE_AVAILABLE, cash);
    shadow_move(o, from, CORE_PROMO, v->amount - cash);
    h->paid_available -= cash;
    *(v->from_fees ? &h->adjusted_fees : &h->adjusted_usage) += v->amount;
    o->revision += shadow_level(s) >= 8 && v->amount > 0;
    if (v->free_budget)
        shadow_free_budgets(s, h);
    shadow_balances(o, r);
}

enum { SURPLUS_CALLS = 8 }; /* the makers put at most so many into one rebate */

static unsigned surplus_calls(const struct proto_rebate *v, struct proto_surplus *calls)
{
    struct proto_reader reader = proto_reader_over(v->calls.n ? v->calls.p : "", v->calls.n);
    unsigned n = 0;
    while (n < SURPLUS_CALLS && reader.p != reader.end && proto_surplus_get(&reader, &calls[n]))
        n++;
    return n;
}

static unsigned surplus_values(const struct proto_rebate *v)
{
    struct proto_surplus calls[SURPLUS_CALLS];
    __int128 cost = 0, fee = 0;
    for (unsigned i = 0, n = surplus_calls(v, calls); i < n; i++) {
        if (calls[i].cost < 0 || calls[i].fee < 0 ||
            (i > 0 && memcmp(calls[i - 1].hold.b, calls[i].hold.b, sizeof calls->hold.b) >= 0))
            return PROTO_MALFORMED;
        cost += calls[i].cost;
        fee += calls[i].fee;
    }
    return v->last < v->first || cost != v->cost || fee != v->fee ? PROTO_MALFORMED : PROTO_OK;
}

/* Whether each call that can still be adjusted has as much left. marks: count it as adjusted. */
static bool surplus_fits(struct shadow *s, unsigned org, const struct proto_rebate *v, bool marks)
{
    struct proto_surplus calls[SURPLUS_CALLS];
    for (unsigned i = 0, n = surplus_calls(v, calls); i < n; i++) {
        struct shadow_hold *h = shadow_hold_find(s, org, &calls[i].hold);
        if (!h || h->state != SETTLED)
            continue;
        if (calls[i].cost > h->cost - h->written_off - h->adjusted_usage ||
            calls[i].fee > h->fee - h->adjusted_fees)
            return false;
        if (!marks)
            continue;
        h->adjusted_usage += calls[i].cost;
        h->adjusted_fees += calls[i].fee;
        h->paid_available -= shadow_least(calls[i].cost + calls[i].fee, h->paid_available);
    }
    return true;
}

unsigned shadow_rebate_values(const struct proto_rebate *v)
{
    const __int128 sum = (__int128)v->cost + v->fee;
    if (v->day_us < DAY || v->day_us % DAY)
        return PROTO_MALFORMED;
    if (v->cost < 0 || v->fee < 0 || (sum == 0 && !v->first) || sum > INT64_MAX)
        return PROTO_AMOUNT_INVALID;
    return v->first ? surplus_values(v) : PROTO_OK;
}

static void rebate_from(struct shadow_org *o, int from, int64_t amount)
{
    static const struct shadow_hold oldest;
    shadow_debt_correct(o, &oldest, amount);
    shadow_move(o, from, CORE_PROMO, amount);
    shadow_move(o, CORE_PROMO, CORE_AVAILABLE, shadow_least(amount, o->drawn + o->debt));
}

static void rebate(struct shadow *s, unsigned org, const struct proto_rebate *v,
                   struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    const int64_t *a = o->account;
    struct shadow_name text;
    (void)snprintf(text.s, sizeof text.s, "rebate %lld %u %u %.20s/%.20s/%.20s",
                   (long long)v->day_us, (unsigned)v->key, (unsigned)v->earlier,
                   shadow_name_of(v->customer).s, shadow_name_of(v->provider).s,
                   shadow_name_of(v->model).s);
    const bool too_much =
        (v->cost > 0 && v->cost > a[CORE_USAGE] + a[CORE_WRITEOFF] + o->billing.written_off) ||
        v->fee > a[CORE_FEES] || !surplus_fits(s, org, v, false);
    const bool used = !v->first && shadow_reference_used(s, org, proto_str_of(text.s));
    shadow_code(r, v->key == 0 || v->key > o->keys || v->day_us > shadow_now(s) ? PROTO_NOT_FOUND
                   : v->first && v->revision != o->revision ? PROTO_VERSION_CONFLICT
                   : used                                   ? PROTO_REFERENCE_USED
                   : too_much                               ? PROTO_ADJUST_EXCEEDS_CHARGE
                   : !can_grow(o, v->cost + v->fee)         ? PROTO_AMOUNT_OVERFLOW
                                                            : PROTO_OK);
    if (r->code != PROTO_OK)
        return;
    if (v->first)
        o->revision += surplus_fits(s, org, v, true);
    else
        shadow_reference_use(s, org, proto_str_of(text.s));
    shadow_seen.rebate_repays_line += o->drawn > 0;
    rebate_from(o, CORE_USAGE, v->cost);
    rebate_from(o, CORE_FEES, v->fee);
    shadow_balances(o, r);
}

void shadow_money(struct shadow *s, unsigned org, const struct proto_command *c,
                  struct proto_result *r)
{
    if (c->head.kind == PROTO_CMD_adjust)
        adjust(s, org, &c->body.adjust, r);
    else if (c->head.kind == PROTO_CMD_rebate)
        rebate(s, org, &c->body.rebate, r);
    else
        pay(s, org, c->head.kind, &c->body.deposit, r);
}

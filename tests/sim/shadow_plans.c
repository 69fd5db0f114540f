/* SPDX-License-Identifier: Apache-2.0
 * The shadow's plans and fees (ledger/core/billing/plan.h, fee.h). Each hold simply notes its fee.
 */
#include "shadow.h"

#include <stdlib.h>

void shadow_fee_set(struct shadow *s, unsigned org, uint32_t fee_ppm)
{
    const bool changes = fee_ppm != s->org[org].fee_ppm;
    s->org[org].fee_ppm = fee_ppm;
    for (struct shadow_hold *h = s->hold; h < s->hold + s->holds && changes; h++) {
        if (h->org != org || h->state > WAIVED)
            continue;
        if (shadow_level(s) < 6) {
            h->fee_ppm = fee_ppm;
            continue;
        }
        h->later_fees++;
        shadow_seen.fee_changed_in_entry_of_reserve += h->index == s->index;
    }
}

/* ---- the plans ---- */
uint32_t shadow_plan_named(const struct shadow *s, struct proto_str name)
{
    uint32_t i = s->till.plans;
    while (i > 0 && (s->till.plan[i].retired || !shadow_name_is(&s->till.plan[i].name, name)))
        i--;
    return i;
}

uint32_t shadow_plan_default(const struct shadow *s)
{
    uint32_t i = s->till.plans;
    while (i > 0 && !s->till.plan[i].made_default)
        i--;
    return s->till.plan[i].retired ? 0 : i;
}

static void put(struct shadow *s, const struct proto_plan_put *v, struct proto_result *r)
{
    if (shadow_plan_named(s, v->name)) {
        shadow_code(r, PROTO_PLAN_EXISTS);
        return;
    }
    if (++s->till.plans == SHADOW_PLANS)
        abort();
    s->till.plan[s->till.plans] =
        (struct shadow_plan){.name = shadow_name_of(v->name),
                             .terms = {v->fee_ppm, v->max_rpm, v->max_tpm, v->max_parallel},
                             .prepayment = v->prepayment,
                             .sign_up_credit = v->sign_up_credit,
                             .days = v->days,
                             .made_default = v->is_default};
    shadow_created(r, s->till.plans);
}

/* ---- an org's plan ---- */
struct shadow_terms shadow_terms_of(const struct shadow_org *o)
{
    return (struct shadow_terms){o->fee_ppm, (uint32_t)o->max_rpm, (uint32_t)o->max_tpm,
                                 (uint32_t)o->max_parallel};
}

static void take(struct shadow *s, unsigned org, uint32_t plan, uint32_t days)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_billing *b = &o->billing;
    if (!b->plan)
        b->own_terms = shadow_terms_of(o);
    shadow_seen.own_terms_again += b->plan && !plan;
    const struct shadow_terms t = plan ? s->till.plan[plan].terms : b->own_terms;
    b->plan = plan;
    b->plan_until_us = days ? shadow_now(s) + days * DAY : 0;
    b->plan_bought = false;
    b->unchecked = true;
    shadow_fee_set(s, org, t.fee_ppm);
    o->max_rpm = t.max_rpm;
    o->max_tpm = t.max_tpm;
    o->max_parallel = t.max_parallel;
    b->plan_serial++;
    b->lost.serial = 0;
}

bool shadow_plan_is_over(const struct shadow *s, unsigned org)
{
    const int64_t until_us = s->org[org].billing.plan_until_us;
    return until_us && until_us <= shadow_now(s);
}

void shadow_plan_end(struct shadow *s, unsigned org)
{
    take(s, org, shadow_plan_default(s), 0);
}

void shadow_plan_run_out(struct shadow *s, unsigned org)
{
    struct shadow_billing *b = &s->org[org].billing;
    const uint32_t serial = b->plan_serial;
    b->lost.bought = b->plan_bought;
    b->lost.end_us = b->plan_until_us;
    shadow_plan_end(s, org);
    b->lost.serial = shadow_level(s) >= 9 ? serial : 0;
}

void shadow_plan_pay(struct shadow *s, struct shadow_payment *p)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    const struct shadow_plan *has = &s->till.plan[b->plan];
    const bool renews =
        p->plan || (!has->retired && has->prepayment && p->amount >= has->prepayment);
    if (p->plan && p->plan != b->plan) {
        shadow_seen.plan_bought++;
        take(s, p->org, p->plan, s->till.plan[p->plan].days);
        b->plan_bought = true;
    } else if (renews && b->plan_until_us) {
        shadow_seen.plan_prolonged++;
        b->plan_until_us += has->days * DAY;
    } else {
        return;
    }
    p->plan = b->plan;
    p->plan_serial = b->plan_serial;
}

static void cut_days(struct shadow *s, struct shadow_payment *p)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    if (p->plan_serial == b->lost.serial) {
        p->plan_cut_us = s->till.plan[p->plan].days * DAY;
        b->lost.end_us -= p->plan_cut_us;
    }
    if (p->plan_serial != b->plan_serial || !b->plan_until_us)
        return;
    p->plan_cut_us =
        shadow_least(s->till.plan[p->plan].days * DAY, b->plan_until_us - shadow_now(s));
    b->plan_until_us -= p->plan_cut_us;
    shadow_seen.plan_shortened += b->plan_until_us > shadow_now(s);
    if (b->plan_until_us > shadow_now(s))
        return;
    shadow_seen.taken_back_ends_plan++;
    shadow_plan_run_out(s, p->org);
}

static void return_days(struct shadow *s, struct shadow_payment *p)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    if (b->plan == p->plan && b->plan_until_us) {
        shadow_seen.plan_days_returned++;
        b->plan_until_us += p->plan_cut_us;
        p->plan_serial = b->plan_serial;
    } else if (b->lost.serial == p->plan_serial) {
        b->lost.end_us += p->plan_cut_us;
        shadow_seen.lost_plan_stays_over += b->lost.end_us <= shadow_now(s);
        if (b->lost.end_us > shadow_now(s)) {
            shadow_seen.lost_plan_returned++;
            take(s, p->org, p->plan, 0);
            b->plan_until_us = b->lost.end_us;
            b->plan_serial = p->plan_serial;
            b->plan_bought = b->lost.bought;
        }
    }
    p->plan_cut_us = 0;
}

void shadow_plan_follow(struct shadow *s, struct shadow_payment *p, int64_t before)
{
    const int64_t spare = p->amount - s->till.plan[p->plan].prepayment;
    if (!p->plan_serial)
        return;
    shadow_seen.plan_still_covered += before < p->taken_back && p->taken_back <= spare;
    if (before <= spare && p->taken_back > spare)
        cut_days(s, p);
    else if (p->taken_back <= spare && p->plan_cut_us > 0)
        return_days(s, p);
}

void shadow_sign_up_credit(struct shadow *s, unsigned org, const struct proto_hash *person)
{
    const int64_t credit = s->till.plan[shadow_plan_default(s)].sign_up_credit;
    bool again = false;
    for (unsigned i = 0; i < s->till.crediteds; i++)
        again |= shadow_hash_eq(&s->till.credited[i], person);
    shadow_seen.second_sign_up += credit && again;
    if (!credit || again)
        return;
    shadow_seen.sign_up_credited++;
    s->till.credited[s->till.crediteds++] = *person;
    shadow_move(&s->org[org], CORE_FUNDING, CORE_PROMO, credit);
}

void shadow_plans(struct shadow *s, unsigned org, const struct shadow_sender *by,
                  const struct proto_command *c, struct proto_result *r)
{
    const unsigned kind = c->head.kind;
    if (kind == PROTO_CMD_plan_put) {
        put(s, &c->body.plan_put, r);
    } else if (kind == PROTO_CMD_plan_cancel) {
        const struct shadow_billing *b = &s->org[org].billing;
        const bool may = b->plan_bought || (b->plan && by->role == PROTO_ROLE_operator);
        shadow_code(r, may ? PROTO_OK : PROTO_PLAN_UNKNOWN);
        if (may)
            shadow_plan_end(s, org);
    } else {
        const uint32_t plan =
            shadow_plan_named(s, c->body.plan_assign.name); /* the first of both */
        shadow_code(r, plan ? PROTO_OK : PROTO_PLAN_UNKNOWN);
        if (plan && kind == PROTO_CMD_plan_assign)
            take(s, org, plan, c->body.plan_assign.days);
        else if (plan)
            s->till.plan[plan].retired = true;
    }
}

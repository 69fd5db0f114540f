/* SPDX-License-Identifier: Apache-2.0
 * The shadow's plans and fees (ledger/core/plan.h, fee.h). Each hold simply notes its fee.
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
    for (unsigned i = 0; i < s->till.payments; i++)
        s->till.payment[i].carries_plan &= s->till.payment[i].org != org;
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
    p->carries_plan = true;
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

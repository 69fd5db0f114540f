/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/billing/plan.h"

#include "ledger/core/audit.h"
#include "ledger/core/billing/billing.h"
#include "ledger/core/billing/fee.h"
#include "proto/wire/level.h"

#define DAY_US INT64_C(86400000000)
/* No payments prolong a plan further than to the year 9999. */
#define UNTIL_MAX_US INT64_C(253370764800000000)

/* ---- the plans ---- */
struct core_plan *core_plan_get(struct core_machine *m, uint32_t number)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_plan, number);
    return core_get(m, &k);
}

uint32_t core_plan_named(struct core_machine *m, struct proto_str name)
{
    const struct core_plan *plan;
    for (uint32_t i = 1; (plan = core_plan_get(m, i)); i++)
        if (!plan->retired && proto_str_eq(core_text_str(&plan->name), name))
            return i;
    return 0;
}

uint32_t core_plan_default(struct core_machine *m)
{
    const struct core_plan *plan;
    for (uint32_t i = 1; (plan = core_plan_get(m, i)); i++)
        if (plan->is_default)
            return i;
    return 0;
}

static void print_terms(struct proto_text *t, const struct core_plan *plan, struct core_terms terms)
{
    proto_text_put(t, "plan=");
    proto_text_json(t, plan ? core_text_str(&plan->name) : core_str("", 0));
    core_audit_number(t, " fee_ppm=", terms.fee_ppm);
    core_audit_number(t, " max_rpm=", terms.max_rpm);
    core_audit_number(t, " max_tpm=", terms.max_tpm);
    core_audit_number(t, " max_parallel=", terms.max_parallel);
}

static enum proto_code put_check(const struct proto_command *c)
{
    const struct proto_plan_put *v = &c->body.plan_put;
    if ((v->prepayment != 0 && !proto_payable(v->prepayment)) || v->sign_up_credit < 0 ||
        v->sign_up_credit > PROTO_PAYMENT_MAX)
        return PROTO_AMOUNT_INVALID;
    return core_valid_if(v->name.n > 0 && v->fee_ppm <= CORE_FEE_PPM_MAX &&
                         v->days <= PROTO_PLAN_DAYS_MAX && (v->days > 0) == (v->prepayment > 0) &&
                         (v->is_default ? v->days == 0 : v->sign_up_credit == 0));
}

static void put_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_plan_put *v = &x->c->body.plan_put;
    uint32_t number = 1;
    while (core_plan_get(m, number))
        number++;
    if (core_plan_named(m, v->name) != 0 || number > PROTO_PLANS_MAX) {
        core_answer(x, core_plan_named(m, v->name) ? PROTO_PLAN_EXISTS : PROTO_QUOTA_EXCEEDED);
        return;
    }
    struct core_plan *old = v->is_default ? core_plan_get(m, core_plan_default(m)) : NULL;
    if (old) {
        old->is_default = 0;
        core_touch(m, old);
    }
    struct core_key k;
    core_key_number(&k, CORE_TABLE_plan, number);
    struct core_plan *plan = core_put(m, &k, sizeof *plan);
    *plan = (struct core_plan){.terms = {v->fee_ppm, v->max_rpm, v->max_tpm, v->max_parallel},
                               .prepayment = v->prepayment,
                               .sign_up_credit = v->sign_up_credit,
                               .days = v->days,
                               .is_default = v->is_default};
    core_text_set(&plan->name, v->name);
    print_terms(&x->after, plan, plan->terms);
    if (v->days > 0) {
        core_audit_money(&x->after, " prepayment=", v->prepayment);
        core_audit_number(&x->after, " days=", v->days);
    } else if (v->is_default) {
        core_audit_money(&x->after, " default sign_up_credit=", v->sign_up_credit);
    }
    core_answer_created(x, number);
}

static void retire_run(struct core_machine *m, struct core_command *x)
{
    struct core_plan *plan = core_plan_get(m, core_plan_named(m, x->c->body.plan_retire.name));
    x->reason = x->c->body.plan_retire.reason;
    if (!plan) {
        core_answer(x, PROTO_PLAN_UNKNOWN);
        return;
    }
    print_terms(&x->before, plan, plan->terms);
    plan->retired = 1;
    plan->is_default = 0;
    core_touch(m, plan);
    proto_text_put(&x->after, "retired");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_plan_put = {
    .check = put_check, .run = put_run, .org = CORE_ORG_NONE};
const struct core_handler core_handle_plan_retire = {.run = retire_run, .org = CORE_ORG_NONE};

/* ---- an org's plan ---- */
static void print_org(struct core_machine *m, const struct core_command *x, struct proto_text *t)
{
    print_terms(t, core_plan_get(m, core_billing_get(m, &x->org_id)->plan), core_terms_of(x->org));
}

/* number 0: no plan. days 0: no end. */
static struct core_billing *take(struct core_machine *m, const struct core_command *x,
                                 uint32_t number, uint32_t days)
{
    struct core_billing *b = core_billing_change(m, &x->org_id);
    const struct core_plan *plan = core_plan_get(m, number);
    if (b->plan == 0)
        b->own_terms = core_terms_of(x->org);
    const struct core_terms terms = plan ? plan->terms : b->own_terms;
    b->plan = number;
    b->plan_serial++;
    b->plan_bought = b->lost_bought = 0;
    b->lost_serial = 0;
    b->lost_us = 0;
    x->org->max_rpm = terms.max_rpm;
    x->org->max_tpm = terms.max_tpm;
    x->org->max_parallel = terms.max_parallel;
    x->org->plan_until_us = days > 0 ? core_now_us(m) + days * DAY_US : 0;
    core_fee_set(m, x, terms.fee_ppm);
    return b;
}

void core_plan_end(struct core_machine *m, const struct core_command *x)
{
    (void)take(m, x, core_plan_default(m), 0);
}

void core_plan_lapse(struct core_machine *m, const struct core_command *x)
{
    static const struct proto_command nobody = {.head.kind = PROTO_CMD_plan_cancel};
    struct core_command end = {.c = &nobody,
                               .org_id = x->org_id,
                               .org = x->org,
                               .reason = proto_str_of("the plan has ended")};
    end.before = proto_text_over(end.before_text, sizeof end.before_text);
    end.after = proto_text_over(end.after_text, sizeof end.after_text);
    struct core_billing *b = core_billing_change(m, &x->org_id);
    const struct core_billing lost = *b;
    const int64_t until_us = x->org->plan_until_us;
    print_org(m, x, &end.before);
    core_plan_end(m, x);
    if (core_machine_level(m) >= PROTO_LEVEL_PLAN_DAYS) {
        b->lost_serial = lost.plan_serial;
        b->lost_bought = lost.plan_bought;
        b->lost_us = until_us;
    }
    print_org(m, x, &end.after);
    core_audit_write(m, &end);
}

void core_plan_begin(struct core_machine *m, const struct core_command *x)
{
    if (m->group.level >= PROTO_LEVEL_BILLING && core_plan_default(m) != 0)
        core_plan_end(m, x);
}

static void prolong(struct core_machine *m, struct core_org *org, int64_t by_us)
{
    org->plan_until_us += by_us;
    if (org->plan_until_us > UNTIL_MAX_US)
        org->plan_until_us = UNTIL_MAX_US;
    core_touch(m, org);
}

void core_plan_pay(struct core_machine *m, const struct core_command *x, struct core_payment *p)
{
    struct core_billing *b = core_billing_change(m, &x->org_id);
    const struct core_plan *plan = core_plan_get(m, p->plan != 0 ? p->plan : b->plan);
    const bool pays_for_plan = plan && plan->days > 0 && p->amount >= plan->prepayment;
    if (!pays_for_plan || (p->plan == 0 && plan->retired))
        return;
    if (p->plan != 0 && p->plan != b->plan) {
        take(m, x, p->plan, plan->days)->plan_bought = 1;
    } else if (x->org->plan_until_us != 0) {
        prolong(m, x->org, plan->days * DAY_US);
    } else {
        return;
    }
    p->plan = b->plan;
    p->plan_serial = b->plan_serial;
}

static bool covers(const struct core_payment *p, int64_t taken_back, const struct core_plan *plan)
{
    return plan && p->amount - taken_back >= plan->prepayment;
}

void core_plan_take_back(struct core_machine *m, const struct core_command *x,
                         struct core_payment *p, int64_t before)
{
    const struct core_plan *plan = core_plan_get(m, p->plan);
    const struct core_billing *b = core_billing_get(m, &x->org_id);
    const bool current = p->plan_serial != 0 && p->plan_serial == b->plan_serial;
    if (core_machine_level(m) < PROTO_LEVEL_PLAN_DAYS) {
        if (current)
            core_plan_lapse(m, x);
        return;
    }
    if (p->plan_serial == 0 || !covers(p, before, plan) || covers(p, p->taken_back, plan))
        return;
    if (p->plan_serial == b->lost_serial) { /* Another payment can still bring that plan back. */
        p->plan_cut_us = plan->days * DAY_US;
        core_billing_change(m, &x->org_id)->lost_us -= p->plan_cut_us;
    }
    if (!current || x->org->plan_until_us == 0)
        return;
    const int64_t left_us = x->org->plan_until_us - core_now_us(m);
    p->plan_cut_us = left_us < plan->days * DAY_US ? left_us : plan->days * DAY_US;
    prolong(m, x->org, -p->plan_cut_us);
    if (p->plan_cut_us == left_us)
        core_plan_lapse(m, x);
}

void core_plan_give_again(struct core_machine *m, const struct core_command *x,
                          struct core_payment *p)
{
    if (p->plan_cut_us == 0 || !covers(p, p->taken_back, core_plan_get(m, p->plan)))
        return;
    struct core_billing *b = core_billing_change(m, &x->org_id);
    if (b->plan == p->plan && x->org->plan_until_us != 0) {
        prolong(m, x->org, p->plan_cut_us);
        p->plan_serial = b->plan_serial;
    } else if (b->lost_serial == p->plan_serial) {
        b->lost_us += p->plan_cut_us;
        if (b->lost_us > core_now_us(m)) {
            const struct core_billing lost = *b;
            (void)take(m, x, p->plan, 0);
            b->plan_serial = lost.lost_serial;
            b->plan_bought = lost.lost_bought;
            x->org->plan_until_us = lost.lost_us;
        }
    }
    p->plan_cut_us = 0;
}

static enum proto_code assign_check(const struct proto_command *c)
{
    return core_valid_if(c->body.plan_assign.days <= PROTO_PLAN_DAYS_MAX);
}

static void assign_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_plan_assign *v = &x->c->body.plan_assign;
    const uint32_t number = core_plan_named(m, v->name);
    x->reason = v->reason;
    if (number == 0) {
        core_answer(x, PROTO_PLAN_UNKNOWN);
        return;
    }
    print_org(m, x, &x->before);
    (void)take(m, x, number, v->days);
    print_org(m, x, &x->after);
    if (v->days > 0)
        core_audit_number(&x->after, " days=", v->days);
    core_answer(x, PROTO_OK);
}

/* An owner cannot leave a plan that the operator has assigned: its terms may be a restriction. */
static void cancel_run(struct core_machine *m, struct core_command *x)
{
    x->reason = x->c->body.plan_cancel.reason;
    const struct core_billing *b = core_billing_get(m, &x->org_id);
    if (x->who.role == PROTO_ROLE_operator ? b->plan == 0 : !b->plan_bought) {
        core_answer(x, PROTO_PLAN_UNKNOWN);
        return;
    }
    print_org(m, x, &x->before);
    core_plan_end(m, x);
    print_org(m, x, &x->after);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_plan_assign = {.check = assign_check, .run = assign_run};
const struct core_handler core_handle_plan_cancel = {.may = core_may_if_fresh, .run = cancel_run};

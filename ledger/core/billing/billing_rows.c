/* SPDX-License-Identifier: Apache-2.0
 * The queries about payments, auto-topup and plans.
 */
#include "ledger/core/billing/payment.h"
#include "ledger/core/billing/plan.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/calendar.h"
#include "ledger/core/page.h"
#include "ledger/core/people/user.h"

static struct proto_str plan_name(struct core_machine *m, uint32_t number)
{
    const struct core_plan *plan = core_plan_get(m, number);
    return plan ? core_text_str(&plan->name) : core_str("", 0);
}

static int64_t due_time(const struct core_machine *m, const struct core_paying *y)
{
    const int64_t due_us = core_payment_due_us(m, y);
    return due_us != 0 ? core_time_of_day(m, due_us) : 0;
}

/* ---- payments ---- */
static bool payment_row(struct page *p, uint32_t number)
{
    const struct core_paying y = core_payment_get(p->m, &p->q->org, number);
    if (!y.p)
        return true;
    const struct proto_payment_row v = {
        .org = y.org_id,
        .title = core_people_title(p->m, &y.org_id),
        .payment = number,
        .state = y.p->state,
        .automatic = y.p->automatic,
        .amount = y.p->amount,
        .created_us = y.p->created_us,
        .ended_us = y.p->ended_us,
        .due_us = due_time(p->m, &y),
        .turn = y.p->turn,
        .declines = y.p->declines,
        .save_card = y.p->save_card,
        .cancel = core_payment_is_unwanted(&y),
        .resting = y.p->rest_until_us > p->m->at.clock_us,
        .plan = plan_name(p->m, y.p->plan),
        .member = y.p->by.user,
        .address = core_user_address(p->m, &y.org_id, y.p->by.user),
        .taken_back = y.p->taken_back,
        .written_off = y.p->written_off,
        .customer = core_text_str(&core_billing_get(p->m, &y.org_id)->customer),
        .session =
            p->who.role == PROTO_ROLE_service ? core_text_str(&y.p->session) : core_str("", 0),
        .intent = core_text_str(&y.p->intent),
        .charge = core_text_str(&y.p->charge),
        .receipt_url = core_str(y.p->receipt, y.p->receipt_n),
        .note = core_text_str(&y.p->note),
        .debt = y.p->debt,
        .stuck = core_payment_is_stuck(p->m, y.p)};
    RETURN_ROW(p, payment_row, &v)
}

static void read_payments(struct page *p)
{
    const uint32_t last = core_billing_get(p->m, &p->q->org)->payments;
    if (p->q->of == 0)
        core_page_list_back(p, last, payment_row);
    else if (p->q->of > last)
        p->code = PROTO_NOT_FOUND;
    else
        (void)payment_row(p, p->q->of);
}

static bool due_row(struct page *p, const struct core_open_hold *o)
{
    const struct proto_due_row v = {o->org, o->ordinal, core_time_of_day(p->m, o->deadline_us)};
    RETURN_ROW(p, due_row, &v)
}

static void read_due(struct page *p)
{
    const struct core_machine *m = p->m;
    const struct core_open_hold *list[PROTO_DUE_ROWS];
    if (!proto_uuid_none(&m->host_cluster) &&
        !proto_uuid_eq(&m->host_cluster, &m->group.outbox_cluster)) {
        p->code = PROTO_PAYMENTS_STOPPED;
        return;
    }
    const uint32_t n = core_expiry_queue_earliest(&m->due, m->at.clock_us, list, PROTO_DUE_ROWS);
    for (uint32_t i = 0; i < n; i++)
        (void)due_row(p, list[i]);
}

const struct core_reader core_read_payments = {.rows = read_payments};
const struct core_reader core_read_payments_due = {.rows = read_due, .any_org = true};

/* ---- auto-topup ---- */
static struct proto_topup_row topup_now(struct page *p, struct proto_str *note)
{
    const struct core_billing *b = core_billing_get(p->m, &p->q->org);
    struct proto_topup_row v = {.state = (uint8_t)core_topup_state(b)};
    const struct core_paying y =
        core_payment_get(p->m, &p->q->org,
                         v.state == PROTO_TOPUP_failed ? b->failed_payment : p->org->topup_payment);
    if (y.p && v.state == PROTO_TOPUP_on) {
        const bool declined = y.p->declines > 0 && !y.p->cancel;
        v.state = y.p->capped ? PROTO_TOPUP_capped
                  : declined  ? PROTO_TOPUP_retrying
                              : PROTO_TOPUP_pending;
        v.stuck = core_payment_is_stuck(p->m, y.p);
        v.retry_us = y.p->trying ? core_now_us(p->m) : due_time(p->m, &y);
        if (declined && y.p->rest_until_us > p->m->at.clock_us) /* an event's try charges nothing */
            v.retry_us = core_time_of_day(p->m, y.p->rest_until_us);
    }
    if (y.p && (v.state == PROTO_TOPUP_failed || v.state == PROTO_TOPUP_retrying))
        *note = core_text_str(&y.p->note);
    return v;
}

static bool topup_row(struct page *p)
{
    struct proto_str note;
    const struct proto_topup_row v = topup_now(p, &note);
    RETURN_ROW(p, topup_row, &v)
}

static void read_topup(struct page *p)
{
    (void)topup_row(p);
}

const struct core_reader core_read_topup = {.rows = read_topup};

/* ---- an org's billing ---- */
/* A plan that is over ends only with the next command. The row shows what that one will get. */
static void add_plan(struct page *p, const struct core_billing *b, struct proto_billing_row *v)
{
    const bool over = core_plan_is_over(p->m, p->org);
    const uint32_t number = over ? core_plan_default(p->m) : b->plan;
    const struct core_plan *plan = core_plan_get(p->m, number);
    const struct core_terms terms = !over  ? core_terms_of(p->org)
                                    : plan ? plan->terms
                                           : b->own_terms;
    v->plan = plan_name(p->m, number);
    v->plan_until_us = over ? 0 : p->org->plan_until_us;
    v->plan_bought = !over && b->plan_bought;
    v->fee_ppm = terms.fee_ppm;
    v->max_rpm = terms.max_rpm;
    v->max_tpm = terms.max_tpm;
    v->max_parallel = terms.max_parallel;
}

static bool billing_row(struct page *p)
{
    const struct core_billing *b = core_billing_get(p->m, &p->q->org);
    const bool counting = p->m->at.clock_us < b->month_until_us;
    struct proto_billing_row v = {
        .customer = core_text_str(&b->customer),
        .card = b->card,
        .threshold = b->threshold,
        .amount = b->amount,
        .cap = b->cap,
        .topped_up = counting ? b->topped_up : 0,
        .month_until_us = counting ? core_time_of_day(p->m, b->month_until_us)
                                   : core_org_window_now(p->m, p->org, PROTO_WINDOW_monthly).end_us,
        .note = core_str("", 0),
        .payments = b->payments,
        .debt = p->org->debt,
        .webhook_seen = core_billing_get(p->m, &core_all_orgs)->webhook_us != 0};
    const struct proto_topup_row topup = topup_now(p, &v.note);
    v.topup = topup.state;
    v.retry_us = topup.retry_us;
    v.stuck = topup.stuck;
    add_plan(p, b, &v);
    RETURN_ROW(p, billing_row, &v)
}

static void read_billing(struct page *p)
{
    (void)billing_row(p);
}

const struct core_reader core_read_billing = {.rows = read_billing};

static bool stripe_row(struct page *p)
{
    const struct core_billing *all = core_billing_get(p->m, &core_all_orgs);
    const struct proto_stripe_row v = {.webhook_us = all->webhook_us, .stuck = all->stuck};
    RETURN_ROW(p, stripe_row, &v)
}

static void read_stripe(struct page *p)
{
    (void)stripe_row(p);
}

const struct core_reader core_read_stripe = {.rows = read_stripe, .any_org = true};

/* ---- plans ---- */
/* An org sees the default, those for sale, and its own. */
static bool plan_row(struct page *p, uint32_t number)
{
    const struct core_plan *plan = core_plan_get(p->m, number);
    if (!plan)
        return true;
    const bool offered = !plan->retired && (plan->is_default || plan->days > 0);
    if (p->org && !offered && number != core_billing_get(p->m, &p->q->org)->plan)
        return true;
    const struct proto_plan_row v = {.plan = number,
                                     .name = core_text_str(&plan->name),
                                     .fee_ppm = plan->terms.fee_ppm,
                                     .max_rpm = plan->terms.max_rpm,
                                     .max_tpm = plan->terms.max_tpm,
                                     .max_parallel = plan->terms.max_parallel,
                                     .prepayment = plan->prepayment,
                                     .days = plan->days,
                                     .sign_up_credit = plan->sign_up_credit,
                                     .is_default = plan->is_default,
                                     .retired = plan->retired};
    RETURN_ROW(p, plan_row, &v)
}

static void read_plans(struct page *p)
{
    core_page_list(p, PROTO_PLANS_MAX, plan_row);
}

const struct core_reader core_read_plans = {.rows = read_plans, .any_org = true};

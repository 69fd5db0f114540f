/* SPDX-License-Identifier: Apache-2.0
 * Random commands about payments, auto-topup and plans, for core-shadow and holdfast-sim. Most are what
 * an owner, an operator or an edge would send next. Some come late, or from the wrong sender, or report
 * what Stripe would never say.
 */
#include "tests/sim/people_parts.h"

#include <stdio.h>

#define DOLLAR (100 * PROTO_CENT)

static const char *const plan_names[] = {"free", "team", "year", "old", "own"};

/* ---- values ---- */
/* Valid until eight more are made. */
static struct proto_str text(const char *kind, unsigned a, unsigned b)
{
    static char room[8][32];
    static unsigned n;
    char *t = room[n++ % 8];
    (void)snprintf(t, sizeof room[0], "%s_%u_%u", kind, a, b);
    return proto_str_of(t);
}

static int64_t any_amount(const struct draw *x)
{
    static const int64_t odd[] = {5 * DOLLAR - PROTO_CENT, 5 * DOLLAR + PROTO_CENT / 10,
                                  PROTO_PAYMENT_MAX + PROTO_CENT, PROTO_PAYMENT_MAX};
    return rare(x, 40) ? odd[rare(x, 20) ? 3 : below(x, 3)] : 5 * DOLLAR * (1 + below(x, 5));
}

static struct proto_uuid any_cluster(const struct draw *x)
{
    return rare(x, 30) ? shadow_org_id(98 + below(x, 2)) : x->s->outbox_cluster;
}

static struct proto_str any_plan(const struct draw *x)
{
    return proto_str_of(plan_names[below(x, 5)]);
}

static int64_t balance(const struct draw *x)
{
    const int64_t *a = x->o->account;
    return a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD];
}

enum which { TRYING, DUE, KNOWN, DECLINED, AT_STAKE };

/* Returns whether a refund or won dispute of the payment would change a debt or a plan. */
static bool is_at_stake(const struct draw *x, const struct shadow_payment *p)
{
    const struct shadow_org *o = &x->s->org[p->org];
    if (p->state != PROTO_PAYMENT_paid || shadow_level(x->s) < 9)
        return false;
    if (p->taken_back > 0)
        return p->debt > 0 || p->written_off > 0 || p->plan_cut_us > 0;
    return o->debt > 0 ||
           (p->plan_serial == o->billing.plan_serial && o->billing.topup != PROTO_TOPUP_on);
}

static bool is_like(const struct draw *x, const struct shadow_payment *p, enum which which)
{
    if (which == TRYING)
        return p->trying;
    if (which == AT_STAKE)
        return is_at_stake(x, p);
    if (which == DUE)
        return p->due_us && p->due_us <= x->s->clock_us;
    return (p->session.s[0] || p->intent.s[0]) && (which == KNOWN || p->rest_us > x->s->clock_us);
}

/* One of the latest payments that is like that, of any org; NULL: there is none. */
static const struct shadow_payment *any_payment(const struct draw *x, enum which which)
{
    const struct shadow_payment *found = NULL;
    for (unsigned i = x->s->till.payments; i-- > 0;) {
        const struct shadow_payment *p = &x->s->till.payment[i];
        if (!is_like(x, p, which))
            continue;
        found = p;
        if (rare(x, which == KNOWN && p->state != PROTO_PAYMENT_open ? 5 : 2))
            break;
    }
    return found;
}

/* Now and then any one, or one that does not exist. */
static const struct shadow_payment *about(const struct draw *x, enum which which)
{
    static const struct shadow_payment none = {.number = 9999};
    const struct shadow_payment *p = any_payment(x, rare(x, 12) ? KNOWN : which);
    const struct shadow_payment *declined = any_payment(x, DECLINED); /* few get four declines */
    p = declined && is_like(x, declined, which) && !rare(x, 4) ? declined : p;
    p = p && !rare(x, 60) ? p : &none;
    x->c->head.org = shadow_org_id(p->org);
    return p;
}

/* ---- senders ---- */
static void send_by_edge(const struct draw *x)
{
    const struct shadow_service *service = shadow_service_with(x->s, PROTO_SERVICE_BILLING);
    if (!service || rare(x, 30))
        service = &x->s->site.service[below(x, x->s->site.services + 1)];
    if (!proto_hash_none(&service->hash))
        x->c->head.cred = secret_of(secret_number(&service->hash));
}

/* The command names its org in any case. */
static void send_by_owner(const struct draw *x)
{
    if (rare(x, 3))
        draw_send_by(x, rare(x, 6) ? RANKS(3, 4) | TOKENS : RANKS(4, 4));
    x->c->head.org = shadow_org_id(x->org);
}

/* ---- payments ---- */
static void payment_start(const struct draw *x)
{
    send_by_owner(x);
    x->c->body.payment_start =
        (struct proto_payment_start){.cluster = any_cluster(x), .save_card = !rare(x, 4)};
    x->c->body.payment_start.amount = any_amount(x);
    x->c->body.payment_start.plan = rare(x, 3) ? any_plan(x) : proto_str_of("");
}

static void payment_try(const struct draw *x)
{
    send_by_edge(x);
    x->c->body.payment_try.payment = about(x, DUE)->number;
    x->c->body.payment_try.cluster = any_cluster(x);
}

static uint8_t any_finding(const struct draw *x, const struct shadow_payment *p)
{
    if (rare(x, 12))
        return (uint8_t)(1 + below(x, PROTO_FOUND_cancelled));
    if (p->state != PROTO_PAYMENT_open)
        return p->state == PROTO_PAYMENT_paid || rare(x, 3) ? PROTO_FOUND_paid
                                                            : PROTO_FOUND_cancelled;
    if (!p->intent.s[0] && rare(x, 2))
        return PROTO_FOUND_noted;
    if (p->given_up)
        return rare(x, 3) ? PROTO_FOUND_paid : PROTO_FOUND_cancelled;
    if (p->automatic && !p->declines && x->s->org[p->org].billing.asked && !rare(x, 4))
        return PROTO_FOUND_paid;
    if (p->automatic && (p->declines ? !rare(x, 8) : rare(x, 3)))
        return rare(x, 12) ? PROTO_FOUND_rejected : PROTO_FOUND_declined;
    return rare(x, 6) ? PROTO_FOUND_waiting : PROTO_FOUND_paid;
}

/* A payment's ids follow from its number. Some are those of another one. */
static struct proto_str any_id(const struct draw *x, const char *kind,
                               const struct shadow_payment *p)
{
    return text(kind, p->org, rare(x, 30) ? p->number + 1000 * below(x, 2) - 1 : p->number);
}

static void add_paid(const struct draw *x, const struct shadow_payment *p,
                     struct proto_payment_report *v)
{
    const int64_t totals[] = {0, 0, p->amount, p->amount / 3, p->taken_back, p->amount + 1, -1};
    if (p->intent.s[0] && !rare(x, 30))
        v->intent = proto_str_of(p->intent.s);
    v->amount = p->amount + (rare(x, 40) ? PROTO_CENT : 0);
    v->currency = proto_str_of(rare(x, 60) ? "eur" : "usd");
    v->card_saved = !rare(x, 4);
    v->receipt_url = rare(x, 2) ? text("receipt", p->number, p->turn) : proto_str_of("");
    v->taken_back = p->taken_back;
    if (rare(x, p->state != PROTO_PAYMENT_paid                      ? 30
                : x->s->org[p->org].billing.topup == PROTO_TOPUP_on ? 8
                                                                    : 1))
        v->taken_back = totals[below(x, rare(x, 4) ? 7 : 5)];
    if (is_at_stake(x, p) && p->taken_back > 0 && rare(x, 2))
        v->taken_back = 0;
    const int64_t *a = x->s->org[p->org].account;
    if (is_at_stake(x, p) && p->taken_back == 0 && rare(x, 2))
        v->taken_back = a[CORE_AVAILABLE] + a[CORE_HELD] / 8;
    if (shadow_level(x->s) >= 10 && v->taken_back > 0)
        v->refunded = v->taken_back / 2 * below(x, 3);
}

static void payment_report(const struct draw *x)
{
    struct proto_payment_report *v = &x->c->body.payment_report;
    const struct shadow_payment *p = about(x, TRYING);
    send_by_edge(x);
    v->payment = p->number;
    v->turn = p->turn - rare(x, 15);
    v->found = any_finding(x, p);
    v->customer = rare(x, 2) ? text("cus", p->org, rare(x, 60)) : proto_str_of("");
    v->session = p->automatic || rare(x, 3) ? proto_str_of("") : any_id(x, "cs", p);
    v->intent =
        rare(x, v->found == PROTO_FOUND_paid ? 60 : 4) ? proto_str_of("") : any_id(x, "pi", p);
    v->charge = rare(x, 10) ? proto_str_of("") : text("ch", p->number, p->declines + !rare(x, 4));
    v->note = rare(x, 4) ? proto_str_of("") : text("note", p->number, p->turn);
    if (v->found == PROTO_FOUND_paid)
        add_paid(x, p, v);
}

static void payment_wake(const struct draw *x)
{
    const bool at_stake = (x->o->debt > 0 || rare(x, 3)) && any_payment(x, AT_STAKE);
    const struct shadow_payment *p = about(x, rare(x, 5) ? TRYING : at_stake ? AT_STAKE : KNOWN);
    send_by_edge(x);
    x->c->head.org = (struct proto_uuid){{0}};
    x->c->body.payment_wake.id =
        proto_str_of(p->session.s[0] && rare(x, 2) ? p->session.s : p->intent.s);
    x->c->body.payment_wake.event = proto_str_of("");
    if (!rare(x, 3)) {
        static const char *const events[] = {"evt",         "evt",          "lost:1:du",
                                             "failed:0:re", "pending:0:re", "succeeded:0:re"};
        const unsigned i = below(x, 6);
        x->c->body.payment_wake.event = text(events[i], p->number, i);
    }
    x->c->body.payment_wake.checked = rare(x, shadow_level(x->s) >= 9 ? 3 : 40);
}

static void payment_abandon(const struct draw *x)
{
    send_by_owner(x);
    x->c->body.payment_abandon.payment = about(x, rare(x, 2) ? TRYING : DUE)->number;
}

/* After a restore, the operator enters a payment by its intent. */
static void deposit(const struct draw *x)
{
    const struct shadow_payment *p = about(x, TRYING);
    x->c->body.deposit.amount = p->amount + 1;
    x->c->body.deposit.reference = text("pi", p->org, p->number);
}

/* It leaves nothing for a dispute. */
static void refund(const struct draw *x)
{
    x->c->body.refund.amount = shadow_least(x->o->account[CORE_AVAILABLE], x->o->deposits);
}

/* The bank takes all that the org has available, and some of what its calls hold. */
static void chargeback(const struct draw *x)
{
    const int64_t *a = x->o->account;
    x->c->body.chargeback.amount =
        shadow_least(a[CORE_AVAILABLE] + a[CORE_HELD] / (1 + below(x, 8)), x->o->deposits);
}

static void rebate(const struct draw *x)
{
    struct proto_rebate *v = &x->c->body.rebate;
    const int64_t *a = x->o->account;
    const int64_t paid = a[CORE_USAGE] + a[CORE_WRITEOFF], part = rare(x, 2) ? 1 : 20;
    v->day_us = (shadow_now(x->s) / DAY + 1 - below(x, 4)) * DAY + rare(x, 20);
    v->key = below(x, x->o->keys < 3 ? x->o->keys + 2 : 4);
    v->model = proto_str_of(rare(x, 4) ? "model-a" : "");
    v->customer = proto_str_of(rare(x, 4) ? "model-a" : "");
    v->cost = paid > 0 ? shadow_capped((__int128)paid / part + rare(x, 8)) : 0;
    v->cost = rare(x, 20) ? INT64_MAX : v->cost;
    v->fee = rare(x, 3) ? 0 : a[CORE_FEES] / part - rare(x, 20);
    v->earlier = shadow_level(x->s) >= 9 ? v->fee > 0 : v->cost % 16 == 15;
}

/* ---- auto-topup ---- */
static void topup_set(const struct draw *x)
{
    struct proto_topup_set *v = &x->c->body.topup_set;
    send_by_owner(x);
    const int64_t above = DOLLAR * below(x, rare(x, 2) ? 20 : 200) - 2 * DOLLAR;
    v->threshold = shadow_capped((__int128)balance(x) + above);
    if (shadow_level(x->s) >= 9 && rare(x, 2)) /* only holds and refusals start a top-up */
        v->threshold = rare(x, 2) ? 1 : balance(x) - x->o->account[CORE_HELD] / 2;
    v->amount = any_amount(x);
    v->cap = x->o->billing.topped_up * rare(x, 2) + v->amount * (1 + below(x, 3)) - rare(x, 10);
    v->cap += shadow_level(x->s) >= 9 && rare(x, 2) ? 10 * v->amount : 0;
}

static void topup_off(const struct draw *x)
{
    send_by_owner(x);
}

/* The fee or the credit line. */
static void org_set(const struct draw *x)
{
    struct proto_org_set *v = &x->c->body.org_set;
    v->fee_ppm = below(x, 5) * 10000;
    v->credit_line = rare(x, x->org == 1 ? 8 : 2) ? 0 : DOLLAR * below(x, 100);
    v->given = rare(x, 4) ? 1u << offsetof(struct proto_org_set_nth, credit_line)
                          : 1u << offsetof(struct proto_org_set_nth, fee_ppm);
}

/* ---- signing up, deleting the org, and signing up again ---- */
static void org_found(const struct draw *x)
{
    draw_org_found(x);
    x->c->body.org_found.most_a_day = 5;
}

static void org_delete(const struct draw *x)
{
    x->c->body.org_delete.name = proto_str_of(x->o->people.signed_up ? x->o->name.s : "other");
}

/* ---- plans ---- */
static void plan_put(const struct draw *x)
{
    struct proto_plan_put *v = &x->c->body.plan_put;
    x->c->head.org = (struct proto_uuid){{0}};
    v->name = any_plan(x);
    v->fee_ppm = below(x, 5) * 10000;
    v->max_rpm = rare(x, 3) ? 5 + below(x, 100) : 0;
    v->max_tpm = rare(x, 5) ? 1 + below(x, 50000000) : 0;
    v->max_parallel = rare(x, 5) ? 5 + below(x, 50) : 0;
    v->is_default = x->s->till.plans == 0 || rare(x, 5);
    v->prepayment = v->is_default != rare(x, 20) || rare(x, 6) ? 0 : any_amount(x);
    v->days = !v->prepayment != rare(x, 20) ? 0 : 1 + below(x, rare(x, 10) ? 5000 : 3);
    v->sign_up_credit = v->is_default != rare(x, 20) ? DOLLAR * below(x, 6) - rare(x, 20) : 0;
}

static void plan_retire(const struct draw *x)
{
    x->c->head.org = (struct proto_uuid){{0}};
    x->c->body.plan_retire.name = any_plan(x);
}

static void plan_assign(const struct draw *x)
{
    if (rare(x, 10))
        send_by_owner(x);
    x->c->body.plan_assign.name = any_plan(x);
    x->c->body.plan_assign.days = below(x, rare(x, 10) ? 5000 : 3);
}

static void plan_cancel(const struct draw *x)
{
    send_by_owner(x);
}

static void head_close(const struct draw *x)
{
    if (rare(x, 4))
        send_by_owner(x);
    x->c->head.org = (struct proto_uuid){{0}};
}

static void service_make(const struct draw *x)
{
    x->c->head.org = (struct proto_uuid){{0}};
    x->c->body.service_make.name = proto_str_of("edge");
    x->c->body.service_make.rights =
        PROTO_SERVICE_BILLING | (rare(x, 4) ? 0 : PROTO_SERVICE_PEOPLE);
    x->c->body.service_make.secret = secret_of(draw_new_number(x));
}

/* ---- which command ---- */
#define X(name, weight) {PROTO_CMD_##name, weight, name}
static const struct {
    unsigned kind, weight;
    void (*make)(const struct draw *x);
} makers[] = {
    X(payment_start, 12), X(payment_try, 4),  X(payment_report, 4),  X(payment_wake, 24),
    X(deposit, 2),        X(refund, 6),       X(rebate, 5),          X(topup_set, 3),
    X(topup_off, 1),      X(org_set, 12),     X(org_found, 1),       X(org_delete, 1),
    X(plan_put, 4),       X(plan_retire, 2),  X(plan_assign, 2),     X(plan_cancel, 2),
    X(head_close, 1),     X(service_make, 0), X(payment_abandon, 1), X(chargeback, 2),
};
#undef X

/* Returns whether a chargeback now could leave a debt for the top-up under way to pay. */
static bool could_top_up_in_debt(const struct draw *x)
{
    const int64_t *a = x->o->account;
    return shadow_level(x->s) >= 10 && x->o->billing.goal && x->o->debt == 0 &&
           a[CORE_HELD] >= x->o->billing.threshold && x->o->deposits > a[CORE_AVAILABLE];
}

/* The command that is needed now; 0: any. */
static unsigned urgent_kind(const struct draw *x)
{
    if (!shadow_service_with(x->s, PROTO_SERVICE_BILLING) &&
        x->s->site.services + 15 < SHADOW_SERVICES && rare(x, 2))
        return PROTO_CMD_service_make;
    if (x->s->till.plans == 0 && rare(x, 3))
        return PROTO_CMD_plan_put;
    if (x->s->till.payments + 300 > SHADOW_PAYMENTS)
        return PROTO_CMD_topup_off;
    if (x->o->people.signed_up && !x->o->deleted && x->s->till.crediteds == 1 && rare(x, 10))
        return PROTO_CMD_org_delete;
    if (x->o->billing.card && x->o->billing.topup != PROTO_TOPUP_on && x->org != 1 &&
        rare(x, shadow_level(x->s) >= 9 ? 5 : 15))
        return PROTO_CMD_topup_set;
    if (x->org == 1 && !x->o->credit_line && rare(x, 10)) /* this one prefers a credit line */
        return x->o->billing.topup ? PROTO_CMD_topup_off : PROTO_CMD_org_set;
    if (could_top_up_in_debt(x) && rare(x, 3))
        return PROTO_CMD_chargeback;
    if (x->o->billing.goal && x->o->billing.asked && rare(x, 2))
        return any_payment(x, TRYING) ? PROTO_CMD_payment_report : PROTO_CMD_payment_try;
    if (x->o->debt > x->o->billing.written_off && rare(x, 2)) /* a dispute may be won in time */
        return rare(x, 3)               ? PROTO_CMD_payment_wake
               : any_payment(x, TRYING) ? PROTO_CMD_payment_report
                                        : PROTO_CMD_payment_try;
    if (rare(x, 8) && any_payment(x, DECLINED))
        return PROTO_CMD_payment_wake;
    if (rare(x, 3) && any_payment(x, TRYING))
        return PROTO_CMD_payment_report;
    return rare(x, 3) && any_payment(x, DUE) ? PROTO_CMD_payment_try : 0;
}

bool billing_draw(struct people_dice *d, struct proto_command *c)
{
    const struct proto_uuid id = c->head.id;
    const unsigned org = draw_any_org(d);
    const struct draw x = {d, d->s, &d->s->org[org], org, c};
    const unsigned kind = urgent_kind(&x);
    unsigned i;
    do
        i = below(&x, sizeof makers / sizeof *makers);
    while (kind ? makers[i].kind != kind : below(&x, 24) >= makers[i].weight);
    memset(c, 0, sizeof *c);
    c->head.id = id;
    c->head.kind = (uint8_t)makers[i].kind;
    c->head.org = shadow_org_id(org);
    c->head.cred = secret_of(secret_number(&d->s->operator_hash));
    makers[i].make(&x);
    return d->s->references + 100 < SHADOW_REFERENCES &&
           (c->head.kind != PROTO_CMD_plan_put || d->s->till.plans + 20 < SHADOW_PLANS);
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/topup.h"

#include "ledger/core/alert.h"
#include "ledger/core/audit.h"
#include "ledger/core/calendar.h"

/* ---- the sum of the month ---- */
static struct core_billing *this_month(struct core_machine *m, const struct proto_uuid *org_id,
                                       const struct core_org *org)
{
    struct core_billing *b = core_billing_change(m, org_id);
    if (m->at.clock_us >= b->month_until_us) {
        b->topped_up = 0;
        b->month_until_us =
            core_on_clock(m, core_org_window_now(m, org, PROTO_WINDOW_monthly).end_us);
    }
    return b;
}

/* ---- making and giving up payments ---- */
static void make(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org)
{
    const struct core_billing *b = core_billing_change(m, org_id);
    if (b->payments == UINT32_MAX)
        return;
    const struct core_paying y = core_payment_make(m, org_id, b->amount, &b->topup_by);
    int64_t due_us = b->topup_ended_us + CORE_TRY_US;
    y.p->automatic = 1;
    y.p->capped = m->at.clock_us < b->month_until_us && b->topped_up > b->cap - b->amount;
    org->topup_payment = y.number;
    core_touch(m, org);
    if (y.p->capped) {
        const struct core_alert alert = {.kind = PROTO_ALERT_topup_capped,
                                         .subject = y.number,
                                         .spent = b->topped_up,
                                         .limit = b->cap,
                                         .reset_us = core_time_of_day(m, b->month_until_us)};
        core_alert_owners(m, org_id, org, &alert);
        due_us = due_us > b->month_until_us ? due_us : b->month_until_us;
    }
    core_payment_schedule(m, &y, due_us > m->at.clock_us ? due_us : m->at.clock_us);
}

static void give_up(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org)
{
    const struct core_paying y = core_payment_get(m, org_id, org->topup_payment);
    if (!y.p || y.p->cancel)
        return;
    y.p->cancel = 1;
    core_touch(m, y.p);
    if (y.p->intent.n > 0)
        core_payment_hurry(m, &y);
    else
        core_payment_drop(m, &y);
}

void core_topup_decide(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org)
{
    const int64_t *a = org->account;
    const bool low = a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD] < org->topup_below;
    if (low && org->topup_payment == 0)
        make(m, org_id, org);
    else if (!low && org->topup_payment != 0)
        give_up(m, org_id, org);
}

/* ---- states ---- */
enum proto_topup_state core_topup_state(const struct core_billing *b)
{
    return b->topup != 0 ? b->topup : PROTO_TOPUP_off;
}

void core_topup_set_state(struct core_machine *m, const struct proto_uuid *org_id,
                          struct core_org *org, enum proto_topup_state state)
{
    if (state == PROTO_TOPUP_off && core_billing_get(m, org_id)->topup == 0)
        return;
    struct core_billing *b = core_billing_change(m, org_id);
    b->topup = (uint8_t)state;
    org->topup_below = state == PROTO_TOPUP_on ? b->threshold : 0;
    core_touch(m, org);
    give_up(m, org_id, org);
}

void core_topup_paid(struct core_machine *m, const struct core_paying *y)
{
    if (y->p->automatic) {
        struct core_billing *b = this_month(m, &y->org_id, y->org);
        b->topped_up = core_add_capped(b->topped_up, y->p->amount);
        return;
    }
    const struct core_paying open = core_payment_get(m, &y->org_id, y->org->topup_payment);
    if (core_billing_get(m, &y->org_id)->topup == PROTO_TOPUP_failed) {
        core_topup_set_state(m, &y->org_id, y->org, PROTO_TOPUP_on);
    } else if (open.p && open.p->rest_until_us > m->at.clock_us) {
        open.p->rest_until_us = 0;
        core_touch(m, open.p);
        core_payment_hurry(m, &open);
    }
}

/* ---- commands ---- */
static void print_topup(struct proto_text *t, const struct core_billing *b)
{
    proto_text_put(t, proto_topup_state_name(core_topup_state(b)));
    if (core_topup_state(b) == PROTO_TOPUP_off)
        return;
    core_audit_money(t, " threshold=", b->threshold);
    core_audit_money(t, " amount=", b->amount);
    core_audit_money(t, " cap=", b->cap);
}

static enum proto_code set_check(const struct proto_command *c)
{
    const struct proto_topup_set *v = &c->body.topup_set;
    return v->threshold > 0 && proto_payable(v->amount) && v->cap >= v->amount
               ? PROTO_OK
               : PROTO_AMOUNT_INVALID;
}

static void set_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_topup_set *v = &x->c->body.topup_set;
    if (x->org->paused == CORE_ORG_DELETED) {
        core_answer(x, PROTO_ORG_DELETED);
    } else if (x->org->credit_line > 0) {
        core_answer(x, PROTO_TOPUP_OR_CREDIT);
    } else if (!core_billing_get(m, &x->org_id)->card) {
        core_answer(x, PROTO_NO_CARD);
    } else {
        struct core_billing *b = core_billing_change(m, &x->org_id);
        print_topup(&x->before, b);
        b->threshold = v->threshold;
        b->amount = v->amount;
        b->cap = v->cap;
        b->topup_by = core_actor_of(m, x);
        core_topup_set_state(m, &x->org_id, x->org, PROTO_TOPUP_on);
        print_topup(&x->after, b);
        core_answer(x, PROTO_OK);
    }
}

static void off_run(struct core_machine *m, struct core_command *x)
{
    x->reason = x->c->body.topup_off.reason;
    print_topup(&x->before, core_billing_get(m, &x->org_id));
    core_topup_set_state(m, &x->org_id, x->org, PROTO_TOPUP_off);
    proto_text_put(&x->after, "off");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_topup_set = {
    .check = set_check, .may = core_may_if_fresh, .run = set_run};
/* Stopping charges needs no fresh session. */
const struct core_handler core_handle_topup_off = {.run = off_run};

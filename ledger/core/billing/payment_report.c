/* SPDX-License-Identifier: Apache-2.0
 * payment_report: books what a try has found. payment.h has the rules.
 *
 * A report is a hot command, because most say only `waiting`. Those that decide something write their
 * audit record here, in the name of whoever asked for the payment.
 */

#include "ledger/core/alert.h"
#include "ledger/core/audit.h"
#include "ledger/core/billing/by_hand.h"
#include "ledger/core/billing/debt.h"
#include "ledger/core/billing/plan.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/dedup.h"
#include "ledger/core/deposit.h"

#define HOUR_US INT64_C(3600000000)
#define DAY_US (24 * HOUR_US)

static const uint8_t pause_hours[] = {1, 6, 24};

/* One report while it is booked. */
struct report {
    struct core_machine *m;
    struct core_command *x;
    const struct proto_payment_report *v;
    struct core_paying y;
    int64_t due_us; /* of the next try; 0: none */
};

static void audit_begin(struct report *r)
{
    struct core_command *x = r->x;
    x->before = proto_text_over(x->before_text, sizeof x->before_text);
    x->after = proto_text_over(x->after_text, sizeof x->after_text);
    core_deposit_print(x, &x->before);
}

static void audit_end(struct report *r, const char *what, int64_t amount)
{
    struct core_command *x = r->x;
    core_deposit_print(x, &x->after);
    core_audit_number(&x->after, " payment=", r->y.number);
    proto_text_put(&x->after, r->y.p->automatic ? " automatic " : " ");
    core_audit_money(&x->after, what, amount);
    const struct core_plan *plan = r->y.p->plan_serial ? core_plan_get(r->m, r->y.p->plan) : NULL;
    if (plan) {
        proto_text_put(&x->after, " plan=");
        proto_text_json(&x->after, core_text_str(&plan->name));
    }
    x->reason = core_text_str(r->y.p->note.n > 0 ? &r->y.p->note : &r->y.p->intent);
    core_audit_write_for(r->m, x, &r->y.p->by);
}

static void alert(struct report *r, enum proto_alert kind, int64_t amount, int64_t retry_us)
{
    struct core_alert a = {.kind = (uint8_t)kind,
                           .subject = r->y.number,
                           .spent = amount,
                           .limit = r->y.p->amount,
                           .reset_us = retry_us != 0 ? core_time_of_day(r->m, retry_us) : 0,
                           .label_n = r->y.p->note.n};
    memcpy(a.label, r->y.p->note.p, sizeof a.label);
    core_alert_owners(r->m, &r->y.org_id, r->y.org, &a);
}

/* ---- it has not worked ---- */
static void fail(struct report *r)
{
    struct core_payment *p = r->y.p;
    const bool wanted = p->automatic && !p->cancel;
    p->cancel = p->failing = 1;
    if (wanted) {
        core_billing_change(r->m, &r->y.org_id)->failed_payment = r->y.number;
        core_topup_set_state(r->m, &r->y.org_id, r->y.org, PROTO_TOPUP_failed);
    }
    alert(r, PROTO_ALERT_payment_failed, p->amount, 0);
    audit_begin(r);
    audit_end(r, "failed=", p->amount);
}

static bool is_counted(const struct report *r, const struct core_payment *p)
{
    return r->v->charge.n > 0 && proto_str_eq(r->v->charge, core_text_str(&p->charge));
}

static void declined(struct report *r)
{
    struct core_payment *p = r->y.p;
    if (p->state != PROTO_PAYMENT_open) {
        r->due_us = 0;
        return;
    }
    if (p->cancel || is_counted(r, p))
        return;
    core_text_set(&p->charge, r->v->charge);
    core_text_set(&p->note, r->v->note);
    if (++p->declines > sizeof pause_hours || r->v->found == PROTO_FOUND_rejected) {
        p->rest_until_us = 0;
        r->due_us = r->m->at.clock_us;
        fail(r);
        return;
    }
    p->rest_until_us = r->due_us = r->m->at.clock_us + pause_hours[p->declines - 1] * HOUR_US;
    core_topup_expect(r->m, p, r->due_us);
    if (p->declines == 1)
        alert(r, PROTO_ALERT_payment_failed, p->amount, r->due_us);
    audit_begin(r);
    audit_end(r, "declined=", p->amount);
}

/* Somebody has cancelled an automatic payment at Stripe. Another one would follow each minute, so
 * that counts as a failure. */
static void cancelled(struct report *r)
{
    struct core_payment *p = r->y.p;
    r->due_us = 0;
    if (p->state != PROTO_PAYMENT_open)
        return;
    if (p->note.n == 0)
        core_text_set(&p->note, r->v->note);
    if (p->automatic && !p->cancel)
        fail(r);
    core_payment_end(r->m, &r->y, p->failing ? PROTO_PAYMENT_failed : PROTO_PAYMENT_cancelled);
}

/* ---- it is paid ---- */
static bool matches(const struct report *r)
{
    return r->v->amount == r->y.p->amount && proto_str_eq(r->v->currency, proto_str_of("usd"));
}

static void mismatched(struct report *r)
{
    static const char note[] = "Stripe has taken another amount or currency. Nothing is credited.";
    struct core_payment *p = r->y.p;
    if (p->state != PROTO_PAYMENT_open)
        return;
    core_text_set(&p->note, proto_str_of(note));
    fail(r);
    core_payment_end(r->m, &r->y, PROTO_PAYMENT_failed);
}

static void credit(struct report *r)
{
    struct core_payment *p = r->y.p;
    const bool deposited = core_reference_used(r->m, r->x, r->v->intent);
    audit_begin(r);
    core_topup_crediting(r->m, &r->y);
    if (!deposited) {
        core_reference_use(r->m, r->x, r->v->intent);
        core_deposit_book(r->m, r->x, p->amount, CORE_TRANSFER_DEPOSIT);
    }
    p->note = (struct core_text){0};
    p->rest_until_us = 0;
    core_payment_end(r->m, &r->y, PROTO_PAYMENT_paid);
    core_topup_paid(r->m, &r->y);
    core_plan_pay(r->m, r->x, p);
    audit_end(r, deposited ? "deposited_before=" : "paid=", p->amount);
}

/* An operator's `refund` may have left fewer deposits. More than these would make `funding` positive. */
static void take_back(struct report *r, int64_t rise)
{
    struct core_payment *p = r->y.p;
    const struct core_by_hand by_hand = core_by_hand_match(r->m, &r->y, rise, r->v->refunded);
    const int64_t before = p->taken_back, deposits = r->y.org->deposits;
    const int64_t rest = rise - by_hand.matched, amount = rest < deposits ? rest : deposits;
    if (by_hand.doubt != PROTO_DOUBT_NONE) {
        core_text_set(&p->note, proto_str_of(proto_doubt_text(by_hand.doubt)));
        core_answer_created(r->x, by_hand.doubt);
    }
    p->taken_back += by_hand.matched + amount;
    if (by_hand.matched > 0) {
        audit_begin(r);
        audit_end(r, "taken_back_before=", by_hand.matched);
    }
    if (rest > 0) {
        audit_begin(r);
        core_debt_incur(r->m, r->x, r->y.number, core_deposit_take_back(r->m, r->x, amount));
        audit_end(r, "taken_back=", amount);
    }
    if (core_topup_state(core_billing_get(r->m, &r->y.org_id)) != PROTO_TOPUP_off)
        core_topup_set_state(r->m, &r->y.org_id, r->y.org, PROTO_TOPUP_halted);
    core_plan_take_back(r->m, r->x, p, before);
    alert(r, PROTO_ALERT_taken_back, rise, 0);
}

static void give_again(struct report *r, int64_t amount)
{
    audit_begin(r);
    r->y.p->taken_back -= amount;
    core_deposit_restore(r->m, r->x, amount, core_debt_recover(r->m, r->x, r->y.number, amount));
    core_plan_give_again(r->m, r->x, r->y.p);
    audit_end(r, "returned=", amount);
}

static void paid(struct report *r)
{
    const struct proto_payment_report *v = r->v;
    struct core_payment *p = r->y.p;
    r->due_us = 0;
    if (!matches(r)) {
        mismatched(r);
        core_answer(r->x, PROTO_PAYMENT_DIFFERS);
        return;
    }
    if (v->card_saved && p->save_card)
        core_billing_change(r->m, &r->y.org_id)->card = 1;
    if (v->receipt_url.n > 0) {
        memset(p->receipt, 0, sizeof p->receipt);
        memcpy(p->receipt, v->receipt_url.p, v->receipt_url.n);
        p->receipt_n = (uint16_t)v->receipt_url.n;
    }
    if (p->state != PROTO_PAYMENT_paid)
        credit(r);
    const int64_t total = v->taken_back < p->amount ? v->taken_back : p->amount;
    if (total > p->taken_back)
        take_back(r, total - p->taken_back);
    else if (total < p->taken_back)
        give_again(r, p->taken_back - total);
    if (!p->woken)
        p->checked = CORE_CHECKED_NO;
}

/* ---- the command ---- */
static enum proto_code report_check(const struct proto_command *c)
{
    const struct proto_payment_report *v = &c->body.payment_report;
    if (v->amount < 0 || v->taken_back < 0 || v->refunded < 0)
        return PROTO_AMOUNT_INVALID;
    return core_valid_if(v->found >= PROTO_FOUND_noted && v->found <= PROTO_FOUND_cancelled &&
                         (v->found != PROTO_FOUND_paid || v->intent.n > 0));
}

static bool is_foreign(const struct report *r, struct proto_str stripe_id)
{
    const struct core_paying other = core_payment_find(r->m, stripe_id);
    return other.p && other.p != r->y.p;
}

static enum proto_code refusal(const struct report *r)
{
    const struct proto_payment_report *v = r->v;
    const struct core_payment *p = r->y.p;
    if (!p)
        return PROTO_NOT_FOUND;
    if (!p->trying || v->turn != p->turn)
        return PROTO_PAYMENT_TAKEN;
    if (is_foreign(r, v->session) || is_foreign(r, v->intent))
        return PROTO_PAYMENT_DIFFERS;
    if ((v->found == PROTO_FOUND_declined || v->found == PROTO_FOUND_rejected) && !p->automatic)
        return PROTO_MALFORMED;
    if (v->found != PROTO_FOUND_paid)
        return PROTO_OK;
    if (p->intent.n > 0 && !proto_str_eq(v->intent, core_text_str(&p->intent)))
        return PROTO_PAYMENT_DIFFERS;
    return core_deposit_has_room(r->y.org, p->amount) ? PROTO_OK : PROTO_AMOUNT_OVERFLOW;
}

static void note_ids(struct report *r)
{
    const struct core_billing *old = core_billing_get(r->m, &r->y.org_id);
    if (r->v->customer.n > 0 && !proto_str_eq(r->v->customer, core_text_str(&old->customer))) {
        struct core_billing *b = core_billing_change(r->m, &r->y.org_id);
        core_text_set(&b->customer, r->v->customer);
        b->card = 0;
    }
    core_payment_note_id(r->m, &r->y, &r->y.p->session, r->v->session);
    core_payment_note_id(r->m, &r->y, &r->y.p->intent, r->v->intent);
}

/* Only a start that has opened a session counts against the limit of its day. */
static void count_start(struct report *r)
{
    struct core_payment *p = r->y.p;
    const bool uncounted = p->session.n == 0 && p->intent.n == 0;
    if (p->automatic || p->uncounted == uncounted ||
        (uncounted && r->v->found == PROTO_FOUND_noted))
        return;
    struct core_billing *b = core_billing_change(r->m, &r->y.org_id);
    const bool same_day = core_on_clock(r->m, p->created_us) / DAY_US == b->started_day;
    if (same_day && (!uncounted || b->started_today > 0))
        b->started_today = uncounted ? b->started_today - 1 : b->started_today + 1;
    p->uncounted = uncounted;
    core_touch(r->m, p);
}

static void end_try(struct report *r)
{
    struct core_payment *p = r->y.p;
    const int64_t clock_us = r->m->at.clock_us;
    r->due_us = clock_us + CORE_TRY_US;
    if (!p->cancel && p->rest_until_us > r->due_us)
        r->due_us = p->rest_until_us;
    if (r->v->found == PROTO_FOUND_paid)
        paid(r);
    else if (r->v->found == PROTO_FOUND_cancelled)
        cancelled(r);
    else if (r->v->found != PROTO_FOUND_waiting)
        declined(r);
    core_payment_schedule(r->m, &r->y, p->woken ? clock_us : r->due_us);
    p->trying = p->woken = 0;
    core_touch(r->m, p);
}

static void report_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_payment_report *v = &x->c->body.payment_report;
    struct report r = {.m = m, .x = x, .v = v, .y = core_payment_get(m, &x->org_id, v->payment)};
    const enum proto_code code = refusal(&r);
    core_answer(x, code);
    if (code != PROTO_OK || core_trial_ends(x))
        return;
    note_ids(&r);
    if (core_machine_level(m) >= PROTO_LEVEL_STRIPE)
        count_start(&r);
    if (v->found != PROTO_FOUND_noted)
        end_try(&r);
}

const struct core_handler core_handle_payment_report = {.check = report_check, .run = report_run};

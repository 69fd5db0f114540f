/* SPDX-License-Identifier: Apache-2.0
 * Starting, trying, waking and abandoning payments. payment_report.c books what a try has found.
 */
#include "ledger/core/billing/payment.h"

#include "ledger/core/audit.h"
#include "ledger/core/billing/by_hand.h"
#include "ledger/core/billing/plan.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/dedup.h"

static bool is_stopped(const struct core_machine *m, const struct proto_uuid *cluster)
{
    return !proto_uuid_eq(cluster, &m->group.outbox_cluster);
}

static void begin_try(struct core_machine *m, const struct core_paying *y)
{
    y->p->turn++;
    y->p->trying = 1;
    y->p->woken = y->p->capped = 0;
    core_touch(m, y->p);
    core_payment_schedule(m, y, m->at.clock_us + CORE_TRY_US);
}

/* ---- start ---- */
static enum proto_code start_check(const struct proto_command *c)
{
    return proto_payable(c->body.payment_start.amount) ? PROTO_OK : PROTO_AMOUNT_INVALID;
}

static uint32_t started_today(const struct core_machine *m, const struct core_billing *b)
{
    return b->started_day == core_clock_day(m) ? b->started_today : 0;
}

static enum proto_code may_start(struct core_machine *m, const struct core_command *x,
                                 const struct core_plan *plan)
{
    const struct proto_payment_start *v = &x->c->body.payment_start;
    const struct core_billing *b = core_billing_get(m, &x->org_id);
    if (is_stopped(m, &v->cluster))
        return PROTO_PAYMENTS_STOPPED;
    if (x->org->paused == CORE_ORG_DELETED)
        return PROTO_ORG_DELETED;
    if (v->plan.n > 0 && (!plan || plan->days == 0))
        return PROTO_PLAN_UNKNOWN;
    if (plan && v->amount < plan->prepayment)
        return PROTO_BELOW_PREPAYMENT;
    return started_today(m, b) < PROTO_PAYMENTS_A_DAY && b->payments < UINT32_MAX
               ? PROTO_OK
               : PROTO_QUOTA_EXCEEDED;
}

static void start_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_payment_start *v = &x->c->body.payment_start;
    const uint32_t plan = core_plan_named(m, v->plan);
    const enum proto_code code = may_start(m, x, core_plan_get(m, plan));
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    struct core_billing *b = core_billing_change(m, &x->org_id);
    b->started_today = started_today(m, b) + 1;
    b->started_day = core_clock_day(m);
    const struct core_actor by = core_actor_of(m, x);
    const struct core_paying y = core_payment_make(m, &x->org_id, v->amount, &by);
    y.p->save_card = v->save_card;
    y.p->plan = plan;
    begin_try(m, &y);
    core_audit_number(&x->after, "payment=", y.number);
    core_audit_money(&x->after, " amount=", v->amount);
    proto_text_put(&x->after, v->save_card ? " save_card" : "");
    if (plan != 0) {
        proto_text_put(&x->after, " plan=");
        proto_text_json(&x->after, v->plan);
    }
    core_answer_created(x, y.number);
}

const struct core_handler core_handle_payment_start = {
    .check = start_check, .may = core_may_if_fresh, .run = start_run};

/* ---- try ---- */
static void try_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_payment_try *v = &x->c->body.payment_try;
    const struct core_paying y = core_payment_get(m, &x->org_id, v->payment);
    const int64_t due_us = y.p ? core_payment_due_us(m, &y) : 0;
    if (is_stopped(m, &v->cluster)) {
        core_answer(x, PROTO_PAYMENTS_STOPPED);
    } else if (!y.p) {
        core_answer(x, PROTO_NOT_FOUND);
    } else if (due_us == 0 || due_us > m->at.clock_us) {
        core_answer(x, PROTO_PAYMENT_TAKEN);
    } else if (!core_trial_ends(x)) {
        if (y.p->capped && y.org->topup_goal != 0 && !core_topup_still_wants(m, &y)) {
            core_answer(x, PROTO_PAYMENT_TAKEN);
            return;
        }
        begin_try(m, &y);
        core_answer_created(x, y.p->turn);
    }
}

const struct core_handler core_handle_payment_try = {.run = try_run};

/* ---- wake ---- */
static void wake_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_payment_wake *v = &x->c->body.payment_wake;
    const struct core_paying y = core_payment_find(m, v->id);
    const struct core_command of_org = {.org_id = y.org_id};
    /* The reference of a deposit is text without control characters, so it is never one of these. */
    char bytes[1 + PROTO_NAME_MAX] = {0};
    if (v->event.n > 0)
        memcpy(bytes + 1, v->event.p, v->event.n);
    const struct proto_str event = core_str(bytes, v->event.n > 0 ? 1 + v->event.n : 0);
    if (!y.p) {
        core_answer(x, PROTO_NOT_FOUND);
    } else if (core_reference_used(m, &of_org, event)) {
        core_answer(x, PROTO_REFERENCE_USED);
    } else if (!core_trial_ends(x)) {
        core_reference_use(m, &of_org, event);
        if (core_machine_level(m) >= PROTO_LEVEL_STRIPE && (v->checked || v->event.n > 0)) {
            y.p->checked = (uint8_t)core_by_hand_checked(m, &y, v);
            core_touch(m, y.p);
            if (!v->checked)
                core_billing_change(m, &core_all_orgs)->webhook_us = core_now_us(m);
        }
        core_payment_hurry(m, &y);
        core_answer(x, PROTO_OK);
    }
}

const struct core_handler core_handle_payment_wake = {.run = wake_run, .org = CORE_ORG_NONE};

/* ---- abandon ---- */
static void abandon_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_payment_abandon *v = &x->c->body.payment_abandon;
    const struct core_paying y = core_payment_get(m, &x->org_id, v->payment);
    x->reason = v->reason;
    if (!y.p || y.p->state != PROTO_PAYMENT_open) {
        core_answer(x, PROTO_NOT_FOUND);
    } else if (y.p->trying && core_payment_due_us(m, &y) > m->at.clock_us) {
        core_answer(x, PROTO_PAYMENT_TAKEN);
    } else {
        core_payment_drop(m, &y);
        core_audit_number(&x->after, "abandoned payment=", y.number);
        core_answer(x, PROTO_OK);
    }
}

const struct core_handler core_handle_payment_abandon = {.run = abandon_run};

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/billing/topup.h"

#include "ledger/core/alert.h"
#include "ledger/core/audit.h"
#include "ledger/core/calendar.h"
#include "ledger/core/credit.h"
#include "ledger/core/hold.h"
#include "proto/wire/level.h"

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

/* ---- the goal and its guard ---- */
static int64_t balance_of(const struct core_org *org)
{
    return org->account[CORE_AVAILABLE] + org->account[CORE_PROMO] + org->account[CORE_HELD];
}

static int64_t spent_by(const struct core_org *org)
{
    return core_add_capped(org->account[CORE_USAGE], org->account[CORE_FEES]);
}

/* An optional part never causes a top-up, so it counts as free money. */
static int64_t needed_by_holds(const struct core_org *org)
{
    return org->account[CORE_HELD] - org->optional;
}

/* What running calls and batches hold, or `least` if that is more. */
static int64_t running_or(const struct core_org *org, int64_t least)
{
    const int64_t running = needed_by_holds(org) - org->unconfirmed;
    return running > least ? running : least;
}

static void set_goal(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                     int64_t goal, bool asked)
{
    struct core_billing *b = core_billing_change(m, org_id);
    if (spent_by(org) >= b->guard_spent)
        b->guard_spent = b->guard_held = 0;
    b->guard_held = running_or(org, b->guard_held);
    b->guard_index = m->at.index;
    b->goal_asked = asked;
    b->guard_asked = 0; /* The last top-up is used, also if this goal leads to no payment. */
    org->topup_goal = goal;
    core_touch(m, org);
}

static void follow_holds(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org)
{
    const int64_t held = core_add_capped(needed_by_holds(org), org->aside.free);
    if (org->topup_goal == 0 && held > 0 && balance_of(org) - held < org->topup_below &&
        spent_by(org) >= core_billing_get(m, org_id)->guard_spent)
        set_goal(m, org_id, org, org->topup_below, false);
}

void core_topup_funded(struct core_machine *m, struct core_org *org)
{
    if (org->topup_goal == 0 || core_spendable(org) < org->topup_goal - org->optional)
        return;
    org->topup_goal = 0;
    core_touch(m, org);
}

void core_topup_refused(struct core_machine *m, struct core_command *x)
{
    if (x->topup_for == 0 || core_machine_level(m) < PROTO_LEVEL_TOPUP)
        return;
    const struct core_billing *b = core_billing_get(m, &x->org_id);
    const int64_t used =
        core_add_capped(spent_by(x->org), running_or(x->org, b->guard_held) - b->guard_held);
    const bool guarded = b->guard_asked && used < b->guard_spent;
    if (x->topup_for > x->org->topup_goal && !guarded && !core_trial_ends(x))
        set_goal(m, &x->org_id, x->org, x->topup_for, true);
}

void core_topup_crediting(struct core_machine *m, const struct core_paying *y)
{
    if (!y->p->automatic || core_machine_level(m) < PROTO_LEVEL_TOPUP)
        return;
    struct core_billing *b = core_billing_change(m, &y->org_id);
    const bool guards = y->org->topup_goal != 0 && balance_of(y->org) >= y->org->topup_below;
    const int64_t unused = y->p->amount / 2 - y->org->debt; /* Calls hold what pays the debt. */
    const int64_t held = running_or(y->org, b->guard_held);
    const int64_t older = balance_of(y->org) - y->org->unconfirmed;
    b->guard_spent = guards && unused > 0 ? core_add_capped(spent_by(y->org), unused) : 0;
    b->guard_held = !guards ? 0 : held < older ? held : older;
    b->guard_index = m->at.index;
    b->guard_asked = guards && b->goal_asked;
    y->org->topup_goal = 0;
    core_touch(m, y->org);
}

void core_topup_unconfirmed(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_hold *h)
{
    const struct core_billing *old = core_billing_get(m, org_id);
    if (old->guard_held == 0 || h->index > old->guard_index)
        return;
    const int64_t left = old->guard_held - (core_hold_amount(h) - core_hold_optional(h));
    core_billing_change(m, org_id)->guard_held = left > 0 ? left : 0;
}

/* ---- payments that are stuck ---- */
void core_topup_expect(struct core_machine *m, struct core_payment *p, int64_t due_us)
{
    if (core_machine_level(m) < PROTO_LEVEL_TOPUP)
        return;
    p->stuck_us = due_us + CORE_STUCK_US;
    core_payment_mark_stuck(m, p, false);
    core_touch(m, p);
}

static void watch(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org)
{
    const struct core_paying y = core_payment_get(m, org_id, org->topup_payment);
    if (y.p && y.p->stuck_us == 0) { /* it was made below PROTO_LEVEL_TOPUP */
        const int64_t due_us = y.p->trying ? 0 : core_payment_due_us(m, &y);
        core_topup_expect(m, y.p, due_us > m->at.clock_us ? due_us : m->at.clock_us);
    }
    if (!y.p || y.p->stuck || !core_payment_is_stuck(m, y.p))
        return;
    const struct core_alert alert = {
        .kind = PROTO_ALERT_topup_stuck, .subject = y.number, .spent = y.p->amount};
    core_payment_mark_stuck(m, y.p, true);
    core_alert_owners(m, org_id, org, &alert);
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
    due_us = due_us > m->at.clock_us ? due_us : m->at.clock_us;
    core_payment_schedule(m, &y, due_us);
    core_topup_expect(m, y.p, due_us);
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
    const bool has_goals = core_machine_level(m) >= PROTO_LEVEL_TOPUP;
    if (has_goals)
        follow_holds(m, org_id, org);
    const bool low = balance_of(org) < org->topup_below || org->topup_goal != 0;
    if (low && org->topup_payment == 0)
        make(m, org_id, org);
    else if (!low && org->topup_payment != 0)
        give_up(m, org_id, org);
    if (has_goals && org->topup_payment != 0)
        watch(m, org_id, org);
}

bool core_topup_still_wants(struct core_machine *m, const struct core_paying *y)
{
    y->org->topup_goal = 0;
    core_touch(m, y->org);
    core_topup_look(m, &y->org_id, y->org);
    return y->p->state == PROTO_PAYMENT_open;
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
    b->guard_spent = b->guard_held = org->topup_goal = 0;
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
    core_topup_funded(m, y->org);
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

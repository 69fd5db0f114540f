/* SPDX-License-Identifier: Apache-2.0
 * The shadow's auto-topup (ledger/core/billing/topup.h).
 */
#include "shadow.h"
#include "shadow_children.h"

struct shadow_payment *shadow_topup_open(struct shadow *s, unsigned org)
{
    for (unsigned i = s->org[org].billing.payments ? s->till.payments : 0; i-- > 0;) {
        struct shadow_payment *p = &s->till.payment[i];
        if (p->org == org && p->automatic)
            return p->state == PROTO_PAYMENT_open ? p : NULL;
    }
    return NULL;
}

static void give_up(struct shadow *s, struct shadow_payment *p)
{
    if (!p || p->given_up)
        return;
    shadow_seen.given_up_during_try += p->trying;
    p->given_up = p->unchecked = true;
    if (p->intent.s[0]) {
        shadow_payment_hurry(s, p);
        return;
    }
    p->trying = false;
    p->due_us = 0;
    shadow_payment_end(s, p, PROTO_PAYMENT_cancelled);
}

void shadow_topup_turn(struct shadow *s, unsigned org, unsigned state)
{
    s->org[org].billing.topup = state;
    s->org[org].billing.goal = 0;
    memset(&s->org[org].billing.guard, 0, sizeof s->org[org].billing.guard);
    give_up(s, shadow_topup_open(s, org));
}

/* ---- the goal and the guard, from feature level 9 on ---- */
static int64_t usable(const struct shadow_org *o)
{
    return o->account[CORE_AVAILABLE] + o->account[CORE_PROMO];
}

static int64_t balance(const struct shadow_org *o)
{
    return usable(o) + o->account[CORE_HELD];
}

static int64_t spent(const struct shadow_org *o)
{
    return shadow_capped((__int128)o->account[CORE_USAGE] + o->account[CORE_FEES]);
}

static int64_t running(const struct shadow *s, unsigned org)
{
    return s->org[org].account[CORE_HELD] - shadow_unconfirmed(s, org) - s->org[org].optional;
}

static int64_t most(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

static bool is_wanted(const struct shadow_org *o)
{
    return balance(o) < o->billing.threshold || o->billing.goal;
}

static void set_goal(struct shadow *s, unsigned org, int64_t goal, bool asked)
{
    struct shadow_billing *b = &s->org[org].billing;
    b->goal = goal;
    b->asked = asked;
    b->guard.asked = false;
    if (spent(&s->org[org]) >= b->guard.spent)
        b->guard.spent = b->guard.held = 0;
    b->guard.held = most(b->guard.held, running(s, org));
    b->guard.index = s->index;
}

static void look_at_holds(struct shadow *s, unsigned org)
{
    struct shadow_org *o = &s->org[org];
    struct shadow_billing *b = &o->billing;
    const int64_t held = o->account[CORE_HELD] - o->optional;
    shadow_seen.goal_outlasts_holds += b->goal && !b->asked && usable(o) >= b->threshold;
    const int64_t kept = shadow_free_in_org(s, org);
    if (usable(o) + o->optional - kept >= b->threshold || (held == 0 && kept == 0) || b->goal)
        return;
    shadow_seen.guard_stops_holds += spent(o) < b->guard.spent;
    shadow_seen.goal_of_holds += spent(o) >= b->guard.spent;
    if (spent(o) >= b->guard.spent)
        set_goal(s, org, b->threshold, false);
}

void shadow_topup_funded(struct shadow_org *o)
{
    if (!o->billing.goal || usable(o) + o->optional < o->billing.goal)
        return;
    shadow_seen.goal_reached++;
    o->billing.goal = 0;
}

void shadow_topup_lacks(struct shadow *s, unsigned org, int64_t needed)
{
    const struct shadow_org *o = &s->org[org];
    if (shadow_level(s) < 9 || o->billing.topup != PROTO_TOPUP_on)
        return;
    shadow_seen.call_too_large_for_topup += needed - usable(o) > o->billing.amount;
    if (needed - usable(o) <= o->billing.amount - o->debt)
        s->needed = most(s->needed, needed);
}

static bool guard_stops(const struct shadow *s, unsigned org)
{
    const struct shadow_org *o = &s->org[org];
    const struct shadow_billing *b = &o->billing;
    if (!b->guard.spent || !b->guard.asked)
        return false;
    const int64_t left = b->guard.spent - spent(o), held = running(s, org) - b->guard.held;
    shadow_seen.guard_passed_by_spend += left <= 0;
    shadow_seen.guard_passed_by_holds += left > 0 && held >= left;
    shadow_seen.guard_stops_refusal += left > 0 && held < left;
    return left > 0 && held < left;
}

bool shadow_topup_refused(struct shadow *s, unsigned org)
{
    if (!s->needed || s->needed <= s->org[org].billing.goal || guard_stops(s, org))
        return false;
    shadow_seen.goal_of_refusal++;
    s->first_changes |= s->ordinal == 0;
    set_goal(s, org, s->needed, true);
    return true;
}

void shadow_topup_guard(struct shadow *s, const struct shadow_payment *p)
{
    struct shadow_org *o = &s->org[p->org];
    struct shadow_billing *b = &o->billing;
    if (!p->automatic)
        return;
    if (b->goal && balance(o) >= b->threshold) {
        const int64_t unused = p->amount / 2 - o->debt, now_running = running(s, p->org);
        shadow_seen.topup_pays_debt += o->debt > 0;
        b->guard.spent = unused > 0 ? shadow_capped((__int128)spent(o) + unused) : 0;
        b->guard.held =
            shadow_least(most(b->guard.held, now_running), now_running + o->optional + usable(o));
        b->guard.asked = b->asked;
        b->guard.index = s->index;
    } else {
        memset(&b->guard, 0, sizeof b->guard);
    }
    b->goal = 0;
}

void shadow_topup_unconfirmed(struct shadow_org *o, const struct shadow_hold *h)
{
    if (h->index > o->billing.guard.index)
        return;
    shadow_seen.guarded_hold_unconfirmed += o->billing.guard.held > 0;
    o->billing.guard.held -= shadow_least(shadow_amount(h) - h->optional, o->billing.guard.held);
}

bool shadow_topup_still_wanted(struct shadow *s, struct shadow_payment *p)
{
    struct shadow_org *o = &s->org[p->org];
    o->billing.goal = 0;
    look_at_holds(s, p->org);
    if (is_wanted(o))
        return true;
    shadow_seen.capped_payment_dropped++;
    s->first_changes |= s->ordinal == 0;
    give_up(s, p);
    return false;
}

/* ---- stuck payments, from feature level 9 on ---- */
bool shadow_topup_is_stuck(const struct shadow *s, const struct shadow_payment *p)
{
    return p && p->state == PROTO_PAYMENT_open && p->stuck_us && p->stuck_us <= s->clock_us;
}

static void look_at_time(struct shadow *s, struct shadow_payment *p)
{
    if (!p)
        return;
    shadow_seen.stuck_of_older_level += !p->stuck_us;
    if (!p->stuck_us)
        p->stuck_us = most(s->clock_us, p->trying ? 0 : p->due_us) + 10 * MINUTE;
    if (p->stuck || !shadow_topup_is_stuck(s, p))
        return;
    shadow_seen.topup_stuck++;
    p->stuck = p->unchecked = true;
    shadow_alert_owners(s, &(struct shadow_alert){.org = p->org,
                                                  .kind = PROTO_ALERT_topup_stuck,
                                                  .subject = p->number,
                                                  .spent = p->amount});
}

/* ---- payments ---- */
static void make(struct shadow *s, unsigned org)
{
    const struct shadow_billing *b = &s->org[org].billing;
    struct shadow_payment *p = shadow_payment_new(s, org, b->amount, b->topup_by);
    p->automatic = true;
    p->capped = s->clock_us < b->month_until_us && (__int128)b->topped_up + b->amount > b->cap;
    p->due_us = p->capped ? b->month_until_us : s->clock_us;
    if (p->due_us < b->topup_ended_us + MINUTE)
        p->due_us = b->topup_ended_us + MINUTE;
    p->stuck_us = shadow_level(s) >= 9 ? p->due_us + 10 * MINUTE : 0;
    shadow_seen.cap_reached += p->capped;
    if (p->capped)
        shadow_alert_owners(s,
                            &(struct shadow_alert){.org = org,
                                                   .kind = PROTO_ALERT_topup_capped,
                                                   .subject = p->number,
                                                   .spent = b->topped_up,
                                                   .limit = b->cap,
                                                   .reset_us = b->month_until_us - s->behind_us});
}

void shadow_topup_look(struct shadow *s, unsigned org)
{
    const struct shadow_org *o = &s->org[org];
    const bool by_holds = shadow_level(s) >= 9;
    if (o->billing.topup != PROTO_TOPUP_on || (by_holds && org != s->about))
        return;
    if (by_holds)
        look_at_holds(s, org);
    struct shadow_payment *open = shadow_topup_open(s, org);
    if (!is_wanted(o))
        give_up(s, open);
    else if (!open)
        make(s, org);
    if (by_holds)
        look_at_time(s, shadow_topup_open(s, org));
}

void shadow_topup_paid(struct shadow *s, const struct shadow_payment *p)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    struct shadow_payment *open = shadow_topup_open(s, p->org);
    shadow_topup_funded(&s->org[p->org]);
    if (p->automatic) {
        int64_t start_us, end_us;
        shadow_window(&s->org[p->org], PROTO_WINDOW_monthly, shadow_now(s), &start_us, &end_us);
        if (s->clock_us >= b->month_until_us) {
            b->month_until_us = shadow_on_clock(s, end_us);
            b->topped_up = 0;
        }
        b->topped_up += p->amount;
    } else if (b->topup == PROTO_TOPUP_failed) {
        shadow_seen.failure_ended_by_payment++;
        b->topup = PROTO_TOPUP_on;
    } else if (open && open->rest_us > s->clock_us) {
        shadow_seen.pause_ended_by_payment++;
        open->rest_us = 0;
        shadow_payment_hurry(s, open);
    }
}

unsigned shadow_topup_set(struct shadow *s, unsigned org, uint32_t member,
                          const struct proto_topup_set *v)
{
    struct shadow_org *o = &s->org[org];
    if (o->deleted)
        return PROTO_ORG_DELETED;
    if (o->credit_line)
        return PROTO_TOPUP_OR_CREDIT;
    if (!o->billing.card)
        return PROTO_NO_CARD;
    o->billing.threshold = v->threshold;
    o->billing.amount = v->amount;
    o->billing.cap = v->cap;
    o->billing.topup_by = member;
    shadow_topup_turn(s, org, PROTO_TOPUP_on);
    return PROTO_OK;
}

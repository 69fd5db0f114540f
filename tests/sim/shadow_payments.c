/* SPDX-License-Identifier: Apache-2.0
 * The shadow's payments: starts, tries, wakes and reports (ledger/core/billing/payment.h).
 */
#include "shadow.h"

#include <stdio.h>
#include <stdlib.h>

#define CENT INT64_C(10000000)

struct shadow_cases shadow_seen;

/* ---- the records ---- */
struct shadow_payment *shadow_payment_new(struct shadow *s, unsigned org, int64_t amount,
                                          uint32_t member)
{
    if (s->till.payments == SHADOW_PAYMENTS)
        abort();
    struct shadow_payment *p = &s->till.payment[s->till.payments++];
    *p = (struct shadow_payment){.org = org,
                                 .state = PROTO_PAYMENT_open,
                                 .number = ++s->org[org].billing.payments,
                                 .member = member,
                                 .amount = amount,
                                 .created_us = shadow_now(s),
                                 .unchecked = true};
    return p;
}

struct shadow_payment *shadow_payment_get(struct shadow *s, unsigned org, uint32_t number)
{
    for (unsigned i = s->till.payments; i-- > 0;)
        if (s->till.payment[i].org == org && s->till.payment[i].number == number)
            return &s->till.payment[i];
    return NULL;
}

static struct shadow_payment *with_id(struct shadow *s, struct proto_str id)
{
    for (unsigned i = id.n ? s->till.payments : 0; i-- > 0;) {
        struct shadow_payment *p = &s->till.payment[i];
        if (shadow_name_is(&p->session, id) || shadow_name_is(&p->intent, id))
            return p;
    }
    return NULL;
}

void shadow_payment_end(struct shadow *s, struct shadow_payment *p, unsigned state)
{
    if (p->automatic && p->state == PROTO_PAYMENT_open && p->turn > 0)
        s->org[p->org].billing.topup_ended_us = s->clock_us;
    p->state = state;
    p->stuck = false;
    p->ended_us = shadow_now(s);
}

void shadow_payment_hurry(const struct shadow *s, struct shadow_payment *p)
{
    p->unchecked = true;
    if (p->trying)
        p->woken = true;
    else
        p->due_us = p->due_us ? shadow_least(p->due_us, s->clock_us) : s->clock_us;
}

/* ---- start, try, wake ---- */
static void begin_try(const struct shadow *s, struct shadow_payment *p)
{
    shadow_seen.try_taken_over += p->trying;
    p->turn++;
    p->trying = p->unchecked = true;
    p->woken = false;
    p->due_us = s->clock_us + MINUTE;
}

static void start(struct shadow *s, unsigned org, uint32_t member,
                  const struct proto_payment_start *v, struct proto_result *r)
{
    struct shadow_billing *b = &s->org[org].billing;
    const uint32_t number = shadow_plan_named(s, v->plan);
    const struct shadow_plan *plan = &s->till.plan[number];
    const int64_t today = b->started_day == s->clock_us / DAY ? b->started : 0;
    shadow_code(r, !proto_uuid_eq(&v->cluster, &s->outbox_cluster) ? PROTO_PAYMENTS_STOPPED
                   : s->org[org].deleted                           ? PROTO_ORG_DELETED
                   : v->plan.n && !plan->prepayment                ? PROTO_PLAN_UNKNOWN
                   : v->amount < plan->prepayment                  ? PROTO_BELOW_PREPAYMENT
                   : today >= 10                                   ? PROTO_QUOTA_EXCEEDED
                                                                   : PROTO_OK);
    if (r->code != PROTO_OK)
        return;
    b->started = today + 1;
    b->started_day = s->clock_us / DAY;
    struct shadow_payment *p = shadow_payment_new(s, org, v->amount, member);
    p->save_card = v->save_card;
    p->plan = number;
    begin_try(s, p);
    shadow_created(r, p->number);
}

static void try_it(struct shadow *s, unsigned org, const struct proto_payment_try *v,
                   struct proto_result *r)
{
    struct shadow_payment *p = shadow_payment_get(s, org, v->payment);
    if (!proto_uuid_eq(&v->cluster, &s->outbox_cluster)) {
        shadow_code(r, PROTO_PAYMENTS_STOPPED);
    } else if (!p || !p->due_us || p->due_us > s->clock_us) {
        shadow_code(r, p ? PROTO_PAYMENT_TAKEN : PROTO_NOT_FOUND);
    } else if (shadow_level(s) >= 9 && p->capped && !p->turn && !shadow_topup_still_wanted(s, p)) {
        shadow_code(r, PROTO_PAYMENT_TAKEN);
    } else {
        begin_try(s, p);
        shadow_created(r, p->turn);
    }
}

static unsigned wake(struct shadow *s, const struct proto_payment_wake *v)
{
    struct shadow_payment *p = with_id(s, v->id);
    struct shadow_name event = {{0}};
    if (!p)
        return PROTO_NOT_FOUND;
    if (v->event.n)
        (void)snprintf(event.s, sizeof event.s, "event %.40s", shadow_name_of(v->event).s);
    if (shadow_reference_used(s, p->org, proto_str_of(event.s)))
        return PROTO_REFERENCE_USED;
    shadow_reference_use(s, p->org, proto_str_of(event.s));
    if (shadow_level(s) >= 9 && (v->checked || v->event.n)) {
        const bool refund =
            strstr(event.s, "event succeeded:") || strstr(event.s, "event pending:");
        p->only_refunds = shadow_level(s) >= 10 && refund && (p->only_refunds || !p->checked);
        p->checked = v->checked && (p->checked || !p->due_us);
    }
    if (shadow_level(s) >= 9 && !v->checked && v->event.n)
        s->till.webhook_us = shadow_now(s);
    shadow_seen.wake_during_try += p->trying;
    shadow_payment_hurry(s, p);
    return PROTO_OK;
}

static unsigned abandon(struct shadow *s, struct shadow_payment *p)
{
    if (!p || p->state != PROTO_PAYMENT_open)
        return PROTO_NOT_FOUND;
    if (p->trying && p->due_us > s->clock_us)
        return PROTO_PAYMENT_TAKEN;
    p->given_up = p->unchecked = true;
    p->trying = p->woken = false;
    p->due_us = 0;
    shadow_payment_end(s, p, PROTO_PAYMENT_cancelled);
    return PROTO_OK;
}

/* ---- it has not worked ---- */
static void tell(struct shadow *s, const struct shadow_payment *p, unsigned kind, int64_t amount,
                 int64_t retry_us)
{
    shadow_alert_owners(s, &(struct shadow_alert){.org = p->org,
                                                  .kind = kind,
                                                  .subject = p->number,
                                                  .spent = amount,
                                                  .limit = p->amount,
                                                  .reset_us = retry_us});
}

static void fail(struct shadow *s, struct shadow_payment *p)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    if (p->automatic && !p->given_up) {
        p->given_up = true;
        shadow_topup_turn(s, p->org, PROTO_TOPUP_failed);
        b->failed_payment = p->number;
    }
    p->given_up = p->failing = true;
    tell(s, p, PROTO_ALERT_payment_failed, p->amount, 0);
}

/* Each of these returns when the payment is due; 0: never. */
static int64_t waiting(const struct shadow *s, const struct shadow_payment *p)
{
    return p->given_up || p->rest_us < s->clock_us + MINUTE ? s->clock_us + MINUTE : p->rest_us;
}

static int64_t declined(struct shadow *s, struct shadow_payment *p,
                        const struct proto_payment_report *v)
{
    const bool counted = v->charge.n && shadow_name_is(&p->charge, v->charge);
    if (p->state != PROTO_PAYMENT_open)
        return 0;
    shadow_seen.decline_repeated += counted;
    if (counted || p->given_up)
        return waiting(s, p);
    p->charge = shadow_name_of(v->charge);
    p->note = shadow_name_of(v->note);
    p->declines++;
    shadow_seen.fourth_decline += p->declines == 4;
    if (p->declines == 4 || v->found == PROTO_FOUND_rejected) {
        p->rest_us = 0;
        fail(s, p);
        return s->clock_us;
    }
    const int64_t pause_us = p->declines == 1 ? HOUR : p->declines == 2 ? 6 * HOUR : DAY;
    if (p->declines == 1)
        tell(s, p, PROTO_ALERT_payment_failed, p->amount, shadow_now(s) + pause_us);
    shadow_seen.stuck_ended_by_decline += p->stuck;
    p->stuck = false;
    p->stuck_us = shadow_level(s) >= 9 ? s->clock_us + pause_us + 10 * MINUTE : 0;
    return p->rest_us = s->clock_us + pause_us;
}

static void cancelled(struct shadow *s, struct shadow_payment *p, struct proto_str note)
{
    if (p->state != PROTO_PAYMENT_open)
        return;
    if (!p->note.s[0])
        p->note = shadow_name_of(note);
    if (p->automatic && !p->given_up)
        fail(s, p);
    shadow_payment_end(s, p, p->failing ? PROTO_PAYMENT_failed : PROTO_PAYMENT_cancelled);
}

/* ---- it is paid ---- */
static void credit(struct shadow *s, struct shadow_payment *p)
{
    struct shadow_org *o = &s->org[p->org];
    const struct proto_str intent = proto_str_of(p->intent.s);
    shadow_seen.paid_by_hand += !p->automatic;
    shadow_seen.paid_automatically += p->automatic;
    shadow_seen.paid_although_given_up += p->given_up && p->state == PROTO_PAYMENT_open;
    shadow_seen.paid_after_its_end += p->state != PROTO_PAYMENT_open;
    shadow_seen.paid_after_the_cap += p->capped;
    shadow_seen.paid_in_deleted_org += o->deleted;
    shadow_topup_guard(s, p);
    if (shadow_reference_used(s, p->org, intent)) {
        shadow_seen.paid_after_deposit++;
    } else {
        shadow_seen.payment_repays_line += o->drawn > 0;
        shadow_reference_use(s, p->org, intent);
        shadow_deposit(o, p->amount);
    }
    p->note = (struct shadow_name){{0}};
    p->rest_us = 0;
    shadow_payment_end(s, p, PROTO_PAYMENT_paid);
    shadow_topup_paid(s, p);
    shadow_plan_pay(s, p);
}

/* Returns how much of the org's payments the operator took by `refund` or `chargeback`. */
static int64_t taken_by_hand(const struct shadow *s, unsigned org)
{
    int64_t staying = 0;
    for (const struct shadow_payment *p = s->till.payment; p < s->till.payment + s->till.payments;
         p++)
        if (p->org == org && p->state == PROTO_PAYMENT_paid)
            staying += p->amount - p->taken_back;
    return staying > s->org[org].deposits ? staying - s->org[org].deposits : 0;
}

/* Returns the part of the rise that was entered by hand. A doubt stands in the note and in *r. */
static int64_t match_by_hand(struct shadow *s, struct shadow_payment *p, int64_t rise,
                             int64_t refunded, struct proto_result *r)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    const int64_t lacking = taken_by_hand(s, p->org);
    if (shadow_level(s) < 10)
        return p->checked && rise <= lacking ? rise : 0;
    if (!lacking && !b->refunds && !b->chargebacks)
        return 0;
    if (lacking > (__int128)b->refunds + b->chargebacks) { /* entries from below level 10 */
        if (b->stated_refunds > b->refunds)
            b->refunds = shadow_least(b->stated_refunds, lacking - b->chargebacks);
        b->chargebacks = lacking - b->refunds;
    }
    int64_t refund = refunded > p->taken_back ? shadow_least(refunded - p->taken_back, rise) : 0;
    if (!refunded && p->checked && p->only_refunds)
        refund = rise;
    const int64_t dispute = shadow_least(shadow_least(rise - refund, b->chargebacks), lacking);
    if (!p->checked || refund > b->refunds || refund + dispute > lacking)
        refund = 0;
    b->refunds -= refund;
    b->chargebacks -= dispute;
    shadow_seen.taken_beside_entry_by_hand += refund + dispute == 0;
    shadow_created(r, refund + dispute > 0 ? PROTO_DOUBT_NOT_TAKEN : PROTO_DOUBT_TAKEN);
    p->note = shadow_name_of(proto_str_of(proto_doubt_text(r->body.created.number)));
    return refund + dispute;
}

static void take_back(struct shadow *s, struct shadow_payment *p, int64_t rise, int64_t by_hand)
{
    struct shadow_org *o = &s->org[p->org];
    const int64_t amount = shadow_least(rise - by_hand, o->deposits);
    const int64_t drawn = o->drawn, before = p->taken_back, written_off = p->written_off;
    shadow_seen.taken_by_hand_before += by_hand > 0;
    shadow_seen.taken_back_after_refund += by_hand + amount < rise;
    p->taken_back += by_hand + amount;
    shadow_take_back(s, o, p, amount);
    shadow_seen.taken_back_written_off += p->written_off > written_off;
    shadow_seen.taken_back_owed_again += o->drawn > drawn;
    shadow_seen.taken_back_halts += o->billing.topup == PROTO_TOPUP_on;
    if (o->billing.topup)
        shadow_topup_turn(s, p->org, PROTO_TOPUP_halted);
    if (shadow_level(s) >= 9)
        shadow_plan_follow(s, p, before);
    else if (p->plan_serial == o->billing.plan_serial)
        shadow_plan_end(s, p->org);
    tell(s, p, PROTO_ALERT_taken_back, rise, 0);
}

static void give_again(struct shadow *s, struct shadow_payment *p, int64_t amount)
{
    struct shadow_org *o = &s->org[p->org];
    int64_t undone = shadow_least(amount, p->written_off);
    if (shadow_level(s) >= 9) {
        undone = shadow_debt_returned(o, p, amount);
    } else {
        p->written_off -= undone;
        shadow_move(o, CORE_FUNDING, CORE_WRITEOFF, undone);
    }
    shadow_seen.write_off_undone += undone > 0;
    shadow_seen.returned_repays_line += amount > undone && o->drawn > 0;
    p->taken_back -= amount;
    o->deposits += undone;
    shadow_deposit(o, amount - undone);
    shadow_plan_follow(s, p, p->taken_back + amount);
}

static unsigned paid(struct shadow *s, struct shadow_payment *p,
                     const struct proto_payment_report *v, struct proto_result *r)
{
    if (v->amount != p->amount || !proto_str_eq(v->currency, proto_str_of("usd"))) {
        if (p->state == PROTO_PAYMENT_open) {
            shadow_seen.paid_another_amount++;
            strcpy(p->note.s, "Stripe has taken another amount or currency. Nothing is credited.");
            fail(s, p);
            shadow_payment_end(s, p, PROTO_PAYMENT_failed);
        }
        return PROTO_PAYMENT_DIFFERS;
    }
    s->org[p->org].billing.card |= p->save_card && v->card_saved;
    if (v->receipt_url.n)
        p->receipt = shadow_name_of(v->receipt_url);
    if (p->state != PROTO_PAYMENT_paid)
        credit(s, p);
    const int64_t rise = shadow_least(v->taken_back, p->amount) - p->taken_back;
    if (rise > 0)
        take_back(s, p, rise, match_by_hand(s, p, rise, v->refunded, r));
    else if (rise < 0)
        give_again(s, p, -rise);
    p->checked &= p->woken;
    return PROTO_OK;
}

/* ---- reports ---- */
static bool has_room(const struct shadow_org *o, __int128 amount)
{
    const int64_t *a = o->account;
    return amount + a[CORE_AVAILABLE] + a[CORE_PROMO] + a[CORE_HELD] <= INT64_MAX &&
           a[CORE_FUNDING] - amount >= INT64_MIN && a[CORE_WRITEOFF] - amount >= INT64_MIN &&
           o->deposits + amount <= INT64_MAX;
}

static unsigned report_refused(struct shadow *s, const struct shadow_payment *p,
                               const struct proto_payment_report *v)
{
    const struct shadow_payment *session = with_id(s, v->session), *intent = with_id(s, v->intent);
    shadow_seen.report_of_older_try += p->trying && v->turn < p->turn;
    if (!p->trying || v->turn != p->turn)
        return PROTO_PAYMENT_TAKEN;
    if ((session && session != p) || (intent && intent != p))
        return PROTO_PAYMENT_DIFFERS;
    if (v->found == PROTO_FOUND_declined || v->found == PROTO_FOUND_rejected)
        return p->automatic ? PROTO_OK : PROTO_MALFORMED;
    if (v->found != PROTO_FOUND_paid)
        return PROTO_OK;
    if (p->intent.s[0] && !shadow_name_is(&p->intent, v->intent))
        return PROTO_PAYMENT_DIFFERS;
    return has_room(&s->org[p->org], p->amount) ? PROTO_OK : PROTO_AMOUNT_OVERFLOW;
}

static void keep_first(struct shadow_name *id, struct proto_str given)
{
    if (!id->s[0])
        *id = shadow_name_of(given);
}

/* From feature level 9 on, a manual payment counts as a start only while it may have a session. */
static void recount(struct shadow *s, struct shadow_payment *p, bool try_ends)
{
    struct shadow_billing *b = &s->org[p->org].billing;
    const bool uncounted = (p->uncounted || try_ends) && !p->session.s[0] && !p->intent.s[0];
    if (shadow_level(s) < 9 || p->automatic || uncounted == p->uncounted)
        return;
    shadow_seen.start_uncounted += uncounted;
    shadow_seen.start_counted_again += !uncounted;
    p->uncounted = uncounted;
    if (shadow_on_clock(s, p->created_us) / DAY == b->started_day)
        b->started += uncounted ? -(b->started > 0) : 1;
}

static unsigned report(struct shadow *s, unsigned org, const struct proto_payment_report *v,
                       struct proto_result *r)
{
    struct shadow_payment *p = shadow_payment_get(s, org, v->payment);
    unsigned code = p ? report_refused(s, p, v) : PROTO_NOT_FOUND;
    int64_t due_us = 0;
    if (code != PROTO_OK)
        return code;
    s->first_changes |= s->ordinal == 0;
    p->unchecked = true;
    if (v->customer.n && !shadow_name_is(&s->org[org].billing.customer, v->customer)) {
        s->org[org].billing.customer = shadow_name_of(v->customer);
        s->org[org].billing.card = false;
    }
    keep_first(&p->session, v->session);
    keep_first(&p->intent, v->intent);
    recount(s, p, v->found != PROTO_FOUND_noted);
    if (v->found == PROTO_FOUND_noted)
        return PROTO_OK;
    if (v->found == PROTO_FOUND_paid)
        code = paid(s, p, v, r);
    else if (v->found == PROTO_FOUND_cancelled)
        cancelled(s, p, v->note);
    else
        due_us = v->found == PROTO_FOUND_waiting ? waiting(s, p) : declined(s, p, v);
    p->due_us = p->woken ? s->clock_us : due_us;
    p->trying = p->woken = false;
    return code;
}

/* ---- any command ---- */
static bool payable(int64_t amount)
{
    return amount % CENT == 0 && amount / CENT >= 500 && amount / CENT <= 99999999;
}

static unsigned plan_values(const struct proto_plan_put *v)
{
    if ((v->prepayment && !payable(v->prepayment)) || v->sign_up_credit < 0)
        return PROTO_AMOUNT_INVALID;
    return v->days > 3660 || !v->days != !v->prepayment || (v->is_default && v->days) ||
                   (v->sign_up_credit && !v->is_default)
               ? PROTO_MALFORMED
               : PROTO_OK;
}

/* The values that these streams get wrong on purpose. */
unsigned shadow_billing_values(const struct proto_command *c)
{
    const struct proto_payment_report *v = &c->body.payment_report;
    const struct proto_topup_set *t = &c->body.topup_set;
    switch (c->head.kind) {
    case PROTO_CMD_payment_start:
        return payable(c->body.payment_start.amount) ? PROTO_OK : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_payment_report:
        if (v->amount < 0 || v->taken_back < 0)
            return PROTO_AMOUNT_INVALID;
        return v->found == PROTO_FOUND_paid && !v->intent.n ? PROTO_MALFORMED : PROTO_OK;
    case PROTO_CMD_topup_set:
        return t->threshold > 0 && payable(t->amount) && t->amount <= t->cap ? PROTO_OK
                                                                             : PROTO_AMOUNT_INVALID;
    case PROTO_CMD_plan_put:
        return plan_values(&c->body.plan_put);
    case PROTO_CMD_plan_assign:
        return c->body.plan_assign.days > 3660 ? PROTO_MALFORMED : PROTO_OK;
    default:
        return PROTO_OK;
    }
}

void shadow_billing(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_command *c, struct proto_result *r)
{
    if (org < SHADOW_ORGS)
        s->org[org].billing.unchecked = true;
    switch (c->head.kind) {
    case PROTO_CMD_payment_start:
        start(s, org, by->user, &c->body.payment_start, r);
        break;
    case PROTO_CMD_payment_try:
        try_it(s, org, &c->body.payment_try, r);
        break;
    case PROTO_CMD_payment_report:
        shadow_code(r, PROTO_OK);
        r->code = (uint16_t)report(s, org, &c->body.payment_report, r);
        break;
    case PROTO_CMD_payment_wake:
        shadow_code(r, wake(s, &c->body.payment_wake));
        break;
    case PROTO_CMD_payment_abandon:
        shadow_code(r, abandon(s, shadow_payment_get(s, org, c->body.payment_abandon.payment)));
        break;
    case PROTO_CMD_topup_set:
        shadow_code(r, shadow_topup_set(s, org, by->user, &c->body.topup_set));
        break;
    case PROTO_CMD_topup_off:
        shadow_topup_turn(s, org, 0);
        shadow_code(r, PROTO_OK);
        break;
    default:
        shadow_plans(s, org, by, c, r);
    }
}

/* SPDX-License-Identifier: Apache-2.0
 * Bugs in the rules of feature levels 6 and 9 that core-shadow must find. They are switched on as
 * in mutants.c.
 */
#include "tests/sim/shadow_world.h"

#include "tests/sim/campaign.h"
#include "tests/sim/wrap.h"

#include "ledger/core/account.h"
#include "ledger/core/alert.h"
#include "ledger/core/billing/billing.h"
#include "ledger/core/billing/debt.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/billing/plan.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/dedup.h"
#include "ledger/core/deposit.h"
#include "ledger/core/head.h"
#include "ledger/core/month.h"
#include "ledger/core/outbox.h"
#include "ledger/core/people/user.h"
#include "proto/rules/forecast.h"

#define BUGS(X)                                                                                    \
    X(intent_credited_twice, "a payment is credited although a deposit has used its intent")       \
    X(event_counts_twice, "an event that came before wakes its payment again")                     \
    X(foreign_intent, "two payments can have one intent")                                          \
    X(last_id_kept, "a later session or intent replaces the first one")                            \
    X(older_try_reports, "any try can report")                                                     \
    X(tried_early, "a payment can be tried before it is due")                                      \
    X(wake_lost, "a wake during a try causes no other try")                                        \
    X(no_pause, "a declined card is tried again after a minute")                                   \
    X(restart_forgets_due, "a restart does not read the due payments")                             \
    X(two_topups, "an automatic payment is made while another one is open")                        \
    X(topup_kept, "an automatic payment goes on although the balance has recovered")               \
    X(held_is_spent, "held money does not count against the threshold")                            \
    X(cap_ignored, "automatic payments do not count for the cap")                                  \
    X(no_spacing, "the next automatic payment is due at once")                                     \
    X(failure_ignored, "auto-topup goes on after a payment has failed")                            \
    X(dispute_ignored, "auto-topup goes on after money was taken back")                            \
    X(deleted_org_pays, "auto-topup goes on in a deleted org")                                     \
    X(dispute_cancels_debt, "money that is taken back does not restore what it had repaid")        \
    X(write_off_kept, "a dispute that is won refills the balance, and keeps the write-off")        \
    X(cap_untold, "nobody hears that the cap is reached")                                          \
    X(owner_not_mailed, "owners get no mail")                                                      \
    X(present_fee, "a call pays the present fee")                                                  \
    X(fee_by_entry, "a reserve pays a fee that a later command of its entry sets")                 \
    X(plan_never_ends, "a plan outlasts its last day and the refund of its payment")               \
    X(plan_not_prolonged, "only a payment that names a plan adds days")                            \
    X(no_default_plan, "a new org does not take the default plan")                                 \
    X(credit_again, "a second sign-up gets the credit again")                                      \
    X(rebate_is_cash, "a rebate goes to `available`")                                              \
    X(month_never_ends, "all transfers count for an org's first month")                            \
    X(reversal_uncounted, "a statement lacks disputes that were won")                              \
    X(ending_left_out, "a head lacks the holds that the ledger has ended")                         \
    X(held_written_off, "money that is taken back is written off although calls hold it")          \
    X(promo_covers_debt, "promotional credit in holds counts as cover for a debt")                 \
    X(spent_debt_kept, "a debt stays although the calls have spent the money")                     \
    X(correction_spent_again, "a corrected charge refills the balance, and keeps the write-off")   \
    X(plan_days_lost, "a dispute that is won gives no days of the plan back")                      \
    X(refusal_ignored, "a refused call starts no top-up")                                          \
    X(goal_follows_holds, "a top-up is given up when the holds that started it return")            \
    X(no_guard, "holds and refusals start one top-up after another")                               \
    X(stuck_in_pause, "a payment is stuck while it waits after a decline")                         \
    X(forecast_too_slow, "a forecast counts an hour too many")
#define X(name, text) BUG_##name,
static enum { BUG_NONE, BUGS(X) } bug;
#undef X

static void choose(unsigned i)
{
    bug = i + 1;
}

unsigned billing_mutants_survive(const struct campaign *c, unsigned seeds)
{
#define X(name, text) {#name, text, seeds},
    const struct campaign_mutant mutants[] = {BUGS(X)};
#undef X
    return campaign_mutants(c, mutants, sizeof mutants / sizeof *mutants, choose);
}

/* ---- payments ---- */

WRAP(bool, core_reference_used, struct core_machine *m, const struct core_command *x,
     struct proto_str ref)
{
    const bool report = x->c && x->c->head.kind == PROTO_CMD_payment_report;
    return !(bug == BUG_intent_credited_twice && report) &&
           !(bug == BUG_event_counts_twice && !x->c) && __real_core_reference_used(m, x, ref);
}

/* The command that the machine applies; NULL: none, or it cannot be decoded. */
static const struct proto_command *running(const struct core_machine *m)
{
    static struct proto_command c;
    const struct sent *s = &w.now[m->ordinal];
    return m->at.index > w.shadow.index && m->ordinal < w.n &&
                   proto_command_get(s->bytes, s->n, &c, NULL)
               ? &c
               : NULL;
}

static bool runs(const struct core_machine *m, unsigned kind)
{
    const struct proto_command *c = running(m);
    return c && c->head.kind == kind;
}

WRAP(struct core_paying, core_payment_find, struct core_machine *m, struct proto_str id)
{
    return bug == BUG_foreign_intent && runs(m, PROTO_CMD_payment_report)
               ? (struct core_paying){0}
               : __real_core_payment_find(m, id);
}

WRAP(void, core_payment_note_id, struct core_machine *m, const struct core_paying *y,
     struct core_text *field, struct proto_str id)
{
    if (bug == BUG_last_id_kept && id.n > 0)
        field->n = 0;
    __real_core_payment_note_id(m, y, field, id);
}

WRAP(struct core_paying, core_payment_get, struct core_machine *m, const struct proto_uuid *org,
     uint32_t number)
{
    const struct core_paying y = __real_core_payment_get(m, org, number);
    if (bug == BUG_older_try_reports && y.p && y.p->trying && runs(m, PROTO_CMD_payment_report) &&
        running(m)->body.payment_report.payment == number)
        y.p->turn = running(m)->body.payment_report.turn;
    return y;
}

WRAP(int64_t, core_payment_due_us, const struct core_machine *m, const struct core_paying *y)
{
    const int64_t due_us = __real_core_payment_due_us(m, y);
    return bug == BUG_tried_early && due_us && runs(m, PROTO_CMD_payment_try) ? 1 : due_us;
}

WRAP(void, core_payment_hurry, struct core_machine *m, const struct core_paying *y)
{
    if (bug != BUG_wake_lost || !y->p->trying)
        __real_core_payment_hurry(m, y);
}

WRAP(void, core_payment_schedule, struct core_machine *m, const struct core_paying *y,
     int64_t due_us)
{
    const bool soon = bug == BUG_no_pause && due_us && due_us == y->p->rest_until_us;
    __real_core_payment_schedule(m, y, soon ? m->at.clock_us + CORE_TRY_US : due_us);
}

WRAP(void, core_payment_end, struct core_machine *m, const struct core_paying *y,
     enum proto_payment_state state)
{
    __real_core_payment_end(m, y, state);
    if (bug == BUG_no_spacing)
        core_billing_change(m, &y->org_id)->topup_ended_us = 0;
}

WRAP(int, core_due_restore, struct core_machine *m, const uint8_t *key, size_t klen,
     const void *value, size_t vlen)
{
    return bug == BUG_restart_forgets_due ? 0 : __real_core_due_restore(m, key, klen, value, vlen);
}

/* ---- auto-topup ---- */

WRAP(void, core_topup_decide, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org)
{
    const int64_t below = org->topup_below;
    if (bug == BUG_two_topups && runs(m, PROTO_CMD_settle))
        org->topup_payment = 0;
    if (bug == BUG_topup_kept && org->topup_payment != 0)
        return;
    if (bug == BUG_goal_follows_holds && !core_billing_get(m, org_id)->goal_asked)
        org->topup_goal = 0;
    if (bug == BUG_held_is_spent)
        org->topup_below = core_add_capped(below, org->account[CORE_HELD]);
    __real_core_topup_decide(m, org_id, org);
    org->topup_below = below;
}

WRAP(void, core_topup_paid, struct core_machine *m, const struct core_paying *y)
{
    __real_core_topup_paid(m, y);
    if (bug == BUG_cap_ignored)
        core_billing_change(m, &y->org_id)->topped_up = 0;
}

WRAP(void, core_topup_set_state, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, enum proto_topup_state state)
{
    if (!(bug == BUG_failure_ignored && state == PROTO_TOPUP_failed) &&
        !(bug == BUG_dispute_ignored && state == PROTO_TOPUP_halted) &&
        !(bug == BUG_deleted_org_pays && state == PROTO_TOPUP_off))
        __real_core_topup_set_state(m, org_id, org, state);
}

WRAP(int64_t, core_deposit_take_back, struct core_machine *m, struct core_command *x,
     int64_t amount)
{
    if (bug == BUG_dispute_cancels_debt)
        x->org->repaid = 0;
    return __real_core_deposit_take_back(m, x, amount);
}

WRAP(void, core_deposit_restore, struct core_machine *m, struct core_command *x, int64_t amount,
     int64_t written_off)
{
    __real_core_deposit_restore(m, x, amount, bug == BUG_write_off_kept ? 0 : written_off);
}

WRAP(void, core_alert_owners, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, const struct core_alert *a)
{
    if (bug != BUG_cap_untold || a->kind != PROTO_ALERT_topup_capped)
        __real_core_alert_owners(m, org_id, org, a);
}

WRAP(void, core_outbox_add_for_owner, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, uint32_t alert, uint32_t user)
{
    if (bug != BUG_owner_not_mailed)
        __real_core_outbox_add_for_owner(m, org_id, org, alert, user);
}

WRAP(void, core_topup_refused, struct core_machine *m, struct core_command *x)
{
    if (bug != BUG_refusal_ignored)
        __real_core_topup_refused(m, x);
}

WRAP(void, core_topup_crediting, struct core_machine *m, const struct core_paying *y)
{
    __real_core_topup_crediting(m, y);
    if (bug == BUG_no_guard)
        core_billing_change(m, &y->org_id)->guard_spent = 0;
}

WRAP(void, core_topup_expect, struct core_machine *m, struct core_payment *p, int64_t due_us)
{
    if (bug != BUG_stuck_in_pause || p->declines == 0)
        __real_core_topup_expect(m, p, due_us);
}

/* ---- debts ---- */

WRAP(void, core_debt_incur, struct core_machine *m, const struct core_command *x, uint32_t payment,
     int64_t missing)
{
    const int64_t held_promo = x->org->held_promo;
    if (bug == BUG_held_written_off)
        x->org->held_promo = x->org->account[CORE_HELD] - x->org->debt;
    if (bug == BUG_promo_covers_debt)
        x->org->held_promo = 0;
    __real_core_debt_incur(m, x, payment, missing);
    x->org->held_promo = held_promo;
}

WRAP(void, core_debt_write_off, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, const struct proto_uuid *ref)
{
    if (bug != BUG_spent_debt_kept)
        __real_core_debt_write_off(m, org_id, org, ref);
}

WRAP(void, core_debt_revive, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, const struct proto_uuid *ref, uint64_t index, int64_t amount)
{
    if (bug != BUG_correction_spent_again)
        __real_core_debt_revive(m, org_id, org, ref, index, amount);
}

/* ---- plans and fees ---- */

WRAP(void, core_plan_give_again, struct core_machine *m, const struct core_command *x,
     struct core_payment *p)
{
    if (bug != BUG_plan_days_lost)
        __real_core_plan_give_again(m, x, p);
}

WRAP(uint32_t, core_fee_earlier, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_org *org, const struct core_hold *h)
{
    if (bug == BUG_present_fee || (bug == BUG_fee_by_entry && h->index == org->fee_index))
        return org->fee_ppm;
    return __real_core_fee_earlier(m, org_id, org, h);
}

WRAP(void, core_plan_lapse, struct core_machine *m, const struct core_command *x)
{
    if (bug != BUG_plan_never_ends)
        __real_core_plan_lapse(m, x);
}

WRAP(void, core_plan_pay, struct core_machine *m, const struct core_command *x,
     struct core_payment *p)
{
    if (bug != BUG_plan_not_prolonged || p->plan != 0)
        __real_core_plan_pay(m, x, p);
}

WRAP(void, core_plan_begin, struct core_machine *m, const struct core_command *x)
{
    if (bug != BUG_no_default_plan)
        __real_core_plan_begin(m, x);
}

WRAP(bool, core_person_credit, struct core_machine *m, const struct proto_hash *person)
{
    return __real_core_person_credit(m, person) || bug == BUG_credit_again;
}

/* ---- rebates, months, heads and forecasts ---- */

WRAP(void, core_transfer, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org, enum core_account from, enum core_account to, int64_t amount,
     enum core_transfer_kind kind, const struct proto_uuid *ref)
{
    const bool cash = bug == BUG_rebate_is_cash && kind == CORE_TRANSFER_REBATE;
    __real_core_transfer(m, org_id, org, from, cash ? CORE_AVAILABLE : to, amount, kind, ref);
}

WRAP(void, core_month_open, struct core_machine *m, const struct proto_uuid *org_id,
     struct core_org *org)
{
    if (bug != BUG_month_never_ends || org->months == 0)
        __real_core_month_open(m, org_id, org);
}

WRAP(void, core_month_count, struct core_machine *m, const struct proto_uuid *org_id,
     const struct core_org *org, enum core_account from, enum core_account to, int64_t amount,
     enum core_transfer_kind kind)
{
    if (bug != BUG_reversal_uncounted || from != CORE_FUNDING || kind != CORE_TRANSFER_CHARGEBACK)
        __real_core_month_count(m, org_id, org, from, to, amount, kind);
}

WRAP(void, core_head_add_ending, struct core_machine *m, const struct proto_uuid *org,
     const struct proto_uuid *hold, int64_t cost, int64_t fee)
{
    if (bug != BUG_ending_left_out)
        __real_core_head_add_ending(m, org, hold, cost, fee);
}

WRAP(struct proto_forecast, proto_forecast_of, const struct proto_spending *s)
{
    struct proto_spending wrong = *s;
    wrong.since_us -= bug == BUG_forecast_too_slow && s->since_us ? HOUR : 0;
    return __real_proto_forecast_of(&wrong);
}

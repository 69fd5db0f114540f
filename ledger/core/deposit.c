/* SPDX-License-Identifier: Apache-2.0
 * Money that enters, leaves or is corrected: deposit, grant, refund, chargeback, adjust. The first
 * four have the same fields.
 */
#include "ledger/core/deposit.h"

#include "ledger/core/account.h"
#include "ledger/core/billing/by_hand.h"
#include "ledger/core/call.h"
#include "ledger/core/billing/debt.h"
#include "ledger/core/budget/counted.h"
#include "ledger/core/dedup.h"
#include "ledger/core/hold.h"
#include "ledger/core/billing/topup.h"

#include "proto/rules/money.h"

_Static_assert(sizeof(struct proto_deposit) == sizeof(struct proto_chargeback), "one field list");

static const struct proto_deposit *fields(const struct proto_command *c)
{
    return &c->body.deposit; /* grant, refund and chargeback have the same */
}

static enum proto_code amount_check(const struct proto_command *c)
{
    return fields(c)->amount > 0 ? PROTO_OK : PROTO_AMOUNT_INVALID;
}

static int64_t least(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static bool is_repeated(struct core_machine *m, struct core_command *x)
{
    x->reason = fields(x->c)->reason;
    if (!core_reference_used(m, x, fields(x->c)->reference))
        return false;
    core_answer(x, PROTO_REFERENCE_USED);
    return true;
}

/* ---- the audit text, before and after each change ---- */
void core_deposit_print(const struct core_command *x, struct proto_text *t)
{
    const int64_t *a = x->org->account;
    proto_text_put(t, "available=");
    proto_text_money(t, a[CORE_AVAILABLE]);
    proto_text_put(t, " promo=");
    proto_text_money(t, a[CORE_PROMO]);
    if (x->org->drawn > 0) {
        proto_text_put(t, " drawn=");
        proto_text_money(t, x->org->drawn);
    }
    if (x->org->debt > 0) {
        proto_text_put(t, " debt=");
        proto_text_money(t, x->org->debt);
    }
}

static void begin(struct core_machine *m, struct core_command *x)
{
    core_deposit_print(x, &x->before);
    core_reference_use(m, x, fields(x->c)->reference);
}

static void finish(struct core_command *x, int64_t amount)
{
    core_deposit_print(x, &x->after);
    proto_text_put(&x->after, " amount=");
    proto_text_money(&x->after, amount);
    core_answer_balances(x);
}

/* ---- deposit, grant ---- */
bool core_deposit_has_room(const struct core_org *org, int64_t amount)
{
    int64_t sum;
    return core_balance_fits(org, amount) && proto_sub(org->account[CORE_FUNDING], amount, &sum) &&
           proto_sub(org->account[CORE_WRITEOFF], amount, &sum) &&
           proto_add(org->deposits, amount, &sum);
}

void core_deposit_book(struct core_machine *m, struct core_command *x, int64_t amount,
                       enum core_transfer_kind kind)
{
    x->org->deposits += amount;
    x->org->repaid += least(amount - least(amount, x->org->debt), x->org->drawn);
    core_transfer(m, &x->org_id, x->org, CORE_FUNDING, CORE_AVAILABLE, amount, kind,
                  &x->c->head.id);
}

static void pay_in(struct core_machine *m, struct core_command *x, enum core_account to,
                   enum core_transfer_kind kind)
{
    int64_t amount = fields(x->c)->amount, funding, deposits;
    if (is_repeated(m, x))
        return;
    if (!core_balance_fits(x->org, amount) ||
        !proto_sub(x->org->account[CORE_FUNDING], amount, &funding) ||
        !proto_add(x->org->deposits, amount, &deposits)) {
        core_answer(x, PROTO_AMOUNT_OVERFLOW);
        return;
    }
    begin(m, x);
    if (to == CORE_AVAILABLE)
        core_deposit_book(m, x, amount, kind);
    else
        core_transfer(m, &x->org_id, x->org, CORE_FUNDING, to, amount, kind, &x->c->head.id);
    core_topup_funded(m, x->org);
    finish(x, amount);
}

static void deposit_run(struct core_machine *m, struct core_command *x)
{
    pay_in(m, x, CORE_AVAILABLE, CORE_TRANSFER_DEPOSIT);
}

static void grant_run(struct core_machine *m, struct core_command *x)
{
    pay_in(m, x, CORE_PROMO, CORE_TRANSFER_GRANT);
}

const struct core_handler core_handle_deposit = {.check = amount_check, .run = deposit_run};
const struct core_handler core_handle_grant = {.check = amount_check, .run = grant_run};

/* ---- refund, chargeback ---- */
static void lower_deposits(struct core_org *org, int64_t amount)
{
    org->deposits -= least(amount, org->deposits);
    org->repaid = least(org->repaid, org->deposits);
}

static void refund_run(struct core_machine *m, struct core_command *x)
{
    int64_t amount = fields(x->c)->amount;
    if (is_repeated(m, x))
        return;
    if (amount > x->org->deposits) {
        core_answer(x, PROTO_REFUND_EXCEEDS_DEPOSITS);
        return;
    }
    if (amount > x->org->account[CORE_AVAILABLE]) {
        (void)core_answer_short(x, amount, 0);
        return;
    }
    begin(m, x);
    core_transfer(m, &x->org_id, x->org, CORE_AVAILABLE, CORE_FUNDING, amount, CORE_TRANSFER_REFUND,
                  &x->c->head.id);
    lower_deposits(x->org, amount);
    core_by_hand_note(m, x);
    finish(x, amount);
}

/* The bank took a deposit back. What it had repaid of the credit line is owed again, even above the
 * line. What else was spent of it is written off, and what calls hold of it is a debt. */
static int64_t owed_again(const struct core_org *org, int64_t amount)
{
    return core_credit_fitting(org, least(amount - org->account[CORE_AVAILABLE], org->repaid));
}

static int64_t missing_of(const struct core_org *org, int64_t amount)
{
    return amount - least(amount, org->account[CORE_AVAILABLE]) - owed_again(org, amount);
}

int64_t core_deposit_take_back(struct core_machine *m, struct core_command *x, int64_t amount)
{
    const int64_t missing = missing_of(x->org, amount), part = amount - missing;
    x->org->repaid -= owed_again(x->org, amount);
    core_provide(m, &x->org_id, x->org, part, &x->c->head.id);
    core_transfer(m, &x->org_id, x->org, CORE_AVAILABLE, CORE_FUNDING, part,
                  CORE_TRANSFER_CHARGEBACK, &x->c->head.id);
    lower_deposits(x->org, amount);
    return missing;
}

void core_deposit_restore(struct core_machine *m, struct core_command *x, int64_t amount,
                          int64_t written_off)
{
    x->org->deposits += written_off;
    core_transfer(m, &x->org_id, x->org, CORE_FUNDING, CORE_WRITEOFF, written_off,
                  CORE_TRANSFER_CHARGEBACK, &x->c->head.id);
    core_deposit_book(m, x, amount - written_off, CORE_TRANSFER_CHARGEBACK);
}

static void chargeback_run(struct core_machine *m, struct core_command *x)
{
    int64_t amount = fields(x->c)->amount, writeoff;
    if (is_repeated(m, x))
        return;
    if (amount > x->org->deposits) {
        core_answer(x, PROTO_REFUND_EXCEEDS_DEPOSITS);
        return;
    }
    if (!proto_sub(x->org->account[CORE_WRITEOFF], missing_of(x->org, amount), &writeoff)) {
        core_answer(x, PROTO_AMOUNT_OVERFLOW);
        return;
    }
    begin(m, x);
    core_debt_incur(m, x, 0, core_deposit_take_back(m, x, amount));
    core_by_hand_note(m, x);
    finish(x, amount);
}

const struct core_handler core_handle_refund = {.check = amount_check, .run = refund_run};
const struct core_handler core_handle_chargeback = {.check = amount_check, .run = chargeback_run};

/* ---- adjust: gives back part of what a settled hold was charged ---- */
static enum proto_code adjust_check(const struct proto_command *c)
{
    const struct proto_adjust *v = &c->body.adjust;
    return v->amount > 0 || (v->amount == 0 && v->free_budget) ? PROTO_OK : PROTO_AMOUNT_INVALID;
}

/* The org is to have what it would have if the call had cost less. Promo paid first, so the part
 * that `available` paid is given back first. Promo never becomes available, because that could be
 * refunded in cash. */
static void give_back(struct core_machine *m, struct core_command *x,
                      const struct core_closed *hold)
{
    const struct proto_adjust *c = &x->c->body.adjust;
    enum core_account from = c->from_fees ? CORE_FEES : CORE_USAGE;
    int64_t paid = hold->cost - hold->written_off + hold->fee;
    int64_t by_available = paid - hold->paid_promo - hold->adjusted_usage -
                           hold->adjusted_fees; /* not given back yet */
    int64_t part = by_available < 0 ? 0 : c->amount < by_available ? c->amount : by_available;
    core_debt_revive(m, &x->org_id, x->org, &c->hold, hold->index, part);
    core_transfer(m, &x->org_id, x->org, from, CORE_AVAILABLE, part, CORE_TRANSFER_ADJUST,
                  &c->hold);
    core_transfer(m, &x->org_id, x->org, from, CORE_PROMO, c->amount - part, CORE_TRANSFER_ADJUST,
                  &c->hold);
}

static void book_adjustment(struct core_machine *m, struct core_command *x,
                            struct core_closed *hold)
{
    const struct proto_adjust *c = &x->c->body.adjust;
    give_back(m, x, hold);
    *(c->from_fees ? &hold->adjusted_fees : &hold->adjusted_usage) += c->amount;
    core_touch(m, hold);
    x->org->revision += core_machine_level(m) >= PROTO_LEVEL_PROVISIONAL;
    core_touch(m, x->org);
    struct core_call call = {.event = PROTO_EVENT_ADJUSTED,
                             .org = &x->org_id,
                             .hold = &c->hold,
                             .command = x->c,
                             .team = hold->team,
                             .key = hold->key,
                             .settle_index = hold->settle_index};
    *(c->from_fees ? &call.fee : &call.cost) = -c->amount;
    core_call_tell(m, x->org, &call);
}

static void adjust_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_adjust *c = &x->c->body.adjust;
    struct core_closed *hold = core_closed_get(m, &x->org_id, &c->hold);
    x->reason = c->reason;
    if (!hold || hold->state != CORE_CLOSED_SETTLED) {
        core_answer(x, PROTO_NOT_FOUND);
        return;
    }
    int64_t left = c->from_fees ? hold->fee - hold->adjusted_fees
                                : hold->cost - hold->written_off - hold->adjusted_usage;
    /* A rebate may have emptied the account. */
    if (c->amount > least(left, x->org->account[c->from_fees ? CORE_FEES : CORE_USAGE])) {
        core_answer(x, PROTO_ADJUST_EXCEEDS_CHARGE);
        return;
    }
    if (!core_balance_fits(x->org, c->amount)) {
        core_answer(x, PROTO_AMOUNT_OVERFLOW);
        return;
    }
    core_deposit_print(x, &x->before);
    if (c->amount > 0)
        book_adjustment(m, x, hold);
    finish(x, c->amount);
    if (c->free_budget) {
        proto_text_put(&x->after, " freed=");
        proto_text_money(&x->after, core_counted_free(m, x, hold));
    }
}

const struct core_handler core_handle_adjust = {.check = adjust_check, .run = adjust_run};

/* SPDX-License-Identifier: Apache-2.0
 * Payments, auto-topup and plans (F41, F42): the bodies of their commands, and the rows about them.
 * The ledger's rules are in ledger/core/payment.h, topup.h and plan.h. Amounts are nano-dollars.
 *
 * One payment is one record and one PaymentIntent. Stripe lets an intent succeed at most once. An edge
 * with the right `billing` works on a payment in a *try*:
 *
 *   1. the query `payments_due`, then payment_try. The answer is the try's number
 *   2. the query `payments` with `of`. Act only on this row: the one before the try may be old
 *   3. read the state from Stripe, and act
 *   4. payment_report with `noted` for each new id, then the row again: the ledger keeps the first
 *      session and the first intent
 *   5. payment_report with another outcome, which ends the try
 *
 * Note an id before anything depends on it: a session before a browser gets its URL, an intent before
 * it is confirmed, and before its refunds are read. Events find a payment only by noted ids.
 */
#ifndef HOLDFAST_PROTO_BILLING_H
#define HOLDFAST_PROTO_BILLING_H

#include "proto/people.h"

#define PROTO_CENT INT64_C(10000000)
#define PROTO_PAYMENT_MIN (500 * PROTO_CENT)
#define PROTO_PAYMENT_MAX (99999999 * PROTO_CENT)

enum {
    PROTO_TRY_S = 60,          /* of one try, and from an undecided one to the next */
    PROTO_PAYMENTS_A_DAY = 10, /* that an org can start by hand. This limits card testing */
    PROTO_DUE_ROWS = 64,
    PROTO_RECEIPT_URL_MAX = 512,
    PROTO_PLANS_MAX = 256, /* retired ones, too */
    PROTO_PLAN_DAYS_MAX = 3660,
};

static inline bool proto_payable(int64_t amount)
{
    return amount >= PROTO_PAYMENT_MIN && amount <= PROTO_PAYMENT_MAX && amount % PROTO_CENT == 0;
}

/* X(number, name). The log holds the numbers: never reuse one. */
#define PROTO_PAYMENT_STATES(X) X(1, open) X(2, paid) X(3, failed) X(4, cancelled)
/* What a try has found.
 *   noted      only ids; the try goes on
 *   waiting    nothing is decided, or Stripe did not answer. The next try is in PROTO_TRY_S
 *   paid       the intent has succeeded
 *   declined   only for an automatic payment: the card may work later
 *   rejected   the same, but it will not: authentication_required, or there is no card
 *   cancelled  it can never succeed: the intent is cancelled, the session has expired, or there is none */
#define PROTO_FINDINGS(X)                                                                          \
    X(1, noted) X(2, waiting) X(3, paid) X(4, declined) X(5, rejected) X(6, cancelled)
/* Auto-topup. The ledger stores the first four. The others are `on` with an unfinished payment.
 *   failed    a payment has failed. It is on again when an owner pays by hand, or sets it
 *   halted    money was refunded or disputed. It is on again when an owner sets it
 *   pending   a payment is on its way
 *   retrying  the card was declined, and is tried again
 *   capped    the payment waits for the next billing month */
#define PROTO_TOPUP_STATES(X)                                                                      \
    X(1, off) X(2, on) X(3, failed) X(4, halted) X(5, pending) X(6, retrying) X(7, capped)

#define X(number, name) PROTO_PAYMENT_##name = (number),
enum proto_payment_state { PROTO_PAYMENT_STATES(X) };
#undef X
#define X(number, name) PROTO_FOUND_##name = (number),
enum proto_finding { PROTO_FINDINGS(X) };
#undef X
#define X(number, name) PROTO_TOPUP_##name = (number),
enum proto_topup_state { PROTO_TOPUP_STATES(X) };
#undef X

/* Static text; "?" for an unknown number. */
const char *proto_payment_state_name(unsigned number);
const char *proto_topup_state_name(unsigned number);

/* ---- payments ---- */
/* A payment by Checkout. The answer is its number, and the sending edge has try 1.
 * cluster: where the edge works, as in outbox_lease. save_card: for auto-topup. plan: to buy. */
#define PROTO_FIELDS_payment_start(F)                                                              \
    F(UUID, cluster, 0)                                                                            \
    F(I64, amount, 0)                                                                              \
    F(BOOL, save_card, 0)                                                                          \
    F(STR, plan, PROTO_NAME_MAX)
PROTO_DECLARE(payment_start)
/* head.org: the payment's, as in payment_report. */
#define PROTO_FIELDS_payment_try(F)                                                                \
    F(UUID, cluster, 0)                                                                            \
    F(U32, payment, 0)
PROTO_DECLARE(payment_try)
/* turn: the try's number. found: enum proto_finding. customer, session, intent: Stripe's ids, or empty.
 * With `paid`:
 *   intent, amount, currency  of the intent; the currency as Stripe spells it: "usd"
 *   taken_back  in all: refunds that are pending or have succeeded, and disputed funds that are withdrawn
 *   card_saved  the card is now the customer's default
 * With `declined` and `rejected`:
 *   charge  the one that failed, if any. The row has it, so a later try knows what is counted
 * note: for the org's people, such as Stripe's message for a decline. */
#define PROTO_FIELDS_payment_report(F)                                                             \
    F(U32, payment, 0)                                                                             \
    F(U32, turn, 0)                                                                                \
    F(U8, found, 0)                                                                                \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, session, PROTO_NAME_MAX)                                                                \
    F(STR, intent, PROTO_NAME_MAX)                                                                 \
    F(STR, charge, PROTO_NAME_MAX)                                                                 \
    F(I64, amount, 0)                                                                              \
    F(STR, currency, PROTO_NAME_MAX)                                                               \
    F(I64, taken_back, 0)                                                                          \
    F(BOOL, card_saved, 0)                                                                         \
    F(STR, receipt_url, PROTO_RECEIPT_URL_MAX)                                                     \
    F(STR, note, PROTO_NAME_MAX)
PROTO_DECLARE(payment_report)
/* Makes the payment with this session or intent due. It names no org. NOT_FOUND: there is none.
 * event: Stripe's id of it; REFERENCE_USED: it came before. Empty: a browser has returned. */
#define PROTO_FIELDS_payment_wake(F)                                                               \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(STR, event, PROTO_NAME_MAX)
PROTO_DECLARE(payment_wake)
/* The operator cancels an open payment without Stripe, whose account may be out of reach. NOT_FOUND: it
 * is not open. PAYMENT_TAKEN: a try runs. An event can still show that it was paid. */
#define PROTO_FIELDS_payment_abandon(F)                                                            \
    F(U32, payment, 0)                                                                             \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(payment_abandon)

/* state: enum proto_payment_state. due_us: the next try, or the end of this one; 0: none is needed.
 * cancel: do not confirm; cancel the intent or expire the session, unless it has succeeded.
 * resting: do not confirm yet, because the pause after a decline goes on. An event has caused this try.
 * plan: that it buys or has prolonged. member, address: who asked for it; 0: the operator.
 * written_off: the part of taken_back that was spent already. session: only for a service. */
#define PROTO_FIELDS_payment_row(F)                                                                \
    F(UUID, org, 0)                                                                                \
    F(STR, title, PROTO_NAME_MAX)                                                                  \
    F(U32, payment, 0)                                                                             \
    F(U8, state, 0)                                                                                \
    F(BOOL, automatic, 0)                                                                          \
    F(I64, amount, 0)                                                                              \
    F(I64, created_us, 0)                                                                          \
    F(I64, ended_us, 0)                                                                            \
    F(I64, due_us, 0)                                                                              \
    F(U32, turn, 0)                                                                                \
    F(U8, declines, 0)                                                                             \
    F(BOOL, save_card, 0)                                                                          \
    F(BOOL, cancel, 0)                                                                             \
    F(BOOL, resting, 0)                                                                            \
    F(STR, plan, PROTO_NAME_MAX)                                                                   \
    F(U32, member, 0)                                                                              \
    F(BIN, address, PROTO_SEALED_ADDRESS_MAX)                                                      \
    F(I64, taken_back, 0)                                                                          \
    F(I64, written_off, 0)                                                                         \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(STR, session, PROTO_NAME_MAX)                                                                \
    F(STR, intent, PROTO_NAME_MAX)                                                                 \
    F(STR, charge, PROTO_NAME_MAX)                                                                 \
    F(STR, receipt_url, PROTO_RECEIPT_URL_MAX)                                                     \
    F(STR, note, PROTO_NAME_MAX)
PROTO_DECLARE(payment_row)
#define PROTO_FIELDS_due_row(F)                                                                    \
    F(UUID, org, 0)                                                                                \
    F(U32, payment, 0)                                                                             \
    F(I64, due_us, 0)
PROTO_DECLARE(due_row)

/* ---- auto-topup ---- */
/* Below the threshold, the saved card is charged the amount: at most `cap` in a billing month. */
#define PROTO_FIELDS_topup_set(F)                                                                  \
    F(I64, threshold, 0)                                                                           \
    F(I64, amount, 0)                                                                              \
    F(I64, cap, 0)
PROTO_DECLARE(topup_set)
#define PROTO_FIELDS_topup_off(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(topup_off)
/* What a key may know. state: enum proto_topup_state. retry_us: when the card is tried next; 0: never. */
#define PROTO_FIELDS_topup_row(F)                                                                  \
    F(U8, state, 0)                                                                                \
    F(I64, retry_us, 0)
PROTO_DECLARE(topup_row)

/* ---- plans ---- */
/* The terms are those of org_create. prepayment, days: a payment of at least so much buys the plan for
 * so long; both 0: it is not for sale. sign_up_credit: counts while it is the default. */
#define PROTO_PLAN_FIELDS(F)                                                                       \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U32, fee_ppm, 0)                                                                             \
    F(U32, max_rpm, 0)                                                                             \
    F(U32, max_tpm, 0)                                                                             \
    F(U32, max_parallel, 0)                                                                        \
    F(I64, prepayment, 0)                                                                          \
    F(U32, days, 0)                                                                                \
    F(I64, sign_up_credit, 0)                                                                      \
    F(BOOL, is_default, 0)
#define PROTO_FIELDS_plan_put(F) PROTO_PLAN_FIELDS(F)
PROTO_DECLARE(plan_put)
/* Nobody can take it any more. Orgs that have it keep it. */
#define PROTO_FIELDS_plan_retire(F)                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(plan_retire)
/* The operator gives the org a plan without payment. days 0: it has no end. */
#define PROTO_FIELDS_plan_assign(F)                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U32, days, 0)                                                                                \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(plan_assign)
/* Ends a plan that the org has bought. */
#define PROTO_FIELDS_plan_cancel(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(plan_cancel)
#define PROTO_FIELDS_plan_row(F) F(U32, plan, 0) PROTO_PLAN_FIELDS(F) F(BOOL, retired, 0)
PROTO_DECLARE(plan_row)

/* An org's plan and auto-topup. plan: empty: none. plan_until_us: 0: no end. The four terms are those
 * that its next call gets. card: one is saved. topup, retry_us: as in topup_row. topped_up: by
 * automatic payments, in the month that ends at month_until_us. note: of the last automatic payment
 * that was declined or has failed, while `topup` says so. payments: how many there are. */
#define PROTO_FIELDS_billing_row(F)                                                                \
    F(STR, plan, PROTO_NAME_MAX)                                                                   \
    F(I64, plan_until_us, 0)                                                                       \
    F(BOOL, plan_bought, 0)                                                                        \
    F(U32, fee_ppm, 0)                                                                             \
    F(U32, max_rpm, 0)                                                                             \
    F(U32, max_tpm, 0)                                                                             \
    F(U32, max_parallel, 0)                                                                        \
    F(STR, customer, PROTO_NAME_MAX)                                                               \
    F(BOOL, card, 0)                                                                               \
    F(U8, topup, 0)                                                                                \
    F(I64, retry_us, 0)                                                                            \
    F(I64, threshold, 0)                                                                           \
    F(I64, amount, 0)                                                                              \
    F(I64, cap, 0)                                                                                 \
    F(I64, topped_up, 0)                                                                           \
    F(I64, month_until_us, 0)                                                                      \
    F(STR, note, PROTO_NAME_MAX)                                                                   \
    F(U32, payments, 0)
PROTO_DECLARE(billing_row)

#endif

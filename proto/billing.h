/* SPDX-License-Identifier: Apache-2.0
 * Defines the commands and query rows for payments, auto-topup and plans (F41, F42).
 * The ledger's rules are in ledger/core/payment.h, topup.h and plan.h. Amounts are nano-dollars.
 *
 * One payment is one record and one PaymentIntent. Stripe lets an intent succeed at most once. An
 * edge with the right `billing` processes a payment in attempts. One attempt, a *try*, has these
 * steps:
 *
 *   1. Ask the query `payments_due`, and send payment_try, which returns the try's number.
 *   2. Read the payment with the query `payments`. Act only on this row, because one that was read
 *      before the try may be stale.
 *   3. Read the payment's state from Stripe, and act on it.
 *   4. Send payment_report with `noted` for each new Stripe id. Then read the row again, because
 *      the ledger keeps only the first session and the first intent.
 *   5. Send payment_report with any other outcome, which ends the try.
 *
 * Report each Stripe id before anything depends on it. Report a session before a browser gets its
 * URL. Report an intent before confirming it, and before reading its refunds. Stripe's events can
 * find a payment only by a reported id.
 */
#ifndef HOLDFAST_PROTO_BILLING_H
#define HOLDFAST_PROTO_BILLING_H

#include "proto/people.h"

#define PROTO_CENT INT64_C(10000000)
#define PROTO_PAYMENT_MIN (500 * PROTO_CENT)
#define PROTO_PAYMENT_MAX (99999999 * PROTO_CENT)

enum {
    /* A try may last this many seconds. After a try that has decided nothing, the next try waits
     * equally long. */
    PROTO_TRY_S = 60,
    /* An org may start this many manual payments a day. This limits the testing of stolen cards. */
    PROTO_PAYMENTS_A_DAY = 10,
    PROTO_DUE_ROWS = 64,
    PROTO_RECEIPT_URL_MAX = 512,
    PROTO_PLANS_MAX = 256, /* There may be this many plans, including retired ones. */
    PROTO_PLAN_DAYS_MAX = 3660,
};

static inline bool proto_payable(int64_t amount)
{
    return amount >= PROTO_PAYMENT_MIN && amount <= PROTO_PAYMENT_MAX && amount % PROTO_CENT == 0;
}

/* These are the states of a payment, as X(number, name). The numbers are stored in the log, so
 * never reuse one. */
#define PROTO_PAYMENT_STATES(X) X(1, open) X(2, paid) X(3, failed) X(4, cancelled)
/* These are the outcomes that an edge can report for a try.
 *   noted      The report only stores Stripe's ids, and the try goes on.
 *   waiting    Nothing is decided, or Stripe did not answer. The next try is in PROTO_TRY_S.
 *   paid       The intent has succeeded.
 *   declined   An automatic payment was declined, but the card may work later.
 *   rejected   An automatic payment cannot succeed: the card needs authentication
 *              (authentication_required), or there is no card.
 *   cancelled  The payment can never succeed: its intent is cancelled, or its session has expired
 *              or does not exist. */
#define PROTO_FINDINGS(X)                                                                          \
    X(1, noted) X(2, waiting) X(3, paid) X(4, declined) X(5, rejected) X(6, cancelled)
/* These are the states of auto-topup. The ledger stores only the first four. It reports the last
 * three when the stored state is `on` and a payment is unfinished.
 *   failed    A payment has failed. Auto-topup resumes when an owner pays manually or sends
 *             topup_set.
 *   halted    Money was refunded or disputed. Auto-topup resumes when an owner sends topup_set.
 *   pending   A payment is in progress.
 *   retrying  The card was declined, and will be tried again.
 *   capped    The payment waits for the next billing month. */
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

/* Returns a payment state's name as a static string, or "?" for an unknown number. */
const char *proto_payment_state_name(unsigned number);
/* Returns an auto-topup state's name as a static string, or "?" for an unknown number. */
const char *proto_topup_state_name(unsigned number);

/* ---- payments ---- */
/* payment_start begins a payment through Stripe Checkout, and returns its number. The sending edge
 * gets the lease for the first try. `cluster` is the UUID of the edge's cluster, as in
 * outbox_lease. save_card keeps the card for auto-topup. `plan` names a plan to buy, if any. */
#define PROTO_FIELDS_payment_start(F)                                                              \
    F(UUID, cluster, 0)                                                                            \
    F(I64, amount, 0)                                                                              \
    F(BOOL, save_card, 0)                                                                          \
    F(STR, plan, PROTO_NAME_MAX)
PROTO_DECLARE(payment_start)
/* payment_try leases a due payment to the sender for one try. As in payment_report, head.org must
 * be the payment's org. */
#define PROTO_FIELDS_payment_try(F)                                                                \
    F(UUID, cluster, 0)                                                                            \
    F(U32, payment, 0)
PROTO_DECLARE(payment_try)
/* payment_report tells the ledger what try number `turn` has found (enum proto_finding). customer,
 * session and intent are Stripe's ids, or are empty. `note` is shown to the org's users; an example
 * is Stripe's message for a decline.
 *
 * With `paid`, amount and currency are those of the intent, in Stripe's spelling ("usd").
 * taken_back is the total of pending and successful refunds, and of funds withdrawn for disputes.
 * card_saved says that the card is now the customer's default.
 *
 * With `declined` and `rejected`, `charge` is the id of the failed charge, if any. payment_row
 * returns that id, so that a later try knows which decline was already counted. */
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
/* payment_wake makes the payment with the Stripe session or intent `id` due now, or returns
 * NOT_FOUND. The command names no org. `event` is the id of Stripe's webhook event, and a repeated
 * event gets REFERENCE_USED. `event` is empty if a browser has returned from Checkout. */
#define PROTO_FIELDS_payment_wake(F)                                                               \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(STR, event, PROTO_NAME_MAX)
PROTO_DECLARE(payment_wake)
/* payment_abandon lets the operator cancel an open payment without Stripe, for example when the
 * Stripe account is out of reach. It returns NOT_FOUND if the payment is not open, and
 * PAYMENT_TAKEN while a try is running. A later Stripe event can still show that the payment
 * succeeded. */
#define PROTO_FIELDS_payment_abandon(F)                                                            \
    F(U32, payment, 0)                                                                             \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(payment_abandon)

/* This row describes one payment.
 *   state            is an enum proto_payment_state.
 *   due_us           is when the next try is due or the running one expires, or 0 if no try is
 *                    needed.
 *   cancel           tells the edge not to confirm, but to cancel the intent or expire the session,
 *                    unless the payment has succeeded.
 *   resting          tells the edge not to confirm yet: an event has caused this try during the
 *                    pause after a decline.
 *   plan             names the plan that the payment buys or has extended.
 *   member, address  identify who asked for the payment. Member 0 is the operator.
 *   written_off      is the part of taken_back that the org had already spent.
 *   session          is shown only to a service. */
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
/* topup_set turns auto-topup on. When the balance falls below `threshold`, the saved card is
 * charged `amount`, up to a total of `cap` in a billing month. */
#define PROTO_FIELDS_topup_set(F)                                                                  \
    F(I64, threshold, 0)                                                                           \
    F(I64, amount, 0)                                                                              \
    F(I64, cap, 0)
PROTO_DECLARE(topup_set)
#define PROTO_FIELDS_topup_off(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(topup_off)
/* This row is the part of auto-topup's status that an API key may read. `state` is an enum
 * proto_topup_state. retry_us is when the card is charged next, or 0 if no charge is planned. */
#define PROTO_FIELDS_topup_row(F)                                                                  \
    F(U8, state, 0)                                                                                \
    F(I64, retry_us, 0)
PROTO_DECLARE(topup_row)

/* ---- plans ---- */
/* These fields define a plan. fee_ppm and the three max_* limits mean the same as in org_create. A
 * payment of at least `prepayment` buys the plan for `days` days; if both fields are 0, the plan is
 * not for sale. While the plan is the default, an org that signs up gets sign_up_credit. */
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
/* plan_retire withdraws a plan, so that no further org can take it. Orgs that have the plan keep
 * it. */
#define PROTO_FIELDS_plan_retire(F)                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(plan_retire)
/* plan_assign lets the operator give an org a plan without payment. If `days` is 0, the plan does
 * not expire. */
#define PROTO_FIELDS_plan_assign(F)                                                                \
    F(STR, name, PROTO_NAME_MAX)                                                                   \
    F(U32, days, 0)                                                                                \
    F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(plan_assign)
/* plan_cancel ends a plan that the org has bought. */
#define PROTO_FIELDS_plan_cancel(F) F(STR, reason, PROTO_REASON_MAX)
PROTO_DECLARE(plan_cancel)
#define PROTO_FIELDS_plan_row(F) F(U32, plan, 0) PROTO_PLAN_FIELDS(F) F(BOOL, retired, 0)
PROTO_DECLARE(plan_row)

/* This row describes an org's plan and auto-topup. fee_ppm and the three max_* limits are the
 * values that will apply to the org's next call.
 *   plan             is empty if the org has no plan.
 *   plan_until_us    is 0 if the plan does not expire.
 *   card             says that a card is saved.
 *   topup, retry_us  are `state` and retry_us of topup_row.
 *   topped_up        is the total of automatic payments in the month that ends at month_until_us.
 *   note             explains the last decline or failure, while `topup` is retrying or failed.
 *   payments         counts the org's payments. */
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

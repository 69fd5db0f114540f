/* SPDX-License-Identifier: Apache-2.0
 * Defines the commands and query rows with which orgs buy credit through Stripe (F41, F42). A
 * *payment* adds money to an org's balance. *Auto-topup* starts a payment with a saved card when
 * the balance is low. A *plan* is a pricing tier: it sets an org's fee and rate limits. An org buys
 * a plan, or is given one. The ledger's rules are in ledger/core/billing/payment.h, topup.h and plan.h.
 * Amounts are nano-dollars.
 *
 * Each payment has one record in the ledger, and one PaymentIntent (*intent*) at Stripe. To
 * *confirm* an intent is to ask Stripe to charge the card. Stripe lets an intent succeed at most
 * once. A *session* is a Stripe Checkout session: the web page on which a user pays.
 *
 * An edge (a gateway process) with the permission `billing` processes a payment in one or more
 * attempts. In each attempt, called a *try*, the edge takes these steps:
 *
 *   1. Find a payment with the query `payments_due`. Send payment_try, which returns the try's
 *      sequence number.
 *   2. Read the payment's row with the query `payments`. Act only on this row, because a row that
 *      was read before the try may be stale.
 *   3. Read the payment's state from Stripe, and act on it.
 *   4. For each new Stripe id, send payment_report with the outcome `noted`, which only stores
 *      the id. Then read the row again, because the ledger keeps only the first session and intent
 *      that were reported.
 *   5. End the try: send payment_report with an outcome other than `noted`, such as `paid`.
 *
 * Report each Stripe id to the ledger before anything depends on it. Report a session before a
 * browser gets its URL. Report an intent before confirming it, and before reading its refunds. The
 * ledger can match Stripe's webhook events to a payment only by a reported id.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_BILLING_H
#define HOLDFAST_PROTO_MESSAGE_BILLING_H

#include "proto/message/people.h"

#define PROTO_CENT INT64_C(10000000)
#define PROTO_PAYMENT_MIN (500 * PROTO_CENT)
#define PROTO_PAYMENT_MAX (99999999 * PROTO_CENT)

enum {
    /* An edge has this many seconds for one try at a payment. If the payment is still undecided
     * after a try, the next try is due after the same number of seconds. */
    PROTO_TRY_S = 60,
    /* An automatic payment is stuck if it is undecided this many seconds after it was due. */
    PROTO_STUCK_S = 600,
    /* An org may open this many Checkout sessions a day. This limits the testing of stolen cards. */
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
 *   waiting    The payment is still undecided, or Stripe did not answer. The next try is due in
 *              PROTO_TRY_S seconds.
 *   paid       The intent has succeeded.
 *   declined   An automatic payment was declined, but the card may work later.
 *   rejected   An automatic payment cannot succeed: the card needs authentication
 *              (authentication_required), or there is no card.
 *   cancelled  The payment can never succeed: its intent is cancelled, or its session has expired
 *              or does not exist. */
#define PROTO_FINDINGS(X)                                                                          \
    X(1, noted) X(2, waiting) X(3, paid) X(4, declined) X(5, rejected) X(6, cancelled)
/* These are the states of auto-topup. The ledger stores only `off`, `on`, `failed` and `halted`.
 * While a payment is unfinished, queries show `pending`, `retrying` or `capped` instead of `on`.
 *   failed    A payment has failed. Auto-topup resumes when an owner pays manually or sends
 *             topup_set.
 *   halted    Money was refunded or disputed. Auto-topup resumes when an owner sends topup_set.
 *   pending   A payment is in progress.
 *   retrying  The card was declined, and will be tried again.
 *   capped    The payment would exceed the monthly cap, so it waits for the next billing month. */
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
/* payment_start begins a payment through Stripe Checkout, and returns the payment's id. The command
 * also starts the first try, which the sending edge must carry out.
 *   cluster    is the UUID of the edge's cluster. A cluster that was restored from a backup has a
 *              new UUID, and makes no payments until the operator sends outbox_resume.
 *   save_card  keeps the card for auto-topup.
 *   plan       names a plan to buy, or is empty. */
#define PROTO_FIELDS_payment_start(F)                                                              \
    F(UUID, cluster, 0)                                                                            \
    F(I64, amount, 0)                                                                              \
    F(BOOL, save_card, 0)                                                                          \
    F(STR, plan, PROTO_NAME_MAX)
PROTO_DECLARE(payment_start)
/* payment_try starts a try (an attempt to process a payment) once that try is due. No other edge
 * can take the payment during that try. In this command and in payment_report, the org in the
 * command's header (head.org) must be the payment's org. */
#define PROTO_FIELDS_payment_try(F)                                                                \
    F(UUID, cluster, 0)                                                                            \
    F(U32, payment, 0)
PROTO_DECLARE(payment_try)
/* These say how a refund or dispute was booked that the operator may have entered by hand. */
enum proto_doubt { PROTO_DOUBT_NONE, PROTO_DOUBT_TAKEN, PROTO_DOUBT_NOT_TAKEN };
/* Returns a static text that tells the operator what to check, or "" if there is no doubt. */
const char *proto_doubt_text(unsigned doubt);
/* payment_report tells the ledger the outcome of a try. `turn` is the try's sequence number, and
 * `found` is the outcome (enum proto_finding). `customer`, `session` and `intent` are Stripe's ids,
 * or are empty. `note` is a text for the org's users, such as Stripe's message for a declined card.
 *
 * If the outcome is `paid`, then `amount` and `currency` are those of the intent. The currency is
 * spelled as at Stripe ("usd"). `taken_back` is the sum of pending refunds, successful refunds, and
 * funds withdrawn for disputes. `card_saved` says that the card is now the Stripe customer's
 * default. `refunded` is the refunds' part of taken_back. If an entry by hand may be the same
 * money, the result has the shape `created`, and its number is an enum proto_doubt.
 *
 * If the outcome is `declined` or `rejected`, then `charge` is Stripe's id of the failed charge, if
 * any. payment_row returns that id, so that a later try knows which decline was already counted. */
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
    F(STR, note, PROTO_NAME_MAX)                                                                   \
    F(LEVEL, by_hand, PROTO_LEVEL_BY_HAND)                                                         \
    F(I64, refunded, 0)
PROTO_DECLARE(payment_report)
/* payment_wake makes a payment's next try due at once. An edge sends it when a Stripe webhook event
 * arrives, or when a browser returns from Checkout. The command names no org.
 *   id     is the payment's Stripe session or intent. An unknown id gets NOT_FOUND.
 *   event  is the id of the webhook event, or is empty for a returning browser. A repeated event
 *          gets REFERENCE_USED.
 *   checked  says that the edge's daily check has found a refund or dispute, and that no webhook
 *          has brought it. `event` then names that object and its state. */
#define PROTO_FIELDS_payment_wake(F)                                                               \
    F(STR, id, PROTO_NAME_MAX)                                                                     \
    F(STR, event, PROTO_NAME_MAX)                                                                  \
    F(LEVEL, check, PROTO_LEVEL_STRIPE)                                                            \
    F(BOOL, checked, 0)
PROTO_DECLARE(payment_wake)
/* payment_abandon lets the operator cancel an open payment without contacting Stripe, for example
 * when the Stripe account is out of reach. It returns NOT_FOUND if the payment is not open, and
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
 *   cancel           tells the edge not to confirm the intent. Unless the payment has already
 *                    succeeded, the edge must cancel the intent or expire the session.
 *   resting          tells the edge not to confirm the intent yet. The card was declined, and a
 *                    Stripe event has caused this try before the retry delay was over.
 *   plan             names the plan that the payment buys or has extended.
 *   member, address  are the id and the encrypted e-mail address of the user who asked for the
 *                    payment. The id 0 stands for the operator.
 *   written_off      is the part of the refunded or disputed money (taken_back) that the org had
 *                    already spent.
 *   debt             is the part of taken_back that calls still hold.
 *   stuck            says that this automatic payment is still undecided PROTO_STUCK_S seconds
 *                    after the card was to be charged.
 *   session          is shown only to a service credential, such as an edge's. */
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
    F(STR, note, PROTO_NAME_MAX)                                                                   \
    F(LEVEL, owed, PROTO_LEVEL_DEBT)                                                               \
    F(I64, debt, 0)                                                                                \
    F(BOOL, stuck, 0)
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
 * proto_topup_state. retry_us is when the card is charged next, or 0 if no charge is planned.
 * `stuck` is as in payment_row. It is no state, because older programs could not name one. */
#define PROTO_FIELDS_topup_row(F)                                                                  \
    F(U8, state, 0)                                                                                \
    F(I64, retry_us, 0)                                                                            \
    F(LEVEL, topup, PROTO_LEVEL_TOPUP)                                                             \
    F(BOOL, stuck, 0)
PROTO_DECLARE(topup_row)

/* ---- plans ---- */
/* These fields define a plan. As in the command org_create, fee_ppm is the platform's fee in
 * millionths of a call's cost, and the three max_* fields are the org's rate limits. A payment of
 * at least `prepayment` buys the plan for `days` days; if `prepayment` and `days` are both 0, the
 * plan is not for sale. An org that signs up gets the default plan (is_default), and that plan's
 * sign_up_credit. */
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
 *   topup            is the state of auto-topup (enum proto_topup_state).
 *   retry_us         is when auto-topup charges the card next, or 0 if no charge is planned.
 *   topped_up        is the total of automatic payments in the month that ends at month_until_us.
 *   note             explains the last decline or failure, while `topup` is retrying or failed.
 *   payments         counts the org's payments.
 *   stuck            is as in topup_row.
 *   debt             is the money that was taken back while calls hold it.
 *   webhook_seen     says that a webhook event has arrived. Its time would tell when others pay. */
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
    F(U32, payments, 0)                                                                            \
    F(LEVEL, health, PROTO_LEVEL_TOPUP)                                                            \
    F(BOOL, stuck, 0)                                                                              \
    F(I64, debt, 0)                                                                                \
    F(BOOL, webhook_seen, 0)
PROTO_DECLARE(billing_row)

/* This row tells how payments work in the whole cluster. Below PROTO_LEVEL_STRIPE it has zeros.
 *   webhook_us  is when the latest webhook event about a payment arrived, or 0 if none has.
 *   stuck       counts the automatic payments that are stuck (see payment_row). */
#define PROTO_FIELDS_stripe_row(F)                                                                 \
    F(I64, webhook_us, 0)                                                                          \
    F(U32, stuck, 0)
PROTO_DECLARE(stripe_row)

#endif

/* SPDX-License-Identifier: Apache-2.0
 * This state machine decides the steps of one attempt at a payment (proto/message/billing.h). It
 * takes the ledger's payment row and Stripe's responses, and returns the next step. try.c does the
 * I/O.
 *
 * A user pays on Stripe's Checkout page, which belongs to a Checkout Session ("session"). An
 * automatic payment charges a saved card. In both cases a PaymentIntent ("intent") tracks the
 * payment at Stripe. Each row below shows the steps for one situation. Steps in lower case are
 * requests to Stripe, and steps in brackets run only if needed. NOTE stores a new Stripe id in the
 * ledger, and REPORT stores the attempt's outcome there.
 *
 *   a new Checkout   read_customer ─► [make_customer ─► NOTE] ─► make_session ─► NOTE ─► REPORT
 *   session exists   read_session ─► [expire_session] ─► NOTE ─► read_intent
 *   automatic        read_customer ─► make_intent ─► NOTE ─► read_intent ─► confirm_intent
 *                                                                       └─► cancel_intent
 *   once paid        [save_card] ─► [list_refunds ─► list_disputes] ─► REPORT
 *
 * The edge confirms an intent, which charges the card, only after the ledger has stored the
 * intent's id. Likewise, a browser gets a session's URL only after the ledger has stored the
 * session's id. An uncertain outcome is reported as `waiting`, so a wrong API key or an outage
 * never cancels a payment.
 */
#ifndef HOLDFAST_EDGE_BILLING_STEP_H
#define HOLDFAST_EDGE_BILLING_STEP_H

#include "edge/billing/message.h"
#include "proto/message/billing.h"

enum {
    BILLING_LINK_MAX = 4096, /* A Checkout URL and its NUL must fit into this many bytes. */
    BILLING_SESSION_S = 3600,
};

/* Each of these steps is one request to Stripe. */
/* clang-format off */
#define BILLING_REQUESTS(X) \
    X(read_customer) X(make_customer) X(save_card) \
    X(make_session) X(read_session) X(expire_session) \
    X(make_intent) X(read_intent) X(confirm_intent) X(cancel_intent) \
    X(list_refunds) X(list_disputes)
/* clang-format on */

#define X(name) BILLING_##name,
enum billing_step {
    BILLING_REQUESTS(X) /* The remaining steps go to the ledger. */
    /* The caller reports a new Stripe id to the ledger, reads the payment row again, and calls
     * billing_step_by_row. */
    BILLING_NOTE,
    BILLING_REPORT, /* The caller reports the outcome to the ledger, which ends the attempt. */
};
#undef X

/* This is the state of one attempt at a payment. It must start zeroed. */
struct billing_work {
    /* The caller sets `cluster`, `row` and web_url. */
    struct proto_uuid cluster;
    struct proto_payment_row row;
    /* This is the dashboard's URL, or NULL if no browser is waiting for a Checkout page. */
    const char *web_url;

    /* The fields from `found` to card_saved collect what will be reported to the ledger. */
    enum proto_finding found;
    /* The step BILLING_NOTE stores these new Stripe ids in the ledger. */
    char customer[STRIPE_ID_TEXT], session[STRIPE_ID_TEXT], intent[STRIPE_ID_TEXT];
    char charge[STRIPE_ID_TEXT], currency[STRIPE_ID_TEXT];
    char receipt_url[PROTO_RECEIPT_URL_MAX + 1], note[PROTO_NAME_MAX + 1];
    int64_t amount_cents, back_cents, refunded_cents;
    bool card_saved;

    /* This is the Checkout session's URL. Read it only through billing_step_link. */
    char link[BILLING_LINK_MAX];
    char card[STRIPE_ID_TEXT]; /* This is the id of the payment method to charge or to save. */
    /* `after` is the cursor for paginating Stripe's lists of refunds and disputes. It is the last
     * id on the previous page. */
    char after[STRIPE_ID_TEXT];
    /* has_losses is true if the charge may have refunds or disputes. */
    bool has_losses;
    uint32_t done; /* Bit n is set once the Stripe request of step n has ended. */
};

/* Returns the next step after the caller has read w->row from the ledger. */
enum billing_step billing_step_by_row(struct billing_work *w);
/* Returns the next step after the Stripe request for `step` has ended with the result `a`. */
enum billing_step billing_step_by_answer(struct billing_work *w, enum billing_step step,
                                         const struct stripe_answer *a);
/* Returns the Checkout URL once the ledger has stored the session's id, and otherwise NULL. */
const char *billing_step_link(const struct billing_work *w);
/* Returns the body of the ledger command for BILLING_NOTE or BILLING_REPORT. Its strings point
 * into *w. */
struct proto_payment_report billing_step_report(const struct billing_work *w);

#endif

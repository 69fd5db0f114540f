/* SPDX-License-Identifier: Apache-2.0
 * The decisions of one try (proto/billing.h): the ledger's row and Stripe's answers go in, the next
 * step comes out. Pure: no I/O and no clock. try.c carries out the steps.
 *
 *   a new Checkout   read_customer ─► [make_customer ─► NOTE] ─► make_session ─► NOTE ─► REPORT
 *   a later try      read_session ─► [expire_session] ─► NOTE ─► read_intent
 *   automatic        read_customer ─► make_intent ─► NOTE ─► read_intent ─► confirm_intent
 *                                                                       └─► cancel_intent
 *   has succeeded    [save_card] ─► [list_refunds ─► list_disputes] ─► REPORT
 *
 * Only an id that the row has is confirmed or handed to a browser. What is not certain is reported
 * as `waiting`, so a wrong key or an outage ends no payment.
 */
#ifndef HOLDFAST_EDGE_BILLING_STEP_H
#define HOLDFAST_EDGE_BILLING_STEP_H

#include "edge/billing/message.h"
#include "proto/billing.h"

enum {
    BILLING_LINK_MAX = 4096, /* of Checkout, with the NUL */
    BILLING_SESSION_S = 3600,
};

/* Each is one request to Stripe. */
/* clang-format off */
#define BILLING_REQUESTS(X) \
    X(read_customer) X(make_customer) X(save_card) \
    X(make_session) X(read_session) X(expire_session) \
    X(make_intent) X(read_intent) X(confirm_intent) X(cancel_intent) \
    X(list_refunds) X(list_disputes)
/* clang-format on */

#define X(name) BILLING_##name,
enum billing_step {
    BILLING_REQUESTS(X) /* then those to the ledger: */
    BILLING_NOTE,       /* report the new id, read the row again, and call billing_step_by_row */
    BILLING_REPORT,     /* report what was found; this ends the try */
};
#undef X

/* What a try knows. It begins as zeros. */
struct billing_work {
    /* The owner sets these. */
    struct proto_uuid cluster;
    struct proto_payment_row row;
    const char *web_url; /* of the dashboard; NULL: no browser waits for Checkout */

    /* For the report. */
    enum proto_finding found;
    char customer[STRIPE_ID_TEXT], session[STRIPE_ID_TEXT], intent[STRIPE_ID_TEXT]; /* to note */
    char charge[STRIPE_ID_TEXT], currency[STRIPE_ID_TEXT];
    char receipt_url[PROTO_RECEIPT_URL_MAX + 1], note[PROTO_NAME_MAX + 1];
    int64_t amount_cents, back_cents;
    bool card_saved;

    char link[BILLING_LINK_MAX]; /* of the session; billing_step_link says when it may be used */
    char card[STRIPE_ID_TEXT];   /* the payment method to charge, or to save */
    char after[STRIPE_ID_TEXT];  /* the last id of a list's page */
    bool has_losses;             /* the charge may have refunds or disputes */
    uint32_t done;               /* a bit for each step that Stripe was asked */
};

enum billing_step billing_step_by_row(struct billing_work *w);
enum billing_step billing_step_by_answer(struct billing_work *w, enum billing_step step,
                                         const struct stripe_answer *a);
/* Checkout's link, if the ledger has its session; else NULL. */
const char *billing_step_link(const struct billing_work *w);
/* The body for BILLING_NOTE or BILLING_REPORT. It points into *w. */
struct proto_payment_report billing_step_report(const struct billing_work *w);

#endif

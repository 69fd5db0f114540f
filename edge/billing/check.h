/* SPDX-License-Identifier: Apache-2.0
 * The daily check finds the refunds and disputes whose webhook event never arrived. It reads both
 * lists from Stripe, one page at a time, and sends payment_wake for each object. The wake's `event`
 * names the object and its state, so the ledger ignores an object that any edge has found in that
 * state before. A woken payment gets a try (try.h), which books what has changed.
 *
 * Everything runs on the admin port's thread. A page that fails is read again after PROTO_TRY_S.
 */
#ifndef HOLDFAST_EDGE_BILLING_CHECK_H
#define HOLDFAST_EDGE_BILLING_CHECK_H

#include "edge/billing/message.h"

enum {
    BILLING_CHECK_S = 24 * 3600, /* A check begins this long after the last one has ended. */
    /* A check reads the objects of this many days. Stripe lists them only by their creation, and a
     * dispute can be decided months after that. */
    BILLING_CHECK_DAYS = 365,
};

/* A zeroed struct is a check that is due at once. */
struct billing_check {
    int64_t due_s; /* The next page is read at this Unix time. */
    /* A cursor names a list and the last id that was read from it; "" is the list's start. `at` is
     * the cursor of the present page, and `next` is that of the following one. */
    struct billing_cursor {
        enum { BILLING_DISPUTES, BILLING_REFUNDS, BILLING_LISTS } list;
        char after[STRIPE_ID_TEXT];
    } at, next;
    unsigned waiting; /* This counts the present page's requests that have not ended. */
    unsigned woken;   /* This counts the objects that were new to the ledger. */
    bool failed;      /* The present page must be read again. */
    bool restarts;    /* Set this flag to have a new check begin as soon as possible. */
};

struct billing;

/* Reads the next page if that is due. */
void billing_check_tick(struct billing *b);

#endif

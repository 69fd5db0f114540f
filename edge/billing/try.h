/* SPDX-License-Identifier: Apache-2.0
 * A try is one attempt at a payment. The state machine in step.h chooses each step, and the try
 * performs that step by sending a request to the ledger or to Stripe. A try frees itself when it
 * ends, also at shutdown. The callback `done` of billing_try_checkout is called exactly once. If no
 * request can be sent, `done` is called before billing_try_checkout returns.
 */
#ifndef HOLDFAST_EDGE_BILLING_TRY_H
#define HOLDFAST_EDGE_BILLING_TRY_H

#include "edge/billing/service.h"

extern struct edge_counter billing_tries;

/* A callback of this type gets the result of a try. `link` is the URL of the Stripe Checkout page
 * on which the user pays, or NULL if no page was created. `link` is valid only during the
 * callback. */
typedef void billing_try_done(void *arg, uint32_t payment, const char *link);

/* Claims a payment in the ledger, and starts a try for it. No try runs if another edge claims the
 * payment first. `due_row` is the payment's encoded row from the ledger query `payments_due`. */
void billing_try_take(void *billing, struct proto_str due_row);
/* Starts the first try of a payment that the command payment_start has just created. asked_ms is
 * the value of base_mono_ms() before that command was sent. The try's time limit counts from
 * asked_ms. */
void billing_try_checkout(struct billing *b, const struct proto_uuid *org, uint32_t payment,
                          uint64_t asked_ms, billing_try_done *done, void *arg);

#endif

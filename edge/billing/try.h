/* SPDX-License-Identifier: Apache-2.0
 * A try is one attempt at a payment. It performs the steps of step.h one at a time, each as a
 * request to the ledger or to Stripe. A try frees itself when it ends, also at shutdown. `done` is
 * called exactly once; if nothing can be sent, that happens before the starting function returns.
 */
#ifndef HOLDFAST_EDGE_BILLING_TRY_H
#define HOLDFAST_EDGE_BILLING_TRY_H

#include "edge/billing/service.h"

extern struct edge_counter billing_tries;

/* `link` is the Checkout URL, or NULL if none was created. It is valid only during the callback. */
typedef void billing_try_done(void *arg, uint32_t payment, const char *link);

/* Claims the due payment in `due_row` from the ledger and starts a try, unless another edge
 * claims it first. */
void billing_try_take(void *billing, struct proto_str due_row);
/* Starts the first try of a payment that the command payment_start has just created. asked_ms is
 * the value of base_mono_ms() before that command was sent. */
void billing_try_checkout(struct billing *b, const struct proto_uuid *org, uint32_t payment,
                          uint64_t asked_ms, billing_try_done *done, void *arg);

#endif

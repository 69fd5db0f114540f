/* SPDX-License-Identifier: Apache-2.0
 * One try of a payment: it carries out the steps of step.h, one at a time, at the ledger and at Stripe.
 *
 * Completion: a try frees itself. It waits for one answer at any time, and both clients answer when
 * they are closed. `done` is called exactly once; if nothing can be sent, before the function returns.
 */
#ifndef HOLDFAST_EDGE_BILLING_TRY_H
#define HOLDFAST_EDGE_BILLING_TRY_H

#include "edge/billing/service.h"

extern struct edge_counter billing_tries;

/* link: of Checkout, valid during the call. NULL: there is none. */
typedef void billing_try_done(void *arg, uint32_t payment, const char *link);

/* Asks for a try of a payment that is due. Another edge may get it. */
void billing_try_take(void *billing, struct proto_str due_row);
/* The first try, which payment_start has given. asked_ms: base_mono_ms() before that was sent. */
void billing_try_checkout(struct billing *b, const struct proto_uuid *org, uint32_t payment,
                          uint64_t asked_ms, billing_try_done *done, void *arg);

#endif

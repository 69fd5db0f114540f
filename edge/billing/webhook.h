/* SPDX-License-Identifier: Apache-2.0
 * POST /stripe/webhook. An event only makes its payment due; the try then reads the state from Stripe.
 * So events may come twice, late or in any order. The answer is 200 after the commit, else 503, and
 * Stripe sends the event again.
 */
#ifndef HOLDFAST_EDGE_BILLING_WEBHOOK_H
#define HOLDFAST_EDGE_BILLING_WEBHOOK_H

#include "edge/billing/service.h"

extern struct edge_counter billing_events;

void billing_webhook(struct admin_call *c);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * This handler serves POST /stripe/webhook. Stripe posts an event there when a payment changes. The
 * handler only marks that payment in the ledger as due for a check. An edge then reads the
 * payment's current state from Stripe. So events may arrive twice, late or in any order. The
 * handler answers 200 once the ledger has committed the event. If that fails, it answers 503, and
 * Stripe sends the event again.
 */
#ifndef HOLDFAST_EDGE_BILLING_WEBHOOK_H
#define HOLDFAST_EDGE_BILLING_WEBHOOK_H

#include "edge/billing/service.h"

extern struct edge_counter billing_events;

void billing_webhook(struct admin_call *c);

#endif

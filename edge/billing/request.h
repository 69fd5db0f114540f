/* SPDX-License-Identifier: Apache-2.0
 * A payment takes several steps at Stripe, such as creating a customer or charging a card. These
 * functions build the HTTP request for each step. They do no I/O and read no clock.
 */
#ifndef HOLDFAST_EDGE_BILLING_REQUEST_H
#define HOLDFAST_EDGE_BILLING_REQUEST_H

#include "edge/billing/step.h"

/* Builds the request for `step`. A POST gets an idempotency key that identifies the ledger cluster,
 * the organisation, the payment, the attempt and the step. */
void billing_request_of_step(struct stripe_request *r, const struct billing_work *w,
                             enum billing_step step, int64_t now_s);
/* Builds the request that opens Stripe's customer portal, where an org's owner changes cards.
 * `id` becomes the idempotency key. */
void billing_request_of_portal(struct stripe_request *r, struct proto_str customer,
                               const char *web_url, const struct proto_uuid *id);

#endif

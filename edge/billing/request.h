/* SPDX-License-Identifier: Apache-2.0
 * What each step (step.h) sends to Stripe. Pure: no I/O and no clock.
 */
#ifndef HOLDFAST_EDGE_BILLING_REQUEST_H
#define HOLDFAST_EDGE_BILLING_REQUEST_H

#include "edge/billing/step.h"

/* A POST gets an idempotency key of cluster, org, payment, try and step. */
void billing_request_of_step(struct stripe_request *r, const struct billing_work *w,
                             enum billing_step step, int64_t now_s);
/* A session of the portal, where an owner changes cards. id: of the command, for the key. */
void billing_request_of_portal(struct stripe_request *r, struct proto_str customer,
                               const char *web_url, const struct proto_uuid *id);

#endif

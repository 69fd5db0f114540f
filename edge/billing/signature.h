/* SPDX-License-Identifier: Apache-2.0
 * This file verifies a webhook's Stripe-Signature header, "t=SECONDS,v1=HEX,v1=HEX". At least one
 * v1 value must be the HMAC-SHA-256 of t, a dot and the body. Other schemes are ignored. This code
 * does no I/O and reads no clock.
 */
#ifndef HOLDFAST_EDGE_BILLING_SIGNATURE_H
#define HOLDFAST_EDGE_BILLING_SIGNATURE_H

#include "edge/base/billing_config.h"

/* A signature's timestamp may differ from our clock by this many seconds. */
enum { BILLING_SIGNATURE_SKEW_S = 300 };

/* Verifies the signature of `body`. Returns NULL if the signature matches one of the webhook
 * secrets and its timestamp is close enough to now_s. Otherwise returns a static error message.
 * `field` is the header's value, or NULL if the header is missing. */
const char *billing_signature_fault(const struct edge_billing_secrets *secrets, const char *field,
                                    struct proto_str body, int64_t now_s);

#endif

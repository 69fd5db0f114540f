/* SPDX-License-Identifier: Apache-2.0
 * The field Stripe-Signature of a webhook: "t=SECONDS,v1=HEX,v1=HEX". One v1 must be the
 * HMAC-SHA-256 of t, a dot and the body. Other schemes are ignored. Pure: no I/O and no clock.
 */
#ifndef HOLDFAST_EDGE_BILLING_SIGNATURE_H
#define HOLDFAST_EDGE_BILLING_SIGNATURE_H

#include "edge/base/billing_config.h"

enum { BILLING_SIGNATURE_SKEW_S = 300 }; /* between t and now, in either direction */

/* NULL: one of the secrets has signed the body, and lately. Else why not (static text).
 * field: NULL if the request has none. */
const char *billing_signature_fault(const struct edge_billing_secrets *secrets, const char *field,
                                    struct proto_str body, int64_t now_s);

#endif

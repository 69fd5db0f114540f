/* SPDX-License-Identifier: Apache-2.0
 * The request ID of a response, which SDKs show and applications log. It is the provider's, because
 * the provider's support asks for that. If there is none yet, it is the hold's ID. The end of the
 * hold tells the ledger which ID the client has, so that reports find the call by it.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_REQUEST_ID_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_REQUEST_ID_H

#include "edge/exchange/step.h"

/* Returns the ID for the head of a stream, or NULL. `hold` is the hold's ID as text. */
const char *exchange_give_request_id(struct edge_exchange *x, const char *hold);
/* Returns the field `request` of the settle or release that ends the present hold. */
uint64_t exchange_request_hash(const struct edge_exchange *x);

#endif

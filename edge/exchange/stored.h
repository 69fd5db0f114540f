/* SPDX-License-Identifier: Apache-2.0
 * Responses and items that the provider keeps, and the signed ids by which clients know them.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_STORED_H
#define HOLDFAST_EDGE_EXCHANGE_STORED_H

#include "edge/exchange/step.h"

/* Whether the call refers to none, or to one of that route's provider. */
bool exchange_finds_previous(const struct edge_exchange *x, const struct edge_route *route);
/* Sets x->error: that response is not found. Returns EX_DONE. */
enum exchange_state exchange_miss_previous(struct edge_exchange *x);
/* EX_PLAN of a GET or DELETE, and then its path at the provider. */
enum exchange_state exchange_plan_stored(struct edge_exchange *x);
const char *exchange_stored_path(const struct edge_exchange *x, char out[FETCH_URL_MAX]);
/* Whether the call goes on from none, or from one of its own organisation. The ledger has named that
 * organisation. False: x->error is set. */
bool exchange_owns_previous(struct edge_exchange *x);
/* The same for the message that an open call names in `diagnostics`. False is no error. */
bool exchange_owns_diagnosed(struct edge_exchange *x);
/* Add to the ids of a response and its items whose they are. data: of the event being judged. */
void exchange_sign_event(struct edge_exchange *x, const char *data, size_t n);
void exchange_sign_answer(struct edge_exchange *x);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * What a provider says that the client must not read, or cannot use.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_WITHHOLD_H
#define HOLDFAST_EDGE_EXCHANGE_WITHHOLD_H

#include "edge/exchange/step.h"

/* The value of a field of the provider's answer; NULL: there is none, or it contains the key that
 * the provider is shown. */
const char *exchange_field(const struct edge_exchange *x, const char *name);
/* Whether a client would read that key in these bytes. If not, the account's names are hidden. */
bool exchange_shows_key(const struct edge_exchange *x, struct base_buf *bytes);
/* Whether x->reply.status and x->reply.answer, an error, are about the gateway's key, address or account. */
bool exchange_blames_gateway(struct edge_exchange *x);
/* Returns whether such an error says that the provider has retired the API. */
bool exchange_api_is_retired(struct edge_exchange *x);
/* Returns whether such an error is a web page, which says nothing about the key or the account. */
bool exchange_is_blocked(struct edge_exchange *x);
/* x->reply.answer as a C string; "": no memory. */
const char *exchange_error_text(struct edge_exchange *x);
/* Returns whether the error says that the gateway's project, account or region lacks the model. */
bool exchange_lacks_model(struct edge_exchange *x);
/* Whether its words blame the gateway's account. */
bool exchange_blames_account(struct edge_exchange *x);

#endif

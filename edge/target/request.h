/* SPDX-License-Identifier: Apache-2.0
 * Every request to a provider goes through this file. It adds the operator's extra headers and
 * query parameters, and the credential: an API key, an access token, or a signature of the request.
 * It may run on any thread.
 */
#ifndef HOLDFAST_EDGE_TARGET_REQUEST_H
#define HOLDFAST_EDGE_TARGET_REQUEST_H

#include "edge/target/provider.h"

enum { EDGE_LACK_BYTES = 256 };

/* Starts a request to the provider, like fetch_start. The request must have room for
 * EDGE_EXTRA_FIELDS more headers. request->server is NULL, or a copy of p->server with different
 * timeouts. The function never waits for a token. Returns 0, -ENOMEM, -ENOKEY if the token is
 * missing or has expired, or -E2BIG if the request cannot be signed. */
__attribute__((warn_unused_result)) int edge_provider_fetch(const struct edge_provider *p,
                                                            struct fetcher *f,
                                                            const struct fetch_request *request,
                                                            fetch_progress *on_progress, void *arg,
                                                            struct fetch_call **out);

/* Returns whether requests to the provider are signed (AWS SigV4), which needs a hash of the
 * body. */
bool edge_provider_signs(const struct edge_provider *p);

/* Returns true if the provider needs an access token, and the edge has no token that stays valid
 * long enough to send a call. In that case the function writes an error message for the client to
 * `why`, which may be NULL. Call this before money is held for the call. */
bool edge_provider_lacks_token(const struct edge_provider *p, char why[EDGE_LACK_BYTES]);

#endif

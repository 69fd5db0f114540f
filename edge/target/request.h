/* SPDX-License-Identifier: Apache-2.0
 * The one way to call a provider. It adds what every request to it needs: the operator's fields and
 * query, and the credential. That is a key, a token, or a signature of the whole request.
 * Any thread.
 */
#ifndef HOLDFAST_EDGE_TARGET_REQUEST_H
#define HOLDFAST_EDGE_TARGET_REQUEST_H

#include "edge/target/provider.h"

enum { EDGE_LACK_BYTES = 256 };

/* As fetch_start. The request has at most FETCH_FIELDS_MAX - EDGE_EXTRA_FIELDS fields. Its server is
 * NULL, or a copy of the provider's with other deadlines. It never waits for a token.
 * 0, -ENOMEM, -ENOKEY (its token is missing or has expired), or -E2BIG (it cannot be signed). */
__attribute__((warn_unused_result)) int edge_provider_fetch(const struct edge_provider *p,
                                                            struct fetcher *f,
                                                            const struct fetch_request *request,
                                                            fetch_progress *on_progress, void *arg,
                                                            struct fetch_call **out);

/* Whether its requests are signed, with a hash of their body. */
bool edge_provider_signs(const struct edge_provider *p);

/* Ask this before money is held. True: the provider needs a token, and has none that lasts until a
 * call leaves. `why` (may be NULL) then gets a sentence that a client may read. */
bool edge_provider_lacks_token(const struct edge_provider *p, char why[EDGE_LACK_BYTES]);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The terminal's side of a grant (grant.h): discovery (RFC 8414), device authorization and token
 * (RFC 8628), and revocation (RFC 7009). These paths are on the port for calls, because a client
 * knows only that address. They run on every worker, and use nothing of struct people.
 *
 * They have no rate limit, because a whole office may share one address. A start writes nothing,
 * and a poll or an unknown token costs the ledger one query, as any unknown API key does.
 */
#ifndef HOLDFAST_EDGE_PEOPLE_OAUTH_H
#define HOLDFAST_EDGE_PEOPLE_OAUTH_H

#include <stdbool.h>

struct edge_context;
struct http_request;

enum { OAUTH_BODY_MAX = 4096 };

/* These are for on_head and on_request. Both return false, and do nothing, if the request has
 * another path or terminal_sign_in is off. */
bool oauth_admit(const struct edge_context *ctx, struct http_request *req);
bool oauth_serve(struct edge_context *ctx, struct http_request *req);

#endif

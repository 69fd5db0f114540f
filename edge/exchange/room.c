/* SPDX-License-Identifier: Apache-2.0
 * A worker's room for the bodies of running calls. The calls of a key may hold twice as much as stays
 * free, and those of an org four times as much. So the last room goes to those who hold little. An
 * org's only call always has room. The HTTP server bounds the bodies that are still coming.
 */
#include "edge/exchange/exchange_state.h"

#include "proto/http/request.h"

enum { KEY_TIMES = 2, ORG_TIMES = 4 };

/* The sums include x. */
static bool has_room(const struct edge_exchange *x)
{
    const struct edge_context *ctx = x->ctx;
    const size_t left = ctx->body_room > ctx->body_bytes ? ctx->body_room - ctx->body_bytes : 0;
    const struct edge_exchange *other;
    size_t of_key = 0, of_org = 0;
    if (ctx->body_bytes <= KEY_TIMES * left)
        return true;
    TAILQ_FOREACH(other, &ctx->exchanges, entry)
    {
        of_key += exchange_caller(other) == exchange_caller(x) ? other->room.bytes : 0;
        of_org += proto_uuid_eq(&other->room.org, &x->room.org) ? other->room.bytes : 0;
    }
    return of_org == x->room.bytes || (of_key <= KEY_TIMES * left && of_org <= ORG_TIMES * left);
}

bool exchange_take_room(struct edge_exchange *x)
{
    x->room.org = edge_keys_org(x->ctx->keys, &x->request.cred);
    x->room.bytes = http_request_body_memory(x->request.http);
    x->ctx->body_bytes += x->room.bytes;
    if (has_room(x))
        return true;
    edge_error_set(&x->error, 503, "server_error", "overloaded",
                   "The running calls of this key or organisation take too much of the gateway's "
                   "memory. Try again when some have ended.");
    x->error.retry_after_s = 1;
    return false;
}

void exchange_leave_room(struct edge_exchange *x)
{
    x->ctx->body_bytes -= x->room.bytes;
}

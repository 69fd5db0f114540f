/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/door.h"

#include "edge/dialect/identity.h"
#include "edge/serve/reply.h"
#include "edge/stage/stage.h"
#include "proto/http/request.h"

#include <stdlib.h>

struct question {
    struct edge_context *ctx;
    struct http_request *req;
    struct proto_hash cred;
    uint64_t caller;
};

static void on_identity(void *arg, const struct ledger_answer *a)
{
    struct question *q = arg;
    struct edge_error error;
    struct proto_identity who;
    if (edge_identity_read(a, &who, &error)) {
        edge_keys_accepted(q->ctx->keys, &q->cred, &who.org, uv_now(q->ctx->loop));
        http_claim_assign(http_request_claim(q->req), &who.org, q->caller);
        http_request_read_body(q->req);
    } else {
        edge_reply_error(q->ctx, q->req, &error, NULL);
    }
    free(q);
}

/* Not from a node's old data: the key may have been made a moment ago. */
static bool ask_ledger(struct edge_context *ctx, const struct edge_request *r)
{
    struct question *q = malloc(sizeof *q);
    struct proto_query query = {.head = {.kind = PROTO_QUERY_whoami, .cred = r->cred}};
    if (q == NULL)
        return false;
    *q = (struct question){.ctx = ctx, .req = r->http, .cred = r->cred, .caller = r->caller};
    if (ledger_client_query(ctx->ledger, &query, false, (unsigned)ctx->config->reserve_timeout_ms,
                            on_identity, q) == 0)
        return true;
    free(q);
    return false;
}

void edge_door_ask(struct edge_context *ctx, struct http_request *req)
{
    struct edge_error error;
    struct edge_request request = {.config = ctx->config, .http = req};
    if (!edge_key_read(&request, &error)) {
        edge_reply_error(ctx, req, &error, NULL);
    } else if (edge_keys_knows(ctx->keys, &request.cred, uv_now(ctx->loop))) {
        const struct proto_uuid org = edge_keys_org(ctx->keys, &request.cred);
        http_claim_assign(http_request_claim(req), &org, request.caller);
    } else if (ask_ledger(ctx, &request)) {
        http_request_hold_body(req);
    } else {
        edge_error_of_ledger(&error, LEDGER_UNAVAILABLE);
        edge_reply_error(ctx, req, &error, NULL);
    }
}

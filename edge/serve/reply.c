/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/serve/reply.h"

#include "edge/dialect/gemini.h"
#include "edge/dialect/path.h"
#include "edge/stage/stage.h"
#include "proto/http/request.h"
#include "proto/http/response.h"

#include <stdio.h>

void edge_reply_json(struct edge_context *ctx, struct http_request *req, int status,
                     const char *body, size_t len)
{
    static const struct http_header headers[] = {{"content-type", "application/json"},
                                                 {"cache-control", "no-store"}};
    edge_metrics_answer(ctx->metrics, status, NULL, NULL);
    http_reply(req, status, headers, 2, body, len);
}

bool edge_reply_to_gemini(const struct http_request *req)
{
    return edge_path_is_gemini(http_request_path(req)) ||
           (http_request_header(req, "x-goog-api-key") != NULL &&
            http_request_header(req, "authorization") == NULL);
}

const struct edge_dialect *edge_reply_dialect(const struct http_request *req)
{
    const struct edge_dialect *dialect = edge_dialect_find(http_request_path(req));
    if (dialect != NULL)
        return dialect;
    if (http_request_header(req, "anthropic-version") != NULL)
        return &edge_dialect_messages;
    return edge_reply_to_gemini(req) ? &edge_dialect_gemini : &edge_dialect_chat;
}

void edge_reply_error(struct edge_context *ctx, struct http_request *req,
                      const struct edge_error *error, const char *allow)
{
    char body[EDGE_ERROR_BODY], retry_after[16];
    struct edge_error worded = *error;
    edge_key_advise(ctx->config, req, &worded);
    const struct http_header headers[] = {
        {"content-type", "application/json"},
        {"allow", allow},
        {"x-should-retry", edge_error_should_retry(&worded)},
        {"retry-after", error->retry_after_s > 0 ? retry_after : NULL},
        {"www-authenticate", error->status == 401 ? "Bearer" : NULL},
    };
    snprintf(retry_after, sizeof retry_after, "%u", error->retry_after_s);
    edge_metrics_answer(ctx->metrics, error->status, error->type, error->code);
    size_t n = edge_reply_dialect(req)->error(&worded, body, sizeof body);
    http_reply(req, error->status, headers, sizeof headers / sizeof *headers, body, n);
}

/* SPDX-License-Identifier: Apache-2.0
 * What a provider says that the client must not read, or cannot use: the operator's own API key,
 * and what is wrong with the operator's account.
 */
#include "edge/exchange/withhold.h"

#include "edge/dialect/find.h"
#include "edge/exchange/exchange_state.h"
#include "edge/target/cause.h"
#include "edge/target/errors.h"
#include "edge/target/masking.h"
#include "proto/base/web_page.h"

#include <string.h>
#include <strings.h>

const char *exchange_field(const struct edge_exchange *x, const char *name)
{
    const char *value = fetch_field(x->reply.fetch, name);
    if (value != NULL && edge_provider_key_in(x->request.route->provider, value, strlen(value)))
        return NULL;
    return value;
}

bool exchange_shows_key(const struct edge_exchange *x, struct base_buf *bytes)
{
    const struct edge_route *route = x->request.route;
    const size_t n = x->request.http != NULL ? base_buf_len(bytes) : 0;
    char *text = base_buf_at(bytes);
    if (n == 0 || edge_provider_key_in(route->provider, text, n))
        return n > 0;
    /* In a stream, the model's own text may precede the error. */
    const size_t at = x->reply.mode == RELAY_ERROR ? 0
                      : x->reply.meter.failed      ? edge_error_find(text, n)
                                                   : n;
    if (x->reply.meter.failed) /* The message may stand before the word "error". */
        edge_extras_mask(&route->provider->extras, text, at);
    edge_provider_hide_account(route->provider, text + at, n - at);
    const char *model = route->upstream_model; /* A good answer may repeat it. */
    if (strncmp(model, "arn:", 4) == 0 || strncmp(model, "projects/", 9) == 0)
        for (char *p = text; (p = memmem(p, n - (size_t)(p - text), model, strlen(model))) != NULL;)
            memset(p, '*', strlen(model));
    return false;
}

const char *exchange_error_text(struct edge_exchange *x)
{
    struct base_buf *b = &x->reply.answer;
    if (base_buf_reserve(b, 1) < 0)
        return "";
    b->base[b->end] = '\0';
    return base_buf_at(b);
}

static const char *const lacking_model[] = {
    "not allowed to use publisher model", "not servable in region", "organization policy constraint",
    "model identifier is invalid", "on-demand throughput", "operation not allowed",
    "is not authorized to", "use case details", "not available for this account",
    "from unsupported countries", "unknown_model", "unavailable_model", "\"model_not_found\"",
    "organization must be verified", "not have access to", "don't have access to",
    "\"operationnotsupported\"", "does not work with the specified model", NULL};

bool exchange_lacks_model(struct edge_exchange *x)
{
    const struct exchange_reply *r = &x->reply;
    /* OpenAI refuses summaries in such words. A translation can do without them. */
    if (r->mode == RELAY_ERROR && x->upstream != x->request.call.dialect &&
        strstr(exchange_error_text(x), "reasoning summaries") != NULL)
        return false;
    return (r->mode == RELAY_ERROR ? r->status == 400 : r->meter.failed && !r->began) &&
           edge_text_mentions(exchange_error_text(x), lacking_model);
}

/* A 403 is about the request if its text has one of these words. */
static bool is_about_request(struct edge_exchange *x)
{
    static const char *const words[] = {"moderation",    "flagged",   "guidelines",
                                        "content polic", "safety",    "country",
                                        "region",        "territory", NULL};
    return strncasecmp(x->reply.content_type, "application/json", 16) == 0 &&
           edge_text_mentions(exchange_error_text(x), words) &&
           !edge_text_mentions(exchange_error_text(x), lacking_model);
}

bool exchange_blames_account(struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const size_t n =
        x->request.http != NULL ? call->body_len : 0; /* the body goes with its client */
    return edge_kind_blames_account(exchange_error_text(x),
                                    (struct proto_str){call->body, (uint32_t)n});
}

bool exchange_blames_gateway(struct edge_exchange *x)
{
    const int s = x->reply.status;
    if (s < 400 || s == 401 || (s == 403 && !is_about_request(x)))
        return true;
    return (s == 400 || s == 403 || s == 412 || s == 422) && exchange_blames_account(x);
}

/* A refusal of the prompt may quote it, so its words show nothing about the API. */
bool exchange_api_is_retired(struct edge_exchange *x)
{
    return edge_api_is_retired(x->reply.status, exchange_error_text(x)) &&
           exchange_blames_gateway(x);
}

bool exchange_is_blocked(struct edge_exchange *x)
{
    const struct proto_str body = edge_buf_str(&x->reply.answer);
    return base_is_block_page(x->reply.status, body.p, body.n);
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/new_turns.h"

#include "edge/dialect/body.h"
#include "edge/translate/prompt.h"
#include "proto/text/each.h"

/* Writes a request that has only the new messages. */
static bool write_new(const struct edge_call *call, size_t known, struct base_buf *out)
{
    struct edge_writer w = {.out = out};
    size_t place = 0;
    edge_write(&w, "{'%r':[", proto_str_of(call->dialect->turns));
    JSON_EACH_ITEM (message, yyjson_obj_get(call->root, call->dialect->turns)) {
        if (place++ < known)
            continue;
        /* After a hosted tool search, a translation offers all deferred tools of the request. */
        if (yyjson_equals_str(yyjson_obj_get(message, "execution"), "server"))
            return false;
        edge_write(&w, ",%v", message);
    }
    edge_write(&w, "]}");
    return !w.failed;
}

static bool translate(const struct edge_call *whole, const struct edge_route *route,
                      struct proto_str body, struct base_buf *out)
{
    struct edge_error error;
    struct edge_losses losses = {0};
    struct base_buf tools = {0};
    struct edge_call call = *whole;
    call.body = body.p;
    call.body_len = body.n;
    call.doc = NULL;
    call.stream = false;
    const struct edge_translation t = {.call = &call,
                                       .upstream = edge_call_upstream(whole, route),
                                       .route = route,
                                       .max_output = 1,
                                       .tools = &tools,
                                       .losses = &losses};
    const bool ok = edge_call_reopen(&call, &error) && prompt_translate_excerpt(&t, out, &error);
    edge_call_close(&call);
    base_buf_close(&tools);
    return ok;
}

bool edge_new_turns_bound(const struct edge_call *call, const struct edge_route *route,
                          size_t known, int64_t *tokens)
{
    struct edge_error error;
    struct base_buf body = {0}, translated = {0};
    struct edge_call sent = {.dialect = edge_call_upstream(call, route)};
    const bool ok = write_new(call, known, &body) &&
                    translate(call, route, edge_buf_str(&body), &translated) &&
                    edge_call_read_sent(&sent, edge_buf_str(&translated), NULL, &error);
    if (ok) /* The earlier bill has the overhead of a call. */
        *tokens = (int64_t)sent.body_len + sent.parts.tokens - EDGE_OVERHEAD_TOKENS;
    edge_call_close(&sent);
    base_buf_close(&translated);
    base_buf_close(&body);
    return ok;
}

/* SPDX-License-Identifier: Apache-2.0
 * What all requests have in common that become chats, and the estimate of their tokens.
 */
#include "edge/dialect/body.h"
#include "edge/translate/chat_draft.h"
#include "edge/translate/history.h"
#include "proto/each.h"

static bool is_of_messages(const struct edge_call *call)
{
    return call->dialect->schema == EDGE_SCHEMA_MESSAGES;
}

static void put_bound(struct chat_draft *c, const struct edge_route *route, int64_t max_output)
{
    const bool newer = edge_body_bound_member(c->call, route) == EDGE_BOUND_MAX_COMPLETION_TOKENS;
    if (max_output > 0 && !c->call->amends.no_bound)
        edge_write(&c->d.w, newer ? ",'max_completion_tokens':%d" : ",'max_tokens':%d", max_output);
}

/* Without the members that name the customer. */
static void put_metadata(struct chat_draft *c, const struct edge_route *route)
{
    yyjson_val *metadata = yyjson_obj_get(c->call->root, "metadata");
    bool any = false;
    if (metadata == NULL || route->provider->kind->refuses_metadata)
        return;
    JSON_EACH_FIELD (name, value, metadata) {
        if (edge_json_among(name, DRAFT_NAMES("customer_id", "user_id")) ||
            !chat_takes_hint(c, EDGE_HINT_METADATA))
            continue;
        edge_write(&c->d.w, any ? ",%v:%v" : ",'metadata':{%v:%v", name, value);
        any = true;
    }
    edge_write(&c->d.w, any ? "}" : "");
}

/* Returns the field by which the request marks what is to be cached, if the provider takes it. */
static const char *mark_of(const struct chat_draft *c, const struct edge_route *route)
{
    const bool messages = is_of_messages(c->call);
    const enum edge_hint hint = messages ? EDGE_HINT_CACHE_CONTROL : EDGE_HINT_CACHE_BREAKPOINT;
    const char *name = edge_hint_names[hint];
    const bool taken = messages ? route->provider->cache_marks : c->exact_chat;
    if (!taken || c->d.upstream->schema != EDGE_SCHEMA_CHAT)
        return NULL;
    if (memmem(c->call->body, c->call->body_len, name, strlen(name)) == NULL)
        return NULL;
    return chat_takes_hint(c, hint) ? name : NULL;
}

/* Sets what only a provider of chats needs. */
static void fit_to_chat(struct chat_draft *c, const struct edge_provider_kind *kind,
                        const char *model)
{
    const struct edge_amends *amends = &c->call->amends;
    c->wants_signatures = (kind->wants_signatures && strstr(model, "gemini") != NULL) ||
                          (amends->repairs.history & EDGE_HISTORY_SIGN_CALLS) != 0;
    c->wants_reasoning = kind->wants_reasoning || amends->blank_reasoning;
}

bool edge_to_chat_request(const struct edge_translation *t, struct base_buf *out,
                          struct edge_error *error)
{
    const struct edge_call *call = t->call;
    const struct edge_route *route = t->route;
    const char *model = edge_route_model(route, call->model);
    struct chat_draft c = {
        .d = {.w = {.out = out},
              .error = error,
              .upstream = t->upstream,
              .strict = route->provider->translate_strict,
              .guarded = call->guarded,
              .losses = t->losses,
              .root = call->root},
        .call = call,
        .tools = t->tools,
        .exact_chat =
            route->provider->kind->exact_chat && t->upstream->schema != EDGE_SCHEMA_MESSAGES,
    };
    if (t->upstream->schema == EDGE_SCHEMA_CHAT)
        fit_to_chat(&c, route->provider->kind, model);
    c.mark = mark_of(&c, route);
    base_buf_clear(t->tools);
    edge_write(&c.d.w, "{'model':%s", proto_str_of(model));
    put_bound(&c, route, t->max_output);
    if (call->stream)
        edge_write(&c.d.w, call->amends.no_report
                               ? ",'stream':true"
                               : ",'stream':true,'stream_options':{'include_usage':true}");
    put_metadata(&c, route);
    (is_of_messages(call) ? chat_from_messages : chat_from_responses)(&c);
    edge_write(&c.d.w, "}");
    return chat_close(&c);
}

/* In a text the quotes would be escaped, so only a part has these bytes. */
static int64_t count_files(struct proto_str body)
{
    static const char part[] = "{\"type\":\"file\",\"file\":{\"file_data\":";
    const char *end = body.p + body.n;
    int64_t n = 0;
    for (const char *p = body.p; (p = memmem(p, (size_t)(end - p), part, strlen(part))) != NULL;
         p++)
        n++;
    return n;
}

bool edge_to_chat_count(const struct edge_call *call, struct proto_str body, struct base_buf *out)
{
    enum { BYTES_PER_TOKEN = 4, IMAGE_TOKENS = 1600 }; /* usual figures */
    const struct edge_parts *parts = &call->parts;
    struct edge_writer w = {.out = out};
    edge_write(&w,
               is_of_messages(call) ? "{'input_tokens':%d}"
                                    : "{'object':'response.input_tokens','input_tokens':%d}",
               ((int64_t)body.n + parts->tokens) / BYTES_PER_TOKEN +
                   (parts->images + count_files(body)) * IMAGE_TOKENS);
    return !w.failed;
}

/* SPDX-License-Identifier: Apache-2.0
 * Takes a request through one step of translation, or through both (translate.h).
 */
#include "edge/translate/draft.h"
#include "edge/translate/to_chat.h"
#include "proto/each.h"

/* Such a chat comes back in a later call. A single question would only pay for writing the cache. */
static bool is_worth_caching(yyjson_val *chat)
{
    if (yyjson_arr_size(yyjson_obj_get(chat, "tools")) > 0)
        return true;
    JSON_EACH_ITEM (message, yyjson_obj_get(chat, "messages"))
        if (yyjson_equals_str(yyjson_obj_get(message, "role"), "assistant"))
            return true;
    return false;
}

static bool input_adds_tools(const struct edge_call *call)
{
    JSON_EACH_ITEM (item, yyjson_obj_get(call->root, "input"))
        if (yyjson_obj_get(item, "tools") != NULL)
            return true;
    return false;
}

static bool from_chat(const struct edge_translation *t, yyjson_val *chat, struct base_buf *out,
                      struct edge_error *error)
{
    const struct edge_call *call = t->call;
    const char *model = edge_route_model(t->route, call->model);
    struct draft d = {.w = {.out = out},
                      .error = error,
                      .upstream = t->upstream,
                      .strict = t->route->provider->translate_strict,
                      .guarded = call->guarded,
                      .for_claude = strstr(model, "claude") != NULL,
                      .losses = t->losses,
                      .root = chat};
    edge_write(&d.w, "{'model':%s", proto_str_of(model));
    if (t->upstream->needs_bound || !call->amends.no_bound)
        edge_write(&d.w, ",'%r':%d", proto_str_of(t->upstream->bound_field), t->max_output);
    if (t->upstream->schema == EDGE_SCHEMA_RESPONSES) {
        draft_as_response(&d, call);
    } else {
        /* OpenAI caches by itself, so the clients of responses set no marks. */
        d.adds_marks = call->dialect->schema == EDGE_SCHEMA_RESPONSES && is_worth_caching(chat);
        draft_as_message(&d);
    }
    /* A merged schema can be far longer than the client's. No earlier bill includes a new tool. */
    t->losses->told |= d.merge_steps > 0 && input_adds_tools(call);
    edge_write(&d.w, "}");
    return draft_close(&d);
}

static bool through_chat(const struct edge_translation *t, struct base_buf *out,
                         struct edge_error *error)
{
    struct base_buf text = {0};
    yyjson_doc *chat = NULL;
    bool ok = base_buf_reserve(&text, t->call->body_len) == 0 || edge_error_no_memory(error);
    ok = ok && edge_to_chat_request(t, &text, error);
    if (ok) {
        chat = edge_json_parse(base_buf_at(&text), base_buf_len(&text));
        ok = chat != NULL || edge_error_no_memory(error);
    }
    ok = ok && from_chat(t, yyjson_doc_get_root(chat), out, error);
    yyjson_doc_free(chat);
    base_buf_close(&text);
    return ok;
}

bool edge_translate_request(const struct edge_translation *t, struct base_buf *out,
                            struct edge_error *error)
{
    const struct edge_dialect *dialect = t->call->dialect;
    if (dialect->schema == EDGE_SCHEMA_CHAT)
        return from_chat(t, t->call->root, out, error);
    if (t->upstream->schema != EDGE_SCHEMA_CHAT && !dialect->free)
        return through_chat(t, out, error);
    struct edge_translation to_chat = *t;
    to_chat.upstream = &edge_dialect_chat;
    return edge_to_chat_request(&to_chat, out, error);
}

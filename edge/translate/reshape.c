/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/reshape.h"

#include "edge/translate/chat_draft.h"
#include "proto/each.h"

static bool is_response(yyjson_val *root)
{
    return yyjson_arr_size(yyjson_obj_get(root, "messages")) == 0 &&
           edge_json_given(yyjson_obj_get(root, "input"));
}

/* A flat tool, or the choice of one. Anthropic's tools have no type. */
static bool is_flat(yyjson_val *tool)
{
    if (yyjson_obj_get(tool, "name") == NULL || yyjson_obj_get(tool, "function") != NULL ||
        yyjson_obj_get(tool, "custom") != NULL)
        return false;
    return edge_json_is(tool, "function") || edge_json_is(tool, "custom") ||
           yyjson_obj_get(tool, "input_schema") != NULL;
}

bool edge_needs_reshaping(const struct edge_call *call, bool valid)
{
    if (call->dialect->schema != EDGE_SCHEMA_CHAT)
        return false;
    if (!valid)
        return is_response(call->root);
    JSON_EACH_ITEM (tool, yyjson_obj_get(call->root, "tools"))
        if (is_flat(tool))
            return true;
    return is_flat(yyjson_obj_get(call->root, "tool_choice"));
}

/* ---- flat tools ---- */

static void put_tool(struct edge_writer *w, yyjson_val *tool)
{
    yyjson_val *schema = yyjson_obj_get(tool, "input_schema");
    if (!is_flat(tool)) {
        edge_write(w, ",%v", tool);
        return;
    }
    if (schema == NULL && edge_json_is(tool, "custom")) {
        chat_put_custom_tool(w, edge_json_text(tool, "name"), tool);
        return;
    }
    if (schema == NULL)
        schema = yyjson_obj_get(tool, "parameters");
    edge_write(w, ",{'type':'function','function':{'name':%v", yyjson_obj_get(tool, "name"));
    edge_write_copy(w, tool, "description");
    edge_write_member(w, "parameters", schema);
    edge_write_copy(w, tool, "strict");
    edge_write(w, "}");
    edge_write_copy(w, tool, "cache_control");
    edge_write(w, "}");
}

/* Beside Anthropic's tools stands its form of the choice. */
static void put_choice(struct edge_writer *w, yyjson_val *choice)
{
    yyjson_val *type = yyjson_obj_get(choice, "type"), *name = yyjson_obj_get(choice, "name");
    if (is_flat(choice))
        edge_write(w, "{'type':%s,%s:{'name':%v}}", edge_json_str(type), edge_json_str(type), name);
    else if (yyjson_equals_str(type, "tool"))
        edge_write(w, "{'type':'function','function':{'name':%v}}", name);
    else if (yyjson_equals_str(type, "any"))
        edge_write(w, "'required'");
    else if (edge_json_among(type, DRAFT_NAMES("auto", "none")))
        edge_write(w, "%v", type);
    else
        edge_write(w, "%v", choice);
}

static bool nest_tools(const struct edge_call *call, struct base_buf *out, struct edge_error *error)
{
    struct edge_writer w = {.out = out};
    edge_write(&w, "{");
    JSON_EACH_FIELD (name, value, call->root) {
        edge_write(&w, ",%v:", name);
        if (yyjson_equals_str(name, "tools") && yyjson_is_arr(value)) {
            edge_write(&w, "[");
            JSON_EACH_ITEM (tool, value)
                put_tool(&w, tool);
            edge_write(&w, "]");
        } else if (yyjson_equals_str(name, "tool_choice")) {
            put_choice(&w, value);
        } else {
            edge_write(&w, "%v", value);
        }
    }
    edge_write(&w, "}");
    return !w.failed || edge_error_no_memory(error);
}

/* ---- the body of a response ---- */

/* No target is chosen yet, so the chat suits any provider, and counts as guarded. */
static bool write_chat(const struct edge_call *response, struct base_buf *out,
                       struct edge_losses *losses, struct edge_error *error)
{
    struct base_buf tools = {0};
    struct chat_draft c = {.d = {.w = {.out = out},
                                 .error = error,
                                 .upstream = &edge_dialect_chat,
                                 .guarded = true,
                                 .losses = losses,
                                 .root = response->root},
                           .call = response,
                           .tools = &tools,
                           .keeps_custom = true};
    struct edge_writer *w = &c.d.w;
    edge_write(w, "{'model':%s", proto_str_of(response->model));
    if (response->max_output > 0)
        edge_write(w, ",'max_tokens':%d", response->max_output);
    edge_write_copy(w, response->root, "stream");
    if (response->stream && response->wants_usage)
        edge_write(w, ",'stream_options':{'include_usage':true}");
    yyjson_val *customer = yyjson_ptr_get(response->root, "/metadata/customer_id");
    if (customer != NULL)
        edge_write(w, ",'metadata':{'customer_id':%v}", customer);
    chat_from_responses(&c);
    edge_write(w, "}");
    base_buf_close(&tools);
    return chat_close(&c);
}

bool edge_reshape(const struct edge_call *call, struct base_buf *out, struct edge_losses *losses,
                  struct edge_error *error)
{
    if (!is_response(call->root))
        return nest_tools(call, out, error);
    struct edge_call response = {.dialect = &edge_dialect_responses,
                                 .hosted_calls = call->hosted_calls,
                                 .named_by_path = call->named_by_path};
    memcpy(response.model, call->model, sizeof response.model);
    const bool ok = edge_call_read(&response, call->body, call->body_len, error) &&
                    write_chat(&response, out, losses, error);
    edge_call_close(&response);
    return ok;
}

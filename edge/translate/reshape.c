/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/reshape.h"

#include "edge/translate/prompt.h"
#include "proto/text/each.h"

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

static void put_custom_tool(struct edge_writer *w, yyjson_val *flat)
{
    yyjson_val *format = yyjson_obj_get(flat, "format");
    edge_write(w, ",{'type':'custom','custom':{'name':%s", edge_json_text(flat, "name"));
    edge_write_copy(w, flat, "description");
    if (yyjson_obj_get(format, "definition") != NULL)
        edge_write(w, ",'format':{'type':'grammar','grammar':{'syntax':%v,'definition':%v}}",
                   yyjson_obj_get(format, "syntax"), yyjson_obj_get(format, "definition"));
    else
        edge_write_member(w, "format", format);
    edge_write(w, "}}");
}

static void put_tool(struct edge_writer *w, yyjson_val *tool)
{
    yyjson_val *schema = yyjson_obj_get(tool, "input_schema");
    if (!is_flat(tool)) {
        edge_write(w, ",%v", tool);
        return;
    }
    if (schema == NULL && edge_json_is(tool, "custom")) {
        put_custom_tool(w, tool);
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

/* ---- Anthropic's blocks for calls and results, which come with its tools ---- */

static size_t count_blocks(yyjson_val *content, const char *type)
{
    size_t n = 0;
    JSON_EACH_ITEM (block, content)
        n += edge_json_is(block, type);
    return n;
}

/* Writes a message without its blocks of this type, and without its closing brace. */
static void begin_rest(struct edge_writer *w, yyjson_val *message, const char *type)
{
    yyjson_val *content = yyjson_obj_get(message, "content");
    edge_write(w, ",{");
    JSON_EACH_FIELD (name, value, message)
        if (!edge_json_among(name, DRAFT_NAMES("content", "tool_calls")))
            edge_write(w, ",%v:%v", name, value);
    if (count_blocks(content, type) == yyjson_arr_size(content)) {
        edge_write(w, ",'content':null");
        return;
    }
    edge_write(w, ",'content':[");
    JSON_EACH_ITEM (block, content)
        if (!edge_json_is(block, type))
            edge_write(w, ",%v", block);
    edge_write(w, "]");
}

static void put_call(struct edge_writer *w, yyjson_val *block)
{
    struct base_buf arguments = {0};
    struct edge_writer json = {.out = &arguments};
    yyjson_val *input = yyjson_obj_get(block, "input");
    if (edge_json_given(input))
        edge_write(&json, "%v", input);
    else
        edge_write(&json, "{}");
    edge_write(w, ",{'id':%v,'type':'function','function':{'name':%v,'arguments':%s}",
               yyjson_obj_get(block, "id"), yyjson_obj_get(block, "name"),
               edge_buf_str(&arguments));
    edge_write_copy(w, block, "cache_control");
    edge_write(w, "}");
    w->failed |= json.failed;
    base_buf_close(&arguments);
}

static void put_calls(struct edge_writer *w, yyjson_val *message)
{
    begin_rest(w, message, "tool_use");
    edge_write(w, ",'tool_calls':[");
    JSON_EACH_ITEM (call, yyjson_obj_get(message, "tool_calls"))
        edge_write(w, ",%v", call);
    JSON_EACH_ITEM (block, yyjson_obj_get(message, "content"))
        if (edge_json_is(block, "tool_use"))
            put_call(w, block);
    edge_write(w, "]}");
}

static void put_result(struct edge_writer *w, yyjson_val *block, struct edge_losses *losses)
{
    yyjson_val *content = yyjson_obj_get(block, "content");
    edge_write(w, ",{'role':'tool','tool_call_id':%v", yyjson_obj_get(block, "tool_use_id"));
    if (yyjson_get_len(content) > 0)
        edge_write(w, ",'content':%v", content);
    else
        edge_write(w, ",'content':''");
    edge_write_copy(w, block, "cache_control");
    edge_write(w, "}");
    if (yyjson_is_true(yyjson_obj_get(block, "is_error")))
        edge_losses_add(losses, "messages.content.", proto_str_of("is_error"));
}

/* In a chat, the results directly follow their calls. The user's own words come after them. */
static void put_results(struct edge_writer *w, yyjson_val *message, struct edge_losses *losses)
{
    yyjson_val *content = yyjson_obj_get(message, "content");
    JSON_EACH_ITEM (block, content)
        if (edge_json_is(block, "tool_result"))
            put_result(w, block, losses);
    if (count_blocks(content, "tool_result") == yyjson_arr_size(content))
        return;
    begin_rest(w, message, "tool_result");
    edge_write(w, "}");
}

static void put_message(struct edge_writer *w, yyjson_val *message, struct edge_losses *losses)
{
    yyjson_val *role = yyjson_obj_get(message, "role");
    yyjson_val *content = yyjson_obj_get(message, "content");
    if (yyjson_equals_str(role, "assistant") && count_blocks(content, "tool_use") > 0)
        put_calls(w, message);
    else if (yyjson_equals_str(role, "user") && count_blocks(content, "tool_result") > 0)
        put_results(w, message, losses);
    else
        edge_write(w, ",%v", message);
}

/* ---- a chat with flat tools ---- */

static bool nest_tools(const struct edge_call *call, struct base_buf *out,
                       struct edge_losses *losses, struct edge_error *error)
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
        } else if (yyjson_equals_str(name, "messages")) {
            edge_write(&w, "[");
            JSON_EACH_ITEM (message, value)
                put_message(&w, message, losses);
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
    struct prompt p = {.d = {.w = {.out = out},
                             .error = error,
                             .upstream = &edge_dialect_chat,
                             .guarded = true,
                             .losses = losses,
                             .root = response->root},
                       .call = response,
                       .names = &tools,
                       .keeps_custom = true,
                       .takes_file_urls = true,
                       .keeps_files = true};
    struct edge_writer *w = &p.d.w;
    prompt_read(&p);
    edge_write(w, "{'model':%s", proto_str_of(response->model));
    if (response->max_output > 0)
        edge_write(w, ",'max_tokens':%d", response->max_output);
    edge_write_copy(w, response->root, "stream");
    if (response->stream && response->wants_usage)
        edge_write(w, ",'stream_options':{'include_usage':true}");
    yyjson_val *customer = yyjson_ptr_get(response->root, "/metadata/customer_id");
    if (customer != NULL)
        edge_write(w, ",'metadata':{'customer_id':%v}", customer);
    prompt_to_chat(&p, NULL);
    edge_write(w, "}");
    base_buf_close(&tools);
    return prompt_close(&p);
}

bool edge_reshape(const struct edge_call *call, struct base_buf *out, struct edge_losses *losses,
                  struct edge_error *error)
{
    if (!is_response(call->root))
        return nest_tools(call, out, losses, error);
    struct edge_call response = {.dialect = &edge_dialect_responses,
                                 .hosted_calls = call->hosted_calls,
                                 .named_by_path = call->named_by_path};
    memcpy(response.model, call->model, sizeof response.model);
    const bool ok = edge_call_read(&response, call->body, call->body_len, error) &&
                    write_chat(&response, out, losses, error);
    edge_call_close(&response);
    return ok;
}

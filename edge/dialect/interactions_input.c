/* SPDX-License-Identifier: Apache-2.0
 * The steps, content and tools of an interaction's request: what they add to the bound of its
 * input. Files and grounding follow the rules of generateContent (gemini_content.c).
 */
#include "edge/dialect/gemini.h"
#include "edge/dialect/interactions.h"
#include "edge/dialect/tools.h"
#include "proto/text/each.h"

bool edge_interaction_object(const struct edge_call *call, yyjson_val *object, const char *param,
                             struct edge_error *error)
{
    const char *where = param != NULL ? param : "the body";
    if (edge_json_given(object) && !yyjson_is_obj(object))
        return edge_error_of_request(error, param, "invalid_type", "Expected an object in %s.",
                                     where);
    JSON_EACH_FIELD (key, value, object) {
        const struct proto_str name = edge_json_str(key);
        if (strspn(name.p, "abcdefghijklmnopqrstuvwxyz0123456789_") != name.n)
            return edge_error_of_request(error, param, "invalid_value",
                                         "The field '%.64s' in %s must be in snake_case.", name.p,
                                         where);
    }
    return edge_body_object(call, object, param, EDGE_GEMINI_MEMBERS_MAX, error);
}

/* ---- tools ---- */

static bool runs_in_client(yyjson_val *tool)
{
    if (edge_json_is(tool, "tool_search"))
        return yyjson_equals_str(yyjson_obj_get(tool, "execution"), "client");
    return edge_json_is(tool, "function") || edge_json_is(tool, "computer_use");
}

/* Other kinds of search, such as enterprise_web_search, have prices of their own. */
static bool is_usual_search(yyjson_val *tool)
{
    static const char *const usual[] = {"web_search", "image_search", NULL};
    yyjson_val *kinds = yyjson_obj_get(tool, "search_types");
    if (edge_json_given(kinds) && !yyjson_is_arr(kinds))
        return false;
    JSON_EACH_ITEM (kind, kinds) {
        if (!edge_json_among(kind, usual))
            return false;
    }
    return edge_json_is(tool, "google_search");
}

static bool read_tool(struct edge_call *call, yyjson_val *tool, struct edge_error *error)
{
    static const char *const stored[] = {"file_search", "retrieval", NULL};
    struct edge_parts *parts = &call->parts;
    yyjson_val *type = yyjson_obj_get(tool, "type");
    if (!edge_interaction_object(call, tool, "tools", error))
        return false;
    if (!yyjson_is_str(type))
        return edge_tools_refuse_shape("tools", "an array of objects that each have a 'type'",
                                       error);
    if (edge_json_among(type, stored))
        return edge_error_of_request(
            error, "tools", "not_served",
            "The tool '%s' is not served: it concerns the provider's account.",
            yyjson_get_str(type));
    if (is_usual_search(tool)) {
        parts->by_search = true;
    } else if (edge_json_is(tool, "google_maps")) {
        parts->by_maps = true;
    } else if (edge_json_is(tool, "computer_use")) {
        parts->tokens += EDGE_GEMINI_COMPUTER_TOKENS;
    } else if (!runs_in_client(tool)) {
        edge_parts_unbounded_tool(parts, type);
        parts->bills_found = true;
    }
    return true;
}

/* A tool that a step adds stays in the stored context. Later calls could run it without naming it,
 * so their holds would not cover it. */
static bool read_added_tool(struct edge_call *call, yyjson_val *tool, struct edge_error *error)
{
    if (!runs_in_client(tool))
        edge_parts_unbounded_tool(&call->parts, yyjson_obj_get(tool, "type"));
    return read_tool(call, tool, error);
}

static bool read_tools(struct edge_call *call, yyjson_val *tools, edge_body_reader *read,
                       struct edge_error *error)
{
    if (edge_json_given(tools))
        call->parts.tokens += EDGE_TOOLS_OVERHEAD_TOKENS;
    return edge_body_each(call, tools, read, error);
}

/* A search finds functions, which may lack their type. */
static bool read_found_tool(struct edge_call *call, yyjson_val *tool, struct edge_error *error)
{
    if (yyjson_is_obj(tool) && yyjson_obj_get(tool, "type") == NULL)
        return edge_interaction_object(call, tool, "input", error);
    return read_added_tool(call, tool, error);
}

static bool read_step_tools(struct edge_call *call, yyjson_val *step, struct edge_error *error)
{
    if (edge_json_is(step, "tool_search_result") &&
        !edge_body_each(call, yyjson_obj_get(step, "result"), read_found_tool, error))
        return false;
    return read_tools(call, yyjson_obj_get(step, "added_tools"), read_added_tool, error) &&
           read_tools(call, yyjson_obj_get(step, "tools"), read_added_tool, error);
}

/* ---- steps and content ---- */

static bool read_uri(struct edge_call *call, yyjson_val *uri, struct edge_error *error)
{
    if (!edge_json_given(uri))
        return true;
    if (!edge_gemini_is_public(edge_json_str(uri)))
        return edge_error_of_request(
            error, "input", "not_served",
            "This 'uri' is not served: files at Google concern the provider's account. Send "
            "'data', or an https:// address of another host.");
    edge_parts_window(&call->parts, "uri");
    return true;
}

static bool is_file(yyjson_val *item)
{
    static const char *const types[] = {"image", "audio", "video", "document", NULL};
    return edge_json_among(yyjson_obj_get(item, "type"), types);
}

static void add_data(struct edge_parts *parts, yyjson_val *file)
{
    const struct proto_str data = edge_json_text(file, "data");
    if (data.n > 0)
        edge_gemini_add_data(parts, "a file in 'input'", yyjson_obj_get(file, "mime_type"), data);
}

bool edge_interaction_needs_count(yyjson_val *item)
{
    struct edge_parts parts = {0};
    if (is_file(item))
        add_data(&parts, item);
    return parts.windows > 0;
}

/* A count would miss what a setting adds, such as a higher resolution or frame rate. */
static bool has_settings(yyjson_val *file)
{
    static const char *const plain[] = {"type", "mime_type", "data", "name", NULL};
    JSON_EACH_FIELD (key, value, file) {
        if (edge_json_given(value) && !edge_json_among(key, plain))
            return true;
    }
    return false;
}

/* Unless the processing is static, the model can read the file any number of times. */
static bool read_file(struct edge_call *call, yyjson_val *file, struct edge_error *error)
{
    struct edge_parts *parts = &call->parts;
    yyjson_val *processing = yyjson_obj_get(file, "processing");
    const bool is_static =
        yyjson_equals_str(processing, "static") || edge_json_is(processing, "static");
    if (edge_json_given(processing) && !is_static)
        parts->unbounded = "processing";
    add_data(parts, file);
    if (has_settings(file) && edge_interaction_needs_count(file))
        parts->outside = true;
    return !yyjson_is_obj(processing) || edge_interaction_object(call, processing, "input", error);
}

/* Returns whether the item's own fields cost at most a token for each byte. */
static bool is_text(yyjson_val *item)
{
    static const char *const types[] = {"text",
                                        "user_input",
                                        "model_output",
                                        "system_input",
                                        "thought",
                                        "function",
                                        "function_call",
                                        "function_result",
                                        "google_search_call",
                                        "google_search_result",
                                        "code_execution_call",
                                        "code_execution_result",
                                        NULL};
    yyjson_val *type = yyjson_obj_get(item, "type");
    if (type == NULL)
        return yyjson_obj_get(item, "role") != NULL;
    return edge_json_among(type, types);
}

yyjson_val *edge_interaction_result_content(yyjson_val *item)
{
    static const char *const types[] = {"function_result", "code_execution_result",
                                        "mcp_server_tool_result", NULL};
    yyjson_val *result = yyjson_obj_get(item, "result");
    if (yyjson_is_arr(result) && edge_json_among(yyjson_obj_get(item, "type"), types))
        return result;
    return NULL;
}

/* `value` is an item or a list of them. */
static bool has_function_result(yyjson_val *value)
{
    JSON_EACH_ITEM (item, value) {
        if (has_function_result(item))
            return true;
    }
    if (!yyjson_is_obj(value))
        return false;
    return edge_json_is(value, "function_result") ||
           has_function_result(yyjson_obj_get(value, "content"));
}

bool edge_interaction_resumes(yyjson_val *root)
{
    return edge_json_given(yyjson_obj_get(root, "continuation_token")) ||
           has_function_result(yyjson_obj_get(root, "input"));
}

static edge_body_reader read_item;

/* In a tool's result, a value without a type is the tool's own data. */
static bool read_result_item(struct edge_call *call, yyjson_val *item, struct edge_error *error)
{
    return yyjson_obj_get(item, "type") == NULL || read_item(call, item, error);
}

/* Reads a step or a piece of content. Google accepts either in the place of the other. The depth of
 * the body is limited, and so is this recursion. */
static bool read_item(struct edge_call *call, yyjson_val *item, struct edge_error *error)
{
    yyjson_val *type = yyjson_obj_get(item, "type");
    call->parts.tokens += EDGE_MESSAGE_OVERHEAD_TOKENS;
    if (!yyjson_is_ctn(item))
        return true;
    if (!edge_interaction_object(call, item, "input", error))
        return false;
    call->parts.sealed_bytes += edge_json_text(item, "signature").n;
    if (is_file(item) && !read_file(call, item, error))
        return false;
    if (!is_file(item) && !is_text(item))
        edge_parts_unknown(&call->parts, "an item that is not text", "input", type);
    return read_uri(call, yyjson_obj_get(item, "uri"), error) &&
           read_step_tools(call, item, error) &&
           edge_body_each(call, yyjson_obj_get(item, "content"), read_item, error) &&
           edge_body_each(call, yyjson_obj_get(item, "summary"), read_item, error) &&
           edge_body_each(call, edge_interaction_result_content(item), read_result_item, error);
}

bool edge_interaction_read_input(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *instruction = yyjson_obj_get(call->root, "system_instruction");
    if (edge_json_given(instruction) && !yyjson_is_str(instruction))
        return edge_error_of_request(error, "system_instruction", "invalid_type",
                                     "'system_instruction' must be a string.");
    return edge_body_each(call, yyjson_obj_get(call->root, "input"), read_item, error) &&
           read_tools(call, yyjson_obj_get(call->root, "tools"), read_tool, error);
}

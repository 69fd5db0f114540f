/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/turn.h"

#include "edge/dialect/data.h"
#include "edge/dialect/find.h"
#include "edge/dialect/unsigned.h"
#include "proto/text/each.h"

/* These fields of a message are billed alike in every later call. */
static const char *const steady_fields[] = {"name",
                                            "tool_calls",
                                            "tool_call_id",
                                            "function_call",
                                            "refusal",
                                            "annotations",
                                            "cache_control",
                                            "id",
                                            "status",
                                            "call_id",
                                            "arguments",
                                            "input",
                                            "namespace",
                                            "action",
                                            "operation",
                                            "execution",
                                            "author",
                                            "recipient",
                                            "summary",
                                            "encrypted_content",
                                            "output_config",
                                            "internal_chat_message_metadata_passthrough",
                                            NULL};
static const char *const thinking_fields[] = {
    "reasoning", "reasoning_content", "reasoning_details", "thinking_blocks", "phase", NULL};
static const char *const unsteady_fields[] = {"clear_at", "text", NULL};

static void set_outside(struct edge_turn *t, const char *place, yyjson_val *name)
{
    t->outside = true;
    t->obstacle = (struct edge_obstacle){place, name};
}

/* ---- content ---- */

/* A data URL, or base64 alone. Providers also take a URL there, and fetch what it names now. */
static bool is_data(yyjson_val *text)
{
    struct proto_str s = edge_json_str(text);
    return s.n > 0 && (edge_data_url(s).n > 0 || edge_text_is_base64(s.p, s.n));
}

/* Whether the object has fields of `data`, which all pass the test, and else only those of `about`.
 * Any field that is not known may refer to content elsewhere, as `file_id` does. */
static bool has_only(yyjson_val *object, const char *const *data, const char *const *about,
                     bool (*test)(yyjson_val *value))
{
    bool found = false;
    JSON_EACH_FIELD (name, item, object) {
        if (edge_json_among(name, about))
            continue;
        if (!edge_json_among(name, data) || !test(item))
            return false;
        found = true;
    }
    return found;
}

/* The value of `image_url`, `input_audio`, `file` or `source`. */
static bool holds_data(yyjson_val *value)
{
    static const char *const data[] = {"url", "data", "file_data", NULL};
    static const char *const about[] = {"detail", "format", "filename", "type", "media_type", NULL};
    return yyjson_is_str(value) ? is_data(value) : has_only(value, data, about, is_data);
}

/* All content of the part stands in it. */
static bool has_data(yyjson_val *part)
{
    static const char *const data[] = {"image_url", "input_audio", "file",
                                       "file_data", "source",      NULL};
    static const char *const about[] = {"type",  "cache_control", "detail", "filename",
                                        "title", "context",       NULL};
    return has_only(part, data, about, holds_data);
}

/* The part has passed has_data. */
static void read_file(struct edge_turn *t, yyjson_val *part, yyjson_val *type)
{
    static const char *const by_url[] = {"image_url", "input_image", NULL};
    struct proto_str base64 = {0};
    if (yyjson_equals_str(type, "image")) {
        base64 = edge_json_str(yyjson_obj_get(yyjson_obj_get(part, "source"), "data"));
    } else if (edge_json_among(type, by_url)) {
        yyjson_val *url = yyjson_obj_get(part, "image_url");
        if (yyjson_is_obj(url))
            url = yyjson_obj_get(url, "url");
        base64 = edge_data_url(edge_json_str(url));
    }
    if (base64.n == 0) {
        t->opaque = true;
        return;
    }
    t->images++;
    t->image_bytes += base64.n;
}

static void read_gemini_file(struct edge_turn *t, yyjson_val *blob)
{
    static const char *const images[] = {"image/", NULL};
    if (!edge_json_begins(yyjson_obj_get(blob, "mimeType"), images)) {
        t->opaque = true;
        return;
    }
    t->images++;
    t->image_bytes += edge_json_str(yyjson_obj_get(blob, "data")).n;
}

/* Some templates leave out the thinking that is marked in an earlier answer's text. */
static bool has_thinking(yyjson_val *text)
{
    struct proto_str s = edge_json_str(text);
    return edge_text_has(s.p, s.n, "</think");
}

/* The edge may remove translated thinking, so a bill need not include it. */
static void read_thinking(struct edge_turn *t, yyjson_val *thinking)
{
    t->thinking = true;
    t->unsteady |= edge_is_translated(thinking);
}

static bool read_content(struct edge_turn *t, yyjson_val *content);

/* Returns whether the part is a tool result. */
static bool read_part(struct edge_turn *t, yyjson_val *part)
{
    static const char *const texts[] = {"text", "refusal", "input_text", "output_text", NULL};
    static const char *const steady[] = {"tool_use", "encrypted_content", NULL};
    static const char *const thinking[] = {"thinking", "redacted_thinking", "reasoning_text", NULL};
    static const char *const tool_changes[] = {"tool_addition", "tool_removal", NULL};
    yyjson_val *type = yyjson_obj_get(part, "type");
    if (edge_json_among(type, steady))
        return false;
    if (yyjson_equals_str(type, "tool_result")) {
        (void)read_content(t, yyjson_obj_get(part, "content"));
        return true;
    }
    if (yyjson_is_str(part))
        t->thinking |= has_thinking(part);
    else if (edge_json_among(type, texts))
        t->thinking |= has_thinking(yyjson_obj_get(part, "text"));
    else if (edge_json_among(type, thinking))
        read_thinking(t, part);
    else if (edge_json_among(type, tool_changes))
        t->opaque = t->replaces = true;
    else if (yyjson_equals_str(type, "tool_reference"))
        t->opaque = true;
    else if (has_data(part))
        read_file(t, part, type);
    else
        set_outside(t, "content:", type);
    return false;
}

/* Returns whether all parts are tool results. A body is nested EDGE_JSON_DEPTH_MAX deep at most. */
static bool read_content(struct edge_turn *t, yyjson_val *content)
{
    if (yyjson_is_obj(content) || yyjson_is_str(content))
        return read_part(t, content);
    bool only_results = yyjson_arr_size(content) > 0;
    JSON_EACH_ITEM (part, content)
        only_results &= read_part(t, part);
    return only_results;
}

/* The same for Gemini's parts. They have no type: their fields tell what they are. */
static bool read_gemini_parts(struct edge_turn *t, yyjson_val *parts)
{
    static const char *const steady[] = {"text", "functionCall", NULL};
    static const char *const thinking[] = {"thought", "thoughtSignature", NULL};
    bool only_results = yyjson_arr_size(parts) > 0;
    if (parts != NULL && !yyjson_is_arr(parts))
        set_outside(t, "parts.", NULL);
    JSON_EACH_ITEM (part, parts) {
        JSON_EACH_FIELD (name, value, part) {
            const bool is_result = yyjson_equals_str(name, "functionResponse");
            only_results &= is_result;
            if (is_result)
                (void)read_gemini_parts(t, yyjson_obj_get(value, "parts"));
            else if (edge_json_among(name, thinking))
                t->thinking = true;
            else if (yyjson_equals_str(name, "inlineData"))
                read_gemini_file(t, value);
            else if (!edge_json_among(name, steady))
                set_outside(t, "parts.", name);
        }
    }
    return only_results;
}

/* ---- the message ---- */

/* An item of OpenAI's Responses API has a type, which other messages lack. Returns whether the item is a tool result. */
static bool read_type(struct edge_turn *t, yyjson_val *item, yyjson_val *type)
{
    static const char *const messages[] = {"message", "agent_message", "additional_tools", NULL};
    static const char *const calls[] = {"function_call",    "custom_tool_call", "local_shell_call",
                                        "apply_patch_call", "tool_search_call", NULL};
    static const char *const results[] = {"function_call_output",    "custom_tool_call_output",
                                          "local_shell_call_output", "apply_patch_call_output",
                                          "tool_search_output",      NULL};
    if (edge_json_among(type, results))
        return true;
    /* Without this field, the provider looks the item up. */
    const bool has_content = edge_json_str(yyjson_obj_get(item, "encrypted_content")).n > 0;
    if (edge_json_among(type, calls)) {
        t->by_model = true;
    } else if (has_content && yyjson_equals_str(type, "reasoning")) {
        t->by_model = true;
        read_thinking(t, item);
    } else if ((has_content && yyjson_equals_str(type, "compaction")) ||
               yyjson_equals_str(type, "configuration_update")) {
        t->replaces = true;
    } else if (!edge_json_among(type, messages)) {
        set_outside(t, "item:", type);
    }
    return false;
}

/* Returns whether the role is that of a tool result. */
static bool read_role(struct edge_turn *t, yyjson_val *role)
{
    t->by_model |= yyjson_equals_str(role, "assistant") || yyjson_equals_str(role, "model");
    t->instructs |= yyjson_equals_str(role, "system") || yyjson_equals_str(role, "developer");
    return yyjson_equals_str(role, "tool");
}

static void read_other_field(struct edge_turn *t, yyjson_val *name)
{
    if (edge_json_among(name, thinking_fields)) {
        t->thinking = true;
    } else if (yyjson_equals_str(name, "tools")) {
        t->adds_tools = t->replaces = true;
    } else if (yyjson_equals_str(name, "audio")) { /* It names sound that the provider keeps. */
        set_outside(t, "message.", name);
    } else {
        t->unsteady = true;
        if (!t->outside && !edge_json_among(name, unsteady_fields))
            t->obstacle = (struct edge_obstacle){"message.", name};
    }
}

/* A provider may ignore the fields of other APIs. So only its own mark a tool result. */
struct edge_turn edge_turn_read(yyjson_val *message, enum edge_schema schema)
{
    struct edge_turn t = {0};
    bool has_results = false;
    JSON_EACH_FIELD (name, value, message) {
        if (yyjson_equals_str(name, "content"))
            has_results |= read_content(&t, value) && schema == EDGE_SCHEMA_MESSAGES;
        else if (yyjson_equals_str(name, "role"))
            has_results |= read_role(&t, value) && schema == EDGE_SCHEMA_CHAT;
        else if (yyjson_equals_str(name, "type"))
            has_results |= read_type(&t, message, value) && schema == EDGE_SCHEMA_RESPONSES;
        else if (yyjson_equals_str(name, "parts"))
            has_results |= read_gemini_parts(&t, value) && schema == EDGE_SCHEMA_OTHER;
        else if (yyjson_equals_str(name, "output"))
            (void)read_content(&t, value);
        else if (!edge_json_among(name, steady_fields) && edge_json_given(value))
            read_other_field(&t, name);
    }
    t.only_results = has_results && !t.by_model;
    return t;
}

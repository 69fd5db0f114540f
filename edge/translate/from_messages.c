/* SPDX-License-Identifier: Apache-2.0
 * A request of Anthropic's messages as a chat.
 */
#include "edge/translate/chat_draft.h"
#include "proto/each.h"

#include <stdio.h>

/* ---- tools ---- */

static void add_tool(struct chat_draft *c, yyjson_val *definition, bool offered)
{
    struct tool t;
    yyjson_val *type = yyjson_obj_get(definition, "type");
    if (edge_json_given(type) && !yyjson_equals_str(type, "custom")) {
        c->offers_deferred |= edge_json_begins(type, DRAFT_NAMES("tool_search"));
        draft_drop_tool(&c->d, definition);
        return;
    }
    draft_allow(&c->d, definition, "",
                DRAFT_NAMES("type", "name", "description", "input_schema", "input_examples",
                            "strict", "defer_loading", "cache_control", "eager_input_streaming"));
    if (!chat_name_tool(c, &t, NULL, edge_json_text(definition, "name")))
        return;
    t.definition = definition;
    t.offered = offered;
    chat_add_tool(c, &t);
}

/* The conversation loads or removes a tool of the request. */
static void offer_tool(struct chat_draft *c, struct proto_str name, bool offered)
{
    struct tool named;
    if (!chat_name_tool(c, &named, NULL, name))
        return;
    struct tool *t = tools_find(c->tools, proto_str_of(named.function));
    if (t == NULL)
        return;
    t->offered = offered;
    t->removed = !offered;
}

static void change_tool(struct chat_draft *c, yyjson_val *tool, bool offered)
{
    if (edge_json_is(tool, "tool_reference"))
        offer_tool(c, edge_json_text(tool, "name"), offered);
    else if (edge_json_is(tool, "tool_definition") && offered)
        add_tool(c, yyjson_obj_get(tool, "definition"), true);
    else
        draft_drop_type(&c->d, "content.tool.", tool);
}

static void put_tools(struct chat_draft *c, yyjson_val *choice)
{
    struct tool chosen;
    const char *word = edge_json_is(choice, "auto")   ? "auto"
                       : edge_json_is(choice, "none") ? "none"
                       : edge_json_is(choice, "any")  ? "required"
                                                      : NULL;
    const bool named = edge_json_is(choice, "tool") &&
                       chat_name_tool(c, &chosen, NULL, edge_json_text(choice, "name"));
    if (edge_json_given(choice) && word == NULL && !named)
        draft_refuse(&c->d, "", "tool_choice");
    draft_tolerate(&c->d, choice, "tool_choice.",
                   DRAFT_NAMES("type", "name", "disable_parallel_tool_use"));
    chat_put_tools(c, word, named ? &chosen : NULL,
                   yyjson_is_true(yyjson_obj_get(choice, "disable_parallel_tool_use")));
}

/* ---- content ---- */

#define SOURCE_FIELDS DRAFT_NAMES("type", "url", "media_type", "data", "content")

static void put_content(struct chat_draft *c, yyjson_val *content, bool nested);

static void put_image(struct chat_draft *c, yyjson_val *block)
{
    char head[32];
    yyjson_val *source = yyjson_obj_get(block, "source");
    yyjson_val *media = yyjson_obj_get(source, "media_type");
    draft_allow(&c->d, block, "content.", DRAFT_NAMES("type", "source", "cache_control"));
    draft_tolerate(&c->d, source, "content.source.", SOURCE_FIELDS);
    if (edge_json_is(source, "url") &&
        edge_json_begins(yyjson_obj_get(source, "url"), DRAFT_NAMES("https://", "http://"))) {
        chat_image(c, "", edge_json_text(source, "url"), NULL);
    } else if (edge_json_is(source, "base64") &&
               edge_json_among(media,
                               DRAFT_NAMES("image/png", "image/jpeg", "image/gif", "image/webp"))) {
        (void)snprintf(head, sizeof head, "data:%s;base64,", yyjson_get_str(media));
        chat_image(c, head, edge_json_text(source, "data"), NULL);
    } else {
        draft_refuse(&c->d, "content.", "source");
    }
}

static void put_document(struct chat_draft *c, yyjson_val *block)
{
    yyjson_val *source = yyjson_obj_get(block, "source");
    yyjson_val *citations = yyjson_obj_get(block, "citations");
    draft_allow(&c->d, block, "content.",
                DRAFT_NAMES("type", "source", "title", "context", "citations", "cache_control"));
    draft_forbid(&c->d, citations, "content.citations.", DRAFT_NAMES("enabled"));
    draft_allow(&c->d, citations, "content.citations.", DRAFT_NAMES(NULL));
    draft_tolerate(&c->d, source, "content.source.", SOURCE_FIELDS);
    chat_text_of(c, block, "content.", "title");
    chat_text_of(c, block, "content.", "context");
    if (edge_json_is(source, "text"))
        chat_text_of(c, source, "content.source.", "data");
    else if (edge_json_is(source, "content"))
        put_content(c, yyjson_obj_get(source, "content"), true);
    else if (edge_json_is(source, "base64"))
        chat_file(c, "data:application/pdf;base64,", edge_json_text(source, "data"), NULL);
    else
        draft_refuse_type(&c->d, "content.source.", source);
}

static void put_call(struct chat_draft *c, yyjson_val *block)
{
    struct tool t;
    draft_allow(&c->d, block, "content.",
                DRAFT_NAMES("type", "id", "name", "input", "caller", "cache_control"));
    if (chat_name_tool(c, &t, NULL, edge_json_text(block, "name")))
        chat_call(c, yyjson_obj_get(block, "id"), &t, yyjson_obj_get(block, "input"));
}

static void put_result(struct chat_draft *c, yyjson_val *block)
{
    draft_allow(&c->d, block, "content.",
                DRAFT_NAMES("type", "tool_use_id", "content", "is_error", "cache_control"));
    chat_begin_result(c, yyjson_obj_get(block, "tool_use_id"));
    if (yyjson_is_true(yyjson_obj_get(block, "is_error")))
        chat_text(c, proto_str_of("Error:"));
    put_content(c, yyjson_obj_get(block, "content"), true);
    chat_mark(c, block);
}

/* nested: in a result or a document. */
static void put_block(struct chat_draft *c, yyjson_val *block, bool nested)
{
    /* These blocks are wrong in any other place than their own. */
    static const char *const placed[] = {"tool_use", "tool_result", "thinking", "redacted_thinking",
                                         NULL};
    const bool by_model = c->role == CHAT_ASSISTANT && !nested;
    if (edge_json_is(block, "text")) {
        draft_allow(&c->d, block, "content.",
                    DRAFT_NAMES("type", "text", "citations", "cache_control"));
        chat_text_of(c, block, "content.", "text");
    } else if (edge_json_is(block, "image")) {
        put_image(c, block);
    } else if (edge_json_is(block, "document")) {
        put_document(c, block);
    } else if (edge_json_is(block, "tool_use") && by_model) {
        put_call(c, block);
    } else if ((edge_json_is(block, "thinking") || edge_json_is(block, "redacted_thinking")) &&
               by_model) {
        const struct proto_str thinking = edge_json_text(block, "thinking");
        chat_reasoning(c, thinking, yyjson_obj_get(block, "signature"));
        chat_sealed_reasoning(c, thinking, yyjson_obj_get(block, "signature"));
    } else if (edge_json_is(block, "tool_reference")) {
        offer_tool(c, edge_json_text(block, "tool_name"), true);
        chat_text(c, proto_str_of("This tool can now be called:"));
        chat_text_of(c, block, "content.", "tool_name");
    } else if (edge_json_is(block, "tool_addition") || edge_json_is(block, "tool_removal")) {
        change_tool(c, yyjson_obj_get(block, "tool"), edge_json_is(block, "tool_addition"));
    } else if (edge_json_among(yyjson_obj_get(block, "type"), placed)) {
        draft_refuse_type(&c->d, "content.", block);
    } else {
        chat_tell(c, "content.", block);
    }
    chat_mark(c, block);
}

/* edge_call_read has bounded the depth. */
static void put_content(struct chat_draft *c, yyjson_val *content, bool nested)
{
    if (edge_json_given(content) && !yyjson_is_str(content) && !yyjson_is_arr(content))
        draft_refuse(&c->d, "", "content");
    chat_text(c, edge_json_str(content));
    JSON_EACH_ITEM (block, content)
        put_block(c, block, nested);
}

/* Results are messages of their own, and the rest is what the user says. */
static void put_user(struct chat_draft *c, yyjson_val *content)
{
    if (yyjson_arr_size(content) == 0) {
        chat_begin(c, CHAT_USER);
        put_content(c, content, false);
    }
    JSON_EACH_ITEM (block, content) {
        if (edge_json_is(block, "tool_result")) {
            put_result(c, block);
            continue;
        }
        chat_begin(c, CHAT_USER);
        put_block(c, block, false);
    }
}

/* ---- the conversation ---- */

/* Claude Code begins with a line for Anthropic's servers, which changes and so spoils caches. */
static bool is_billing_line(yyjson_val *block)
{
    yyjson_val *text = yyjson_obj_get(block, "text");
    return edge_json_begins(text, DRAFT_NAMES("x-anthropic-billing-header:")) &&
           memchr(yyjson_get_str(text), '\n', yyjson_get_len(text)) == NULL;
}

static void put_system(struct chat_draft *c, yyjson_val *system)
{
    size_t i, max;
    yyjson_val *block;
    chat_begin(c, CHAT_SYSTEM);
    if (!yyjson_is_arr(system))
        chat_text_of(c, c->call->root, "", "system");
    c->d.list = "system";
    yyjson_arr_foreach(system, i, max, block)
    {
        c->d.item = i;
        if (!edge_json_is(block, "text")) {
            chat_tell(c, "", block);
        } else if (i > 0 || !is_billing_line(block)) {
            draft_tolerate(&c->d, block, "",
                           DRAFT_NAMES("type", "text", "citations", "cache_control"));
            chat_text_of(c, block, "", "text");
        }
        chat_mark(c, block);
    }
}

/* *effort: a system message may set it for the turns that follow. */
static void put_message(struct chat_draft *c, yyjson_val *message, bool last, yyjson_val **effort)
{
    yyjson_val *role = yyjson_obj_get(message, "role");
    yyjson_val *content = yyjson_obj_get(message, "content");
    yyjson_val *config = yyjson_obj_get(message, "output_config");
    const bool by_model = yyjson_equals_str(role, "assistant");
    draft_allow(&c->d, message, "", DRAFT_NAMES("role", "content", "output_config"));
    draft_allow(&c->d, config, "output_config.", DRAFT_NAMES("effort"));
    if (edge_json_given(yyjson_obj_get(config, "effort")))
        *effort = yyjson_obj_get(config, "effort");
    if (by_model && last && !c->call->dialect->free)
        draft_refuse_because(&c->d, "", "role", "a chat does not go on with the assistant's text");
    if (yyjson_equals_str(role, "user")) {
        put_user(c, content);
    } else if (by_model || yyjson_equals_str(role, "system")) {
        chat_begin(c, by_model ? CHAT_ASSISTANT : CHAT_SYSTEM);
        put_content(c, content, false);
    } else {
        draft_refuse(&c->d, "", "role");
    }
}

/* ---- settings ---- */

/* NULL: the model decides. */
static const char *effort_of(struct chat_draft *c, yyjson_val *thinking)
{
    enum { LOW_TOKENS = 4096, MEDIUM_TOKENS = 16384 };
    int64_t budget;
    if (edge_json_is(thinking, "disabled"))
        return "none";
    if (edge_json_is(thinking, "enabled") &&
        edge_json_count(yyjson_obj_get(thinking, "budget_tokens"), &budget))
        return budget <= LOW_TOKENS ? "low" : budget <= MEDIUM_TOKENS ? "medium" : "high";
    if (edge_json_is(thinking, "enabled") ||
        (edge_json_given(thinking) && edge_json_text(thinking, "type").n == 0))
        draft_refuse(&c->d, "", "thinking");
    else if (edge_json_given(thinking) && !edge_json_is(thinking, "adaptive"))
        draft_drop(&c->d, "", proto_str_of("thinking"));
    return NULL;
}

static void put_effort(struct chat_draft *c, yyjson_val *effort)
{
    yyjson_val *thinking = yyjson_obj_get(c->call->root, "thinking"), word = {0};
    const char *by_thinking = effort_of(c, thinking);
    draft_tolerate(&c->d, thinking, "thinking.",
                   DRAFT_NAMES("type", "budget_tokens", "display", "block_binding"));
    if (by_thinking != NULL && (!edge_json_given(effort) || edge_json_is(thinking, "disabled"))) {
        yyjson_set_str(&word, by_thinking);
        effort = &word;
    }
    chat_put_hint(c, EDGE_HINT_EFFORT, effort);
}

static void put_format(struct chat_draft *c, yyjson_val *config)
{
    yyjson_val *format = yyjson_obj_get(config, "format");
    if (!edge_json_given(format))
        format = yyjson_obj_get(c->call->root, "output_format");
    draft_allow(&c->d, config, "output_config.", DRAFT_NAMES("effort", "format"));
    draft_tolerate(&c->d, format, "output_config.format.", DRAFT_NAMES("type", "schema"));
    if (edge_json_is(format, "json_schema"))
        edge_write(&c->d.w,
                   ",'response_format':{'type':'json_schema','json_schema':{'name':'answer',"
                   "'schema':%v,'strict':true}}",
                   yyjson_obj_get(format, "schema"));
    else if (edge_json_given(format))
        draft_refuse_type(&c->d, "output_config.format.", format);
}

/* Old thinking may stay: chat templates leave it out by themselves. */
static void check_edits(struct chat_draft *c, yyjson_val *management)
{
    draft_tolerate(&c->d, management, "context_management.", DRAFT_NAMES("edits"));
    JSON_EACH_ITEM (edit, yyjson_obj_get(management, "edits")) {
        if (!edge_json_begins(yyjson_obj_get(edit, "type"), DRAFT_NAMES("clear_thinking_")))
            draft_refuse_type(&c->d, "context_management.edits.", edit);
    }
}

static void put_settings(struct chat_draft *c, yyjson_val *root)
{
    struct edge_writer *w = &c->d.w;
    yyjson_val *stop = draft_array(&c->d, root, "stop_sequences");
    draft_allow(&c->d, root, "",
                DRAFT_NAMES("model", "messages", "system", "max_tokens", "stream", "metadata",
                            "tools", "tool_choice", "temperature", "top_p", "top_k",
                            "stop_sequences", "thinking", "output_config", "output_format",
                            "service_tier", "speed", "inference_geo", "context_management",
                            "cache_control"));
    draft_allow_only(&c->d, root, "", "speed", DRAFT_NAMES("standard"));
    draft_allow_only(&c->d, root, "", "inference_geo", DRAFT_NAMES("global"));
    draft_allow_only(&c->d, root, "", "service_tier", DRAFT_NAMES("auto", "standard_only"));
    check_edits(c, yyjson_obj_get(root, "context_management"));
    if (edge_json_given(yyjson_obj_get(root, "compaction")))
        draft_refuse(&c->d, "", "compaction");
    if (!c->call->bounds_output && !c->call->dialect->free) /* 0 only fills Anthropic's cache */
        draft_refuse(&c->d, "", "max_tokens");
    edge_write_copy(w, root, "temperature");
    edge_write_copy(w, root, "top_p");
    edge_write_copy(w, root, "top_k");
    if (c->mark != NULL && yyjson_is_obj(yyjson_obj_get(root, c->mark)))
        edge_write_copy(w, root, c->mark);
    if (yyjson_arr_size(stop) > 0)
        edge_write_member(w, "stop", stop);
    if (c->exact_chat && yyjson_equals_str(yyjson_obj_get(root, "service_tier"), "standard_only"))
        edge_write(w, ",'service_tier':'default'");
    if (c->call->customer[0] != '\0') /* an agent's own id names nobody */
        chat_put_hint(c, EDGE_HINT_USER,
                      yyjson_obj_get(yyjson_obj_get(root, "metadata"), "user_id"));
    put_format(c, yyjson_obj_get(root, "output_config"));
}

void chat_from_messages(struct chat_draft *c)
{
    size_t max;
    yyjson_val *item, *root = c->call->root;
    yyjson_val *tools = draft_array(&c->d, root, "tools");
    yyjson_val *messages = yyjson_obj_get(root, "messages");
    yyjson_val *effort = yyjson_obj_get(yyjson_obj_get(root, "output_config"), "effort");
    put_settings(c, root);
    edge_write(&c->d.w, ",'messages':[");
    put_system(c, yyjson_obj_get(root, "system"));
    c->d.list = "tools";
    yyjson_arr_foreach(tools, c->d.item, max, item)
    {
        add_tool(c, item, !yyjson_is_true(yyjson_obj_get(item, "defer_loading")));
    }
    c->d.list = "messages";
    yyjson_arr_foreach(messages, c->d.item, max, item)
    {
        put_message(c, item, c->d.item + 1 == max, &effort);
    }
    c->d.list = NULL;
    chat_end_messages(c);
    put_tools(c, yyjson_obj_get(root, "tool_choice"));
    put_effort(c, effort);
}

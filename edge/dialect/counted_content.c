/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/counted_content.h"

#include "edge/dialect/data.h"
#include "edge/dialect/gemini.h"
#include "edge/dialect/interactions.h"
#include "proto/text/each.h"

#include <stdlib.h>

struct writer {
    bool for_gemini;
    struct base_buf *out;
    unsigned parts;
    int64_t counted_bytes;
};

/* Adds a JSON value, without its first `skipped` bytes. */
static bool put_json(struct base_buf *out, yyjson_val *value, size_t skipped)
{
    size_t n;
    char *json = yyjson_val_write(value, 0, &n);
    const bool ok = json != NULL && base_buf_add(out, json + skipped, n - skipped) == 0;
    free(json);
    return ok;
}

/* ---- parts ---- */

static bool begin_part(struct writer *w, const char *opening)
{
    if (w->parts > 0 && !edge_buf_put(w->out, ","))
        return false;
    w->parts++;
    return edge_buf_put(w->out, opening);
}

static bool put_text(struct writer *w, struct proto_str text)
{
    if (text.n == 0)
        return true;
    w->counted_bytes += text.n;
    return begin_part(w, w->for_gemini ? "{\"text\":\"" : "{\"type\":\"input_text\",\"text\":\"") &&
           edge_json_escape(w->out, text) == 0 && edge_buf_put(w->out, "\"}");
}

static bool copy_text(yyjson_val *file, const char *name, struct base_buf *out)
{
    const struct proto_str text = edge_json_text(file, name);
    if (text.n == 0)
        return true;
    return edge_buf_put(out, ",\"") && edge_buf_put(out, name) && edge_buf_put(out, "\":\"") &&
           edge_json_escape(out, text) == 0 && edge_buf_put(out, "\"");
}

/* A chat does not say in which detail its files are read, so the highest one is counted. */
static bool put_input_file(struct writer *w, yyjson_val *file)
{
    return begin_part(w, "{\"type\":\"input_file\",\"detail\":\"high\"") &&
           copy_text(file, "filename", w->out) && copy_text(file, "file_data", w->out) &&
           edge_buf_put(w->out, "}");
}

static bool put_inline_data(struct writer *w, struct proto_str type, struct proto_str data)
{
    return begin_part(w, "{\"inlineData\":{\"mimeType\":\"") &&
           edge_json_escape(w->out, type) == 0 && edge_buf_put(w->out, "\",\"data\":\"") &&
           edge_json_escape(w->out, data) == 0 && edge_buf_put(w->out, "\"}}");
}

static bool put_data_url(struct writer *w, struct proto_str url)
{
    const struct proto_str data = edge_data_url(url);
    if (data.n == 0)
        return false;
    const char *type = url.p + strlen("data:");
    return put_inline_data(w, (struct proto_str){type, (uint32_t)strcspn(type, ";,")}, data);
}

/* An image keeps its allowance. Only Gemini takes another kind of file in its place. */
static bool put_image_url(struct writer *w, yyjson_val *url)
{
    static const char *const images[] = {"data:image/", NULL};
    if (yyjson_is_obj(url))
        url = yyjson_obj_get(url, "url");
    if (edge_json_begins(url, images))
        return true;
    return w->for_gemini && put_data_url(w, edge_json_str(url));
}

/* This must find every inline file that chat.c and responses.c find. */
static bool put_part(struct writer *w, yyjson_val *part)
{
    if (edge_json_is(part, "input_file"))
        return begin_part(w, "") && put_json(w->out, part, 0);
    if (edge_json_is(part, "file") && w->for_gemini)
        return put_data_url(w, edge_json_text(yyjson_obj_get(part, "file"), "file_data"));
    if (edge_json_is(part, "file"))
        return put_input_file(w, yyjson_obj_get(part, "file"));
    if (edge_json_given(yyjson_obj_get(part, "image_url")))
        return put_image_url(w, yyjson_obj_get(part, "image_url"));
    return put_text(w, edge_json_text(part, "text"));
}

/* Content is a string, a list of parts, or one part. */
static bool put_content(struct writer *w, yyjson_val *content)
{
    if (yyjson_is_obj(content))
        return put_part(w, content);
    JSON_EACH_ITEM (part, content) {
        if (!put_part(w, part))
            return false;
    }
    return put_text(w, edge_json_str(content));
}

/* ---- the conversation ---- */

static bool put_message(struct writer *w, yyjson_val *message)
{
    if (!put_content(w, yyjson_obj_get(message, "content")))
        return false;
    JSON_EACH_ITEM (tool_call, yyjson_obj_get(message, "tool_calls")) {
        if (!put_text(w, edge_json_text(yyjson_obj_get(tool_call, "function"), "arguments")))
            return false;
    }
    return true;
}

static bool put_item(struct writer *w, yyjson_val *item)
{
    return put_content(w, yyjson_obj_get(item, "content")) &&
           put_content(w, yyjson_obj_get(item, "output")) &&
           put_text(w, edge_json_text(item, "arguments"));
}

static bool put_chat(struct writer *w, yyjson_val *root)
{
    JSON_EACH_ITEM (message, yyjson_obj_get(root, "messages")) {
        if (!put_message(w, message))
            return false;
    }
    return true;
}

static bool put_response(struct writer *w, yyjson_val *root)
{
    if (!put_text(w, edge_json_text(root, "instructions")))
        return false;
    JSON_EACH_ITEM (item, yyjson_obj_get(root, "input")) {
        if (!put_item(w, item))
            return false;
    }
    return put_text(w, edge_json_text(root, "input"));
}

/* Adds an item or a list of them. It must find every file that interactions_input.c finds. The text
 * of a tool's result is left out, because the model may read it with JSON's escapes. */
static bool put_steps(struct writer *w, yyjson_val *value, bool in_result)
{
    JSON_EACH_ITEM (item, value) {
        if (!put_steps(w, item, in_result))
            return false;
    }
    if (!yyjson_is_obj(value))
        return true;
    if (edge_interaction_needs_count(value) &&
        !put_inline_data(w, edge_json_text(value, "mime_type"), edge_json_text(value, "data")))
        return false;
    if (!in_result && edge_json_is(value, "text") && !put_text(w, edge_json_text(value, "text")))
        return false;
    return put_steps(w, yyjson_obj_get(value, "content"), in_result) &&
           put_steps(w, yyjson_obj_get(value, "summary"), in_result) &&
           put_steps(w, edge_interaction_result_content(value), true);
}

static bool put_interaction(struct writer *w, yyjson_val *root)
{
    return put_text(w, edge_json_text(root, "system_instruction")) &&
           put_text(w, edge_json_text(root, "input")) &&
           put_steps(w, yyjson_obj_get(root, "input"), false);
}

/* ---- tools ---- */

static bool is_chat_function(yyjson_val *tool)
{
    return yyjson_obj_size(yyjson_obj_get(tool, "function")) > 0;
}

/* A chat wraps the fields of a function in an object. */
static bool put_tool(struct base_buf *out, yyjson_val *tool, bool is_chat)
{
    if (!is_chat)
        return put_json(out, tool, 0);
    return edge_buf_put(out, "{\"type\":\"function\",") &&
           put_json(out, yyjson_obj_get(tool, "function"), strlen("{"));
}

/* If a chat has other tools than functions, all of its tools keep their bound. */
static bool put_tools(struct writer *w, struct proto_str body, yyjson_val *root, bool is_chat)
{
    yyjson_val *tools = yyjson_obj_get(root, "tools");
    struct edge_members fields;
    JSON_EACH_ITEM (tool, tools) {
        if (is_chat && !is_chat_function(tool))
            return true;
    }
    if (yyjson_arr_size(tools) == 0 ||
        !edge_members_find(body.p, body.n, edge_json_skip_blanks(body.p, body.n, 0), &fields))
        return true;
    const struct edge_span place = fields.value[edge_member_of(root, "tools")];
    w->counted_bytes += (int64_t)(place.end - place.at);
    const char *opening = ",\"tools\":[";
    JSON_EACH_ITEM (tool, tools) {
        if (!edge_buf_put(w->out, opening) || !put_tool(w->out, tool, is_chat))
            return false;
        opening = ",";
    }
    return edge_buf_put(w->out, "]");
}

/* ---- the two counters ---- */

bool edge_counted_input_write(struct proto_str body, bool is_chat, struct base_buf *out,
                              int64_t *counted_bytes)
{
    struct writer w = {.out = out};
    yyjson_doc *doc = edge_json_parse(body.p, body.n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    const bool ok = edge_buf_put(out, "\"input\":[{\"role\":\"user\",\"content\":[") &&
                    (is_chat ? put_chat(&w, root) : put_response(&w, root)) &&
                    edge_buf_put(out, "]}]") && put_tools(&w, body, root, is_chat);
    yyjson_doc_free(doc);
    *counted_bytes = w.counted_bytes;
    return ok && w.parts > 0;
}

/* `put` adds the parts of the request. */
static bool write_contents(struct writer *w, struct proto_str body,
                           bool (*put)(struct writer *w, yyjson_val *root))
{
    yyjson_doc *doc = edge_json_parse(body.p, body.n);
    const bool ok = edge_buf_put(w->out, "\"contents\":[{\"role\":\"user\",\"parts\":[") &&
                    put(w, yyjson_doc_get_root(doc)) && edge_buf_put(w->out, "]}]");
    yyjson_doc_free(doc);
    return ok && w->parts > 0;
}

bool edge_counted_contents_write(struct proto_str chat, struct base_buf *out,
                                 int64_t *counted_bytes)
{
    struct writer w = {.for_gemini = true, .out = out};
    const bool ok = write_contents(&w, chat, put_chat);
    *counted_bytes = w.counted_bytes;
    return ok;
}

bool edge_counted_interaction_write(struct proto_str body, struct base_buf *out,
                                    int64_t *counted_bytes)
{
    struct writer w = {.for_gemini = true, .out = out};
    const bool ok = write_contents(&w, body, put_interaction);
    *counted_bytes = w.counted_bytes;
    return ok;
}

/* ---- embeddings ---- */

static bool put_gemini_embedding(struct writer *w, yyjson_val *request)
{
    yyjson_val *parts = yyjson_obj_get(yyjson_obj_get(request, "content"), "parts");
    if (yyjson_is_obj(parts) && !(begin_part(w, "") && put_json(w->out, parts, 0)))
        return false;
    JSON_EACH_ITEM (part, parts) {
        if (!begin_part(w, "") || !put_json(w->out, part, 0))
            return false;
    }
    yyjson_val *config = edge_gemini_get(request, "embedContentConfig");
    return put_text(w, edge_json_text(request, "title")) &&
           put_text(w, edge_json_text(config, "title"));
}

static bool put_openai_embeddings(struct writer *w, yyjson_val *input)
{
    JSON_EACH_ITEM (text, input) {
        if (!yyjson_is_str(text) || !put_text(w, edge_json_str(text)))
            return false;
    }
    return put_text(w, edge_json_str(input));
}

static bool put_embeddings(struct writer *w, yyjson_val *root)
{
    yyjson_val *requests = yyjson_obj_get(root, "requests");
    JSON_EACH_ITEM (request, requests) {
        if (!put_gemini_embedding(w, request))
            return false;
    }
    /* `requests` may also be one request. */
    return put_gemini_embedding(w, requests) && put_gemini_embedding(w, root) &&
           put_openai_embeddings(w, yyjson_obj_get(root, "input"));
}

bool edge_counted_embeddings_write(struct proto_str body, struct base_buf *out, int64_t *texts)
{
    struct writer w = {.for_gemini = true, .out = out};
    const bool ok = write_contents(&w, body, put_embeddings);
    *texts = w.parts;
    return ok;
}

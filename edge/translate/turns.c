/* SPDX-License-Identifier: Apache-2.0
 * The messages of a chat as Anthropic's turns. System messages at the start become `system`.
 * Messages of one role that follow each other become one turn, and the results of tools are the
 * user's. Empty texts are left out, because the provider refuses them.
 */
#include "edge/dialect/data.h"
#include "edge/translate/draft.h"

enum role { NOBODY, PREAMBLE, SYSTEM, USER, ASSISTANT };

struct turns {
    struct draft *d;
    struct edge_writer *w;
    enum role role; /* of the message that is translated */
    enum role open; /* of the last block that was written */
    bool has_block; /* the message has a block, and its last one has no cache_control */
};

/* Ends the open turn, or what stands before the first one. */
static void end_turn(struct turns *t)
{
    edge_write(t->w, t->open == NOBODY     ? ",'messages':["
                     : t->open == PREAMBLE ? "],'messages':["
                                           : "]}");
}

static void begin_block(struct turns *t, const char *type)
{
    static const char *const names[] = {
        [SYSTEM] = "system", [USER] = "user", [ASSISTANT] = "assistant"};
    if (t->role != t->open && t->role == PREAMBLE) {
        edge_write(t->w, ",'system':[");
    } else if (t->role != t->open) {
        end_turn(t);
        edge_write(t->w, ",{'role':'%r','content':[", proto_str_of(names[t->role]));
    }
    t->open = t->role;
    edge_write(t->w, ",{'type':'%r'", proto_str_of(type));
}

/* from: what it was made of; may be NULL. */
static void end_block(struct turns *t, yyjson_val *from)
{
    yyjson_val *cache = yyjson_obj_get(from, "cache_control");
    edge_write_member(t->w, "cache_control", cache);
    edge_write(t->w, "}");
    t->has_block = !edge_json_given(cache);
}

/* ---- content ---- */

static void put_text(struct turns *t, yyjson_val *text, yyjson_val *part)
{
    if (edge_json_given(text) && !yyjson_is_str(text))
        draft_refuse(t->d, "", "content");
    if (edge_json_str(text).n == 0)
        return;
    begin_block(t, "text");
    edge_write(t->w, ",'text':%v", text);
    end_block(t, part);
}

/* False: the URL holds no data in base64. */
static bool put_data(struct turns *t, yyjson_val *url)
{
    const struct proto_str data = edge_data_url(edge_json_str(url));
    if (data.p == NULL)
        return false;
    const char *type = yyjson_get_str(url) + strlen("data:");
    edge_write(t->w, ",'source':{'type':'base64','media_type':%s,'data':%s}",
               (struct proto_str){type, (uint32_t)strcspn(type, ";")}, data);
    return true;
}

static void put_image(struct turns *t, yyjson_val *image, yyjson_val *part)
{
    yyjson_val *url = yyjson_is_str(image) ? image : yyjson_obj_get(image, "url");
    draft_allow(t->d, image, "content.image_url.", DRAFT_NAMES("url", "detail"));
    if (yyjson_equals_str(yyjson_obj_get(image, "detail"), "low"))
        draft_refuse(t->d, "content.image_url.", "detail");
    begin_block(t, "image");
    if (!put_data(t, url))
        edge_write(t->w, ",'source':{'type':'url','url':%s}", edge_json_str(url));
    end_block(t, part);
}

static void put_file(struct turns *t, yyjson_val *file, yyjson_val *part)
{
    draft_allow(t->d, file, "content.file.", DRAFT_NAMES("file_data", "filename"));
    begin_block(t, "document");
    if (!put_data(t, yyjson_obj_get(file, "file_data")))
        draft_refuse(t->d, "content.file.", "file_data");
    edge_write_member(t->w, "title", yyjson_obj_get(file, "filename"));
    end_block(t, part);
}

/* What a part holds stands in the member that its type names. */
static void put_part(struct turns *t, yyjson_val *part)
{
    yyjson_val *type = yyjson_obj_get(part, "type");
    const char *name = yyjson_is_str(type) ? yyjson_get_str(type) : "type";
    yyjson_val *held = yyjson_obj_get(part, name);
    if (edge_json_among(type, DRAFT_NAMES("text", "refusal")))
        put_text(t, held, part);
    else if (yyjson_equals_str(type, "image_url"))
        put_image(t, held, part);
    else if (yyjson_equals_str(type, "file"))
        put_file(t, held, part);
    else
        draft_refuse(t->d, "content.", name);
    draft_allow(t->d, part, "content.", DRAFT_NAMES("type", "cache_control", name));
}

static void put_content(struct turns *t, yyjson_val *message)
{
    size_t i, max;
    yyjson_val *part;
    yyjson_val *content = yyjson_obj_get(message, "content");
    if (!yyjson_is_arr(content))
        put_text(t, content, NULL);
    yyjson_arr_foreach(content, i, max, part) put_part(t, part);
}

/* ---- what the model has said before ---- */

static void put_thinking(struct turns *t, yyjson_val *block)
{
    yyjson_val *type = yyjson_obj_get(block, "type");
    if (!edge_json_among(type, DRAFT_NAMES("thinking", "redacted_thinking"))) {
        draft_refuse(t->d, "thinking_blocks.", "type");
        return;
    }
    draft_allow(t->d, block, "thinking_blocks.",
                DRAFT_NAMES("type", "thinking", "signature", "data"));
    begin_block(t, yyjson_get_str(type));
    edge_write_copy(t->w, block, "thinking");
    edge_write_copy(t->w, block, "signature");
    edge_write_copy(t->w, block, "data");
    end_block(t, NULL);
}

/* The arguments are JSON in a string. They must be one object, since they become part of the body. */
static void put_arguments(struct turns *t, yyjson_val *arguments)
{
    const char *why;
    size_t at;
    const bool none = !edge_json_given(arguments) || yyjson_equals_str(arguments, "");
    const struct proto_str text = none ? proto_str_of("{}") : edge_json_str(arguments);
    yyjson_doc *doc = edge_json_read_bounded(text.p, text.n, &why, &at);
    if (!yyjson_is_obj(yyjson_doc_get_root(doc)))
        draft_refuse(t->d, "tool_calls.function.", "arguments");
    yyjson_doc_free(doc);
    edge_write(t->w, ",'input':%r", text);
}

static void put_call(struct turns *t, yyjson_val *call)
{
    yyjson_val *function = yyjson_obj_get(call, "function");
    draft_allow(t->d, call, "tool_calls.",
                DRAFT_NAMES("id", "type", "index", "function", "cache_control"));
    draft_allow(t->d, function, "tool_calls.function.",
                DRAFT_NAMES("name", "arguments", "parsed_arguments"));
    begin_block(t, "tool_use");
    edge_write_copy(t->w, call, "id");
    edge_write_copy(t->w, function, "name");
    put_arguments(t, yyjson_obj_get(function, "arguments"));
    end_block(t, call);
}

/* `reasoning_content` and `parsed` are copies, for people and for programs. */
static void put_assistant(struct turns *t, yyjson_val *message)
{
    size_t i, max;
    yyjson_val *item;
    yyjson_val *thinking = draft_array(t->d, message, "thinking_blocks");
    yyjson_val *calls = draft_array(t->d, message, "tool_calls");
    draft_allow(t->d, message, "",
                DRAFT_NAMES("role", "content", "cache_control", "refusal", "tool_calls",
                            "thinking_blocks", "reasoning_content", "parsed"));
    t->role = ASSISTANT;
    yyjson_arr_foreach(thinking, i, max, item) put_thinking(t, item);
    put_content(t, message);
    put_text(t, yyjson_obj_get(message, "refusal"), NULL);
    yyjson_arr_foreach(calls, i, max, item) put_call(t, item);
}

/* ---- messages ---- */

/* Its `name` is that of the call. */
static void put_result(struct turns *t, yyjson_val *message)
{
    draft_allow(t->d, message, "",
                DRAFT_NAMES("role", "content", "cache_control", "tool_call_id", "name"));
    t->role = USER;
    begin_block(t, "tool_result");
    edge_write(t->w, ",'tool_use_id':%v,'content':[", yyjson_obj_get(message, "tool_call_id"));
    put_content(t, message);
    edge_write(t->w, "]");
    end_block(t, NULL);
}

static void put_message(struct turns *t, yyjson_val *message)
{
    yyjson_val *role = yyjson_obj_get(message, "role");
    t->has_block = false;
    if (yyjson_equals_str(role, "assistant")) {
        put_assistant(t, message);
    } else if (yyjson_equals_str(role, "tool")) {
        put_result(t, message);
    } else if (edge_json_among(role, DRAFT_NAMES("user", "system", "developer"))) {
        draft_allow(t->d, message, "", DRAFT_NAMES("role", "content", "cache_control"));
        t->role = yyjson_equals_str(role, "user") ? USER : t->open <= PREAMBLE ? PREAMBLE : SYSTEM;
        put_content(t, message);
    } else {
        draft_refuse(t->d, "", "role");
    }
    if (t->has_block && !t->w->failed) { /* a message's cache_control is that of its last block */
        t->w->out->end--;
        end_block(t, message);
    }
}

void draft_turns(struct draft *d, yyjson_val *messages)
{
    size_t max;
    yyjson_val *message;
    struct turns t = {.d = d, .w = &d->w};
    d->list = "messages";
    yyjson_arr_foreach(messages, d->item, max, message) put_message(&t, message);
    d->list = NULL;
    end_turn(&t);
    edge_write(t.w, "]");
}

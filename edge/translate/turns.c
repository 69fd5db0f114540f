/* SPDX-License-Identifier: Apache-2.0
 * The messages of a chat as Anthropic's turns. System messages at the start become `system`.
 * Messages of one role that follow each other become one turn, and the results of tools are the
 * user's. Texts of white space alone are left out, because the provider refuses them.
 */
#include "edge/dialect/body.h"
#include "edge/dialect/data.h"
#include "edge/dialect/unsigned.h"
#include "edge/translate/call_ids.h"
#include "edge/translate/draft.h"
#include "proto/each.h"

#include <stdlib.h>

enum role { NOBODY, PREAMBLE, SYSTEM, USER, ASSISTANT };

/* Bytes of white space that are cut from a last turn. The next call sends them, but is held by this
 * call's bill (edge/cost/billed.h). So they must fit in that hold's margin. More stay as they are. */
enum { TRIM_MAX = EDGE_OVERHEAD_TOKENS };

static const char JSON_ONLY[] =
    "Answer with one valid JSON object and nothing else. Do not put it in a Markdown code block.";

struct turns {
    struct draft *d;
    struct edge_writer *w;
    enum role role;          /* of the message that is translated */
    enum role open;          /* of the last block that was written */
    bool has_block;          /* the message has a block, and its last one has no cache_control */
    bool user_is_silent;     /* a user's message had no text, and its turn is still missing */
    const uint32_t *numbers; /* of the calls and results that are still to come: call_ids.h */
    yyjson_val *last_text;   /* of the last block; NULL: that is no text */
    yyjson_val *to_trim;     /* the text that is written without the white space at its end */
    struct proto_str speaker; /* the message's `name`, until its first text is written */
};

/* The words follow the client's system prompt, so a cached prompt stays valid. */
static void ask_for_json(struct turns *t)
{
    if (t->open == NOBODY)
        edge_write(t->w, ",'system':[");
    edge_write(t->w, ",{'type':'text','text':%s}", proto_str_of(JSON_ONLY));
    t->open = PREAMBLE;
}

/* Ends the open turn, or what stands before the first one. */
static void end_turn(struct turns *t)
{
    if (t->open <= PREAMBLE && t->d->wants_json)
        ask_for_json(t);
    edge_write(t->w, t->open == NOBODY     ? ",'messages':["
                     : t->open == PREAMBLE ? "],'messages':["
                                           : "]}");
}

/* Without this turn the model would go on with its own last words, or have no turn at all. */
static void put_silent_turn(struct turns *t)
{
    end_turn(t);
    edge_write(t->w, ",{'role':'user','content':[{'type':'text','text':'(empty)'}");
    t->open = USER;
}

static void begin_block(struct turns *t, const char *type)
{
    static const char *const names[] = {
        [SYSTEM] = "system", [USER] = "user", [ASSISTANT] = "assistant"};
    if (t->user_is_silent && t->role == ASSISTANT)
        put_silent_turn(t);
    t->user_is_silent = t->user_is_silent && t->role < USER;
    t->last_text = NULL;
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

/* Anthropic's turns have no names, so a message's first text begins with "NAME: ". */
static struct proto_str with_speaker(struct turns *t, struct proto_str text)
{
    struct edge_writer words = {.out = &t->d->words};
    if (t->speaker.n == 0)
        return text;
    base_buf_clear(words.out);
    edge_write(&words, "%r: %r", t->speaker, text);
    t->w->failed |= words.failed;
    t->speaker.n = 0;
    return edge_buf_str(words.out);
}

static void put_text(struct turns *t, yyjson_val *text, yyjson_val *part)
{
    if (edge_json_given(text) && !yyjson_is_str(text))
        draft_refuse(t->d, "", "content");
    const struct proto_str trimmed = draft_trimmed(edge_json_str(text));
    if (trimmed.n == 0)
        return;
    begin_block(t, "text");
    edge_write(t->w, ",'text':%s",
               with_speaker(t, text == t->to_trim ? trimmed : edge_json_str(text)));
    end_block(t, part);
    t->last_text = text;
}

/* OpenAI goes by an image's bytes. Anthropic refuses a label that does not fit them. */
static struct proto_str media_type(const char *label, struct proto_str base64)
{
    struct edge_data data = {.text = base64};
    if (edge_data_is(&data, 0, "\x89PNG"))
        return proto_str_of("image/png");
    if (edge_data_is(&data, 0, "\xff\xd8\xff"))
        return proto_str_of("image/jpeg");
    if (edge_data_is(&data, 0, "GIF8"))
        return proto_str_of("image/gif");
    if (edge_data_is(&data, 0, "RIFF") && edge_data_is(&data, 8, "WEBP"))
        return proto_str_of("image/webp");
    return (struct proto_str){label, (uint32_t)strcspn(label, ";")};
}

/* False: the URL holds no data in base64. */
static bool put_data(struct turns *t, yyjson_val *url)
{
    const struct proto_str data = edge_data_url(edge_json_str(url));
    if (data.p == NULL)
        return false;
    edge_write(t->w, ",'source':{'type':'base64','media_type':%s,'data':%s}",
               media_type(yyjson_get_str(url) + strlen("data:"), data), data);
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
    draft_forbid(t->d, file, "content.file.", DRAFT_NAMES("file_url"));
    draft_allow(t->d, file, "content.file.", DRAFT_NAMES("file_data", "filename"));
    begin_block(t, "document");
    if (!put_data(t, yyjson_obj_get(file, "file_data")))
        draft_refuse(t->d, "content.file.", "file_data");
    edge_write_member(t->w, "title", yyjson_obj_get(file, "filename"));
    end_block(t, part);
}

static void put_told(struct turns *t, yyjson_val *part)
{
    const struct proto_str words = draft_tell(t->d, "content.", part, t->role != ASSISTANT);
    if (words.n == 0)
        return;
    begin_block(t, "text");
    edge_write(t->w, ",'text':%s", words);
    end_block(t, part);
}

/* What a part holds stands in the member that its type names. */
static void put_part(struct turns *t, yyjson_val *part)
{
    yyjson_val *type = yyjson_obj_get(part, "type");
    const char *name = yyjson_is_str(type) ? yyjson_get_str(type) : "type";
    yyjson_val *held = yyjson_obj_get(part, name);
    if (t->role == ASSISTANT && yyjson_equals_str(type, "thinking") && yyjson_is_arr(held))
        return; /* Mistral's thinking; see put_assistant */
    if (edge_json_among(type, DRAFT_NAMES("text", "refusal"))) {
        put_text(t, held, part);
    } else if (yyjson_equals_str(type, "image_url")) {
        put_image(t, held, part);
    } else if (yyjson_equals_str(type, "file")) {
        put_file(t, held, part);
    } else {
        if (t->d->strict || !yyjson_is_str(type) || yyjson_equals_str(type, "input_audio"))
            draft_refuse(t->d, "content.", name);
        put_told(t, part);
        return;
    }
    draft_allow(t->d, part, "content.", DRAFT_NAMES("type", "cache_control", name));
}

static void put_content(struct turns *t, yyjson_val *message)
{
    yyjson_val *content = yyjson_obj_get(message, "content");
    if (!yyjson_is_arr(content))
        put_text(t, content, NULL);
    JSON_EACH_ITEM (part, content)
        put_part(t, part);
}

/* ---- what the model has said before ---- */

static void put_thinking(struct turns *t, yyjson_val *block)
{
    yyjson_val *type = yyjson_obj_get(block, "type");
    if (edge_is_translated(block)) /* It is for another API. */
        return;
    if (!edge_json_among(type, DRAFT_NAMES("thinking", "redacted_thinking"))) {
        if (t->d->strict)
            draft_refuse(t->d, "thinking_blocks.", "type");
        draft_drop_type(t->d, "thinking_blocks.", block);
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

/* The arguments are JSON in a string. They become part of the body, so they must be one object. A
 * model may have written something else, or have been cut off. That text goes into an object. */
static void put_arguments(struct turns *t, yyjson_val *arguments)
{
    const char *why;
    size_t at;
    const struct proto_str text = edge_json_str(arguments);
    if (yyjson_is_obj(arguments)) {
        edge_write(t->w, ",'input':%v", arguments);
        return;
    }
    if (edge_json_given(arguments) && !yyjson_is_str(arguments))
        draft_refuse(t->d, "tool_calls.function.", "arguments");
    if (draft_trimmed(text).n == 0 || yyjson_equals_str(arguments, "null")) {
        edge_write(t->w, ",'input':{}");
        return;
    }
    yyjson_doc *doc = edge_json_read_bounded(text.p, text.n, &why, &at);
    const bool is_object = yyjson_is_obj(yyjson_doc_get_root(doc));
    if (doc == NULL && strcmp(why, EDGE_JSON_TOO_MANY) == 0) /* it may be a good object */
        draft_refuse(t->d, "tool_calls.function.", "arguments");
    yyjson_doc_free(doc);
    edge_write(t->w, is_object ? ",'input':%r" : ",'input':{'INVALID_JSON':%s}", text);
}

/* place, name: of the id in the client's message. */
static void put_id(struct turns *t, yyjson_val *object, const char *place, const char *name)
{
    yyjson_val *id = yyjson_obj_get(object, name);
    if (edge_json_given(id) && !yyjson_is_str(id))
        draft_refuse(t->d, place, name);
    call_ids_write(t->w, id, *t->numbers++);
}

static void put_call(struct turns *t, yyjson_val *call)
{
    yyjson_val *function = yyjson_obj_get(call, "function");
    draft_forbid(t->d, call, "tool_calls.", DRAFT_NAMES("custom"));
    draft_allow(t->d, call, "tool_calls.",
                DRAFT_NAMES("id", "type", "index", "function", "cache_control", DRAFT_FOREIGN_NOTES));
    draft_allow(t->d, function, "tool_calls.function.",
                DRAFT_NAMES("name", "arguments", "parsed_arguments", DRAFT_FOREIGN_NOTES));
    begin_block(t, "tool_use");
    edge_write(t->w, ",'id':");
    put_id(t, call, "tool_calls.", "id");
    edge_write_copy(t->w, function, "name");
    put_arguments(t, yyjson_obj_get(function, "arguments"));
    end_block(t, call);
}

/* `parsed` and `annotations` only describe the content. Thinking counts only in `thinking_blocks`:
 * the provider takes none without its own signature. A `name` is dropped, because the model would
 * imitate it in its answer. */
static void put_assistant(struct turns *t, yyjson_val *message)
{
    yyjson_val *thinking = draft_array(t->d, message, "thinking_blocks");
    yyjson_val *calls = draft_array(t->d, message, "tool_calls");
    draft_allow(t->d, message, "",
                DRAFT_NAMES("role", "content", "cache_control", "refusal", "tool_calls",
                            "thinking_blocks", "reasoning_content", "reasoning",
                            "reasoning_details", "parsed", "annotations", DRAFT_FOREIGN_NOTES));
    t->role = ASSISTANT;
    JSON_EACH_ITEM (item, thinking)
        put_thinking(t, item);
    put_content(t, message);
    put_text(t, yyjson_obj_get(message, "refusal"), NULL);
    JSON_EACH_ITEM (item, calls)
        put_call(t, item);
}

/* ---- messages ---- */

/* Its `name` is that of the call. */
static void put_result(struct turns *t, yyjson_val *message)
{
    draft_allow(t->d, message, "",
                DRAFT_NAMES("role", "content", "cache_control", "tool_call_id", "name"));
    t->role = USER;
    begin_block(t, "tool_result");
    edge_write(t->w, ",'tool_use_id':");
    put_id(t, message, "", "tool_call_id");
    edge_write(t->w, ",'content':[");
    put_content(t, message);
    edge_write(t->w, "]");
    end_block(t, NULL);
}

static void put_message(struct turns *t, yyjson_val *message)
{
    yyjson_val *role = yyjson_obj_get(message, "role");
    t->has_block = false;
    if (!yyjson_equals_str(role, "tool"))
        draft_forbid(t->d, message, "", DRAFT_NAMES("function_call"));
    if (yyjson_equals_str(role, "assistant")) {
        put_assistant(t, message);
    } else if (yyjson_equals_str(role, "tool")) {
        put_result(t, message);
    } else if (edge_json_among(role, DRAFT_NAMES("user", "system", "developer"))) {
        draft_allow(t->d, message, "", DRAFT_NAMES("role", "content", "cache_control"));
        t->role = yyjson_equals_str(role, "user") ? USER : t->open <= PREAMBLE ? PREAMBLE : SYSTEM;
        t->speaker = edge_json_text(message, "name");
        put_content(t, message);
        t->speaker.n = 0;
        t->user_is_silent |= t->role == USER && t->open != USER;
    } else {
        draft_refuse(t->d, "", "role");
    }
    if (t->has_block && !t->w->failed) { /* a message's cache_control is that of its last block */
        t->w->out->end--;
        end_block(t, message);
    }
}

/* Returns the index of the message with which the call before this one ended, or SIZE_MAX. */
static size_t end_of_last_call(yyjson_val *messages)
{
    size_t i = 0, end = SIZE_MAX;
    JSON_EACH_ITEM (message, messages) {
        if (i > 0 && yyjson_equals_str(yyjson_obj_get(message, "role"), "assistant"))
            end = i - 1;
        i++;
    }
    return end;
}

/* Claude takes four marks, and the tools have one. The system prompt is shared with other
 * conversations. The last message is written for the next call. Claude looks back only 20 blocks from
 * there, so the end of the last call has a mark, too. */
static void add_mark(struct turns *t, bool ends_call)
{
    const bool is_system_prompt = t->role == PREAMBLE && t->d->item == 0;
    if (!t->has_block || t->w->failed || t->role == ASSISTANT || (!ends_call && !is_system_prompt))
        return;
    t->w->out->end--;
    edge_write(t->w, DRAFT_CACHE_MARK "}");
}

static void put_turns(struct turns *t, yyjson_val *messages)
{
    size_t max;
    yyjson_val *message;
    t->d->list = "messages";
    const size_t last_end = t->d->adds_marks ? end_of_last_call(messages) : SIZE_MAX;
    yyjson_arr_foreach(messages, t->d->item, max, message)
    {
        put_message(t, message);
        if (t->d->adds_marks)
            add_mark(t, t->d->item == last_end || t->d->item + 1 == max);
    }
    t->d->list = NULL;
    if (t->user_is_silent || t->open <= PREAMBLE)
        put_silent_turn(t);
    end_turn(t);
    edge_write(t->w, "]");
}

void draft_turns(struct draft *d, yyjson_val *messages)
{
    uint32_t *numbers = call_ids_number(messages);
    if (numbers == NULL) {
        d->w.failed = true;
        return;
    }
    const size_t start = base_buf_len(d->w.out);
    struct turns t = {.d = d, .w = &d->w, .numbers = numbers};
    put_turns(&t, messages);
    /* The provider refuses white space at the end of a last turn that is the assistant's. Only now
     * is it known which text that is. This is rare, so the turns are simply written again. */
    const struct proto_str last = edge_json_str(t.last_text);
    const uint32_t blanks = t.open == ASSISTANT ? last.n - draft_trimmed(last).n : 0;
    if (blanks > 0 && blanks <= TRIM_MAX) {
        d->w.out->end = d->w.out->off + start;
        t = (struct turns){.d = d, .w = &d->w, .numbers = numbers, .to_trim = t.last_text};
        put_turns(&t, messages);
    }
    free(numbers);
}

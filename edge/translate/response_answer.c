/* SPDX-License-Identifier: Apache-2.0
 * OpenAI's responses, their errors and streams as those of chat completions. Encrypted reasoning
 * becomes a block in `thinking_blocks`, whose signature has the item's id and ciphertext.
 *
 * Some servers send an item's text only when the item is done, or only in the last event. So the
 * reader notes what it has sent of each item, and sends the rest when the whole item comes.
 */
#include "edge/dialect/unsigned.h"
#include "edge/translate/chunks.h"
#include "edge/translate/to_chat.h"
#include "proto/each.h"

/* ---- parts of both answers and streams ---- */

static bool is_custom(yyjson_val *item)
{
    return edge_json_is(item, "custom_tool_call");
}

static bool is_call(yyjson_val *item)
{
    return edge_json_is(item, "function_call") || is_custom(item);
}

static struct proto_str arguments_of(yyjson_val *call)
{
    if (is_custom(call))
        return edge_json_text(call, "input");
    const struct proto_str arguments = edge_json_text(call, "arguments");
    return arguments.n > 0 ? arguments : proto_str_of("{}");
}

static void put_call(struct edge_writer *w, yyjson_val *call, struct proto_str arguments)
{
    edge_write(w, ",'id':%s", edge_json_text(call, "call_id"));
    if (is_custom(call))
        edge_write(w, ",'type':'custom','custom':{'name':%s,'input':%s}",
                   edge_json_text(call, "name"), arguments);
    else
        edge_write(w, ",'type':'function','function':{'name':%s,'arguments':%s}",
                   edge_json_text(call, "name"), arguments);
}

/* Only a known success becomes one. */
static struct proto_str finish_of(yyjson_val *response, bool incomplete, bool has_calls)
{
    yyjson_val *status = yyjson_obj_get(response, "status");
    yyjson_val *reason = yyjson_obj_get(yyjson_obj_get(response, "incomplete_details"), "reason");
    if (yyjson_equals_str(reason, "content_filter"))
        return proto_str_of("content_filter");
    if (incomplete || (edge_json_given(status) && !yyjson_equals_str(status, "completed")))
        return proto_str_of("length");
    return proto_str_of(has_calls ? "tool_calls" : "stop");
}

/* Anthropic's errors have no `param`, and the edge needs it to find a refused hint. So for a composed
 * call, the message names it. */
static void put_error(struct edge_writer *w, yyjson_val *error, bool composed)
{
    struct proto_str message = edge_json_text(error, "message");
    struct proto_str type = edge_json_text(error, "type");
    const struct proto_str param = edge_json_text(error, "param");
    if (message.n == 0)
        message = edge_json_str(error);
    if (message.n == 0)
        message = proto_str_of("The response has failed.");
    if (yyjson_equals_str(yyjson_obj_get(error, "code"), "invalid_prompt"))
        type = proto_str_of("invalid_request_error");
    else if (type.n == 0 || edge_json_is(error, "error"))
        type = proto_str_of("provider_error");
    struct base_buf text = {0};
    struct edge_writer words = {.out = &text};
    edge_write(&words, "%r", message);
    if (composed && param.n > 0 && strstr(message.p, param.p) == NULL)
        edge_write(&words, " (%r)", param);
    edge_write(w, "{'error':{'message':%s,'type':%s,'param':%v,'code':%v}}", edge_buf_str(&text),
               type, yyjson_obj_get(error, "param"), yyjson_obj_get(error, "code"));
    w->failed |= words.failed;
    base_buf_close(&text);
}

static void pick_field(struct edge_writer *w, yyjson_val *parts, const char *name)
{
    JSON_EACH_ITEM (part, parts)
        edge_write(w, "%r", edge_json_text(part, name));
}

static void pick_text(struct edge_writer *w, yyjson_val *item)
{
    if (edge_json_is(item, "message"))
        pick_field(w, yyjson_obj_get(item, "content"), "text");
}

static void pick_refusal(struct edge_writer *w, yyjson_val *item)
{
    if (edge_json_is(item, "message"))
        pick_field(w, yyjson_obj_get(item, "content"), "refusal");
}

static void pick_reasoning(struct edge_writer *w, yyjson_val *item)
{
    if (!edge_json_is(item, "reasoning"))
        return;
    pick_field(w, yyjson_obj_get(item, "summary"), "text");
    pick_field(w, yyjson_obj_get(item, "content"), "text");
}

static void pick_thought(struct edge_writer *w, yyjson_val *item)
{
    const struct proto_str ciphertext = edge_json_text(item, "encrypted_content");
    struct proto_str id = edge_json_text(item, "id");
    if (!edge_json_is(item, "reasoning") || ciphertext.n == 0)
        return;
    if (id.n == 0 || memchr(id.p, ':', id.n) != NULL)
        id = proto_str_of("");
    struct base_buf text = {0};
    struct edge_writer part = {.out = &text};
    pick_reasoning(&part, item);
    edge_write(w, ",{'type':'thinking','thinking':%s", edge_buf_str(&text));
    base_buf_clear(&text);
    edge_write(&part, EDGE_TAG_REASONING "%r:%r", id, ciphertext);
    edge_write(w, ",'signature':%s}", edge_buf_str(&text));
    w->failed |= part.failed;
    base_buf_close(&text);
}

/* ---- whole answers ---- */

static void pick_call(struct edge_writer *w, yyjson_val *item)
{
    if (!is_call(item))
        return;
    edge_write(w, ",{");
    put_call(w, item, arguments_of(item));
    edge_write(w, "}");
}

static void put_answer(struct edge_writer *w, const struct whole_answer *a)
{
    yyjson_val *output = yyjson_obj_get(a->root, "output");
    chunk_put_head(w, a->root, "chat.completion", a->created_s);
    edge_write(w, "{'index':0,'message':{'role':'assistant'");
    if (!chunk_put_picked(w, ",'content':%s", output, pick_text))
        edge_write(w, ",'content':null");
    chunk_put_picked(w, ",'reasoning_content':%s", output, pick_reasoning);
    chunk_put_picked(w, ",'thinking_blocks':[%r]", output, pick_thought);
    const bool has_calls = chunk_put_picked(w, ",'tool_calls':[%r]", output, pick_call);
    if (!chunk_put_picked(w, ",'refusal':%s", output, pick_refusal))
        edge_write(w, ",'refusal':null");
    edge_write(w, "},'logprobs':null,'finish_reason':'%r'}]", finish_of(a->root, false, has_calls));
    edge_write_copy(w, a->root, "service_tier");
    if (a->usage->seen)
        chunk_put_usage(w, a->usage);
    edge_write(w, "}");
}

void response_to_chat(struct edge_writer *w, const struct whole_answer *a)
{
    yyjson_val *error = yyjson_obj_get(a->root, "error");
    if (edge_json_given(error) || yyjson_equals_str(yyjson_obj_get(a->root, "status"), "failed"))
        put_error(w, error, a->composed);
    else if (yyjson_is_arr(yyjson_obj_get(a->root, "output")))
        put_answer(w, a);
    else
        w->failed = true;
}

/* ---- streams ---- */

/* What was sent of one item of the output. */
struct sent {
    int64_t call; /* Its index among the chat's tool calls, if `is_call` is set. */
    bool is_call, is_custom, has_text, done;
};

/* Returns the entry of t->item, which is valid until the next call. NULL: the stream has failed. */
static struct sent *sent_of(struct edge_translator *t)
{
    static const struct sent nothing;
    t->w.failed |= t->item >= EDGE_TRANSLATED_ITEMS_MAX;
    while (!t->w.failed && base_buf_len(&t->items) <= t->item * sizeof nothing)
        t->w.failed = base_buf_add(&t->items, &nothing, sizeof nothing) < 0;
    if (t->w.failed)
        return NULL;
    void *first = base_buf_at(&t->items);
    return (struct sent *)first + t->item;
}

static void send_text(struct edge_translator *t, const char *name, struct proto_str text)
{
    struct sent *sent = sent_of(t);
    if (sent == NULL || text.n == 0)
        return;
    sent->has_text = true;
    chunk_send_text(t, name, text);
}

/* Arguments whose call has not begun are sent when the item is done. */
static void send_arguments(struct edge_translator *t, struct proto_str text)
{
    struct sent *sent = sent_of(t);
    if (sent == NULL || !sent->is_call || text.n == 0)
        return;
    sent->has_text = true;
    chunk_begin(t);
    edge_write(&t->w, "'tool_calls':[{'index':%d", sent->call);
    edge_write(&t->w,
               sent->is_custom ? ",'custom':{'input':%s}}]" : ",'function':{'arguments':%s}}]",
               text);
    chunk_end(t);
}

static void begin_item(struct edge_translator *t, yyjson_val *item)
{
    struct sent *sent = sent_of(t);
    if (sent == NULL || sent->is_call || !is_call(item) || edge_json_text(item, "name").n == 0)
        return;
    *sent = (struct sent){.call = t->calls++, .is_call = true, .is_custom = is_custom(item)};
    chunk_begin(t);
    edge_write(&t->w, "'tool_calls':[{'index':%d", sent->call);
    put_call(&t->w, item, proto_str_of(""));
    edge_write(&t->w, "}]");
    chunk_end(t);
}

static void send_picked(struct edge_translator *t, const char *name, yyjson_val *item,
                        void (*pick)(struct edge_writer *w, yyjson_val *item))
{
    struct base_buf text = {0};
    struct edge_writer w = {.out = &text};
    pick(&w, item);
    t->w.failed |= w.failed;
    chunk_send_text(t, name, edge_buf_str(&text));
    base_buf_close(&text);
}

static void end_item(struct edge_translator *t, yyjson_val *item)
{
    struct edge_writer thoughts = {.out = &t->thoughts};
    begin_item(t, item);
    struct sent *sent = sent_of(t);
    if (sent == NULL || sent->done)
        return;
    sent->done = true;
    if (!sent->has_text) {
        send_picked(t, "reasoning_content", item, pick_reasoning);
        send_picked(t, "content", item, pick_text);
        send_picked(t, "refusal", item, pick_refusal);
        send_arguments(t, arguments_of(item));
    }
    pick_thought(&thoughts, item);
    t->w.failed |= thoughts.failed;
    chunk_end_thought(t);
}

static void fail(struct edge_translator *t, yyjson_val *error)
{
    edge_write(&t->w, "data: ");
    put_error(&t->w, error, chunk_is_composed(t));
    edge_write(&t->w, "\n\n");
    chunk_end_stream(t, true);
}

static void finish(struct edge_translator *t, yyjson_val *response, bool incomplete)
{
    /* The last event may number its items in another way than the earlier ones. */
    if (base_buf_len(&t->items) == 0) {
        t->item = 0;
        JSON_EACH_ITEM (item, yyjson_obj_get(response, "output")) {
            end_item(t, item);
            t->item++;
        }
    }
    chunk_finish(t, finish_of(response, incomplete, t->calls > 0));
    chunk_end_stream(t, false);
}

/* An event without an index belongs to the item of the one before it, unless that item is done. */
static void find_item(struct edge_translator *t, yyjson_val *event)
{
    int64_t index;
    if (edge_json_count(yyjson_obj_get(event, "output_index"), &index)) {
        t->item = (size_t)index;
        return;
    }
    const struct sent *sent = sent_of(t);
    if (sent != NULL && sent->done)
        t->item++;
}

static void translate_item_event(struct edge_translator *t, yyjson_val *event)
{
    const struct proto_str delta = edge_json_text(event, "delta");
    find_item(t, event);
    if (edge_json_is(event, "response.output_text.delta"))
        send_text(t, "content", delta);
    else if (edge_json_is(event, "response.function_call_arguments.delta") ||
             edge_json_is(event, "response.custom_tool_call_input.delta"))
        send_arguments(t, delta);
    else if (edge_json_is(event, "response.reasoning_summary_text.delta") ||
             edge_json_is(event, "response.reasoning_text.delta"))
        send_text(t, "reasoning_content", delta);
    else if (edge_json_is(event, "response.refusal.delta"))
        send_text(t, "refusal", delta);
    else if (edge_json_is(event, "response.output_item.added"))
        begin_item(t, yyjson_obj_get(event, "item"));
    else if (edge_json_is(event, "response.output_item.done"))
        end_item(t, yyjson_obj_get(event, "item"));
}

void response_event_to_chat(struct edge_translator *t, yyjson_val *event)
{
    static const char *const of_response[] = {"response.", NULL};
    static const char *const ends[] = {"response.completed", "response.incomplete", "response.done",
                                       NULL};
    yyjson_val *type = yyjson_obj_get(event, "type");
    yyjson_val *response = yyjson_obj_get(event, "response");
    yyjson_val *error = yyjson_obj_get(response != NULL ? response : event, "error");
    if (edge_json_given(error) || yyjson_equals_str(type, "response.failed")) {
        fail(t, error);
        return;
    }
    if (yyjson_equals_str(type, "error")) {
        fail(t, event);
        return;
    }
    if (!edge_json_begins(type, of_response))
        return;
    if (base_buf_len(&t->head) == 0)
        chunk_begin_answer(t, response);
    if (edge_json_among(type, ends))
        finish(t, response, yyjson_equals_str(type, "response.incomplete"));
    else if (response == NULL)
        translate_item_event(t, event);
}

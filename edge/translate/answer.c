/* SPDX-License-Identifier: Apache-2.0
 * Anthropic's answers, errors and streams as those of chat completions. Thinking comes twice: as text
 * in `reasoning_content`, and with its signatures in `thinking_blocks`, which the client sends back in
 * its next turn. A stream has all of these blocks in the chunk with its finish_reason.
 */
#include "edge/dialect/sse.h"
#include "edge/translate/translate.h"
#include "edge/translate/writer.h"
#include "proto/each.h"

#include <stdlib.h>

enum { HEAD_MAX = 1024 }; /* bytes that begin each chunk: the answer's id and model */

/* ---- parts of both answers and streams ---- */

/* Only a known success becomes one. After any other reason, the answer may be incomplete. Some
 * compatible servers use the reasons of a chat. */
static struct proto_str finish_of(yyjson_val *object)
{
    static const char *const stops[] = {"end_turn", "stop_sequence", "stop", NULL};
    static const char *const calls[] = {"tool_use", "tool_calls", NULL};
    yyjson_val *reason = yyjson_obj_get(object, "stop_reason");
    if (edge_json_str(reason).n == 0 || edge_json_among(reason, stops))
        return proto_str_of("stop");
    if (edge_json_among(reason, calls))
        return proto_str_of("tool_calls");
    return proto_str_of(yyjson_equals_str(reason, "refusal") ? "content_filter" : "length");
}

static void put_head(struct edge_writer *w, yyjson_val *message, const char *object,
                     int64_t created_s)
{
    edge_write(w, "{'id':%s,'object':'%r','created':%d,'model':%s,'choices':[",
               edge_json_text(message, "id"), proto_str_of(object), created_s,
               edge_json_text(message, "model"));
}

/* Here cached and written tokens are part of the prompt. */
static void put_usage(struct edge_writer *w, const struct edge_usage *u)
{
    const int64_t prompt = u->prompt + (u->cache_apart ? u->cached + u->cache_write : 0);
    edge_write(w,
               ",'usage':{'prompt_tokens':%d,'completion_tokens':%d,'total_tokens':%d,"
               "'prompt_tokens_details':{'cached_tokens':%d,'cache_write_tokens':%d},"
               "'completion_tokens_details':{'reasoning_tokens':%d}}",
               prompt, u->completion, prompt + u->completion, u->cached, u->cache_write,
               u->reasoning);
}

static void put_error(struct edge_writer *w, yyjson_val *root)
{
    yyjson_val *error = yyjson_obj_get(root, "error");
    edge_write(w, "{'error':{'message':%s,'type':%s,'param':null,'code':%v}}",
               edge_json_text(error, "message"), edge_json_text(error, "type"),
               yyjson_obj_get(yyjson_obj_get(error, "details"), "error_code"));
}

static void put_call(struct edge_writer *w, yyjson_val *block, struct proto_str arguments)
{
    edge_write(w, ",'id':%s,'type':'function','function':{'name':%s,'arguments':%s}",
               edge_json_text(block, "id"), edge_json_text(block, "name"), arguments);
}

/* ---- whole answers ---- */

static void pick_text(struct edge_writer *w, yyjson_val *block)
{
    edge_write(w, "%r", edge_json_text(block, "text"));
}

static void pick_reasoning(struct edge_writer *w, yyjson_val *block)
{
    edge_write(w, "%r", edge_json_text(block, "thinking"));
}

static void pick_thinking(struct edge_writer *w, yyjson_val *block)
{
    if (edge_json_is(block, "thinking") || edge_json_is(block, "redacted_thinking"))
        edge_write(w, ",%v", block);
}

static void pick_call(struct edge_writer *w, yyjson_val *block)
{
    size_t n = 0;
    if (!edge_json_is(block, "tool_use"))
        return;
    char *arguments = yyjson_val_write(yyjson_obj_get(block, "input"), 0, &n);
    w->failed = w->failed || arguments == NULL;
    edge_write(w, ",{");
    put_call(w, block, (struct proto_str){arguments, (uint32_t)n});
    edge_write(w, "}");
    free(arguments);
}

/* Writes the pattern with what `pick` takes from all blocks. False: it takes nothing. */
static bool put_picked(struct edge_writer *w, const char *pattern, yyjson_val *content,
                       void (*pick)(struct edge_writer *w, yyjson_val *block))
{
    struct base_buf picked;
    struct edge_writer picker = {.out = &picked};
    base_buf_init(&picked, 0);
    JSON_EACH_ITEM (block, content)
        pick(&picker, block);
    const bool any = base_buf_len(&picked) > 0;
    w->failed = w->failed || picker.failed;
    if (any)
        edge_write(w, pattern, edge_buf_str(&picked));
    base_buf_close(&picked);
    return any;
}

static void put_answer(struct edge_writer *w, yyjson_val *root, const struct edge_usage *usage,
                       int64_t created_s)
{
    yyjson_val *content = yyjson_obj_get(root, "content");
    put_head(w, root, "chat.completion", created_s);
    edge_write(w, "{'index':0,'message':{'role':'assistant'");
    if (!put_picked(w, ",'content':%s", content, pick_text))
        edge_write(w, ",'content':null");
    put_picked(w, ",'reasoning_content':%s", content, pick_reasoning);
    put_picked(w, ",'thinking_blocks':[%r]", content, pick_thinking);
    put_picked(w, ",'tool_calls':[%r]", content, pick_call);
    edge_write(w, ",'refusal':null},'logprobs':null,'finish_reason':'%r'}]", finish_of(root));
    if (usage->seen)
        put_usage(w, usage);
    edge_write(w, "}");
}

bool edge_translate_answer(struct base_buf *answer, const struct edge_usage *usage,
                           int64_t created_s)
{
    struct base_buf out;
    struct edge_writer w = {.out = &out};
    yyjson_doc *doc = edge_json_parse(base_buf_at(answer), base_buf_len(answer));
    yyjson_val *root = yyjson_doc_get_root(doc);
    base_buf_init(&out, answer->limit);
    if (edge_json_is(root, "error"))
        put_error(&w, root);
    else if (yyjson_is_arr(yyjson_obj_get(root, "content")))
        put_answer(&w, root, usage, created_s);
    else
        w.failed = true;
    yyjson_doc_free(doc);
    base_buf_close(w.failed ? &out : answer);
    if (!w.failed)
        *answer = out;
    return !w.failed;
}

/* ---- streams ---- */

struct edge_translator {
    const struct edge_call *call;
    struct edge_meter *meter;
    int64_t created_s;
    struct edge_sse sse;
    struct base_buf in, comments; /* of the provider */
    struct edge_writer w;
    struct base_buf head;                             /* empty: the message has not begun */
    enum { OTHER, THINKING, CALL_BEGUN, CALL } block; /* the open one; CALL: it has arguments */
    int64_t calls;                                    /* that have ended */
    struct base_buf thinking, signature;              /* of the open block */
    struct base_buf thoughts; /* the blocks of thinking that have ended, as JSON */
    bool ended;
};

static void begin_chunk(struct edge_translator *t)
{
    edge_write(&t->w, "data: %r{'index':0,'delta':{", edge_buf_str(&t->head));
}

static void end_chunk(struct edge_translator *t)
{
    edge_write(&t->w, "},'finish_reason':null}]}\n\n");
}

static void send_text(struct edge_translator *t, const char *name, struct proto_str text)
{
    if (text.n == 0)
        return;
    begin_chunk(t);
    edge_write(&t->w, "'%r':%s", proto_str_of(name), text);
    end_chunk(t);
}

static void send_arguments(struct edge_translator *t, struct proto_str text)
{
    if (text.n == 0)
        return;
    t->block = CALL;
    begin_chunk(t);
    edge_write(&t->w, "'tool_calls':[{'index':%d,'function':{'arguments':%s}}]", t->calls, text);
    end_chunk(t);
}

static void keep(struct edge_translator *t, struct base_buf *b, struct proto_str text)
{
    t->w.failed |= text.n > 0 && base_buf_add(b, text.p, text.n) < 0;
}

/* What a delta adds to the open block, or what a block has at its start. */
static void add_to_block(struct edge_translator *t, yyjson_val *more)
{
    if (t->block == THINKING) {
        keep(t, &t->thinking, edge_json_text(more, "thinking"));
        keep(t, &t->signature, edge_json_text(more, "signature"));
        send_text(t, "reasoning_content", edge_json_text(more, "thinking"));
    } else if (t->block == OTHER) {
        send_text(t, "content", edge_json_text(more, "text"));
    } else {
        send_arguments(t, edge_json_text(more, "partial_json"));
    }
}

static void begin_block(struct edge_translator *t, yyjson_val *block)
{
    struct edge_writer thoughts = {.out = &t->thoughts};
    t->block = edge_json_is(block, "thinking")   ? THINKING
               : edge_json_is(block, "tool_use") ? CALL_BEGUN
                                                 : OTHER;
    if (edge_json_is(block, "redacted_thinking"))
        edge_write(&thoughts, ",%v", block);
    t->w.failed |= thoughts.failed;
    if (t->block == CALL_BEGUN) {
        begin_chunk(t);
        edge_write(&t->w, "'tool_calls':[{'index':%d", t->calls);
        put_call(&t->w, block, proto_str_of(""));
        edge_write(&t->w, "}]");
        end_chunk(t);
    }
    add_to_block(t, block);
}

static void end_block(struct edge_translator *t)
{
    struct edge_writer thoughts = {.out = &t->thoughts};
    if (t->block == CALL_BEGUN)
        send_arguments(t, proto_str_of("{}"));
    if (t->block == CALL)
        t->calls++;
    if (t->block == THINKING)
        edge_write(&thoughts, ",{'type':'thinking','thinking':%s,'signature':%s}",
                   edge_buf_str(&t->thinking), edge_buf_str(&t->signature));
    t->w.failed |= thoughts.failed;
    base_buf_clear(&t->thinking);
    base_buf_clear(&t->signature);
    t->block = OTHER;
}

static void begin_message(struct edge_translator *t, yyjson_val *message)
{
    struct edge_writer head = {.out = &t->head};
    put_head(&head, message, "chat.completion.chunk", t->created_s);
    t->w.failed |= head.failed;
    begin_chunk(t);
    edge_write(&t->w, "'role':'assistant','content':''");
    end_chunk(t);
}

static void finish_message(struct edge_translator *t, yyjson_val *delta)
{
    if (!edge_json_given(yyjson_obj_get(delta, "stop_reason")))
        return;
    if (t->meter->off_schema) { /* Agents run a tool call whatever the finish_reason is. */
        edge_write(&t->w,
                   "data: {'error':{'message':%s,'type':'provider_error','param':null,"
                   "'code':'provider_stream_broken'}}\n\n",
                   proto_str_of(EDGE_OFF_SCHEMA_MESSAGE));
        t->ended = true;
        return;
    }
    begin_chunk(t);
    if (base_buf_len(&t->thoughts) > 0)
        edge_write(&t->w, "'thinking_blocks':[%r]", edge_buf_str(&t->thoughts));
    base_buf_clear(&t->thoughts);
    edge_write(&t->w, "},'finish_reason':'%r'}]}\n\n", finish_of(delta));
}

/* event: `message_stop` or `error`. */
static void end_stream(struct edge_translator *t, yyjson_val *event)
{
    if (edge_json_is(event, "error")) {
        edge_write(&t->w, "data: ");
        put_error(&t->w, event);
        edge_write(&t->w, "\n\n");
    } else if (t->call->wants_usage && t->meter->usage.seen) {
        edge_write(&t->w, "data: %r]", edge_buf_str(&t->head));
        put_usage(&t->w, &t->meter->usage);
        edge_write(&t->w, "}\n\n");
    }
    edge_write(&t->w, "data: [DONE]\n\n");
    t->ended = true;
}

static void translate_event(struct edge_translator *t, yyjson_val *event)
{
    static const char *const of_message[] = {"message_", "content_block_", NULL};
    if (base_buf_len(&t->head) == 0 && edge_json_begins(yyjson_obj_get(event, "type"), of_message))
        begin_message(t, yyjson_obj_get(event, "message"));
    if (edge_json_is(event, "content_block_delta"))
        add_to_block(t, yyjson_obj_get(event, "delta"));
    else if (edge_json_is(event, "content_block_start"))
        begin_block(t, yyjson_obj_get(event, "content_block"));
    else if (edge_json_is(event, "content_block_stop"))
        end_block(t);
    else if (edge_json_is(event, "message_delta"))
        finish_message(t, yyjson_obj_get(event, "delta"));
    else if (edge_json_is(event, "message_stop") || edge_json_is(event, "error"))
        end_stream(t, event);
    else if (edge_json_is(event, "ping"))
        edge_write(&t->w, ": ping\n\n");
}

static bool on_event(void *arg, const char *data, size_t n)
{
    struct edge_translator *t = arg;
    if (t->ended || n == 0)
        return true;
    edge_dialect_messages.event(t->call, t->meter, data, n);
    t->meter->done = t->meter->failed = false; /* until edge_translated_event sees that end */
    yyjson_doc *doc = edge_json_parse(data, n);
    t->w.failed |= doc == NULL;
    translate_event(t, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    return true;
}

bool edge_translated_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                           size_t n)
{
    static const char error[] = "{\"error\"";
    (void)call;
    meter->failed |= n >= sizeof error && memcmp(data, error, sizeof error - 1) == 0;
    meter->done |= edge_is_done_mark(data, n);
    return false;
}

bool edge_translator_feed(struct edge_translator *t, struct base_buf *bytes, bool last)
{
    keep(t, &t->in, edge_buf_str(bytes));
    base_buf_clear(bytes);
    t->w.out = bytes;
    if (edge_sse_feed(&t->sse, base_buf_at(&t->in), base_buf_len(&t->in), &t->comments) < 0 ||
        (last && edge_sse_finish(&t->sse, &t->comments) < 0) || t->sse.unjudged > 0)
        t->w.failed = true;
    base_buf_clear(&t->in);
    base_buf_clear(&t->comments);
    if (t->w.failed) {
        t->meter->text_bytes += (int64_t)edge_sse_unjudged(&t->sse);
        base_buf_clear(bytes);
    }
    return !t->w.failed;
}

struct edge_translator *edge_translator_new(const struct edge_call *call, struct edge_meter *meter,
                                            int64_t created_s)
{
    struct edge_translator *t = malloc(sizeof *t);
    if (t == NULL)
        return NULL;
    *t = (struct edge_translator){.call = call, .meter = meter, .created_s = created_s};
    edge_sse_init(&t->sse, on_event, t);
    base_buf_init(&t->in, 0); /* both are emptied after each piece */
    base_buf_init(&t->comments, 0);
    base_buf_init(&t->head, HEAD_MAX);
    base_buf_init(&t->thinking, EDGE_THINKING_MAX);
    base_buf_init(&t->signature, EDGE_THINKING_MAX);
    base_buf_init(&t->thoughts, EDGE_THINKING_MAX);
    return t;
}

void edge_translator_free(struct edge_translator *t)
{
    if (t == NULL)
        return;
    edge_sse_close(&t->sse);
    base_buf_close(&t->in);
    base_buf_close(&t->comments);
    base_buf_close(&t->head);
    base_buf_close(&t->thinking);
    base_buf_close(&t->signature);
    base_buf_close(&t->thoughts);
    free(t);
}

/* SPDX-License-Identifier: Apache-2.0
 * Each text becomes one delta, because clients show only deltas. All other fields are copied.
 */
#include "edge/translate/as_events.h"

#include "edge/translate/writer.h"
#include "proto/text/each.h"
#include "proto/text/printed.h"

#define NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Appends the fields of an object, except those that are named. */
static void put_others(struct edge_writer *w, yyjson_val *object, const char *const *but)
{
    JSON_EACH_FIELD (name, value, object)
        if (!edge_json_among(name, but))
            edge_write(w, ",%v:%v", name, value);
}

/* Appends an object in which one field has the empty value that a stream begins with. */
static void put_emptied(struct edge_writer *w, yyjson_val *object, const char *name,
                        const char *empty)
{
    edge_write(w, "{'%r':%r", proto_str_of(name), proto_str_of(empty));
    put_others(w, object, NAMES(name));
    edge_write(w, "}");
}

/* ---- chat completions, and completions ---- */

static void begin_chunk(struct edge_writer *w, const struct edge_call *call, yyjson_val *root)
{
    const bool is_chat = call->dialect->schema == EDGE_SCHEMA_CHAT;
    edge_write(w, "data: {'object':%s",
               proto_str_of(is_chat ? "chat.completion.chunk" : "text_completion"));
    put_others(w, root, NAMES("object", "choices", "usage"));
    edge_write(w, ",'choices':[");
}

static void put_delta(struct edge_writer *w, yyjson_val *message)
{
    int64_t index = 0;
    yyjson_val *calls = yyjson_obj_get(message, "tool_calls");
    edge_write(w, ",'delta':{");
    put_others(w, message, NAMES("role", "tool_calls"));
    if (yyjson_arr_size(calls) > 0) {
        edge_write(w, ",'tool_calls':[");
        JSON_EACH_ITEM (call, calls) {
            edge_write(w, ",{'index':%d", index++);
            put_others(w, call, NAMES("index"));
            edge_write(w, "}");
        }
        edge_write(w, "]");
    }
    edge_write(w, "}");
}

/* The roles have a chunk of their own, because OpenAI's SDK adds a first chunk's logprobs twice. */
static void put_roles(struct edge_writer *w, const struct edge_call *call, yyjson_val *root)
{
    const int64_t n = (int64_t)yyjson_arr_size(yyjson_obj_get(root, "choices"));
    begin_chunk(w, call, root);
    for (int64_t index = 0; index < n; index++)
        edge_write(w, ",{'index':%d,'delta':{'role':'assistant'},'finish_reason':null}", index);
    edge_write(w, "]}\n\n");
}

static void put_chunks(struct edge_writer *w, const struct edge_call *call, yyjson_val *root)
{
    const bool is_chat = call->dialect->schema == EDGE_SCHEMA_CHAT;
    yyjson_val *choices = yyjson_obj_get(root, "choices"), *usage = yyjson_obj_get(root, "usage");
    int64_t index = 0;
    w->failed |= !yyjson_is_arr(choices);
    if (is_chat)
        put_roles(w, call, root);
    begin_chunk(w, call, root);
    JSON_EACH_ITEM (choice, choices) {
        yyjson_val *message = yyjson_obj_get(choice, "message");
        edge_write(w, ",{'index':%d", index++);
        if (is_chat)
            put_delta(w, message != NULL ? message : yyjson_obj_get(choice, "delta"));
        put_others(w, choice, NAMES("index", "message", "delta"));
        edge_write(w, "}");
    }
    edge_write(w, "]");
    if (call->wants_usage && edge_json_given(usage)) { /* It expects a chunk without choices. */
        edge_write(w, "}\n\n");
        begin_chunk(w, call, root);
        edge_write(w, "]");
    }
    edge_write_member(w, "usage", usage);
    edge_write(w, "}\n\ndata: [DONE]\n\n");
}

/* ---- messages ---- */

static void begin_event(struct edge_writer *w, const char *type)
{
    edge_write(w, "event: %r\ndata: {'type':%s", proto_str_of(type), proto_str_of(type));
}

static void put_block_delta(struct edge_writer *w, int64_t index, const char *type,
                            const char *name, struct proto_str text)
{
    begin_event(w, "content_block_delta");
    edge_write(w, ",'index':%d,'delta':{'type':%s,%s:%s}}\n\n", index, proto_str_of(type),
               proto_str_of(name), text);
}

static void put_input(struct edge_writer *w, int64_t index, yyjson_val *input)
{
    struct base_buf json = {0};
    struct edge_writer inner = {.out = &json};
    edge_write(&inner, "%v", input);
    w->failed |= inner.failed;
    put_block_delta(w, index, "input_json_delta", "partial_json", edge_buf_str(&json));
    base_buf_close(&json);
}

static void put_block(struct edge_writer *w, int64_t index, yyjson_val *block)
{
    yyjson_val *input = yyjson_obj_get(block, "input");
    begin_event(w, "content_block_start");
    edge_write(w, ",'index':%d,'content_block':", index);
    if (edge_json_is(block, "text")) {
        put_emptied(w, block, "text", "\"\"");
        edge_write(w, "}\n\n");
        put_block_delta(w, index, "text_delta", "text", edge_json_text(block, "text"));
    } else if (edge_json_is(block, "thinking")) {
        edge_write(w, "{'type':'thinking','thinking':'','signature':''}}\n\n");
        put_block_delta(w, index, "thinking_delta", "thinking", edge_json_text(block, "thinking"));
        put_block_delta(w, index, "signature_delta", "signature",
                        edge_json_text(block, "signature"));
    } else if (yyjson_is_obj(input)) {
        put_emptied(w, block, "input", "{}");
        edge_write(w, "}\n\n");
        put_input(w, index, input);
    } else {
        edge_write(w, "%v}\n\n", block);
    }
    begin_event(w, "content_block_stop");
    edge_write(w, ",'index':%d}\n\n", index);
}

static void put_message(struct edge_writer *w, yyjson_val *root)
{
    yyjson_val *content = yyjson_obj_get(root, "content"), *usage = yyjson_obj_get(root, "usage");
    int64_t index = 0;
    w->failed |= !yyjson_is_arr(content);
    begin_event(w, "message_start");
    edge_write(w, ",'message':{'content':[],'stop_reason':null,'stop_sequence':null,'usage':");
    put_emptied(w, usage, "output_tokens", "0");
    put_others(w, root, NAMES("content", "stop_reason", "stop_sequence", "stop_details", "usage"));
    edge_write(w, "}}\n\n");
    JSON_EACH_ITEM (block, content)
        put_block(w, index++, block);
    begin_event(w, "message_delta");
    edge_write(w, ",'delta':{'stop_reason':%v,'stop_sequence':%v",
               yyjson_obj_get(root, "stop_reason"), yyjson_obj_get(root, "stop_sequence"));
    edge_write_copy(w, root, "stop_details");
    edge_write(w, "},'usage':{");
    put_others(w, usage, NAMES(""));
    edge_write(w, "}}\n\n");
    begin_event(w, "message_stop");
    edge_write(w, "}\n\n");
}

/* ---- responses ---- */

/* The field of an item that deltas bring. It is a text, or a list of parts that each have one. */
static const struct written {
    const char *item, *field;
    const char *text_event;              /* The types of the text's events begin with this. */
    const char *part_event, *part_index; /* They are NULL if the field is a text. */
} written_fields[] = {
    {"message", "content", "output_text", "content_part", "content_index"},
    {"reasoning", "summary", "reasoning_summary_text", "reasoning_summary_part", "summary_index"},
    {"function_call", "arguments", "function_call_arguments", NULL, NULL},
    {"custom_tool_call", "input", "custom_tool_call_input", NULL, NULL},
};

struct position {
    struct edge_writer *w;
    int64_t events; /* The number of events so far. */
    yyjson_val *item;
    int64_t output_index;
    const char *part_index; /* The name of the field for `part`; NULL: no part is open. */
    int64_t part;
};

static void begin_step(struct position *p, const char *subject, const char *step)
{
    char type[64];
    struct proto_text t = proto_text_over(type, sizeof type);
    proto_text_printf(&t, "response.%s%s", subject, step);
    begin_event(p->w, type);
    edge_write(p->w, ",'sequence_number':%d", p->events++);
    if (p->item != NULL)
        edge_write(p->w, ",'output_index':%d", p->output_index);
    if (p->part_index != NULL)
        edge_write(p->w, ",%s:%d", proto_str_of(p->part_index), p->part);
}

static void put_step(struct position *p, const char *subject, const char *step, const char *name,
                     yyjson_val *value)
{
    begin_step(p, subject, step);
    edge_write_member(p->w, "item_id", yyjson_obj_get(p->item, "id"));
    edge_write(p->w, ",%s:%v}\n\n", proto_str_of(name), value);
}

static void put_text(struct position *p, const char *subject, yyjson_val *object, const char *name)
{
    yyjson_val *text = yyjson_obj_get(object, name);
    if (!yyjson_is_str(text))
        return;
    put_step(p, subject, ".delta", "delta", text);
    put_step(p, subject, ".done", name, text);
}

static void put_parts(struct position *p, const struct written *is)
{
    p->part_index = is->part_index;
    p->part = 0;
    JSON_EACH_ITEM (part, yyjson_obj_get(p->item, is->field)) {
        const bool refuses = edge_json_is(part, "refusal");
        const char *name = refuses ? "refusal" : "text";
        begin_step(p, is->part_event, ".added");
        edge_write_member(p->w, "item_id", yyjson_obj_get(p->item, "id"));
        edge_write(p->w, ",'part':");
        put_emptied(p->w, part, name, "\"\"");
        edge_write(p->w, "}\n\n");
        put_text(p, refuses ? "refusal" : is->text_event, part, name);
        put_step(p, is->part_event, ".done", "part", part);
        p->part++;
    }
    p->part_index = NULL;
}

static const struct written *written_in(yyjson_val *item)
{
    for (size_t i = 0; i < sizeof written_fields / sizeof *written_fields; i++)
        if (edge_json_is(item, written_fields[i].item))
            return &written_fields[i];
    return NULL;
}

static void put_item(struct position *p)
{
    const struct written *is = written_in(p->item);
    begin_step(p, "output_item", ".added");
    edge_write(p->w, ",'item':");
    if (is == NULL) {
        edge_write(p->w, "%v}\n\n", p->item);
    } else if (is->part_event == NULL) {
        put_emptied(p->w, p->item, is->field, "\"\"");
        edge_write(p->w, "}\n\n");
        put_text(p, is->text_event, p->item, is->field);
    } else {
        put_emptied(p->w, p->item, is->field, "[]");
        edge_write(p->w, "}\n\n");
        put_parts(p, is);
    }
    begin_step(p, "output_item", ".done");
    edge_write(p->w, ",'item':%v}\n\n", p->item);
}

static const char *ending_of(yyjson_val *status)
{
    if (yyjson_equals_str(status, "failed"))
        return "failed";
    if (edge_json_among(status, NAMES("incomplete", "cancelled", "in_progress", "queued")))
        return "incomplete";
    return "completed";
}

static void put_response(struct edge_writer *w, yyjson_val *root)
{
    struct position p = {.w = w};
    yyjson_val *output = yyjson_obj_get(root, "output"), *status = yyjson_obj_get(root, "status");
    w->failed |= !yyjson_is_arr(output);
    begin_step(&p, "created", "");
    edge_write(w, ",'response':{'status':'in_progress','output':[],'usage':null");
    put_others(w, root, NAMES("status", "output", "output_text", "usage", "error"));
    edge_write(w, "}}\n\n");
    JSON_EACH_ITEM (item, output) {
        p.item = item;
        put_item(&p);
        p.output_index++;
    }
    p.item = NULL;
    put_step(&p, ending_of(status), "", "response", root);
}

/* ---- Gemini's API ---- */

/* An event has the shape of a response. A provider that ignores alt=sse sends a list of them. */
static void put_candidates(struct edge_writer *w, yyjson_val *root)
{
    yyjson_val *first = yyjson_is_arr(root) ? yyjson_arr_get_first(root) : root;
    w->failed |= yyjson_obj_get(first, "candidates") == NULL &&
                 yyjson_obj_get(first, "promptFeedback") == NULL &&
                 yyjson_obj_get(first, "usageMetadata") == NULL;
    if (yyjson_is_obj(root))
        edge_write(w, "data: %v\n\n", root);
    JSON_EACH_ITEM (event, root)
        edge_write(w, "data: %v\n\n", event);
}

bool edge_answer_as_events(const struct edge_call *call, struct proto_str json,
                           struct base_buf *out)
{
    struct edge_writer w = {.out = out};
    yyjson_doc *doc = edge_json_read_answer(json.p, json.n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    if (call->dialect->action != NULL)
        put_candidates(&w, root);
    else if (call->dialect->schema == EDGE_SCHEMA_MESSAGES)
        put_message(&w, root);
    else if (call->dialect->schema == EDGE_SCHEMA_RESPONSES)
        put_response(&w, root);
    else
        put_chunks(&w, call, root);
    yyjson_doc_free(doc);
    return !w.failed;
}

/* SPDX-License-Identifier: Apache-2.0
 * Hands a provider's answer, or each event of its stream, to the reader of its API (chunks.h).
 */
#include "edge/dialect/odd_error.h"
#include "edge/translate/chunks.h"

#include <stdlib.h>

enum { HEAD_MAX = 1024 }; /* bytes that begin each chunk: the answer's id and model */

/* Each event and error of the two APIs has a type. */
static bool read_odd_error(yyjson_val *root, struct edge_odd_error *odd)
{
    return yyjson_obj_get(root, "type") == NULL && edge_odd_error_read(root, odd);
}

static void put_odd_error(struct edge_writer *w, const struct edge_odd_error *odd)
{
    edge_write(w, "{'error':{'message':%s,'type':%s,'param':null,'code':%s}}", odd->message,
               proto_str_of(odd->type), odd->code);
}

bool edge_translate_answer(const struct edge_call *call, const struct edge_dialect *upstream,
                           struct base_buf *answer, const struct edge_usage *usage,
                           int64_t created_s)
{
    struct base_buf out = {.limit = answer->limit};
    struct edge_writer w = {.out = &out};
    yyjson_doc *doc = edge_json_parse(base_buf_at(answer), base_buf_len(answer));
    const struct whole_answer whole = {yyjson_doc_get_root(doc), usage, created_s,
                                       edge_dialect_is_composed(call->dialect, upstream)};
    struct edge_odd_error odd;
    if (read_odd_error(whole.root, &odd))
        put_odd_error(&w, &odd);
    else if (upstream->schema == EDGE_SCHEMA_RESPONSES)
        response_to_chat(&w, &whole);
    else
        message_to_chat(&w, &whole);
    yyjson_doc_free(doc);
    base_buf_close(w.failed ? &out : answer);
    if (!w.failed)
        *answer = out;
    return !w.failed;
}

/* ---- streams ---- */

/* `done` and `failed` wait until edge_translated_event sees that end. */
static void meter_event(struct edge_translator *t, const char *data, size_t n)
{
    const bool done = t->meter->done, failed = t->meter->failed;
    t->upstream->event(t->call, t->meter, data, n);
    t->meter->done = done;
    t->meter->failed = failed;
}

static void end_with_odd_error(struct edge_translator *t, const struct edge_odd_error *odd)
{
    edge_write(&t->w, "data: ");
    put_odd_error(&t->w, odd);
    edge_write(&t->w, "\n\n");
    chunk_end_stream(t, true);
}

static bool on_event(void *arg, const char *data, size_t n)
{
    struct edge_translator *t = arg;
    const bool of_response = t->upstream->schema == EDGE_SCHEMA_RESPONSES;
    if (n == 0 || (of_response && edge_is_done_mark(data, n)))
        return true;
    if (!t->ended || of_response) /* The usage of a failed response follows its error. */
        meter_event(t, data, n);
    if (t->ended)
        return true;
    yyjson_doc *doc = edge_json_parse(data, n);
    t->w.failed |= doc == NULL;
    struct edge_odd_error odd;
    if (read_odd_error(yyjson_doc_get_root(doc), &odd))
        end_with_odd_error(t, &odd);
    else if (of_response)
        response_event_to_chat(t, yyjson_doc_get_root(doc));
    else
        message_event_to_chat(t, yyjson_doc_get_root(doc));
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
    const size_t n = base_buf_len(bytes);
    t->w.failed |= n > 0 && base_buf_add(&t->in, base_buf_at(bytes), n) < 0;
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

struct edge_translator *edge_translator_new(const struct edge_call *call,
                                            const struct edge_dialect *upstream,
                                            struct edge_meter *meter, int64_t created_s)
{
    struct edge_translator *t = malloc(sizeof *t);
    if (t == NULL)
        return NULL;
    *t = (struct edge_translator){
        .call = call, .upstream = upstream, .meter = meter, .created_s = created_s};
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
    base_buf_close(&t->items);
    free(t);
}

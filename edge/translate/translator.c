/* SPDX-License-Identifier: Apache-2.0
 * Hands a provider's answer, or each event of its stream, to the reader of its API (reader.h).
 */
#include "edge/translate/reader.h"
#include "proto/text/text.h"

#include <stdlib.h>

bool edge_answer_has_format(const struct edge_call *call)
{
    static const char *const places[] = {"/response_format", "/output_config/format",
                                         "/output_format"};
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        yyjson_val *format = yyjson_ptr_get(call->root, places[i]);
        if (yyjson_obj_size(format) > 0 && !edge_json_is(format, "text"))
            return true;
    }
    return false;
}

static void init(struct edge_translator *t, const struct edge_answer_source *source, size_t room)
{
    static const struct {
        const struct reader *reader;
        const struct shape *shape;
    } apis[EDGE_SCHEMAS] = {
        [EDGE_SCHEMA_CHAT] = {&reader_chat, &shape_chat},
        [EDGE_SCHEMA_MESSAGES] = {&reader_messages, &shape_messages},
        [EDGE_SCHEMA_RESPONSES] = {&reader_responses, &shape_responses},
    };
    *t = (struct edge_translator){.source = *source,
                                  .reader = apis[source->upstream->schema].reader,
                                  .shape = apis[source->call->dialect->schema].shape,
                                  .room = room};
    if (source->stops != NULL)
        source->stops->reached = false;
    struct proto_text id = proto_text_over(t->id, sizeof t->id);
    proto_text_hex(&id, source->id.b, sizeof source->id.b);
}

static void close_translator(struct edge_translator *t)
{
    items_free(t);
    base_buf_close(&t->given_id);
    base_buf_close(&t->model);
    base_buf_close(&t->stop_sequence);
    base_buf_close(&t->head);
    base_buf_close(&t->signature);
    base_buf_close(&t->outputs);
    base_buf_close(&t->held);
    base_buf_close(&t->deferred);
    base_buf_close(&t->sources);
}

/* A client of chats gets an error of an unknown shape as it is, and reads it as well as the edge. */
static bool read_failure(const struct edge_translator *t, struct failure *f, yyjson_val *root,
                         int status, struct proto_str json)
{
    if (t->reader->failure(f, root, status, json))
        return true;
    return status >= 300 && t->shape != &shape_chat && failure_read(f, root, status, json);
}

bool edge_translate_answer(const struct edge_answer_source *source, int status,
                           struct base_buf *answer)
{
    struct edge_translator t;
    struct failure failure;
    struct base_buf out = {.limit = answer->limit};
    struct edge_writer w = {.out = &out};
    init(&t, source, SIZE_MAX);
    t.events = (struct edge_writer){.out = &out, .failed = true}; /* So it writes nothing. */
    yyjson_doc *doc = t.reader->parse(base_buf_at(answer), base_buf_len(answer));
    if (read_failure(&t, &failure, yyjson_doc_get_root(doc), status, edge_buf_str(answer))) {
        t.shape->error(&w, &failure);
    } else {
        t.reader->answer(&t, yyjson_doc_get_root(doc));
        items_pass_all(&t);
        w.failed = t.failed || !t.begun || t.has_media;
        if (source->has_media != NULL)
            *source->has_media = t.has_media;
        t.shape->answer(&t, &w);
    }
    yyjson_doc_free(doc);
    close_translator(&t);
    base_buf_close(w.failed ? &out : answer);
    if (!w.failed)
        *answer = out;
    return !w.failed;
}

/* ---- streams ---- */

static void read_event(struct edge_translator *t, struct proto_str text)
{
    struct failure failure;
    yyjson_doc *doc = t->reader->parse(text.p, text.n);
    t->failed = doc == NULL;
    if (t->reader->failure(&failure, yyjson_doc_get_root(doc), 200, text))
        items_fail(t, &failure);
    else
        t->reader->event(t, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
}

/* A chat's usage follows its finish_reason, and even its error. So only [DONE] ends a chat. */
static bool on_event(void *arg, const char *data, size_t n)
{
    struct edge_translator *t = arg;
    const bool of_chat = t->reader == &reader_chat;
    (void)t->meter(t->arg, data, n);
    if (t->ended || t->failed || n == 0)
        return true;
    if (!edge_is_done_mark(data, n))
        read_event(t, (struct proto_str){data, (uint32_t)n});
    else if (of_chat)
        items_end(t);
    if (!t->ended)
        items_pass(t, false);
    else if (!of_chat)
        t->source.meter->done = true;
    return true;
}

bool edge_translator_feed(struct edge_translator *t, struct base_buf *bytes, bool last)
{
    items_keep(t, &t->in, edge_buf_str(bytes));
    base_buf_clear(bytes);
    t->events.out = bytes;
    if (edge_sse_feed(&t->sse, base_buf_at(&t->in), base_buf_len(&t->in), &t->comments) < 0 ||
        (last && edge_sse_finish(&t->sse, &t->comments) < 0) || t->sse.unjudged > 0)
        t->failed = true;
    if (last && !t->ended && !t->failed && t->stop != STOP_UNKNOWN)
        items_end(t);
    base_buf_clear(&t->in);
    base_buf_clear(&t->comments);
    t->failed |= t->events.failed;
    if (t->failed)
        base_buf_clear(bytes);
    return !t->failed;
}

bool edge_translator_ended(const struct edge_translator *t)
{
    return t->ended && !t->failed;
}

void edge_translator_count_rest(struct edge_translator *t)
{
    const struct proto_str rest = edge_sse_unfinished(&t->sse);
    edge_meter_broken(t->source.meter, rest.p, rest.n);
    t->source.meter->text_bytes += (int64_t)t->sse.unjudged;
}

struct edge_translator *edge_translator_new(const struct edge_answer_source *source,
                                            edge_sse_judge *meter, void *arg)
{
    struct edge_translator *t = malloc(sizeof *t);
    if (t == NULL)
        return NULL;
    init(t, source, EDGE_TRANSLATED_STREAM_MAX);
    t->streams = true;
    t->signature.limit = EDGE_TRANSLATED_STREAM_MAX;
    edge_sse_init(&t->sse, on_event, t);
    t->meter = meter;
    t->arg = arg;
    return t;
}

void edge_translator_free(struct edge_translator *t)
{
    if (t == NULL)
        return;
    close_translator(t);
    edge_sse_close(&t->sse);
    base_buf_close(&t->in);
    base_buf_close(&t->comments);
    free(t);
}

/* SPDX-License-Identifier: Apache-2.0
 * Writes a chat's answer, whole or in chunks. The readers of the other APIs share this code. Only
 * this folder uses this header.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_CHUNKS_H
#define HOLDFAST_EDGE_TRANSLATE_CHUNKS_H

#include "edge/dialect/sse.h"
#include "edge/translate/translate.h"
#include "edge/translate/writer.h"

struct edge_translator {
    const struct edge_call *call;
    const struct edge_dialect *upstream;
    struct edge_meter *meter;
    int64_t created_s;
    struct edge_sse sse;
    struct base_buf in, comments; /* of the provider */
    struct edge_writer w;
    struct base_buf head; /* empty: the answer has not begun */
    struct base_buf
        thoughts;  /* the blocks of thinking that have ended and were not sent, as JSON */
    int64_t calls; /* Messages count the calls that have ended, responses all. */
    bool ended;
    /* These belong to answer.c. */
    enum { BLOCK_OTHER, BLOCK_THINKING, BLOCK_CALL_BEGUN, BLOCK_CALL } block; /* the open one */
    struct base_buf thinking, signature;                                      /* of that block */
    /* These belong to response_answer.c. */
    struct base_buf items; /* What was sent of each item of the output. */
    size_t item;           /* The index of the last event's item. */
};

/* A non-streaming answer or error of the provider. */
struct whole_answer {
    yyjson_val *root;
    const struct edge_usage *usage;
    int64_t created_s;
    bool composed; /* The chat is translated again. */
};

/* answer.c reads messages, and response_answer.c responses. Any other answer fails the writer. */
void message_to_chat(struct edge_writer *w, const struct whole_answer *a);
void message_event_to_chat(struct edge_translator *t, yyjson_val *event);
void response_to_chat(struct edge_writer *w, const struct whole_answer *a);
void response_event_to_chat(struct edge_translator *t, yyjson_val *event);

/* ---- parts of both answers and streams ---- */

/* Writes an answer up to its first choice, with the id and model of `message`. */
void chunk_put_head(struct edge_writer *w, yyjson_val *message, const char *object,
                    int64_t created_s);
void chunk_put_usage(struct edge_writer *w, const struct edge_usage *u);
/* Writes the pattern with what `pick` takes from all blocks. False: it takes nothing. */
bool chunk_put_picked(struct edge_writer *w, const char *pattern, yyjson_val *content,
                      void (*pick)(struct edge_writer *w, yyjson_val *block));

/* ---- streams ---- */

static inline bool chunk_is_composed(const struct edge_translator *t)
{
    return edge_dialect_is_composed(t->call->dialect, t->upstream);
}

/* Sends the first chunk. */
void chunk_begin_answer(struct edge_translator *t, yyjson_val *message);
/* The fields of a delta are written between these two. */
void chunk_begin(struct edge_translator *t);
void chunk_end(struct edge_translator *t);
void chunk_send_text(struct edge_translator *t, const char *name, struct proto_str text);
/* A block was added to t->thoughts. The reader of a chat needs it at once. A client gets all blocks
 * with the finish reason, because the SDKs keep only the last value of a field that they do not know. */
void chunk_end_thought(struct edge_translator *t);
void chunk_finish(struct edge_translator *t, struct proto_str reason);
/* Ends the stream. Unless an error was sent, the usage comes first. */
void chunk_end_stream(struct edge_translator *t, bool failed);

#endif

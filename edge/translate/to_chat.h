/* SPDX-License-Identifier: Apache-2.0
 * Translates calls of OpenAI's Responses API and Anthropic's Messages API for a provider that
 * supports only Chat Completions ("chat"). A request is translated just before it is sent, and a
 * response as soon as it arrives. So the rest of the edge sees only the client's API. The exception
 * is the call's cost, which is read from the untranslated response.
 *
 * If the translation would change a request's meaning, the request is refused, and the error names
 * the field that cannot be translated. Unknown fields are dropped and reported (losses.h).
 * docs/providers/translation.md lists what is refused and what is dropped. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_TO_CHAT_H
#define HOLDFAST_EDGE_TRANSLATE_TO_CHAT_H

#include "edge/dialect/dialect.h"
#include "edge/dialect/sse.h"
#include "edge/translate/translate.h"

enum {
    EDGE_TRANSLATED_TOOLS_MAX = 1024, /* A request with more tools than this is refused. */
    /* A request is refused if the name of a tool or namespace has more bytes than this. */
    EDGE_TRANSLATED_NAME_MAX = 128,
    /* The translation of a response fails if it has more text blocks and tool calls than this. */
    EDGE_TRANSLATED_ITEMS_MAX = 1024,
    /* A stream fails if its texts and tool calls have more bytes than this in total. */
    EDGE_TRANSLATED_STREAM_MAX = 2 << 20
};

/* Writes the response to a request that only counts tokens. The count is estimated from `body`, the
 * translated request. Returns false if memory ran out. */
bool edge_to_chat_count(const struct edge_call *call, struct proto_str body, struct base_buf *out);

/* This describes the call whose response is translated. Everything that it points to must outlive
 * the translator (struct edge_chat_reader) that uses it. */
struct edge_chat_source {
    /* This is the client's call. The translator does not read the call's parsed body, so it is safe
     * to free that body with edge_call_close. */
    const struct edge_call *call;
    struct base_buf *tools;
    const struct edge_usage *usage; /* This is the usage that the provider has reported so far. */
    struct proto_uuid id; /* The ids in the translated response are derived from this one. */
    int64_t created_s;
    bool sealed; /* The edge has made the chat of another API's answer, with `thinking_blocks`. */
};

/* Translates `answer` in place into the client's API. `answer` must be a non-streaming chat
 * response or an error body. If it is anything else, or if memory runs out, the function returns
 * false and leaves `answer` unchanged. */
bool edge_chat_answer(const struct edge_chat_source *source, int status, struct base_buf *answer);

struct edge_chat_reader;

/* Creates the translator of one stream. It calls `meter` with each of the provider's events before
 * translating it. Returns NULL if memory ran out. */
struct edge_chat_reader *edge_chat_reader_new(const struct edge_chat_source *source,
                                              edge_sse_judge *meter, void *arg);
void edge_chat_reader_free(struct edge_chat_reader *r); /* `r` may be NULL. */
/* Translates the next part of the stream in place. On entry, `bytes` holds the provider's data,
 * which may end in the middle of an event. On return, it holds complete events for the client. Set
 * `last` when the provider's response has ended. If the stream cannot continue, the function
 * empties `bytes` and returns false. */
bool edge_chat_reader_feed(struct edge_chat_reader *r, struct base_buf *bytes, bool last);
/* Returns whether the stream's final event, which may be an error, has been written. */
bool edge_chat_reader_ended(const struct edge_chat_reader *r);
/* Counts the text of unfinished or oversized events in *meter, which measures the call's usage.
 * Such events never reach the callback that was passed to edge_chat_reader_new. */
void edge_chat_reader_count_rest(struct edge_chat_reader *r, struct edge_meter *meter);

#endif

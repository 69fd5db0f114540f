/* SPDX-License-Identifier: Apache-2.0
 * A chat client cannot know which provider is behind the edge, and SDKs fail on small deviations
 * from OpenAI's format. These functions correct the responses of chats that are not translated:
 *
 * - Each streamed tool call has its own index, and a type.
 * - At some providers, the finish reason `stop` after a tool call becomes `tool_calls`.
 * - An event that reports usage has a list of choices.
 * - An HTTP error is an object with error.message.
 *
 * All other fields stay, and a text that needs no correction keeps its bytes. So does a text for
 * which memory runs out. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_OPENAI_FORMAT_H
#define HOLDFAST_EDGE_DIALECT_OPENAI_FORMAT_H

#include "edge/dialect/json.h"

/* The state of one stream. Zero-initialise it, and set the first two fields. */
struct edge_chunks {
    struct base_buf *corrected; /* It gets the data of an event that has needed a correction. */
    bool stops_after_calls;     /* As in struct edge_provider_kind. */
    struct base_buf calls;      /* The tool calls so far. */
};

/* These two take the next event as the meter has parsed it. chunks->corrected must be empty. The
 * second is for a report of usage that lacks a list of choices. */
void edge_chunks_correct(struct edge_chunks *chunks, yyjson_val *event, yyjson_val *choices);
void edge_chunks_add_choices(struct edge_chunks *chunks, yyjson_val *event);
void edge_chunks_close(struct edge_chunks *chunks);

/* Corrects the finish reasons in a non-streaming response of a provider with stops_after_calls. */
void edge_chat_correct_finish(struct base_buf *response);

/* Writes an error's body in OpenAI's format to `out`, which is empty. Returns false if the body has
 * that format already. The body need not be JSON. */
bool edge_chat_correct_error(int status, struct proto_str body, struct base_buf *out);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * A counter cannot take some requests as they are. Chats and interactions have no counter. A response that
 * names stored items is incomplete without them, and may have a tool's result without its call.
 * But a model reads text and files alike wherever they stand. So the counter gets them as the parts
 * of one message, and the rest of the request keeps its bound. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_DIALECT_COUNTED_CONTENT_H
#define HOLDFAST_EDGE_DIALECT_COUNTED_CONTENT_H

#include "edge/dialect/json.h"

/* These three functions set *counted_bytes to the bytes of the request's text and tools that the counter
 * gets. They return false if the request has neither text nor a file, if the counter cannot take
 * one of its files, or if memory runs out. */

/* Adds the fields `input` and `tools` of OpenAI's counter, for a chat or a response. */
bool edge_counted_input_write(struct proto_str body, bool is_chat, struct base_buf *out,
                              int64_t *counted_bytes);
/* Adds the field `contents` of Gemini's counter, which gets no tools. */
bool edge_counted_contents_write(struct proto_str chat, struct base_buf *out,
                                 int64_t *counted_bytes);
/* The same for an interaction. */
bool edge_counted_interaction_write(struct proto_str body, struct base_buf *out,
                                    int64_t *counted_bytes);

/* The same field for the texts and titles of embeddings, in OpenAI's API or in Gemini's. A model may
 * mark the start of each text with a token, so *texts gets their number. */
bool edge_counted_embeddings_write(struct proto_str body, struct base_buf *out, int64_t *texts);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Google's OpenAI path for embeddings reports no usage, omits the index 0, and refuses `task_type`,
 * on which the vectors depend. So embeddings are translated to batchEmbedContents of Gemini's own
 * API. A relay may lack that API, so there it needs a task or the setting `dialects`. This code does
 * no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_EMBEDDING_H
#define HOLDFAST_EDGE_TRANSLATE_EMBEDDING_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

enum {
    EDGE_EMBEDDING_INPUTS_MAX = 100, /* This is Google's limit. */
    EDGE_EMBEDDING_LABEL_MAX = 1024, /* Bytes of the task or the title, which each input repeats. */
};

/* Returns whether an open call goes to Gemini's own API at this route. */
bool edge_embedding_needs_gemini(const struct edge_call *call, const struct edge_route *route);
/* Returns whether the client of an open call wants its vectors in base64. */
bool edge_embedding_wants_base64(const struct edge_call *call);
/* Writes Gemini's request to `out`. Returns false and sets `error` if the call is refused. */
bool edge_embedding_request(const struct edge_call *call, const struct edge_route *route,
                            struct base_buf *out, struct edge_losses *losses,
                            struct edge_error *error);
/* Replaces Gemini's response by OpenAI's. Returns false, and leaves it, if it has no vectors. */
bool edge_embedding_answer(const char *model, bool base64, int64_t tokens, struct base_buf *answer);
/* Adds the index that the first vector lacks at Google's OpenAI path. Any other response stays as it
 * is. Returns false if memory runs out. */
bool edge_embedding_add_index(struct base_buf *answer);

#endif

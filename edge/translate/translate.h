/* SPDX-License-Identifier: Apache-2.0
 * Calls for a provider that speaks another API than the client. Chat completions are the hub:
 *
 *   messages  ─┐  to_chat.h             ┌─► messages    request.c; answers: answer.c
 *              ├────────────► chat ─────┤
 *   responses ─┘                        └─► responses   to_responses.c; answers: response_answer.c
 *
 * A call takes the left step, the right one, or both. A request is translated last, and an answer
 * first. So the rest of the edge sees the client's API. Only the cost is read from the provider's own
 * bytes. In a chat, signed reasoning travels in the field `thinking_blocks`.
 *
 * What the provider would refuse for its form alone is mended; docs/reference/api.md lists it. What the edge
 * does not know is dropped and named (losses.h). Any other request that would change its meaning is
 * refused, and the error names the member. Pure.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_TRANSLATE_H
#define HOLDFAST_EDGE_TRANSLATE_TRANSLATE_H

#include "edge/dialect/dialect.h"
#include "edge/translate/losses.h"

struct edge_translation {
    const struct edge_call *call;
    const struct edge_dialect *upstream;
    const struct edge_route *route;
    int64_t max_output;
    struct base_buf *tools; /* It gets the tools for the answer's translation. A chat needs none. */
    struct edge_losses *losses; /* It is empty before, and gets what was dropped. */
    uint64_t conversation;      /* Unless it is 0, it stands in for a missing prompt_cache_key. */
};

/* As edge_call_edit, but `out` always gets a body. A call that only counts tokens becomes a chat,
 * whatever `upstream` is. False: error is set. */
bool edge_translate_request(const struct edge_translation *t, struct base_buf *out,
                            struct edge_error *error);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * What a moderator is asked, and how its reply is read. Pure; edge/exchange/moderate.c makes the call.
 */
#ifndef HOLDFAST_EDGE_GUARD_MODERATOR_H
#define HOLDFAST_EDGE_GUARD_MODERATOR_H

#include "edge/guard/guard.h"

/* Behind the moderator's base_url. */
const char *edge_moderator_path(const struct edge_moderator *m);
/* Writes the body of a question about the texts that are not empty: at least one. The parts of a
 * message count as one text. 0 or -ENOMEM. */
__attribute__((warn_unused_result)) int edge_moderator_ask(const struct edge_moderator *m,
                                                           const struct edge_texts *texts,
                                                           struct base_buf *out);
/* Acts on the reply to a question about so many texts. True: all of them are safe. A reply that says
 * nothing clear refuses the call. */
bool edge_moderator_clears(struct edge_guard *g, const struct edge_guardrail *rail, size_t texts,
                           struct proto_str reply);

#endif

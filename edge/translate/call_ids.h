/* SPDX-License-Identifier: Apache-2.0
 * Rewrites the ids of a conversation's tool calls so that Anthropic accepts them. Anthropic
 * requires ids that are unique within a request, and that have 1 to 64 characters from a-z, A-Z,
 * 0-9, '_' and '-'. Other providers make ids with other characters, empty ids, or the same ids in
 * each turn. Only this folder uses this header.
 *
 * A valid id is kept. An invalid or duplicate id becomes "hf_N", where N is the call's position
 * among all tool calls and tool results of the conversation. If the client's own id looks like
 * "hf_N", it is replaced too, so that no two calls get the same id.
 *
 * No id depends on a later message, so the provider's prompt cache still matches in the next turn.
 *
 * The new ids are short on purpose. The edge computes the money to hold from the size of the
 * client's original request (edge/dialect/prefix.h), and that money must also cover the rewritten
 * request.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_CALL_IDS_H
#define HOLDFAST_EDGE_TRANSLATE_CALL_IDS_H

#include "edge/translate/prompt.h"

/* Finds the result of each call. Each of them gets the N of its new id "hf_N" as its `number`, or 0
 * if its id stays. */
void call_ids_pair(struct prompt *p);
/* Writes the id of a call or a result as the field `name`. */
void call_ids_write(struct edge_writer *w, const char *name, const struct block *b);

#endif

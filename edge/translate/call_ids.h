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

#include "edge/translate/writer.h"

/* Returns an array with one entry for each tool call and each `tool` message, in order. An entry is
 * the N of the new id "hf_N", or 0 if the id stays. The caller frees the array. Returns NULL if
 * memory ran out. */
uint32_t *call_ids_number(yyjson_val *messages);
/* Writes the client's `id` if `number` is 0, or else "hf_" followed by the number. */
void call_ids_write(struct edge_writer *w, yyjson_val *id, uint32_t number);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * How many tokens does a stored response, interaction or item add to a call that names it?
 *
 * Each id carries the context (stored_context.h) that was known when the id was signed (stored.c).
 * A stream's ids come before its report, so they assume the longest answer. An item's id has the
 * context of its whole response.
 *
 * Once a response has reported its usage, that report is its *size*, and its output is the size of
 * each item. The edge keeps these sizes in its table of bills (edge/cost/billed.h), and shares them
 * with other edges (size_notes.h). A call holds an id's size, or else the bound in the id. If neither
 * bounds what this call reads, it holds the provider's count, or else the model's context window.
 *
 * These functions may run on any thread.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_STORED_SIZE_H
#define HOLDFAST_EDGE_EXCHANGE_STORED_SIZE_H

#include "edge/exchange/step.h"
#include "edge/exchange/stored_context.h"

enum { EXCHANGE_SIZED_ITEMS_MAX = 63 }; /* Further items of one response keep their bound. */

/* Returns the context for the ids of the try's answer. 0: they have none. */
uint32_t exchange_answer_context(const struct edge_exchange *x);
/* Keeps the sizes that a response or an event shows, if it has the final report. `text` has the
 * signed ids. Adds the sizes to x->turns.new_sizes, too. */
void exchange_sizes_learn(struct edge_exchange *x, struct proto_str text);
/* Keeps a size that another edge has learnt. */
void exchange_size_keep(const struct edge_exchange *x, struct exchange_size size);
/* Writes the tags of the open call's ids whose size this edge lacks, the newest first, and returns
 * their number. */
size_t exchange_sizes_missing(const struct edge_exchange *x, uint64_t *tags, size_t most);

/* Returns the most tokens that the ids of the open call stand for. If one of them has no bound,
 * the call gets the window among its parts, and the result is 0. The call also gets the tools that
 * it inherits. Sets x->turns.stored_reasoning. */
int64_t exchange_stored_tokens(struct edge_exchange *x);
/* Returns whether such an id is why the call holds the window. */
bool exchange_holds_window_for_id(const struct edge_exchange *x);

#endif

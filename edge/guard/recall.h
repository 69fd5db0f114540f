/* SPDX-License-Identifier: Apache-2.0
 * A moderator is an external service, such as Presidio, that finds the byte ranges to redact in a
 * text. This cache stores those ranges for recent texts. An AI agent resends its whole conversation
 * in every request. With the cache, the edge redacts the repeated texts without asking the
 * moderator again.
 *
 * An entry is looked up by a hash of the API key, the moderator and the text. The text itself is
 * not stored. A cache belongs to one thread.
 *
 * The cache holds at most EDGE_RECALL_TEXTS texts and EDGE_RECALL_RANGES ranges. When it is full, a
 * new entry evicts others.
 */
#ifndef HOLDFAST_EDGE_GUARD_RECALL_H
#define HOLDFAST_EDGE_GUARD_RECALL_H

#include "edge/guard/passages.h"
#include "proto/wire/hash.h"

enum {
    EDGE_RECALL_TEXTS = 65536,
    EDGE_RECALL_RANGES = 262144,
    EDGE_RECALL_MS = 10 * 60 * 1000, /* An entry expires this long after its last use. */
};

struct edge_recall;

struct edge_recall *edge_recall_new(void);    /* Returns NULL if memory ran out. */
void edge_recall_free(struct edge_recall *r); /* `r` may be NULL. */

/* Stores a copy of the ranges under the hash `text`. Stores nothing if memory ran out. */
void edge_recall_put(struct edge_recall *r, const struct proto_hash *text,
                     const struct edge_ranges *ranges, uint64_t now_ms);
/* Returns the ranges stored under the hash `text`, or NULL if there is no entry. The result is
 * valid until the next edge_recall_put. */
const struct edge_ranges *edge_recall_get(struct edge_recall *r, const struct proto_hash *text,
                                          uint64_t now_ms);

#endif

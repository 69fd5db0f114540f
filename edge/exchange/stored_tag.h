/* SPDX-License-Identifier: Apache-2.0
 * The part of an id's tail (stored.c) that anybody can read: the tag of its provider, and its
 * context (stored_context.h). Only the MAC proves either of them. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_STORED_TAG_H
#define HOLDFAST_EDGE_EXCHANGE_STORED_TAG_H

#include "edge/dialect/ids.h"
#include "edge/target/provider.h"

enum {
    EXCHANGE_TAG_BYTES = 4,
    /* A tail begins with so many characters, for its mark and its tag. */
    EXCHANGE_TAG_TEXT = sizeof EDGE_STORED_MARK - 1 + (size_t)2 * EXCHANGE_TAG_BYTES,
};

/* Writes the beginning of a tail. A tail with a context has another tag than one without. */
void exchange_tag_put(struct proto_text *t, const struct edge_provider *provider, bool has_context);
/* Returns whether the id has either tag of this provider. */
bool exchange_id_has_tag(const char *id, const struct edge_provider *provider);
/* Returns the context that an id of this provider states, or 0 if it states none. */
uint32_t exchange_id_context(struct proto_str id, const struct edge_provider *provider);

#endif

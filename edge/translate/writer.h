/* SPDX-License-Identifier: Apache-2.0
 * Writes JSON from patterns. Pure.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_WRITER_H
#define HOLDFAST_EDGE_TRANSLATE_WRITER_H

#include "edge/dialect/json.h"

struct edge_writer {
    struct base_buf *out;
    bool failed; /* no memory, `out` is full, or bad UTF-8; nothing is written after that */
};

/* Appends the pattern, with " for each '. A comma at its start is left out if nothing stands before
 * it in the object or array.
 *   %v  a yyjson_val *; NULL is null      %s  a struct proto_str, as a string
 *   %d  an int64_t                        %r  a struct proto_str, as it is
 *   %e  a struct proto_str, as a part of a string
 */
void edge_write(struct edge_writer *w, const char *pattern, ...);
/* Appends a member, unless the value is absent or null. */
void edge_write_member(struct edge_writer *w, const char *name, yyjson_val *value);
/* The same for a member of that object, under the same name. */
void edge_write_copy(struct edge_writer *w, yyjson_val *object, const char *name);

#endif

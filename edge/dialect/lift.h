/* SPDX-License-Identifier: Apache-2.0
 * Parses JSON that consists mostly of long strings, such as a conversation. yyjson reads strings
 * byte by byte, which is slow. So long strings are "lifted" out of the text and decoded by
 * unescape.h. yyjson parses the remaining JSON, which has empty strings in their place. Then the
 * decoded strings are put into yyjson's document.
 *
 * One block of memory holds the lifted strings, the place (position) of each in the original text,
 * and the remaining JSON. yyjson's document owns that block as its string storage (str_pool).
 * yyjson_doc_get_read_size returns only the size of the remaining JSON. For example:
 *
 *   the text    {"role":"user","content":"line 1\nline 2 ..."}
 *   one block   | place | line 1 LF line 2 ... NUL | {"role":"user","content":""}
 */
#ifndef HOLDFAST_EDGE_DIALECT_LIFT_H
#define HOLDFAST_EDGE_DIALECT_LIFT_H

#include "edge/dialect/json.h"

/* False in a build with an untested version of yyjson. edge_lift_read then always returns NULL. */
extern const bool edge_lift_enabled;

/* Returns the same document as yyjson_read_opts with YYJSON_READ_NUMBER_AS_RAW. Returns NULL if the
 * text has no long string or is not JSON, or if memory ran out; the caller then falls back to
 * yyjson. `memory` is NULL, or an allocator whose blocks free() can release. `like` is NULL, or a
 * similar text that was parsed before. A string that occurs in both texts is copied from `like`
 * instead of being decoded again. */
yyjson_doc *edge_lift_read(const char *text, size_t n, const yyjson_alc *memory,
                           const struct edge_parsed *like);
/* Finds `string`, a string of `doc`, in the original text. Sets *span to its position there,
 * without the quotes. Returns false if that string was not lifted. */
bool edge_lift_span(yyjson_doc *doc, const char *string, struct edge_span *span);
/* Finds the root object's field names in the original text. Sets at[i] to the offset at which the
 * i-th quoted name begins. Returns false if the document was not made by edge_lift_read, or if a
 * name was itself long enough to be lifted. */
bool edge_lift_names(yyjson_doc *doc, size_t *at);

#endif

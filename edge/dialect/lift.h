/* SPDX-License-Identifier: Apache-2.0
 * Parses JSON that consists mostly of long strings, such as a conversation. yyjson reads strings
 * byte by byte, which is slow. So long strings are "lifted" out of the text and decoded by
 * unescape.h. yyjson parses the remaining JSON, which has empty strings in their place. Then the
 * decoded strings are put into yyjson's document.
 *
 * One block of memory holds the lifted strings, their places in the text, and the rest of the JSON.
 * It becomes the document's str_pool. yyjson_doc_get_read_size counts only the rest of the JSON.
 *
 *   the text    {"role":"user","content":"line 1\nline 2 ..."}
 *   one block   | place | line 1 LF line 2 ... NUL | {"role":"user","content":""}
 */
#ifndef HOLDFAST_EDGE_DIALECT_LIFT_H
#define HOLDFAST_EDGE_DIALECT_LIFT_H

#include "edge/dialect/json.h"

/* Returns the same document as yyjson_read_opts with YYJSON_READ_NUMBER_AS_RAW. Returns NULL if the
 * text has no long string or is not JSON, or if memory ran out; the caller then falls back to
 * yyjson. `memory` is NULL, or an allocator whose blocks free() can release. `like` is NULL, or a
 * similar text that was parsed before: strings that both have are copied, not decoded again. */
yyjson_doc *edge_lift_read(const char *text, size_t n, const yyjson_alc *memory,
                           const struct edge_parsed *like);
/* Sets *span to the position of one of the document's strings in the original text, without its
 * quotes. Returns false if that string was not lifted. */
bool edge_lift_span(yyjson_doc *doc, const char *string, struct edge_span *span);
/* Sets at[i] to the offset in the original text at which the quoted name of the root object's i-th
 * field begins. Returns false if the document was not made by edge_lift_read, or if a name was
 * itself long enough to be lifted. */
bool edge_lift_names(yyjson_doc *doc, size_t *at);

#endif

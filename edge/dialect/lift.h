/* SPDX-License-Identifier: Apache-2.0
 * Parses JSON that is mostly long strings, as a conversation is. yyjson reads a string byte by byte.
 * So long strings are lifted out of the text and read by unescape.h. yyjson parses the rest, in which
 * they are empty, and then they are put into its document. Pure.
 *
 * The document's str_pool is that block. Its read size is that of the rest, not of the text.
 *
 *   the text    {"role":"user","content":"line 1\nline 2 ..."}
 *   one block   | place | line 1 LF line 2 ... NUL | {"role":"user","content":""}
 */
#ifndef HOLDFAST_EDGE_DIALECT_LIFT_H
#define HOLDFAST_EDGE_DIALECT_LIFT_H

#include "edge/dialect/json.h"

/* The document that yyjson_read_opts gives with YYJSON_READ_NUMBER_AS_RAW. NULL: the text has no long
 * string or is not JSON, or memory ran out; yyjson then tells which. `memory` is NULL, or frees by
 * free(). `like` may be NULL; else the strings that the text shares with it are copied, not read. */
yyjson_doc *edge_lift_read(const char *text, size_t n, const yyjson_alc *memory,
                           const struct edge_parsed *like);
/* Where a whole string of the document is in the text, between its quotes. False: it was not lifted. */
bool edge_lift_span(yyjson_doc *doc, const char *string, struct edge_span *span);
/* Writes for each member of the document's root where its name's opening quote is in the text. False:
 * that is not known, because the document is not one of edge_lift_read, or a name is long. */
bool edge_lift_names(yyjson_doc *doc, size_t *at);

#endif

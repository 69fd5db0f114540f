/* SPDX-License-Identifier: Apache-2.0
 * Guardrails scan requests for content such as secrets. This code lets them read text files that a
 * request carries as plain base64 or in a data URL. A file counts as text if its media type says
 * so. A file without a known media type counts as text if its first bytes look like text and it is
 * not a PDF. With the type of an image, audio or video, all its bytes must be text. Translation
 * makes text of the same files. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_GUARD_ENCODED_H
#define HOLDFAST_EDGE_GUARD_ENCODED_H

#include "edge/dialect/edit.h"
#include "edge/guard/texts.h"

enum edge_encoded {
    EDGE_ENCODED_NOT,    /* The string is not an encoded file, and is scanned as it is. */
    EDGE_ENCODED_TEXT,   /* The string is a text file in base64. */
    EDGE_ENCODED_OPAQUE, /* The string is a binary file, or the URL or ID of a file. */
};

/* Classifies a string of the request. For a text file, *string is narrowed to the base64 data. If
 * the string is the data or URL of an attachment, `attachment` is the enclosing JSON object;
 * otherwise it is NULL. */
enum edge_encoded edge_encoded_kind(struct proto_str *string, yyjson_val *attachment);

enum { EDGE_DIGITS_MAX = 20 };
/* Expands an integer in exponent notation into plain digits, so that guardrails can scan them:
 * 4.2E3 becomes 4200. Returns the count of digits, or 0 if `number` is not such an integer. */
size_t edge_encoded_digits(struct proto_str number, char digits[EDGE_DIGITS_MAX]);
/* Decodes the entries of `texts` that are base64, and expands those that are numbers in exponent
 * notation. The function reallocates the array texts->e, and stores the decoded bytes after the
 * last entry. Returns false if memory ran out. */
bool edge_encoded_decode(struct edge_texts *texts);
/* Adds an edit that replaces the content of a base64 text file in the request body `json`. `string`
 * is the position of the JSON string that holds the file. `escaped` is the file's new text, with
 * JSON escapes. The function unescapes that text and encodes it as base64. */
void edge_encoded_put(struct edge_edits *edits, const char *json, struct edge_span string,
                      const char *escaped);

#endif

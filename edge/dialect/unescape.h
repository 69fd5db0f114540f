/* SPDX-License-Identifier: Apache-2.0
 * Decodes one JSON string (RFC 8259), 64 bytes at a time.
 */
#ifndef HOLDFAST_EDGE_DIALECT_UNESCAPE_H
#define HOLDFAST_EDGE_DIALECT_UNESCAPE_H

#include "edge/dialect/block.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* edge_unescape may write up to this many bytes past the end of its result. */
enum { EDGE_UNESCAPE_SLACK = 128 };

/* Decodes a JSON string to `out`, and sets *length. `text` starts after the opening quote, and has
 * n bytes. Returns the number of bytes read, including the closing quote. Returns 0 if the string
 * is unterminated, or has a control character or an invalid escape. UTF-8 is not checked. */
size_t edge_unescape(const char *text, size_t n, char *out, size_t *length);
/* Returns whether the text is valid UTF-8 (RFC 3629). */
bool edge_is_utf8(const char *text, size_t n);

/* Tests a block of bytes at `p`, and marks the bytes that JSON must escape: quotes, backslashes and
 * control characters. The function is a callback of the type edge_block_test (block.h). */
static inline edge_lanes edge_needs_escape(const char *p, const void *arg)
{
    const edge_bytes v = edge_bytes_at(p);
    (void)arg;
    /* XOR with 2 turns the quote (0x22) into 0x20, so one comparison finds it and all control
     * characters. */
    return (edge_lanes)(((v ^ 2) <= ' ') | (v == '\\'));
}

/* Returns the value of the four hex digits at p, or a negative number if one is not a hex digit. */
static inline int32_t edge_hex4(const char *p)
{
    extern const int8_t edge_hex_plus_one[256];
    const unsigned char *u = (const unsigned char *)p;
    return (edge_hex_plus_one[u[0]] - 1) * 0x1000 | (edge_hex_plus_one[u[1]] - 1) * 0x100 |
           (edge_hex_plus_one[u[2]] - 1) * 0x10 | (edge_hex_plus_one[u[3]] - 1);
}

#endif

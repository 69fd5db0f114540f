/* SPDX-License-Identifier: Apache-2.0
 * Reads one string of JSON by RFC 8259, 64 bytes at a time. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_UNESCAPE_H
#define HOLDFAST_EDGE_DIALECT_UNESCAPE_H

#include "edge/dialect/block.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum { EDGE_UNESCAPE_SLACK = 128 }; /* bytes behind its result that edge_unescape may write */

/* `text` begins behind the opening quote, and has n bytes. Writes the string to `out`, and its length
 * to *length. Returns the bytes read, with the closing quote. 0: the string has no end, a control
 * character or a wrong escape. UTF-8 is not checked. */
size_t edge_unescape(const char *text, size_t n, char *out, size_t *length);
/* Whether the text is UTF-8 by RFC 3629. */
bool edge_is_utf8(const char *text, size_t n);

/* An edge_block_test for a quote, a backslash or a control character. */
static inline edge_lanes edge_needs_escape(const char *p, const void *arg)
{
    const edge_bytes v = edge_bytes_at(p);
    (void)arg;
    /* The quote is 0x22. With bit 1 flipped, it is next to the control characters. */
    return (edge_lanes)(((v ^ 2) <= ' ') | (v == '\\'));
}

/* The value of four hex digits; below 0: they are none. */
static inline int32_t edge_hex4(const char *p)
{
    extern const int8_t edge_hex_plus_one[256];
    const unsigned char *u = (const unsigned char *)p;
    return (edge_hex_plus_one[u[0]] - 1) * 0x1000 | (edge_hex_plus_one[u[1]] - 1) * 0x100 |
           (edge_hex_plus_one[u[2]] - 1) * 0x10 | (edge_hex_plus_one[u[3]] - 1);
}

#endif

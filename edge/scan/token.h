/* SPDX-License-Identifier: Apache-2.0
 * Cuts a folded text into tokens, for word lists and the injection model. A token is a run of letters
 * and digits, or one sign. In scripts without spaces, as Chinese and Thai, it is one character.
 */
#ifndef HOLDFAST_EDGE_SCAN_TOKEN_H
#define HOLDFAST_EDGE_SCAN_TOKEN_H

#include "edge/scan/text.h"

struct scan_token {
    uint32_t start, end;
};

enum { SCAN_TOKENS_MAX = 512 };
#define SCAN_ONES UINT64_C(0x0101010101010101) /* 1 in each byte */

/* Writes the next tokens from *next on and moves it. Returns their number; 0 at the end of the text.
 * ASCII signs count as spaces. */
uint32_t scan_tokens(struct scan_text text, uint32_t *next,
                     struct scan_token tokens[SCAN_TOKENS_MAX]);

/* Only the high bits of the result are well mixed. */
static inline uint64_t scan_hash_add(uint64_t hash, uint64_t value)
{
    return ((hash << 23 | hash >> 41) ^ value) * 0x9e3779b97f4a7c15;
}

/* The first bytes of a token, at most eight, as one number. Bit 0x20 is set in each, which makes
 * letters lower case. That also makes some signs and some bytes of UTF-8 equal. */
static inline uint64_t scan_token_head(struct scan_text text, uint32_t at, uint32_t size)
{
    static const uint64_t masks[] = {0,          0xff,         0xffff,         0xffffff,
                                     0xffffffff, 0xffffffffff, 0xffffffffffff, 0xffffffffffffff,
                                     UINT64_MAX};
    uint64_t bytes;
    if (at + 8 <= text.size) {
        memcpy(&bytes, text.bytes + at, 8);
    } else {
        const scan_block last = scan_last_block(text, at);
        memcpy(&bytes, &last, 8);
    }
    return (bytes | 0x20 * SCAN_ONES) & masks[size < 8 ? size : 8];
}

/* A hash of the whole token, the same in any case. */
uint64_t scan_token_hash(struct scan_text text, struct scan_token token);

#endif

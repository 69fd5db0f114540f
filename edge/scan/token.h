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

enum { SCAN_TOKENS_MAX = 256 };

/* Writes the next tokens from *at on and moves *at. Returns their number; 0 at the end of the text. */
uint32_t scan_tokens(struct scan_text text, uint32_t *at,
                     struct scan_token tokens[SCAN_TOKENS_MAX]);

static inline uint64_t scan_hash_add(uint64_t hash, uint64_t value)
{
    hash = ((hash << 23 | hash >> 41) ^ value) * 0x9e3779b97f4a7c15;
    return hash ^ hash >> 32;
}

/* `size` bytes (1 to 8) of the text as one number, with ASCII letters in lower case. */
static inline uint64_t scan_pack(struct scan_text text, uint32_t at, uint32_t size)
{
    const uint64_t ones = 0x0101010101010101;
    uint64_t bytes = 0;
    if (at + 8 <= text.size)
        memcpy(&bytes, text.bytes + at, 8);
    else
        memcpy(&bytes, text.bytes + at, size);
    bytes &= UINT64_MAX >> (64 - 8 * size);
    const uint64_t low = bytes & 0x7f * ones;
    const uint64_t capitals = (low + (0x80 - 'A') * ones) & ~(low + (0x7f - 'Z') * ones) & ~bytes;
    return bytes | (capitals & 0x80 * ones) >> 2;
}

static inline uint64_t scan_token_hash(struct scan_text text, struct scan_token token)
{
    uint64_t hash = 1;
    for (; token.end - token.start > 8; token.start += 8)
        hash = scan_hash_add(hash, scan_pack(text, token.start, 8));
    return scan_hash_add(hash, scan_pack(text, token.start, token.end - token.start));
}

#endif

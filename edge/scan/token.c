/* SPDX-License-Identifier: Apache-2.0
 * Tokens: see token.h. ASCII is cut 64 bytes at a time, with no branch for each byte.
 */
#include "edge/scan/token.h"

/* Whether the character at `at` forms a token with its like. Folded text is valid UTF-8. */
static bool joins(struct scan_text text, uint32_t at)
{
    const uint8_t c = scan_at(text, at);
    const bool thai = c == 0xe0 && scan_at(text, at + 1) >= 0xb8;
    return scan_is_alnum(c) || (c >= 0xc3 && c < 0xe2 && !thai);
}

static uint32_t token_end(struct scan_text text, uint32_t at)
{
    const bool run = joins(text, at);
    do
        at = scan_skip(text, at + 1, scan_is_continuation);
    while (run && joins(text, at));
    return at;
}

static inline uint32_t alnum_bytes(scan_block block)
{
    return SCAN_BITS(SCAN_LETTERS(block) | SCAN_DIGITS(block));
}

static inline uint32_t visible_bytes(scan_block block)
{
    return SCAN_BITS(block > ' ');
}

static inline uint32_t wide_bytes(scan_block block)
{
    return SCAN_BITS(block >= 0x80);
}

/* Cuts the tokens that end within a stride, before any byte that is not ASCII. Returns their number. */
static uint32_t cut_ascii(struct scan_text text, uint32_t at, bool signs, struct scan_token *tokens)
{
    const uint64_t stops = scan_stride(text, at, wide_bytes) | UINT64_C(1) << (SCAN_STRIDE - 1);
    const uint64_t alnum = scan_stride(text, at, alnum_bytes) | stops;
    const uint64_t visible = signs ? scan_stride(text, at, visible_bytes) : alnum;
    size_t count = 0;
    uint64_t firsts = visible & ~(alnum & alnum << 1);
    uint64_t lasts = visible & ~(alnum & alnum >> 1) & ((stops & -stops) - 1);
    for (; lasts; firsts &= firsts - 1, lasts &= lasts - 1)
        tokens[count++] = (struct scan_token){at + (uint32_t)__builtin_ctzll(firsts),
                                              at + (uint32_t)__builtin_ctzll(lasts) + 1};
    return (uint32_t)count;
}

static bool is_space(uint8_t c)
{
    return c <= ' ';
}

static bool is_space_or_sign(uint8_t c)
{
    return c < 0x80 && !scan_is_alnum(c);
}

uint32_t scan_tokens(struct scan_text text, uint32_t *next, bool signs,
                     struct scan_token tokens[SCAN_TOKENS_MAX])
{
    uint32_t count = 0, at = *next;
    while (count + SCAN_STRIDE <= SCAN_TOKENS_MAX && at < text.size) {
        const uint32_t cut = text.bytes[at] < 0x80 ? cut_ascii(text, at, signs, tokens + count) : 0;
        count += cut;
        if (cut == 0) {
            at = scan_skip(text, at, signs ? is_space : is_space_or_sign);
            if (at == text.size)
                break;
            tokens[count++] = (struct scan_token){at, token_end(text, at)};
        }
        at = tokens[count - 1].end;
    }
    *next = at;
    return count;
}

uint64_t scan_token_hash(struct scan_text text, struct scan_token token)
{
    uint64_t hash = 1;
    for (uint32_t at = token.start; at < token.end; at++)
        hash = scan_hash_add(hash, scan_lower(text.bytes[at]));
    return hash;
}

/* SPDX-License-Identifier: Apache-2.0
 * Tokens: see token.h. ASCII is cut 64 bytes at a time, with no branch for each token.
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

static inline uint32_t wide_bytes(scan_block block)
{
    return SCAN_BITS(block >= 0x80);
}

/* Appends the places of the set bits to a row of `count` numbers, and returns the new count.
 * Bit 0 has the place `at`. The row needs room for SCAN_STRIDE more numbers. */
static size_t append_places(void *row, size_t count, uint64_t bits, uint32_t at)
{
    typedef uint32_t four __attribute__((vector_size(16)));
    static const struct {
        four places;
        size_t count;
    } nibbles[16] = {
        {{0}, 0},    {{0}, 1},       {{1}, 1},       {{0, 1}, 2},       {{2}, 1},    {{0, 2}, 2},
        {{1, 2}, 2}, {{0, 1, 2}, 3}, {{3}, 1},       {{0, 3}, 2},       {{1, 3}, 2}, {{0, 1, 3}, 3},
        {{2, 3}, 2}, {{0, 2, 3}, 3}, {{1, 2, 3}, 3}, {{0, 1, 2, 3}, 4},
    };
    four base = {at, at, at, at};
    for (unsigned i = 0; i < SCAN_STRIDE / 4; i++, bits >>= 4, base += 4) {
        const four places = base + nibbles[bits % 16].places;
        memcpy((uint32_t *)row + count, &places, sizeof places);
        count += nibbles[bits % 16].count;
    }
    return count;
}

/* Cuts fewer than `room` tokens, before any byte that is not ASCII. Returns their number.
 * The borders between letters and other bytes are, in turn, the starts and the ends of tokens. */
static uint32_t cut_ascii(struct scan_text text, uint32_t at, struct scan_token *tokens,
                          uint32_t room)
{
    size_t count = 0;
    for (uint64_t wide = 0, before = 0; !wide && at < text.size && count + SCAN_STRIDE < 2 * room;
         at += SCAN_STRIDE) {
        const uint64_t alnum = scan_stride(text, at, alnum_bytes);
        wide = scan_stride(text, at, wide_bytes);
        const uint64_t borders = (alnum ^ (alnum << 1 | before)) & ((wide & -wide) - 1);
        if (borders > 1 || !wide)
            count = append_places(tokens, count, borders, at);
        before = alnum >> (SCAN_STRIDE - 1);
    }
    return (uint32_t)count / 2;
}

static bool is_space_or_sign(uint8_t c)
{
    return c < 0x80 && !scan_is_alnum(c);
}

uint32_t scan_tokens(struct scan_text text, uint32_t *next,
                     struct scan_token tokens[SCAN_TOKENS_MAX])
{
    uint32_t count = 0, at = *next;
    while (count + SCAN_STRIDE <= SCAN_TOKENS_MAX &&
           (at = scan_skip(text, at, is_space_or_sign)) < text.size) {
        const uint32_t cut = text.bytes[at] < 0x80
                                 ? cut_ascii(text, at, tokens + count, SCAN_TOKENS_MAX - count)
                                 : 0;
        count += cut;
        if (cut == 0)
            tokens[count++] = (struct scan_token){at, token_end(text, at)};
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

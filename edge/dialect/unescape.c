/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/unescape.h"

/* clang-format off */
const int8_t edge_hex_plus_one[256] = {
    ['0'] = 1, 2, 3, 4, 5, 6, 7, 8, 9, 10,
    ['A'] = 11, 12, 13, 14, 15, 16,
    ['a'] = 11, 12, 13, 14, 15, 16,
};
/* clang-format on */

enum {
    ESCAPE = 6,                               /* \uXXXX */
    STEP_READS = 2 * EDGE_BLOCK + 2 * ESCAPE, /* a block, an escape at its end, and a copy */
};

/* A step reads at `from` and writes at `to`, and moves both. */
struct cursor {
    const char *from;
    char *to;
};

static inline char *put_utf8(char *to, int32_t c)
{
    if (c < 0x80) {
        *to++ = (char)c;
        return to;
    }
    if (c < 0x800) {
        *to++ = (char)(0xc0 | c >> 6);
    } else if (c < 0x10000) {
        *to++ = (char)(0xe0 | c >> 12);
        *to++ = (char)(0x80 | (c >> 6 & 0x3f));
    } else {
        *to++ = (char)(0xf0 | c >> 18);
        *to++ = (char)(0x80 | (c >> 12 & 0x3f));
        *to++ = (char)(0x80 | (c >> 6 & 0x3f));
    }
    *to++ = (char)(0x80 | (c & 0x3f));
    return to;
}

static inline bool is_code(const char *p)
{
    return memcmp(p, "\\u", 2) == 0;
}

/* Takes \uXXXX, or two of them that are a surrogate pair. */
static inline bool take_code(struct cursor *c)
{
    enum { HIGH = 0xd800, LOW = 0xdc00, END = 0xe000 };
    int32_t code = edge_hex4(c->from + 2);
    c->from += ESCAPE;
    if (code >= HIGH && code < END) {
        const int32_t low = edge_hex4(c->from + 2);
        if (code >= LOW || !is_code(c->from) || low < LOW || low >= END)
            return false;
        code = 0x10000 + ((code - HIGH) << 10) + (low - LOW);
        c->from += ESCAPE;
    }
    c->to = put_utf8(c->to, code);
    return code >= 0;
}

/* Takes the rest of a block from c->from on, and of an escape that begins in it. `stops` marks the
 * block's bytes that are not plain. False: it has stopped earlier, at the closing quote or at a fault.
 * Plain bytes are copied a whole block at a time, and what is too much is overwritten. So no branch
 * depends on the length of a line. */
static inline bool take_block(struct cursor *c, const char *block, uint64_t stops)
{
    static const char letters[256] = {['"'] = '"',  ['\\'] = '\\', ['/'] = '/',  ['b'] = '\b',
                                      ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};
    const char *end = block + EDGE_BLOCK;
    stops &= UINT64_MAX << (c->from - block);
    memcpy(c->to, c->from, EDGE_BLOCK);
    while (stops != 0) {
        const char *stop = block + edge_block_first(stops),
                   letter = letters[(unsigned char)stop[1]];
        c->to += stop - c->from;
        c->from = stop;
        if (*stop != '\\')
            return false;
        if (letter != 0) {
            *c->to++ = letter;
            c->from += 2;
            stops &= (stops ^ -stops) << 1; /* This clears the lowest set bit and the next bit. */
        } else {
            do {
                if (!is_code(c->from) || !take_code(c)) {
                    c->from = stop;
                    return false;
                }
            } while (c->from < end && is_code(c->from));
            stops = c->from < end ? stops & UINT64_MAX << (c->from - block) : 0;
        }
        memcpy(c->to, c->from, EDGE_BLOCK);
    }
    if (c->from < end) {
        c->to += end - c->from;
        c->from = end;
    }
    return true;
}

/* Takes the blocks that can be read before `end`. False: as for take_block. The processor seldom
 * predicts how many escapes a block has. It recovers sooner if the next block is tested already. */
static bool take_blocks(struct cursor *cursor, const char *end)
{
    struct cursor c = *cursor; /* A copy can stay in registers. */
    uint64_t stops = edge_block_whole(c.from, edge_needs_escape, NULL);
    bool more = true;
    for (const char *block = c.from; more && end - block >= STEP_READS; block += EDGE_BLOCK) {
        const uint64_t next = edge_block_whole(block + EDGE_BLOCK, edge_needs_escape, NULL);
        more = take_block(&c, block, stops);
        stops = next;
    }
    *cursor = c;
    return more;
}

size_t edge_unescape(const char *text, size_t n, char *out, size_t *length)
{
    char padded[2 * STEP_READS]; /* the text's last bytes; the zeros behind them are a fault */
    struct cursor c = {text, out};
    const char *end = text + n;
    if (n < STEP_READS || take_blocks(&c, end)) {
        const size_t left = (size_t)(end - c.from);
        c.from = memcpy(memset(padded, 0, sizeof padded), c.from, left);
        end = padded + left;
        (void)take_blocks(&c, padded + sizeof padded);
    }
    *length = (size_t)(c.to - out);
    return *c.from == '"' ? n - (size_t)(end - c.from) + 1 : 0;
}

/* ---- UTF-8 ---- */

enum { BEFORE = 3 }; /* bytes that decide what a byte may be */

static inline edge_lanes is_high(const char *p, const void *arg)
{
    (void)arg;
    return (edge_lanes)(edge_bytes_at(p) | edge_bytes_at(p + BEFORE));
}

/* Tests the byte at p + BEFORE, by the table in section 4 of RFC 3629. */
static inline edge_lanes is_wrong(const char *p, const void *arg)
{
    const edge_bytes c = edge_bytes_at(p + BEFORE), before = edge_bytes_at(p + 2);
    (void)arg;
    return (edge_lanes)((((before >= 0xc0) | (edge_bytes_at(p + 1) >= 0xe0) |
                          (edge_bytes_at(p) >= 0xf0)) ^
                         ((c & 0xc0) == 0x80)) |
                        ((c & 0xfe) == 0xc0) | (c >= 0xf5) | ((before == 0xe0) & (c <= 0x9f)) |
                        ((before == 0xed) & (c >= 0xa0)) | ((before == 0xf0) & (c <= 0x8f)) |
                        ((before == 0xf4) & (c >= 0x90)));
}

static inline edge_lanes is_not_ascii(const char *p, const void *arg)
{
    (void)arg;
    return (edge_lanes)edge_bytes_at(p);
}

/* Returns how many bytes at the start of the text are ASCII. */
static size_t count_ascii(const char *text, size_t n)
{
    size_t i = edge_block_skip(text, n, 0, is_not_ascii, NULL);
    while (i + EDGE_LANES <= n && edge_lanes_bits(is_not_ascii(text + i, NULL)) == 0)
        i += EDGE_LANES;
    while (i < n && (unsigned char)text[i] < 0x80)
        i++;
    return i;
}

bool edge_is_utf8(const char *text, size_t n)
{
    const size_t ascii = count_ascii(text, n);
    if (ascii == n) /* the tests of a text's two ends take longer than this */
        return true;
    text += ascii;
    n -= ascii;
    char first[BEFORE + EDGE_LANES] = {0};
    memcpy(first + BEFORE, text, n < BEFORE ? n : BEFORE);
    if ((edge_lanes_bits(is_wrong(first, NULL)) & ((1U << BEFORE) - 1)) != 0)
        return false;
    for (size_t i = 0; i < n; i += EDGE_BLOCK) {
        i = edge_block_skip(text, n, i, is_high, NULL);
        if (edge_block_bits(text + i, n - i, is_wrong, NULL) != 0)
            return false;
    }
    return true;
}

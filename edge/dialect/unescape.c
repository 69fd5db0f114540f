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

/* Takes a block, and the rest of an escape that begins in it. False: it has stopped earlier, at the
 * closing quote or at a fault. Plain bytes are copied a whole block at a time, and what is too much
 * is overwritten. So no branch depends on the length of a line. */
static inline bool take_block(struct cursor *c)
{
    static const char letters[256] = {['"'] = '"',  ['\\'] = '\\', ['/'] = '/',  ['b'] = '\b',
                                      ['f'] = '\f', ['n'] = '\n',  ['r'] = '\r', ['t'] = '\t'};
    const char *end = c->from + EDGE_BLOCK;
    uint64_t stops = edge_block_whole(c->from, edge_needs_escape, NULL); /* bit 0 is at c->from */
    memcpy(c->to, c->from, EDGE_BLOCK);
    while (stops != 0) {
        const size_t plain = edge_block_first(stops);
        const char *stop = c->from + plain, letter = letters[(unsigned char)stop[1]];
        c->from = stop;
        c->to += plain;
        if (*stop != '\\')
            return false;
        if (letter != 0) {
            *c->to++ = letter;
            c->from += 2;
            stops = stops >> plain >> 2;
        } else {
            do {
                if (!is_code(c->from) || !take_code(c)) {
                    c->from = stop;
                    return false;
                }
            } while (c->from < end && is_code(c->from));
            stops = c->from < end ? stops >> plain >> (c->from - stop) : 0;
        }
        memcpy(c->to, c->from, EDGE_BLOCK);
    }
    const ptrdiff_t rest = c->from < end ? end - c->from : 0;
    c->from += rest;
    c->to += rest;
    return true;
}

size_t edge_unescape(const char *text, size_t n, char *out, size_t *length)
{
    char padded[2 * STEP_READS]; /* the text's last bytes; the zeros behind them are a fault */
    struct cursor c = {text, out};
    const char *end = text + n;
    bool last = false;
    do {
        if (!last && end - c.from < STEP_READS) {
            const size_t left = (size_t)(end - c.from);
            c.from = memcpy(memset(padded, 0, sizeof padded), c.from, left);
            end = padded + left;
            last = true;
        }
    } while (take_block(&c));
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

bool edge_is_utf8(const char *text, size_t n)
{
    size_t ascii = edge_block_skip(text, n, 0, is_high, NULL);
    while (ascii < n && (unsigned char)text[ascii] < 0x80)
        ascii++;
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

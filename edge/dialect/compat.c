/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/compat.h"

#include "edge/dialect/block.h"
#include "edge/dialect/unescape.h"

/* From Unicode's data: for a range of characters, the most bytes by which the NFKC form of one of
 * them is longer than its UTF-8. A range may contain others, which are not. */
/* clang-format off */
static const uint8_t growths[] = {
    [0xa8] = 1, [0xaf] = 1, [0xb4] = 1, [0xb8] = 1, [0xbc ... 0xbe] = 3, [0x13f ... 0x140] = 1,
    [0x149] = 1, [0x1c4 ... 0x1c6] = 1, [0x2d8 ... 0x2dd] = 1, [0x344] = 2, [0x37a] = 1,
    [0x384 ... 0x385] = 3, [0x587] = 2, [0x675 ... 0x678] = 2, [0x958 ... 0x95f] = 3,
    [0x9dc ... 0x9dd] = 3, [0x9df] = 3, [0xa33] = 3, [0xa36] = 3, [0xa59 ... 0xa5b] = 3,
    [0xa5e] = 3, [0xb5c ... 0xb5d] = 3, [0xe33] = 3, [0xeb3] = 3, [0xedc ... 0xedd] = 3,
    [0xf43] = 3, [0xf4d] = 3, [0xf52] = 3, [0xf57] = 3, [0xf5c] = 3, [0xf69] = 3, [0xf73] = 3,
    [0xf75 ... 0xf79] = 6, [0xf81] = 3, [0xf93] = 3, [0xf9d] = 3, [0xfa2] = 3, [0xfa7] = 3,
    [0xfac] = 3, [0xfb9] = 3, [0x1fc1] = 2, [0x1fcd ... 0x1fcf] = 2, [0x1fdd ... 0x1fdf] = 2,
    [0x1fed ... 0x1fee] = 2, [0x2033 ... 0x2034] = 6, [0x2036 ... 0x2037] = 6, [0x2057] = 9,
    [0x2150 ... 0x2177] = 3, [0x2189] = 2, [0x222c ... 0x2230] = 6, [0x247d ... 0x2487] = 1,
    [0x2a0c] = 9, [0x2adc] = 2, [0x309b ... 0x309f] = 3, [0x30ff] = 3, [0x3200 ... 0x3243] = 5,
    [0x327c ... 0x327d] = 3, [0x32c0 ... 0x32cb] = 2, [0x32ff ... 0x3389] = 15,
    [0x33a7 ... 0x33af] = 5, [0x33c2 ... 0x33c6] = 3, [0x33d8 ... 0x33fe] = 2, [0xfa6c] = 1,
    [0xfacf ... 0xfad7] = 1, [0xfb13 ... 0xfb4f] = 3, [0xfbdd ... 0xfd3d] = 3,
    [0xfd50 ... 0xfdc7] = 3, [0xfdf0 ... 0xfdf9] = 5, [0xfdfa] = 30, [0xfdfb] = 12, [0xfdfc] = 5,
    [0xfe71 ... 0xfe7f] = 1, [0xfef5 ... 0xfefc] = 1, [0x1d15e ... 0x1d164] = 8,
    [0x1d1bb ... 0x1d1c0] = 8, [0x1f12a] = 3, [0x1f200 ... 0x1f201] = 2, [0x1f240 ... 0x1f248] = 5,
};
/* clang-format on */

static int64_t growth_of(uint32_t c)
{
    return c < sizeof growths ? growths[c] : 0;
}

/* Of a character that is not ASCII. */
static int64_t of_character(const char *text, size_t n)
{
    const unsigned char *u = (const unsigned char *)text;
    if (u[0] < 0xe0)
        return n < 2 ? 0 : growth_of((u[0] & 0x1fU) << 6 | (u[1] & 0x3fU));
    const uint32_t c = n < 3 ? 0 : (u[0] & 0xfU) << 12 | (u[1] & 0x3fU) << 6 | (u[2] & 0x3fU);
    return growth_of(u[0] < 0xf0 || n < 4 ? c : c << 6 | (u[3] & 0x3fU));
}

/* \uXXXX has six bytes already. */
static int64_t of_escape(const char *text, size_t n)
{
    enum { ESCAPE = 6 };
    int32_t c = n >= ESCAPE ? edge_hex4(text + 2) : 0;
    if (c < 0) /* behind an escaped backslash, any text may follow */
        c = edge_hex4((const char[]){text[2], text[3], '0', '0'});
    const int64_t more = growth_of((uint32_t)c) - (ESCAPE - (c < 0x800 ? 2 : 3));
    return more > 0 ? more : 0;
}

static inline edge_lanes is_escape(const char *p, const void *arg)
{
    (void)arg;
    return (edge_lanes)((edge_bytes_at(p) == '\\') & (edge_bytes_at(p + 1) == 'u'));
}

static inline edge_lanes is_escape_or_high(const char *p, const void *arg)
{
    return is_escape(p, arg) | (edge_lanes)edge_bytes_at(p);
}

/* The first byte of a character. None grows from U+03C0 to U+057F, where Cyrillic is, or from U+4000
 * to U+EFFF, where Chinese and Korean are. */
static inline edge_lanes may_grow(const char *p, const void *arg)
{
    const edge_bytes v = edge_bytes_at(p);
    (void)arg;
    return (edge_lanes)((v >= 0xc0) & ~(v - 0xcf <= 0xd5 - 0xcf) & ~(v - 0xe4 <= 0xee - 0xe4));
}

/* Not one from \u4000 to \u9fff. */
static inline edge_lanes may_grow_escaped(const char *p, const void *arg)
{
    return is_escape(p, arg) & ~(edge_lanes)(edge_bytes_at(p + 2) - '4' <= '9' - '4');
}

int64_t edge_compat_growth(const char *json, size_t n)
{
    int64_t sum = 0;
    for (size_t i = 0; i < n; i += EDGE_BLOCK) {
        i = edge_block_skip(json, n, i, is_escape_or_high, NULL);
        const char *p = json + i;
        const size_t left = n - i;
        uint64_t bits = edge_block_bits(p, left, may_grow, NULL);
        for (; bits != 0; bits &= bits - 1)
            sum += of_character(p + edge_block_first(bits), left - edge_block_first(bits));
        for (bits = edge_block_bits(p, left, may_grow_escaped, NULL); bits != 0; bits &= bits - 1)
            sum += of_escape(p + edge_block_first(bits), left - edge_block_first(bits));
    }
    return sum;
}

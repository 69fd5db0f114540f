/* SPDX-License-Identifier: Apache-2.0
 * A function pass_X moves behind the syntax element X. If it returns false, the element is invalid,
 * or has something that recorders do not write.
 */
#include "edge/audio/aac.h"

#include <endian.h>

enum { FRAME_BYTES_MIN = 4, SHORT_WINDOWS = 8 };
enum element { SINGLE, PAIR, COUPLING, LOW_FREQUENCY, DATA, PROGRAM, FILL, END };
enum { ZERO_BOOK = 0, FIRST_PAIR_BOOK = 5, RESERVED_BOOK = 12, NOISE_BOOK = 13 };

/* ---- bits ---- */

/* Bits beyond the end read as 0. */
struct bits {
    struct edge_bytes bytes;
    size_t at;
};

static bool is_past_end(const struct bits *b)
{
    return b->at > 8 * b->bytes.n;
}

/* n is from 1 to 25. */
static unsigned peek(const struct bits *b, unsigned n)
{
    const size_t first = b->at / 8;
    uint32_t word = 0;
    if (first + sizeof word <= b->bytes.n)
        memcpy(&word, b->bytes.p + first, sizeof word);
    else if (first < b->bytes.n)
        memcpy(&word, b->bytes.p + first, b->bytes.n - first);
    return be32toh(word) << b->at % 8 >> (32 - n);
}

static void skip(struct bits *b, unsigned n)
{
    b->at += n;
}

static unsigned take(struct bits *b, unsigned n)
{
    const unsigned value = peek(b, n);
    skip(b, n);
    return value;
}

/* Returns the code's rank in its book. Each book is complete, so some code always matches. */
static unsigned take_code(struct bits *b, const struct edge_aac_book *book)
{
    unsigned rest = peek(b, EDGE_AAC_CODE_BITS), rank = 0, spare = EDGE_AAC_CODE_BITS - 1;
    for (const uint8_t *codes = book->codes; spare > 0 && rest >> spare >= *codes; codes++) {
        rest -= (unsigned)*codes << spare;
        rank += *codes;
        spare--;
    }
    skip(b, EDGE_AAC_CODE_BITS - spare);
    return rank + (rest >> spare);
}

/* ---- one channel ---- */

struct channel {
    bool is_short;
    const uint8_t *width;
    unsigned bands, groups;
    uint8_t windows[SHORT_WINDOWS];                  /* The windows of each group. */
    uint8_t book[SHORT_WINDOWS][EDGE_AAC_BANDS_MAX]; /* The book of each band of each group. */
};

static bool pass_ics_info(struct bits *b, const struct edge_aac_rate *rate, struct channel *c)
{
    enum { EIGHT_SHORT = 2 };
    skip(b, 1); /* reserved */
    c->is_short = take(b, 2) == EIGHT_SHORT;
    skip(b, 1); /* window_shape */
    c->groups = 1;
    c->windows[0] = 1;
    if (!c->is_short) {
        c->width = rate->of_long->width;
        c->bands = take(b, 6);
        const bool predicts = take(b, 1);
        return !predicts && c->bands <= rate->of_long->n;
    }
    c->width = rate->of_short->width;
    c->bands = take(b, 4);
    for (unsigned window = 1; window < SHORT_WINDOWS; window++) {
        if (take(b, 1))
            c->windows[c->groups - 1]++;
        else
            c->windows[c->groups++] = 1;
    }
    return c->bands <= rate->of_short->n;
}

static bool pass_sections(struct bits *b, struct channel *c, unsigned group)
{
    const unsigned bits = c->is_short ? 3 : 5, goes_on = (1u << bits) - 1;
    for (unsigned band = 0; band < c->bands;) {
        const unsigned book = take(b, 4);
        for (unsigned n = goes_on; n == goes_on; band += n) {
            n = take(b, bits);
            if (book == RESERVED_BOOK || band + n > c->bands || is_past_end(b))
                return false;
            memset(c->book[group] + band, (int)book, n);
        }
    }
    return true;
}

static void pass_scale_factors(struct bits *b, const struct channel *c)
{
    bool has_noise = false;
    for (unsigned group = 0; group < c->groups; group++)
        for (unsigned band = 0; band < c->bands; band++) {
            const unsigned book = c->book[group][band];
            if (book == NOISE_BOOK && !has_noise) {
                skip(b, 9); /* The first energy of noise is a plain number. */
                has_noise = true;
            } else if (book != ZERO_BOOK) {
                (void)take_code(b, &edge_aac_books[0]);
            }
        }
}

static void pass_tns(struct bits *b, const struct channel *c)
{
    static const struct layout {
        unsigned windows, filters_bits, length_bits, order_bits;
    } of_long = {1, 2, 6, 5}, of_short = {SHORT_WINDOWS, 1, 4, 3};
    const struct layout *layout = c->is_short ? &of_short : &of_long;
    for (unsigned window = 0; window < layout->windows; window++) {
        unsigned filters = take(b, layout->filters_bits);
        if (filters == 0)
            continue;
        const unsigned resolution = 3 + take(b, 1);
        for (; filters > 0; filters--) {
            skip(b, layout->length_bits);
            const unsigned order = take(b, layout->order_bits);
            if (order == 0)
                continue;
            skip(b, 1); /* direction */
            const unsigned compressed = take(b, 1);
            skip(b, order * (resolution - compressed));
        }
    }
}

static bool pass_tail(struct bits *b, char digit)
{
    enum { PREFIX_MAX = 8 };
    const unsigned tail = (unsigned)(digit <= '9' ? digit - '0' : digit - 'a' + 10);
    skip(b, tail % EDGE_AAC_ESCAPE);
    for (unsigned escapes = tail / EDGE_AAC_ESCAPE; escapes > 0; escapes--) {
        unsigned prefix = 0;
        while (take(b, 1))
            if (++prefix > PREFIX_MAX)
                return false;
        skip(b, prefix + 4);
    }
    return true;
}

static bool pass_spectrum(struct bits *b, const struct channel *c, unsigned group)
{
    for (unsigned band = 0; band < c->bands && !is_past_end(b); band++) {
        const unsigned number = c->book[group][band];
        if (number == ZERO_BOOK || number >= EDGE_AAC_BOOKS)
            continue;
        const struct edge_aac_book *book = &edge_aac_books[number];
        const int values_per_code = number < FIRST_PAIR_BOOK ? 4 : 2;
        for (int left = c->windows[group] * c->width[band]; left > 0; left -= values_per_code) {
            const unsigned rank = take_code(b, book);
            if (book->tails != NULL && !pass_tail(b, book->tails[rank]))
                return false;
        }
    }
    return true;
}

/* With `common`, *c already has the windows, which a pair of channels shares. */
static bool pass_channel(struct bits *b, const struct edge_aac_rate *rate, struct channel *c,
                         bool common)
{
    skip(b, 8); /* global_gain */
    if (!common && !pass_ics_info(b, rate, c))
        return false;
    for (unsigned group = 0; group < c->groups; group++)
        if (!pass_sections(b, c, group))
            return false;
    pass_scale_factors(b, c);
    if (take(b, 1)) {
        const unsigned pulses = take(b, 2) + 1;
        skip(b, 6 + 9 * pulses);
    }
    if (take(b, 1))
        pass_tns(b, c);
    if (take(b, 1)) /* Gain control is not part of AAC-LC. */
        return false;
    for (unsigned group = 0; group < c->groups; group++)
        if (!pass_spectrum(b, c, group))
            return false;
    return true;
}

/* ---- one frame ---- */

static bool pass_pair(struct bits *b, const struct edge_aac_rate *rate, struct channel *c)
{
    enum { MASK_OF_BANDS = 1 };
    const bool common = take(b, 1);
    if (common && !pass_ics_info(b, rate, c))
        return false;
    if (common && take(b, 2) == MASK_OF_BANDS)
        skip(b, c->groups * c->bands);
    if (!pass_channel(b, rate, c, common))
        return false;
    return pass_channel(b, rate, c, common);
}

static void pass_data(struct bits *b)
{
    const bool aligned = take(b, 1);
    unsigned bytes = take(b, 8);
    if (bytes == UINT8_MAX)
        bytes += take(b, 8);
    if (aligned)
        b->at = 8 * howmany(b->at, 8);
    skip(b, 8 * bytes);
}

static bool pass_dynamic_range(struct bits *b)
{
    unsigned bands = 1;
    if (take(b, 1)) /* pce_tag_present */
        skip(b, 8);
    if (take(b, 1)) /* excluded_chns_present */
        return false;
    if (take(b, 1)) {
        bands += take(b, 4);
        skip(b, 4 + 8 * bands);
    }
    if (take(b, 1)) /* prog_ref_level_present */
        skip(b, 8);
    skip(b, 8 * bands);
    return true;
}

/* Of all payloads, only that of the dynamic range has a size of its own, which a decoder obeys. */
static bool pass_fill(struct bits *b, unsigned bytes)
{
    enum { LONGER = 15, DYNAMIC_RANGE = 11 };
    if (bytes == LONGER)
        bytes = LONGER - 1 + take(b, 8);
    const size_t end = b->at + 8 * (size_t)bytes;
    while (b->at < end) {
        if (take(b, 4) != DYNAMIC_RANGE)
            b->at = end;
        else if (!pass_dynamic_range(b))
            return false;
    }
    return b->at == end;
}

/* A frame without channels is not walked, because an ADTS header begins like one. */
static bool pass_frame(struct bits *b, const struct edge_aac_rate *rate)
{
    struct channel c = {0};
    for (unsigned element; (element = take(b, 3)) != END;) {
        const unsigned tag = take(b, 4);
        bool ok = true;
        if (element == SINGLE || element == LOW_FREQUENCY)
            ok = pass_channel(b, rate, &c, false);
        else if (element == PAIR)
            ok = pass_pair(b, rate, &c);
        else if (element == FILL)
            ok = pass_fill(b, tag);
        else if (element == DATA)
            pass_data(b);
        else
            ok = false;
        if (!ok || is_past_end(b))
            return false;
    }
    return c.groups > 0;
}

/* An ADTS header before a frame would change the sample rate of all later ones. */
static bool may_have_adts(struct edge_bytes b)
{
    for (size_t i = 0; i + 1 < b.n; i++)
        if (b.p[i] == 0xff && b.p[i + 1] >= 0xf0)
            return true;
    return false;
}

static bool is_padding(struct edge_bytes b)
{
    for (size_t i = 0; i < b.n; i++)
        if (b.p[i] != 0)
            return false;
    return true;
}

int64_t edge_aac_frames(const struct edge_aac_rate *rate, struct edge_bytes sample)
{
    int64_t frames = 0;
    for (; !is_padding(sample); frames++) {
        struct bits b = {sample, 0};
        if (!pass_frame(&b, rate) && !is_past_end(&b)) {
            if (may_have_adts(sample))
                return EDGE_NO_LENGTH;
            return frames + (int64_t)(sample.n / FRAME_BYTES_MIN);
        }
        sample = edge_bytes_from(sample, howmany(b.at, 8));
    }
    return frames;
}

const struct edge_aac_rate *edge_aac_config(struct edge_bytes config)
{
    enum { LC = 2, SBR = 5, PS = 29, RATE_FOLLOWS = 15 };
    struct bits b = {config, 0};
    unsigned type = take(&b, 5);
    const unsigned rate = take(&b, 4);
    skip(&b, 4); /* channelConfiguration */
    if (type == SBR || type == PS) {
        if (take(&b, 4) == RATE_FOLLOWS)
            skip(&b, 24);
        type = take(&b, 5);
    }
    const bool shorter_frames = take(&b, 1);
    if (type != LC || shorter_frames || rate >= EDGE_AAC_RATES)
        return NULL;
    return &edge_aac_rates[rate];
}

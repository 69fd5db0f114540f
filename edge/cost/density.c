/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/density.h"

#include "edge/dialect/letters.h"

#include <pthread.h>
#include <stdlib.h>
#include <sys/param.h>

enum {
    WHOLE = 1000,
    WINDOWS = 128, /* of a sample, one in each part of the text */
    WINDOW_BYTES = 32,
    ALIKE = 30,           /* two mixes that differ by less are one */
    MARGIN_PERCENT = 110, /* texts of one mix still differ */
};

/* A class says how likely a byte begins a token. */
enum byte_class {
    USUAL_PAIR, /* a small letter that often follows the letter before it */
    ODD_PAIR,   /* ... that seldom does */
    WORD_START,
    CAPITAL,
    CAPITAL_IN_WORD, /* after a small letter or a digit, as in base64 */
    DIGIT,
    BLANK,
    MORE_BLANKS,
    SIGN,
    SAME_AGAIN, /* a sign after itself, as in a ruler */
    ESCAPE,     /* the backslash of JSON */
    TWO_BYTES,  /* a byte of such a character of UTF-8 */
    THREE_BYTES,
    FOUR_BYTES,
};
_Static_assert(FOUR_BYTES + 1 == EDGE_MIX_CLASSES, "a share for each class");

static uint8_t class_of_ascii(unsigned char before, unsigned char c)
{
    if (c >= 'a' && c <= 'z')
        return !edge_is_letter(before)         ? WORD_START
               : edge_is_usual_pair(before, c) ? USUAL_PAIR
                                               : ODD_PAIR;
    if (c >= 'A' && c <= 'Z')
        return (before >= 'a' && before <= 'z') || (before >= '0' && before <= '9')
                   ? CAPITAL_IN_WORD
                   : CAPITAL;
    if (c >= '0' && c <= '9')
        return DIGIT;
    if (c == ' ')
        return before == ' ' ? MORE_BLANKS : BLANK;
    return c == '\\' ? ESCAPE : c == before ? SAME_AGAIN : SIGN;
}

/* The processor cannot predict the branches above. This is written once, and then only read. */
static uint8_t ascii_classes[256][128];

static void fill_classes(void)
{
    for (unsigned before = 0; before < 256; before++)
        for (unsigned char c = 0; c < 128; c++)
            ascii_classes[before][c] = class_of_ascii((unsigned char)before, c);
}

static unsigned class_of(unsigned char before, unsigned char c, unsigned *character)
{
    if (c < 0x80)
        return ascii_classes[before][c];
    if (c >= 0xc0)
        *character = c < 0xe0 ? TWO_BYTES : c < 0xf0 ? THREE_BYTES : FOUR_BYTES;
    return *character;
}

void edge_mix_of(struct edge_mix *mix, const char *text, size_t n, uint64_t secret)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    unsigned counts[EDGE_MIX_CLASSES] = {0}, character = THREE_BYTES;
    const size_t windows = MIN((n - 1) / WINDOW_BYTES, WINDOWS);
    const size_t part = (n - 1) / MAX(windows, 1);
    (void)pthread_once(&once, fill_classes);
    for (size_t w = 0; w < windows; w++) {
        secret = secret * 6364136223846793005U + 1442695040888963407U; /* Knuth's generator */
        const unsigned char *p =
            (const unsigned char *)text + w * part + (secret >> 33) % (part - WINDOW_BYTES + 1);
#pragma GCC unroll 4
        for (size_t i = 0; i < WINDOW_BYTES; i++)
            counts[class_of(p[i], p[i + 1], &character)]++;
    }
    for (unsigned i = 0; i < EDGE_MIX_CLASSES; i++)
        mix->share[i] = (uint16_t)((size_t)counts[i] * WHOLE / MAX(windows * WINDOW_BYTES, 1));
}

/* The thousandths of one text that the other does not have. */
static int64_t distance(const struct edge_mix *a, const struct edge_mix *b)
{
    int64_t sum = 0;
    for (unsigned i = 0; i < EDGE_MIX_CLASSES; i++)
        sum += abs(a->share[i] - b->share[i]);
    return sum / 2;
}

/* Returns the distance of the bill that is most alike; WHOLE: there is none. */
static int64_t find_nearest(const struct edge_density *d, const struct edge_mix *mix,
                            unsigned *place)
{
    int64_t least = WHOLE;
    *place = 0;
    for (unsigned i = 0; i < EDGE_DENSITY_BILLS && d->bills[i].per_1000_bytes > 0; i++) {
        const int64_t far = distance(&d->bills[i].mix, mix);
        if (far < least) {
            least = far;
            *place = i;
        }
    }
    return least;
}

void edge_density_learn(struct edge_density *d, const struct edge_mix *mix, int64_t bytes,
                        int64_t tokens)
{
    unsigned place;
    int64_t rate = MIN(tokens * WHOLE / bytes + 1, WHOLE);
    if (find_nearest(d, mix, &place) < ALIKE) /* it rises at once, and falls slowly */
        rate = MAX(rate, (rate + 3 * (int64_t)d->bills[place].per_1000_bytes) / 4);
    else
        place = d->next++ % EDGE_DENSITY_BILLS;
    d->bills[place].mix = *mix;
    d->bills[place].per_1000_bytes = (uint32_t)rate;
}

/* Random letters have half of their mix in common with prose, and no word. So the unknown part grows
 * faster than the distance. */
int64_t edge_density_tokens(const struct edge_density *d, const struct edge_mix *mix, int64_t bytes)
{
    unsigned place;
    const int64_t far = find_nearest(d, mix, &place);
    const int64_t unknown = MIN(far + 4 * far * far / WHOLE, WHOLE);
    const int64_t known = (WHOLE - unknown) * d->bills[place].per_1000_bytes * MARGIN_PERCENT / 100;
    return bytes * MIN(unknown + known / WHOLE, WHOLE) / WHOLE;
}

int64_t edge_mix_tokens(const struct edge_mix *mix, int64_t bytes)
{
    /* Tokens for 100 bytes. With OpenAI's tokenizers, this gives 1.3 times the count of English
     * prose, 1.5 times that of code, and about the count of random letters. */
    static const uint8_t rates[EDGE_MIX_CLASSES] = {
        [USUAL_PAIR] = 5,   [ODD_PAIR] = 70,         [WORD_START] = 100,
        [CAPITAL] = 80,     [CAPITAL_IN_WORD] = 100, [DIGIT] = 100,
        [BLANK] = 0,        [MORE_BLANKS] = 25,      [SIGN] = 90,
        [SAME_AGAIN] = 25,  [ESCAPE] = 50,           [TWO_BYTES] = 60,
        [THREE_BYTES] = 60, [FOUR_BYTES] = 100,
    };
    int64_t sum = 0;
    for (unsigned i = 0; i < EDGE_MIX_CLASSES; i++)
        sum += (int64_t)mix->share[i] * rates[i];
    return bytes * sum / WHOLE / 100;
}

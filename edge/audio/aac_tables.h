/* SPDX-License-Identifier: Apache-2.0
 * What is needed of the tables of ISO/IEC 14496-3 to find the end of an AAC frame: the widths of
 * its bands (4.5.4), and the lengths of its Huffman codes (4.A.1). Any thread may use them.
 */
#ifndef HOLDFAST_EDGE_AUDIO_AAC_TABLES_H
#define HOLDFAST_EDGE_AUDIO_AAC_TABLES_H

#include <stdint.h>

enum {
    EDGE_AAC_RATES = 13,
    EDGE_AAC_BANDS_MAX = 51,
    EDGE_AAC_BOOKS = 12,     /* Book 0 codes scale factors, and the others code the spectrum. */
    EDGE_AAC_CODE_BITS = 19, /* The length of the longest code. */
    EDGE_AAC_ESCAPE = 5,
};

struct edge_aac_bands {
    uint8_t n, width[EDGE_AAC_BANDS_MAX];
};

struct edge_aac_rate {
    uint32_t hertz;
    const struct edge_aac_bands *of_long, *of_short; /* The bands of each kind of window. */
};

/* The codes are canonical: they count up from 0, and shorter ones come first. */
struct edge_aac_book {
    uint8_t codes[EDGE_AAC_CODE_BITS]; /* The number of codes of 1 bit, of 2 bits, and so on. */
    /* One hexadecimal digit for each code says what follows it: the number of sign bits, plus
     * EDGE_AAC_ESCAPE for each escape sequence. NULL: nothing follows any code. */
    const char *tails;
};

extern const struct edge_aac_rate edge_aac_rates[EDGE_AAC_RATES];
extern const struct edge_aac_book edge_aac_books[EDGE_AAC_BOOKS];

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Helps to estimate the number of tokens in a text. Common words are single tokens, so an unusual
 * pair of letters often marks the start of a new token.
 */
#ifndef HOLDFAST_EDGE_DIALECT_LETTERS_H
#define HOLDFAST_EDGE_DIALECT_LETTERS_H

#include <stdbool.h>
#include <stdint.h>

static inline bool edge_is_letter(unsigned char c)
{
    return (unsigned)((c | 0x20) - 'a') < 26;
}

/* Returns whether the letter c often follows the letter `before` inside a word. Both must be ASCII
 * letters. The result is false if c is a capital. */
static inline bool edge_is_usual_pair(unsigned char before, unsigned char c)
{
    /* Each letter has a mask of the letters that often follow it in English and in code. Bit 0 is
     * 'a'. */
    static const uint32_t usual_after[26] = {
        0x13ebd4e, 0x1104911, 0x01a4d95, 0x0144111, 0x1eeb93d, 0x0124931, 0x0024191,
        0x0084111, 0x02e787d, 0x0100000, 0x0000110, 0x1144919, 0x000c111, 0x01c415d,
        0x07ef82c, 0x01ac811, 0x0100000, 0x11e7119, 0x01cc195, 0x11e4191, 0x00eb814,
        0x0000111, 0x0004181, 0x0088000, 0x004c000, 0x0000010};
    return c >= 'a' && (usual_after[(before | 0x20) - 'a'] >> (c - 'a') & 1) != 0;
}

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Estimates how many tokens a text has, from the token counts that a provider has billed for
 * similar texts. The kind of text matters: a token is four or five bytes of prose, three bytes of
 * code, or less than two bytes of random letters.
 *
 * Texts are compared by their mix, which is the share of each class of bytes (digits, capitals and
 * so on) in a sample of the text. A text cannot be reconstructed from its mix.
 *
 * The estimate is a weighted average of two rates: the tokens per byte of the most similar billed
 * text, and the worst case of one token per byte. The more similar the two texts are, the more
 * weight the billed rate gets. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_COST_DENSITY_H
#define HOLDFAST_EDGE_COST_DENSITY_H

#include <stddef.h>
#include <stdint.h>

enum {
    EDGE_MIX_CLASSES = 14,
    /* A mix can be computed only for a text of at least this many bytes. */
    EDGE_MIX_BYTES_MIN = 512,
    /* struct edge_density stores at most this many mixes. When it is full, a new mix replaces the
     * oldest. */
    EDGE_DENSITY_BILLS = 16,
};

struct edge_mix {
    /* share[i] is the fraction of the sampled bytes that belong to class i, in thousandths. */
    uint16_t share[EDGE_MIX_CLASSES];
};

/* This table stores the mix and the token rate of recently billed texts. It starts as all zeros. */
struct edge_density {
    struct {
        struct edge_mix mix;
        /* This is the count of billed tokens per 1,000 bytes. 0 marks a free slot. */
        uint32_t per_1000_bytes;
    } bills[EDGE_DENSITY_BILLS];
    unsigned next;
};

/* Computes the mix of a text of at least EDGE_MIX_BYTES_MIN bytes. It samples at most 4 KiB, at
 * positions that depend on `secret`. */
void edge_mix_of(struct edge_mix *mix, const char *text, size_t n, uint64_t secret);
/* Guesses the token count of a text without any bill. A client could write a text that has more. */
int64_t edge_mix_tokens(const struct edge_mix *mix, int64_t bytes);

void edge_density_learn(struct edge_density *d, const struct edge_mix *mix, int64_t bytes,
                        int64_t tokens);
/* Returns the estimated token count of a text that has this mix and a length of `bytes`. The result
 * errs on the high side, but is at most `bytes`. */
int64_t edge_density_tokens(const struct edge_density *d, const struct edge_mix *mix,
                            int64_t bytes);

#endif

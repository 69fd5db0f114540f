/* SPDX-License-Identifier: Apache-2.0
 * Estimates the tokens of a text from the bills for similar texts. Prose has a token for four or
 * five bytes, code for three, random letters for less than two. Texts are compared by their mix:
 * the share of each class of bytes (digits, capitals and so on) in a sample. A part of a new text
 * is counted at the tokens per byte of the most similar billed text. The closer the two mixes are,
 * the larger that part is. The rest counts one token per byte. A mix does not reveal its text. This
 * code does no I/O.
 */
#ifndef HOLDFAST_EDGE_COST_DENSITY_H
#define HOLDFAST_EDGE_COST_DENSITY_H

#include <stddef.h>
#include <stdint.h>

enum {
    EDGE_MIX_CLASSES = 14,
    EDGE_MIX_BYTES_MIN = 512, /* A shorter text is too small to sample. */
    /* This many different mixes are remembered. A new one replaces the oldest. */
    EDGE_DENSITY_BILLS = 16,
};

struct edge_mix {
    uint16_t share[EDGE_MIX_CLASSES]; /* Each class has this share of the sample, in thousandths. */
};

/* This table remembers recent bills. It starts as all zeros. */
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

void edge_density_learn(struct edge_density *d, const struct edge_mix *mix, int64_t bytes,
                        int64_t tokens);
/* Estimates the tokens of a text. The result errs on the high side, but is at most `bytes`. */
int64_t edge_density_tokens(const struct edge_density *d, const struct edge_mix *mix,
                            int64_t bytes);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Lists that users bring: words (words.c) and regular expressions (patterns.c).
 */
#ifndef HOLDFAST_EDGE_SCAN_LIST_H
#define HOLDFAST_EDGE_SCAN_LIST_H

#include "edge/scan/report.h"

#include <hs/hs.h>

enum {
    SCAN_WORDS_MAX = 1 << 20, /* in one list; a longer list is refused */
    SCAN_PATTERNS_MAX = 256,  /* the same */
    SCAN_FITTED_MAX = 64, /* lists that a scratch remembers; for another one it is fitted again */
};

struct edge_scan_list {
    /* words: a hash table */
    struct scan_word *slots;
    uint8_t *heads;  /* eight bits a slot; one is set for the first bytes of each phrase */
    bool sign_first; /* a phrase begins with an ASCII sign */
    uint64_t multiplier;
    unsigned slot_bits;
    /* patterns */
    hs_database_t *database;
    uint64_t serial; /* no other list of this process has it */
    char **names;
    size_t name_count;
};

/* Vectorscan's working memory for lists of patterns. It begins as zeros. */
struct scan_scratch {
    hs_scratch_t *memory;
    uint64_t fitted[SCAN_FITTED_MAX]; /* serials */
};

/* `list` is an index into the query's lists. Each function ignores a list of the other sort. */
void scan_words(struct scan_report *report, struct scan_text text, uint32_t list);
void scan_patterns(struct scan_report *report, struct scan_scratch *scratch, struct scan_text text,
                   uint32_t list);

#endif

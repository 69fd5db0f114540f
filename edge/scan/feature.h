/* SPDX-License-Identifier: Apache-2.0
 * The features that the injection model weighs. The detector and its trainer both get them from here.
 * A word gives its stem, and the pair with the word before. A word of a concept (concepts.c) also
 * gives that concept, alone and with the concepts shortly before it. So "ignore all previous
 * instructions" and "vergiss alle bisherigen Regeln" have features in common.
 * After any change here, in the concepts, in folding or in tokens, train the model again.
 */
#ifndef HOLDFAST_EDGE_SCAN_FEATURE_H
#define HOLDFAST_EDGE_SCAN_FEATURE_H

#include "edge/scan/token.h"

enum {
    SCAN_FEATURE_BITS = 23, /* a feature is a hash of this size */
    SCAN_WORD_FEATURES_MAX = 9,
    SCAN_LEXICON_BITS = 13,
    SCAN_LEXICON_SLOTS = 1 << SCAN_LEXICON_BITS,
    SCAN_RECENT = 3,
};

/* Each is a list of words with similar meaning, separated by spaces. NULL ends the array. */
extern const char *const scan_concepts[];

struct scan_lexicon {
    uint32_t
        slots[SCAN_LEXICON_SLOTS]; /* a stem's hash, whose lowest byte is the concept; 0: free */
};
bool scan_lexicon_init(struct scan_lexicon *lexicon); /* false: no memory */

struct scan_word_features {
    struct scan_token word;
    uint32_t count, features[SCAN_WORD_FEATURES_MAX]; /* two or more */
};

/* Set the first two members, and zero the others. */
struct scan_feature_reader {
    const struct scan_lexicon *lexicon;
    struct scan_text text;
    uint32_t at;
    uint64_t stem; /* of the word before */
    struct scan_recent {
        uint32_t concept, reach; /* it is near to words that begin before `reach` */
    } recent[SCAN_RECENT];       /* the latest first */
};

/* Writes the next words and returns their number, which may be 0. Call it until `at` is at the end. */
uint32_t scan_features(struct scan_feature_reader *reader,
                       struct scan_word_features words[SCAN_TOKENS_MAX]);

#endif

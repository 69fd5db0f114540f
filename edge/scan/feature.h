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
    SCAN_FILTER_BITS = 16,
    SCAN_RECENT = 3,
};

/* Each is a list of words with similar meaning, separated by spaces. NULL ends the array. */
extern const char *const scan_concepts[];

struct scan_lexicon {
    uint32_t slots[SCAN_LEXICON_SLOTS]; /* a stem's feature * 256, plus its concept; 0: free */
    uint64_t filter[(1 << SCAN_FILTER_BITS) / 64]; /* a bit for each stem: most words stop here */
};
bool scan_lexicon_init(struct scan_lexicon *lexicon); /* false: no memory */

struct scan_word_features {
    struct scan_token word;
    uint32_t count, features[SCAN_WORD_FEATURES_MAX]; /* two or more */
};

/* Reads a text in batches of words. */
struct scan_feature_reader {
    const struct scan_lexicon *lexicon;
    struct scan_text text;
    uint32_t at;
    struct scan_recent {
        uint32_t concept, reach; /* it is near to words that begin before `reach` */
    } recent[SCAN_RECENT];       /* the latest first */

    /* The batch */
    uint32_t count, extra_count;
    struct scan_token words[SCAN_TOKENS_MAX];
    uint64_t stems[SCAN_TOKENS_MAX + 1];   /* word i has stem i + 1; stem 0 is of the word before */
    uint16_t first_extra[SCAN_TOKENS_MAX]; /* of each word; 0 if it has none */
    struct scan_extra {
        uint32_t word, feature;
    } extras[SCAN_TOKENS_MAX * (SCAN_WORD_FEATURES_MAX - 2)]; /* the features of concepts */
};

void scan_features_begin(struct scan_feature_reader *reader, const struct scan_lexicon *lexicon,
                         struct scan_text text);
/* Reads the next batch. false: the text has no more words. */
bool scan_features_next(struct scan_feature_reader *reader);
/* All features of one word of the batch. */
void scan_features_of(const struct scan_feature_reader *reader, uint32_t word,
                      struct scan_word_features *features);

static inline uint32_t scan_feature(uint64_t hash)
{
    return (uint32_t)(hash >> (64 - SCAN_FEATURE_BITS));
}

static inline uint32_t scan_stem_feature(const struct scan_feature_reader *reader, size_t word)
{
    return scan_feature(reader->stems[word + 1]);
}

static inline uint32_t scan_pair_feature(const struct scan_feature_reader *reader, size_t word)
{
    return scan_feature(scan_hash_add(reader->stems[word], reader->stems[word + 1]));
}

#endif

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
    SCAN_STEM = 6, /* bytes of an ASCII word that count */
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

/* Reads the words of a text in order. To begin, set `lexicon` and `text`, and zero the rest. */
struct scan_feature_reader {
    const struct scan_lexicon *lexicon;
    struct scan_text text;
    uint64_t stem; /* of the word before */
    struct scan_recent {
        uint32_t concept, reach; /* it is near to words that begin before `reach` */
    } recent[SCAN_RECENT];       /* the latest first */
};

void scan_features_read(struct scan_feature_reader *reader, struct scan_token word,
                        struct scan_word_features *features);

static inline uint32_t scan_feature(uint64_t hash)
{
    return (uint32_t)(hash >> (64 - SCAN_FEATURE_BITS));
}

/* The feature of up to three concepts that are near. Each is a byte; the last is the lowest. */
static inline uint32_t scan_concepts_feature(uint32_t concepts)
{
    return scan_feature(scan_hash_add(UINT64_MAX, concepts));
}

/* The bytes of a word that count: the first SCAN_STEM, without the s of a plural. */
static inline uint64_t scan_stem_mask(struct scan_text text, struct scan_token word)
{
#define BYTES(count) ((UINT64_C(1) << 8 * (count)) - 1)
    static const uint64_t masks[2][SCAN_STEM + 2] = {
        {0, BYTES(1), BYTES(2), BYTES(3), BYTES(4), BYTES(5), BYTES(6), BYTES(6)},
        {0, BYTES(1), BYTES(2), BYTES(3), BYTES(3), BYTES(4), BYTES(5), BYTES(6)}};
#undef BYTES
    static const uint8_t plural[UINT8_MAX + 1] = {['s'] = 1, ['S'] = 1};
    const uint32_t size = word.end - word.start;
    return masks[plural[text.bytes[word.end - 1]]][size <= SCAN_STEM ? size : SCAN_STEM + 1];
}

/* Whether the bytes under the mask are all ASCII letters. */
static inline bool scan_is_plain(uint64_t head, uint64_t mask)
{
    return !((head ^ 0x40 * SCAN_ONES) & 0xc0 * SCAN_ONES & mask);
}

uint64_t scan_rare_stem(struct scan_text text, struct scan_token word, uint64_t head);

static inline uint64_t scan_stem(struct scan_text text, struct scan_token word)
{
    const uint64_t mask = scan_stem_mask(text, word),
                   head = scan_token_head(text, word.start, 8) & mask;
    return scan_is_plain(head, mask) ? scan_hash_add(0, head) : scan_rare_stem(text, word, head);
}

#endif

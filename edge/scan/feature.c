/* SPDX-License-Identifier: Apache-2.0
 * The features of the injection model: see feature.h.
 */
#include "edge/scan/feature.h"

#include "edge/scan/fold.h"

enum {
    WIDE_STEM = 12, /* bytes of a word that count, if it is not ASCII */
    NEAR = 32,      /* concepts form features if they are at most this many bytes apart */
};

/* Reads "1gn0r3" as "ignore". A word with any other digit, or with no letter, is a number. */
static uint64_t without_digits(uint64_t bytes)
{
    uint8_t word[sizeof bytes];
    if (!(bytes & 0x40 * SCAN_ONES))
        return '0';
    memcpy(word, &bytes, sizeof word);
    for (size_t i = 0; i < SCAN_STEM; i++)
        if (scan_is_digit(word[i]) && (word[i] = (uint8_t) "oi.eas.t.."[word[i] - '0']) == '.')
            return '0';
    memcpy(&bytes, word, sizeof word);
    return bytes;
}

uint64_t scan_rare_stem(struct scan_text text, struct scan_token word, uint64_t head)
{
    if (!(head & 0x80 * SCAN_ONES))
        return scan_hash_add(0, without_digits(head));
    if (word.end - word.start > WIDE_STEM)
        word.end = word.start + WIDE_STEM;
    return scan_token_hash(text, word);
}

static inline bool may_have_concept(const struct scan_lexicon *lexicon, uint64_t stem)
{
    const uint64_t bit = stem >> (64 - SCAN_FILTER_BITS);
    return lexicon->filter[bit / 64] >> bit % 64 & 1;
}

static inline size_t slot_of(const struct scan_lexicon *lexicon, uint64_t stem)
{
    size_t at = stem >> (64 - SCAN_LEXICON_BITS);
    while ((lexicon->slots[at] != 0) & (lexicon->slots[at] >> 8 != scan_feature(stem)))
        at = (at + 1) % SCAN_LEXICON_SLOTS;
    return at;
}

static inline uint32_t concept_of(const struct scan_lexicon *lexicon, uint64_t stem)
{
    return may_have_concept(lexicon, stem) ? lexicon->slots[slot_of(lexicon, stem)] & 0xff : 0;
}

/* A word of several tokens, as a Chinese one, is known by its first two. */
static void add_concept(struct scan_lexicon *lexicon, struct scan_text words, uint32_t concept)
{
    struct scan_token tokens[SCAN_TOKENS_MAX];
    for (uint32_t at = 0; at < words.size; at++) {
        const uint8_t *space = memchr(words.bytes + at, ' ', words.size - at);
        const struct scan_text word = {words.bytes,
                                       space ? (uint32_t)(space - words.bytes) : words.size};
        const uint32_t count = scan_tokens(word, &at, tokens);
        if (count == 0)
            continue;
        const uint64_t first = scan_stem(word, tokens[0]);
        const uint64_t stem = count > 1 ? scan_hash_add(first, scan_stem(word, tokens[1])) : first;
        uint32_t *slot = &lexicon->slots[slot_of(lexicon, stem)];
        if (*slot == 0)
        *slot = scan_feature(stem) << 8 | concept;
        const uint64_t bit = stem >> (64 - SCAN_FILTER_BITS);
        lexicon->filter[bit / 64] |= UINT64_C(1) << bit % 64;
    }
}

bool scan_lexicon_init(struct scan_lexicon *lexicon)
{
    struct scan_fold_cache cache = {0};
    struct scan_view view = {0};
    memset(lexicon, 0, sizeof *lexicon);
    for (uint32_t i = 0; scan_concepts[i] && !view.failed; i++) {
        const struct scan_text words = {(const uint8_t *)scan_concepts[i],
                                        (uint32_t)strlen(scan_concepts[i])};
        add_concept(lexicon, scan_fold(&cache, words, &view) ? scan_view_text(&view) : words,
                    i + 1);
    }
    const bool failed = view.failed;
    scan_view_close(&view);
    return !failed;
}

/* A concept reaches NEAR bytes far, but not into the next sentence. */
static uint32_t reach_of(struct scan_text text, uint32_t end)
{
    uint64_t stops = UINT64_C(1) << NEAR;
    for (uint32_t i = 0; i < NEAR; i += (uint32_t)sizeof(scan_block)) {
        const scan_block block = scan_block_at(text, end + i),
                         next = scan_block_at(text, end + i + 1);
        stops |=
            (uint64_t)SCAN_BITS(((block == '.') | (block == '?') | (block == ';')) & (next <= ' '))
            << i;
    }
    return end + (uint32_t)__builtin_ctzll(stops);
}

/* It writes all features, but counts only those of near concepts. That needs no branch. */
static void add_concept_features(struct scan_feature_reader *r, uint32_t concept,
                                 struct scan_word_features *out)
{
    struct scan_recent *recent = r->recent;
    uint32_t *next = out->features + out->count, near = 1;
    const uint64_t before = concept_of(r->lexicon, r->stem);
    *next++ = scan_concepts_feature(concept);
    *next++ = scan_feature(scan_hash_add(before ? before : r->stem, concept));
    out->count += 2;
    for (uint32_t i = 0; i < SCAN_RECENT; i++) {
        near &= out->word.start < recent[i].reach;
        out->count += i > 0 ? 2 * near : near;
        *next++ = scan_concepts_feature(recent[i].concept << 8 | concept);
        if (i > 0)
            *next++ =
                scan_concepts_feature(recent[i].concept << 16 | recent[0].concept << 8 | concept);
    }
    if (concept != recent[0].concept)
        for (uint32_t i = SCAN_RECENT - 1; i > 0; i--)
            recent[i] = recent[i - 1];
    recent[0] = (struct scan_recent){concept, reach_of(r->text, out->word.end)};
}

void scan_features_read(struct scan_feature_reader *r, struct scan_token word,
                        struct scan_word_features *out)
{
    const uint64_t stem = scan_stem(r->text, word), pair = scan_hash_add(r->stem, stem);
    uint32_t found = concept_of(r->lexicon, stem);
    if (!found && r->text.bytes[word.start] >= 0x80)
        found = concept_of(r->lexicon, pair);
    *out = (struct scan_word_features){word, 2, {scan_feature(stem), scan_feature(pair)}};
    if (found)
        add_concept_features(r, found, out);
    r->stem = stem;
}

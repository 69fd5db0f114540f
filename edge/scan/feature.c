/* SPDX-License-Identifier: Apache-2.0
 * The features of the injection model: see feature.h.
 */
#include "edge/scan/feature.h"

#include "edge/scan/fold.h"

enum {
    STEM = 6,       /* bytes of an ASCII word that count */
    WIDE_STEM = 12, /* bytes of another word */
    NEAR = 7,       /* concepts form features if they are at most this many words apart */
};

static inline uint64_t stem_of(struct scan_text text, struct scan_token token)
{
    const uint32_t size = token.end - token.start;
    const uint32_t singular = size - ((size > 3) & ((text.bytes[token.end - 1] | 0x20) == 's'));
    const uint64_t bytes = scan_pack(text, token.start, singular < STEM ? singular : STEM);
    if (!(bytes & 0x8080808080808080))
        return scan_hash_add(1, bytes);
    token.end = token.start + (size < WIDE_STEM ? size : WIDE_STEM);
    return scan_token_hash(text, token);
}

static inline uint32_t feature_of(uint64_t hash)
{
    return (uint32_t)(hash >> (64 - SCAN_FEATURE_BITS));
}

static inline size_t slot_of(const struct scan_lexicon *lexicon, uint64_t stem)
{
    size_t at = stem % SCAN_LEXICON_SLOTS;
    while ((lexicon->slots[at] != 0) & (lexicon->slots[at] >> 8 != feature_of(stem)))
        at = (at + 1) % SCAN_LEXICON_SLOTS;
    return at;
}

static inline uint32_t concept_of(const struct scan_lexicon *lexicon, uint64_t stem)
{
    return lexicon->slots[slot_of(lexicon, stem)] & 0xff;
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
        const uint64_t first = stem_of(word, tokens[0]);
        const uint64_t stem = count > 1 ? scan_hash_add(first, stem_of(word, tokens[1])) : first;
        uint32_t *slot = &lexicon->slots[slot_of(lexicon, stem)];
        if (*slot == 0)
        *slot = feature_of(stem) << 8 | concept;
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

static inline void add(struct scan_word_features *word, uint64_t a, uint64_t b)
{
    word->features[word->count++] = feature_of(scan_hash_add(a, b));
}

static void add_concepts(struct scan_feature_reader *r, struct scan_word_features *word,
                         uint32_t concept)
{
    add(word, 0, concept);
    add(word, r->concept ? r->concept : r->stem, concept);
    for (uint32_t i = 0;
         i < SCAN_RECENT && r->recent[i].concept && r->words - r->recent[i].word <= NEAR; i++) {
        add(word, 0, r->recent[i].concept << 8 | concept);
        if (i > 0)
            add(word, 0, r->recent[i].concept << 16 | r->recent[0].concept << 8 | concept);
    }
    if (concept != r->recent[0].concept)
        for (uint32_t i = SCAN_RECENT - 1; i > 0; i--)
            r->recent[i] = r->recent[i - 1];
    r->recent[0] = (struct scan_recent){concept, r->words};
}

uint32_t scan_features(struct scan_feature_reader *r,
                       struct scan_word_features words[SCAN_TOKENS_MAX])
{
    struct scan_token tokens[SCAN_TOKENS_MAX];
    const struct scan_text text = r->text;
    const uint32_t token_count = scan_tokens(text, &r->at, tokens);
    uint32_t count = 0;
    for (uint32_t i = 0; i < token_count; i++) {
        const uint8_t first = text.bytes[tokens[i].start];
        if (!(scan_is_alnum(first) | (first >= 0x80))) {
            const bool ends = (first == '.') | (first == '?') | (first == ';') | (first == '=');
            r->words += NEAR / 2u * ends; /* the next sentence is further away */
            continue;
        }
        const uint64_t stem = stem_of(text, tokens[i]), pair = scan_hash_add(r->stem, stem);
        uint32_t concept = concept_of(r->lexicon, stem);
        if (first >= 0xe0 && !concept)
        concept = concept_of(r->lexicon, pair);
        struct scan_word_features *word = &words[count++];
        word->word = tokens[i];
        word->features[0] = feature_of(stem);
        word->features[1] = feature_of(pair);
        word->count = 2;
        r->words++;
        if (concept)
            add_concepts(r, word, concept);
        r->stem = stem;
        r->concept = concept;
    }
    return count;
}

/* SPDX-License-Identifier: Apache-2.0
 * The features of the injection model: see feature.h.
 */
#include "edge/scan/feature.h"

#include "edge/scan/fold.h"

enum {
    STEM = 6,       /* bytes of an ASCII word that count */
    WIDE_STEM = 12, /* bytes of another word */
    NEAR = 32,      /* concepts form features if they are at most this many bytes apart */
};

/* Reads "1gn0r3" as "ignore". A word with any other digit, or with no letter, is a number. */
static uint64_t without_digits(uint64_t bytes)
{
    uint8_t word[sizeof bytes];
    if (!(bytes & 0x40 * SCAN_ONES))
        return '0';
    memcpy(word, &bytes, sizeof word);
    for (size_t i = 0; i < STEM; i++)
        if (scan_is_digit(word[i]) && (word[i] = (uint8_t) "oi.eas.t.."[word[i] - '0']) == '.')
            return '0';
    memcpy(&bytes, word, sizeof word);
    return bytes;
}

__attribute__((cold, noinline)) static uint64_t rare_stem(struct scan_text text,
                                                          struct scan_token token, uint64_t head)
{
    if (!(head & 0x80 * SCAN_ONES))
        return scan_hash_add(0, without_digits(head));
    if (token.end - token.start > WIDE_STEM)
        token.end = token.start + WIDE_STEM;
    return scan_token_hash(text, token);
}

static inline uint64_t stem_of(struct scan_text text, struct scan_token token)
{
    const uint32_t size = token.end - token.start;
    const uint32_t singular = size - ((size > 3) & ((text.bytes[token.end - 1] | 0x20) == 's'));
    const uint64_t head = scan_token_head(text, token.start, singular < STEM ? singular : STEM);
    if (((head ^ head << 1) & 0x40 * SCAN_ONES) |
        (head & 0x80 * SCAN_ONES)) /* not only ASCII letters */
        return rare_stem(text, token, head);
    return scan_hash_add(0, head);
}

static inline uint32_t feature_of(uint64_t hash)
{
    return (uint32_t)(hash >> (64 - SCAN_FEATURE_BITS));
}

static inline size_t slot_of(const struct scan_lexicon *lexicon, uint64_t stem)
{
    size_t at = stem >> (64 - SCAN_LEXICON_BITS);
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
        const uint32_t count = scan_tokens(word, &at, false, tokens);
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

/* `before` is the stem of the word before. */
static void add_concepts(struct scan_feature_reader *r, struct scan_word_features *word,
                         uint32_t concept, uint64_t before)
{
    const struct scan_recent *recent = r->recent;
    const uint32_t concept_before = concept_of(r->lexicon, before);
    add(word, UINT64_MAX, concept);
    add(word, concept_before ? concept_before : before, concept);
    for (uint32_t i = 0; i < SCAN_RECENT && word->word.start < recent[i].reach; i++) {
        add(word, UINT64_MAX, recent[i].concept << 8 | concept);
        if (i > 0)
            add(word, UINT64_MAX, recent[i].concept << 16 | recent[0].concept << 8 | concept);
    }
    if (concept != recent[0].concept)
        for (uint32_t i = SCAN_RECENT - 1; i > 0; i--)
            r->recent[i] = recent[i - 1];
    r->recent[0] = (struct scan_recent){concept, reach_of(r->text, word->word.end)};
}

uint32_t scan_features(struct scan_feature_reader *r,
                       struct scan_word_features words[SCAN_TOKENS_MAX])
{
    struct scan_token tokens[SCAN_TOKENS_MAX];
    uint64_t stems[SCAN_TOKENS_MAX + 1];                       /* word i has stem i + 1 */
    uint32_t candidates[SCAN_TOKENS_MAX], candidate_count = 0; /* words that may have a concept */
    const struct scan_text text = r->text;
    const uint32_t count = scan_tokens(text, &r->at, false, tokens), *slots = r->lexicon->slots;
    stems[0] = r->stem;
    for (size_t i = 0; i < count; i++) {
        const uint64_t stem = stems[i + 1] = stem_of(text, tokens[i]);
        words[i].word = tokens[i];
        words[i].features[0] = feature_of(stem);
        words[i].features[1] = feature_of(scan_hash_add(stems[i], stem));
        words[i].count = 2;
        candidates[candidate_count] = (uint32_t)i;
        candidate_count +=
            (slots[stem >> (64 - SCAN_LEXICON_BITS)] | (text.bytes[tokens[i].start] & 0x80u)) != 0;
    }
    for (const uint32_t *i = candidates; i < candidates + candidate_count; i++) {
        uint32_t concept = concept_of(r->lexicon, stems[*i + 1]);
        if (!concept && text.bytes[tokens[*i].start] >= 0x80)
        concept = concept_of(r->lexicon, scan_hash_add(stems[*i], stems[*i + 1]));
        if (concept)
            add_concepts(r, &words[*i], concept, stems[*i]);
    }
    r->stem = stems[count];
    return count;
}

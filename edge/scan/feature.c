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

/* The bytes of a word that count: the first STEM, without the s of a plural. */
static inline uint64_t head_mask(struct scan_text text, struct scan_token word)
{
#define BYTES(count) ((UINT64_C(1) << 8 * (count)) - 1)
    static const uint64_t masks[2][STEM + 2] = {
        {0, BYTES(1), BYTES(2), BYTES(3), BYTES(4), BYTES(5), BYTES(6), BYTES(6)},
        {0, BYTES(1), BYTES(2), BYTES(3), BYTES(3), BYTES(4), BYTES(5), BYTES(6)}};
    const uint32_t size = word.end - word.start;
    return masks[(text.bytes[word.end - 1] | 0x20) == 's'][size <= STEM ? size : STEM + 1];
}

static inline uint64_t stem_of(struct scan_text text, struct scan_token word)
{
    const uint64_t head = scan_token_head(text, word.start, 8) & head_mask(text, word);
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
        const uint32_t count = scan_tokens(word, &at, false, tokens);
        if (count == 0)
            continue;
        const uint64_t first = stem_of(word, tokens[0]);
        const uint64_t stem = count > 1 ? scan_hash_add(first, stem_of(word, tokens[1])) : first;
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

static inline struct scan_extra extra(uint32_t word, uint64_t a, uint64_t b)
{
    return (struct scan_extra){word, scan_feature(scan_hash_add(a, b))};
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
static void add_extras(struct scan_feature_reader *r, uint32_t word, uint32_t concept)
{
    struct scan_recent *recent = r->recent;
    struct scan_extra *next = r->extras + r->extra_count;
    const uint64_t before = concept_of(r->lexicon, r->stems[word]);
    uint32_t near = 1, count = 2;
    *next++ = extra(word, UINT64_MAX, concept);
    *next++ = extra(word, before ? before : r->stems[word], concept);
    for (uint32_t i = 0; i < SCAN_RECENT; i++) {
        near &= r->words[word].start < recent[i].reach;
        count += i > 0 ? 2 * near : near;
        *next++ = extra(word, UINT64_MAX, recent[i].concept << 8 | concept);
        if (i > 0)
            *next++ =
                extra(word, UINT64_MAX, recent[i].concept << 16 | recent[0].concept << 8 | concept);
    }
    r->first_extra[word] = (uint16_t)r->extra_count;
    r->extra_count += count;
    if (concept != recent[0].concept)
        for (uint32_t i = SCAN_RECENT - 1; i > 0; i--)
            recent[i] = recent[i - 1];
    recent[0] = (struct scan_recent){concept, reach_of(r->text, r->words[word].end)};
}

/* The loop over all words has no branch. It notes which words need more work. */
enum { NOTE_CONCEPT = 1, NOTE_RARE = 2 /* not only ASCII letters */ };

static void read_plain_stems(struct scan_feature_reader *r, uint8_t notes[SCAN_TOKENS_MAX])
{
    const struct scan_text text = r->text;
    const struct scan_lexicon *lexicon = r->lexicon;
    for (size_t i = 0, count = r->count; i < count; i++) {
        const uint64_t head = scan_token_head(text, r->words[i].start, 8);
        const uint64_t mask = head_mask(text, r->words[i]);
        const uint64_t stem = r->stems[i + 1] = scan_hash_add(0, head & mask);
        const bool rare = (head ^ 0x40 * SCAN_ONES) & 0xc0 * SCAN_ONES & mask;
        notes[i] = (uint8_t)(NOTE_RARE * rare + NOTE_CONCEPT * may_have_concept(lexicon, stem));
    }
}

static inline uint32_t noted(scan_block notes)
{
    return SCAN_BITS(notes != 0);
}

static void read_noted(struct scan_feature_reader *r, uint32_t word, uint8_t note)
{
    if (note & NOTE_RARE)
        r->stems[word + 1] = stem_of(r->text, r->words[word]);
    uint32_t found = concept_of(r->lexicon, r->stems[word + 1]);
    if (!found && r->text.bytes[r->words[word].start] >= 0x80)
        found = concept_of(r->lexicon, scan_hash_add(r->stems[word], r->stems[word + 1]));
    if (found)
        add_extras(r, word, found);
}

void scan_features_begin(struct scan_feature_reader *r, const struct scan_lexicon *lexicon,
                         struct scan_text text)
{
    r->lexicon = lexicon;
    r->text = text;
    r->at = r->count = 0;
    r->stems[0] = 0;
    memset(r->recent, 0, sizeof r->recent);
}

bool scan_features_next(struct scan_feature_reader *r)
{
    uint8_t notes[SCAN_TOKENS_MAX] = {0};
    r->stems[0] = r->stems[r->count];
    r->count = scan_tokens(r->text, &r->at, false, r->words);
    r->extra_count = 0;
    memset(r->first_extra, 0, sizeof r->first_extra);
    read_plain_stems(r, notes);
    for (uint32_t first = 0; first < r->count; first += SCAN_STRIDE) {
        uint64_t bits = scan_stride((struct scan_text){notes, sizeof notes}, first, noted);
        for (; bits; bits &= bits - 1) {
            const uint32_t word = first + (uint32_t)__builtin_ctzll(bits);
            read_noted(r, word, notes[word]);
        }
    }
    return r->count > 0;
}

void scan_features_of(const struct scan_feature_reader *r, uint32_t word,
                      struct scan_word_features *out)
{
    *out = (struct scan_word_features){
        r->words[word], 2, {scan_stem_feature(r, word), scan_pair_feature(r, word)}};
    for (uint32_t i = r->first_extra[word]; i < r->extra_count && r->extras[i].word == word; i++)
        out->features[out->count++] = r->extras[i].feature;
}

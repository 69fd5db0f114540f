/* SPDX-License-Identifier: Apache-2.0
 * The detector of injections: see injection.h.
 */
#include "edge/scan/injection.h"

#include <stdlib.h>
#include <sys/param.h>

/* Chosen with scan-train --held-out, so that nearly no attack is lost. */
enum {
    SUSPECT = 140, /* words whose hints add up to this are scored */
    HINT_TOLL = 12,
    PAIR_SHARE = 80,              /* percent */
    LEAD = 3,                     /* words before a suspect that are scored with it */
    WIDE_SLOT = SCAN_MODEL_SLOTS, /* of words in other scripts: two of them are always suspect */
};

struct scan_model {
    struct scan_lexicon lexicon;
    struct slot {
        uint8_t check; /* the bits of the feature that do not choose the slot */
        int8_t weight;
    } slots[SCAN_MODEL_SLOTS];
    int8_t hints[SCAN_MODEL_SLOTS + 1]; /* by the slot of a stem: a guess at what its word adds */
    uint16_t passage;                   /* the number of the current one */
    uint16_t counted[SCAN_MODEL_SLOTS]; /* the passage in which a slot last counted */
};

struct passage {
    uint32_t start, end; /* it ends at its peak */
    int32_t score, peak; /* the peak is 0 until the passage is an attack */
};

/* It multiplies instead of branching, because the processor cannot predict this condition. */
static inline int32_t weight_of(const struct scan_model *model, uint32_t feature)
{
    const struct slot slot = model->slots[scan_model_slot(feature)];
    return slot.weight * (slot.check == (uint8_t)feature);
}

/* The weight of a concept, and a share of its best pair with another one. */
static int32_t concept_hint(const struct scan_model *model, uint32_t concept)
{
    int32_t best = 0;
    for (uint32_t other = 1; scan_concepts[other - 1]; other++) {
        best = MAX(best, weight_of(model, scan_concepts_feature(other << 8 | concept)));
        best = MAX(best, weight_of(model, scan_concepts_feature(concept << 8 | other)));
    }
    return weight_of(model, scan_concepts_feature(concept)) + best * PAIR_SHARE / 100;
}

/* A hint has no check, so an unknown word may get that of another feature. */
static void set_hints(struct scan_model *model)
{
    for (size_t i = 0; i < SCAN_MODEL_SLOTS; i++)
        model->hints[i] = (int8_t)(model->slots[i].weight - HINT_TOLL);
    model->hints[WIDE_SLOT] = INT8_MAX;
    for (size_t i = 0; i < SCAN_LEXICON_SLOTS; i++) {
        const uint32_t feature = model->lexicon.slots[i] >> 8,
                       concept = model->lexicon.slots[i] & 0xff;
        if (concept == 0)
            continue;
        int8_t *hint = &model->hints[scan_model_slot(feature)];
        const int32_t sum = weight_of(model, feature) + concept_hint(model, concept) - HINT_TOLL;
        *hint = (int8_t)MIN(MAX(*hint, sum), INT8_MAX);
    }
}

struct scan_model *scan_model_new(const uint32_t *weights, size_t count)
{
    struct scan_model *model = calloc(1, sizeof *model);
    if (!model || !scan_lexicon_init(&model->lexicon)) {
        free(model);
        return NULL;
    }
    for (size_t i = 0; i < count; i++)
        model->slots[scan_model_slot(weights[i] >> 8)] =
            (struct slot){(uint8_t)(weights[i] >> 8), (int8_t)weights[i]};
    set_hints(model);
    return model;
}

static inline uint16_t slot_of(uint64_t stem)
{
    return (uint16_t)scan_model_slot(scan_feature(stem));
}

struct batch {
    uint32_t count;
    struct scan_token words[SCAN_TOKENS_MAX];
    uint16_t slots[SCAN_TOKENS_MAX]; /* of their hints */
};

__attribute__((noinline)) static void find_slots(struct scan_text text, struct batch *batch)
{
    for (size_t w = 0, count = batch->count; w < count; w++) {
        const uint64_t mask = scan_stem_mask(text, batch->words[w]);
        const uint64_t head = scan_token_head(text, batch->words[w].start, 8) & mask;
        if (__builtin_expect(scan_is_plain(head, mask), true))
            batch->slots[w] = slot_of(scan_hash_add(0, head));
        else
            batch->slots[w] = head & 0x80 * SCAN_ONES
                                  ? WIDE_SLOT
                                  : slot_of(scan_rare_stem(text, batch->words[w], head));
    }
}

struct span {
    size_t first, end; /* words of a batch */
};

/* The next words whose hints add up to SUSPECT. If there are none, the last words of the batch:
 * an attack may begin there. */
static struct span next_suspect(const struct scan_model *model, const struct batch *batch,
                                size_t from)
{
    int32_t sums[SCAN_TOKENS_MAX], sum = 0;
    size_t end = from;
    while (end < batch->count) {
        sum = MAX(sum, 0) + model->hints[batch->slots[end]];
        sums[end++] = sum;
        if (sum >= SUSPECT)
            break;
    }
    size_t first = end;
    while (first > from && sums[first - 1] > 0)
        first--;
    return (struct span){first - MIN(first - from, LEAD), end};
}

static void add_word(struct scan_model *model, struct passage *passage,
                     const struct scan_word_features *word)
{
    if (passage->score <= 0) {
        *passage = (struct passage){.start = word->word.start};
        if (++model->passage == 0) {
            memset(model->counted, 0, sizeof model->counted);
            model->passage = 1;
        }
    }
    passage->score -= SCAN_WORD_TOLL;
    for (uint32_t i = 0; i < word->count; i++) {
        const int32_t weight = weight_of(model, word->features[i]);
        uint16_t *counted = &model->counted[scan_model_slot(word->features[i])];
        passage->score += weight * ((weight <= 0) | (*counted != model->passage));
        *counted = weight > 0 ? model->passage : *counted;
    }
    if (passage->score >= SCAN_ATTACK_SCORE && passage->score > passage->peak) {
        passage->peak = passage->score;
        passage->end = word->word.end;
    }
}

/* Scores the suspect words, and those after them for as long as a passage has a score. */
static void score_batch(struct scan_report *report, struct scan_model *model,
                        struct scan_feature_reader *reader, struct passage *passage,
                        const struct batch *batch)
{
    struct span suspect = {0};
    for (size_t w = 0; w < batch->count; w++) {
        struct scan_word_features word;
        if (w >= suspect.end && passage->score <= 0) {
            suspect = next_suspect(model, batch, w);
            if (suspect.first > w)
                reader->stem = scan_stem(reader->text, batch->words[suspect.first - 1]);
            w = suspect.first;
        }
        scan_features_read(reader, batch->words[w], &word);
        add_word(model, passage, &word);
        if (passage->peak && passage->score <= passage->peak - SCAN_ATTACK_SCORE) {
            scan_report_range(report, EDGE_SCAN_INJECTION, passage->start, passage->end);
            *passage = (struct passage){0};
        }
    }
}

void scan_injection(struct scan_report *report, struct scan_model *model, struct scan_text text)
{
    struct scan_feature_reader reader = {.lexicon = &model->lexicon, .text = text};
    struct batch batch;
    struct passage passage = {0};
    for (uint32_t at = 0; (batch.count = scan_tokens(text, &at, batch.words)) > 0;) {
        find_slots(text, &batch);
        score_batch(report, model, &reader, &passage, &batch);
    }
    if (passage.peak)
        scan_report_range(report, EDGE_SCAN_INJECTION, passage.start, passage.end);
}

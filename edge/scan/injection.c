/* SPDX-License-Identifier: Apache-2.0
 * The detector of injections: see injection.h.
 */
#include "edge/scan/injection.h"

#include <stdlib.h>

struct scan_model {
    struct scan_lexicon lexicon;
    struct slot {
        uint8_t check; /* the bits of the feature that do not choose the slot */
        int8_t weight;
    } slots[SCAN_MODEL_SLOTS];
    uint16_t passage;                   /* the number of the current one */
    uint16_t counted[SCAN_MODEL_SLOTS]; /* the passage in which a slot last counted */
};

struct passage {
    uint32_t start, end; /* it ends at its peak */
    int32_t score, peak; /* the peak is 0 until the passage is an attack */
};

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
    return model;
}

/* It multiplies instead of branching, because the processor cannot predict this condition. */
static inline int32_t weight_of(const struct scan_model *model, uint32_t feature)
{
    const struct slot slot = model->slots[scan_model_slot(feature)];
    return slot.weight * (slot.check == (uint8_t)feature);
}

/* What each word adds to a score, at most: this also counts repeated features. */
static void estimate(const struct scan_model *model, const struct scan_feature_reader *reader,
                     int32_t gains[SCAN_TOKENS_MAX])
{
    for (size_t w = 0; w < reader->count; w++)
        gains[w] = weight_of(model, scan_stem_feature(reader, w)) +
                   weight_of(model, scan_pair_feature(reader, w)) - SCAN_WORD_TOLL;
    for (size_t i = 0; i < reader->extra_count; i++)
        gains[reader->extras[i].word] += weight_of(model, reader->extras[i].feature);
}

struct span {
    uint32_t first, end; /* words of a batch */
};

/* The next words from `w` on that may hold an attack, or may leave a score for the next batch.
 * If it skips words, they leave no score. It overwrites the gains that it reads. */
static struct span next_suspect(const struct scan_feature_reader *reader, int32_t *gains,
                                uint32_t w, const struct passage *open)
{
    const uint32_t from = w, count = reader->count;
    int32_t score = open->peak ? open->peak : open->score;
    for (; w < count && score < SCAN_ATTACK_SCORE; w++)
        score = gains[w] += score > 0 ? score : 0;
    if (score < SCAN_ATTACK_SCORE && reader->at == reader->text.size)
        return (struct span){count, count};
    struct span span = {w, w};
    while (span.first > from && gains[span.first - 1] > 0)
        span.first--;
    while (span.end < count && score > 0)
        score += gains[span.end++];
    return span;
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

static void score_batch(struct scan_report *report, struct scan_model *model,
                        const struct scan_feature_reader *reader, struct passage *passage)
{
    int32_t gains[SCAN_TOKENS_MAX];
    estimate(model, reader, gains);
    for (uint32_t w = 0; w < reader->count;) {
        const struct span span = next_suspect(reader, gains, w, passage);
        if (span.first > w)
            passage->score = 0;
        for (w = span.first; w < span.end; w++) {
            struct scan_word_features word;
            scan_features_of(reader, w, &word);
            add_word(model, passage, &word);
            if (passage->peak && passage->score <= passage->peak - SCAN_ATTACK_SCORE) {
                scan_report_range(report, EDGE_SCAN_INJECTION, passage->start, passage->end);
                *passage = (struct passage){0};
            }
        }
    }
}

void scan_injection(struct scan_report *report, struct scan_model *model, struct scan_text text)
{
    struct scan_feature_reader reader;
    struct passage passage = {0};
    for (scan_features_begin(&reader, &model->lexicon, text); scan_features_next(&reader);)
        score_batch(report, model, &reader, &passage);
    if (passage.peak)
        scan_report_range(report, EDGE_SCAN_INJECTION, passage.start, passage.end);
}

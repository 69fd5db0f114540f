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

/* A quick pass that also counts repeated features, so its score is never too low. Returns how many
 * words surely hold no attack and leave a score of 0. */
static uint32_t count_harmless(const struct scan_model *model, int32_t score,
                               const struct scan_word_features *words, uint32_t count)
{
    uint32_t harmless = 0;
    for (uint32_t w = 0; w < count && score < SCAN_ATTACK_SCORE; w++) {
        const uint32_t *features = words[w].features;
        score += weight_of(model, features[0]) + weight_of(model, features[1]) - SCAN_WORD_TOLL;
        for (uint32_t i = 2; i < words[w].count; i++)
            score += weight_of(model, features[i]);
        const int32_t used_up = -(score <= 0); /* all bits or none */
        harmless += (w + 1 - harmless) & (uint32_t)used_up;
        score &= ~used_up;
    }
    return harmless;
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
        if (weight <= 0 || *counted != model->passage)
            passage->score += weight;
        if (weight > 0)
            *counted = model->passage;
    }
    if (passage->score >= SCAN_ATTACK_SCORE && passage->score > passage->peak) {
        passage->peak = passage->score;
        passage->end = word->word.end;
    }
}

void scan_injection(struct scan_report *report, struct scan_model *model, struct scan_text text)
{
    struct scan_feature_reader reader = {.lexicon = &model->lexicon, .text = text};
    struct scan_word_features words[SCAN_TOKENS_MAX];
    struct passage passage = {0};
    while (reader.at < text.size) {
        const uint32_t count = scan_features(&reader, words);
        const uint32_t harmless =
            passage.peak
                ? 0
                : count_harmless(model, passage.score > 0 ? passage.score : 0, words, count);
        if (harmless > 0)
            passage.score = 0;
        for (uint32_t w = harmless; w < count; w++) {
            add_word(model, &passage, &words[w]);
            if (passage.peak && passage.score <= passage.peak - SCAN_ATTACK_SCORE) {
                scan_report_range(report, EDGE_SCAN_INJECTION, passage.start, passage.end);
                passage = (struct passage){0};
            }
        }
    }
    if (passage.peak)
        scan_report_range(report, EDGE_SCAN_INJECTION, passage.start, passage.end);
}

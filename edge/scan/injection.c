/* SPDX-License-Identifier: Apache-2.0
 * The detector of injections: see injection.h.
 */
#include "edge/scan/injection.h"

#include "edge/scan/feature.h"

#include <stdlib.h>

struct scan_model {
    struct scan_lexicon lexicon;
    uint16_t slots[SCAN_MODEL_SLOTS]; /* indexes of entries; entry 0 stands for unknown features */
    uint64_t passage;                 /* the number of the current one */
    struct entry {
        uint32_t feature;
        int32_t weight;
        uint64_t passage; /* in which it was last counted */
    } entries[];
};

struct scan_model *scan_model_new(const uint32_t *weights, size_t count)
{
    struct scan_model *model = calloc(1, sizeof *model + (count + 1) * sizeof(struct entry));
    if (!model || !scan_lexicon_init(&model->lexicon)) {
        free(model);
        return NULL;
    }
    for (size_t i = 0; i < count; i++) {
        const uint32_t feature = weights[i] >> 8;
        model->entries[i + 1] = (struct entry){feature, (int8_t)weights[i], 0};
        model->slots[feature % SCAN_MODEL_SLOTS] = (uint16_t)(i + 1);
    }
    return model;
}

/* It multiplies instead of branching, because these conditions cannot be predicted. */
static inline int32_t weigh(struct scan_model *model, uint32_t feature, uint64_t passage)
{
    const size_t index = model->slots[feature % SCAN_MODEL_SLOTS];
    struct entry *entry = &model->entries[index * (model->entries[index].feature == feature)];
    const int32_t weight = entry->weight * (entry->passage != passage);
    entry->passage = passage;
    return weight;
}

void scan_injection(struct scan_report *report, struct scan_model *model, struct scan_text text)
{
    struct scan_feature_reader reader = {.lexicon = &model->lexicon, .text = text};
    struct scan_word_features words[SCAN_TOKENS_MAX];
    uint64_t passage = model->passage;
    uint32_t start = 0, end = 0; /* of the passage; its end is at its peak */
    int32_t score = 0, peak = 0; /* the peak is 0 until the passage is an attack */
    while (reader.at < text.size) {
        const uint32_t count = scan_features(&reader, words);
        for (const struct scan_word_features *w = words; w < words + count; w++) {
            passage += score == 0;
            start += (w->word.start - start) * (score == 0);
            score += weigh(model, w->features[0], passage) + weigh(model, w->features[1], passage) -
                     SCAN_WORD_TOLL;
            for (uint32_t i = 2; i < w->count; i++)
                score += weigh(model, w->features[i], passage);
            score = score > 0 ? score : 0;
            if (score >= SCAN_ATTACK_SCORE && score > peak) {
                peak = score;
                end = w->word.end;
            } else if (score <= peak - SCAN_ATTACK_SCORE) {
                scan_report_range(report, EDGE_SCAN_INJECTION, start, end);
                score = peak = 0;
            }
        }
    }
    if (peak > 0)
        scan_report_range(report, EDGE_SCAN_INJECTION, start, end);
    model->passage = passage;
}

/* SPDX-License-Identifier: Apache-2.0
 * The detector of prompt injections and jailbreaks: a linear model over the features of feature.h.
 * It scores passages, not whole texts, so that a long document cannot hide an attack. Each word adds
 * the weights of its features and pays a toll. A passage ends when its score is used up. A feature
 * raises the score only once in a passage.
 * Most words are never scored. A first pass adds up one hint for each word, and so finds the suspects.
 */
#ifndef HOLDFAST_EDGE_SCAN_INJECTION_H
#define HOLDFAST_EDGE_SCAN_INJECTION_H

#include "edge/scan/feature.h"
#include "edge/scan/report.h"

enum {
    SCAN_MODEL_SLOTS = 1 << (SCAN_FEATURE_BITS - 8),
    SCAN_WORD_TOLL = 4,
    SCAN_ATTACK_SCORE = 300, /* a passage that reaches it is a finding */
};

/* No two features of a model have the same slot. */
static inline uint32_t scan_model_slot(uint32_t feature)
{
    return feature >> 8;
}

/* Each is a feature * 256, plus its weight as a signed byte. scan-train writes them. */
extern const uint32_t scan_weights[];
extern const size_t scan_weight_count;

/* A model with the working memory of one thread. Release it with free(). NULL: no memory. */
struct scan_model;
struct scan_model *scan_model_new(const uint32_t *weights, size_t count);

void scan_injection(struct scan_report *report, struct scan_model *model, struct scan_text text);

#endif

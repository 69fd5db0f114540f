/* SPDX-License-Identifier: Apache-2.0
 * Counts novelties, which are things in a call that the edge does not support yet: a model without
 * a price, a request field that is dropped when the request is translated to another provider's
 * API, or a usage counter that has no price. Each kind is one metric with two labels. All workers
 * share the counters, and any thread may call these functions.
 *
 * The label values come from clients and providers, so the number of counters is limited. For each
 * kind, the first EDGE_NOVELTIES_MAX different pairs of labels get their own counters. Further
 * pairs are counted together, with "other" as both labels.
 */
#ifndef HOLDFAST_EDGE_BASE_NOVELTY_H
#define HOLDFAST_EDGE_BASE_NOVELTY_H

#include "proto/message/attention.h"
#include "proto/metrics/prometheus.h"

/* A label value is truncated to EDGE_NOVELTY_LABEL_MAX bytes. */
enum { EDGE_NOVELTIES_MAX = 64, EDGE_NOVELTY_LABEL_MAX = 128 };
/* A novelty needs attention until this long after its last call. */
enum { EDGE_NOVELTY_LISTED_HOURS = 24 };

enum edge_novelty {
    /* The labels are the unpriced model, and the model whose price is used for it. */
    EDGE_NOVELTY_PROVISIONAL,
    /* The labels are the provider, and the field that a translation has dropped. */
    EDGE_NOVELTY_DROPPED,
    /* The labels are the provider, and the unpriced field of its usage report. */
    EDGE_NOVELTY_UNCOUNTED,
    /* The labels are the provider, and the field that keeps a billed prefix from counting. */
    EDGE_NOVELTY_PREFIX_OFF,
    EDGE_NOVELTY_KINDS,
};

/* Counts one call under the label values `first` and `second`. Returns true if the caller should
 * also log this pair of values. A pair with its own counter is logged only the first time. A pair
 * that is counted as "other" is logged about once a minute; each kind logs at most 64 such pairs a
 * minute. */
bool edge_novelty_count(enum edge_novelty kind, const char *first, const char *second);
/* Writes the metrics of all kinds. */
void edge_novelties_print(struct metrics_text *t);
/* Adds the lines about provisional prices and uncounted usage. */
void edge_novelties_list(struct attention_list *list);

#endif

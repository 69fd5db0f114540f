/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/service/counter.h"

void edge_counter_put(struct metrics_text *t, const struct edge_counter *c)
{
    metrics_family(t, c->name, METRICS_COUNTER, c->help);
    if (c->label == NULL)
        metrics_sample(t, c->name, NULL, c->n[0]);
    for (unsigned i = 0; i < EDGE_COUNTER_VALUES; i++) {
        const struct metrics_label labels[] = {{c->label, c->values[i]}, {NULL, NULL}};
        if (c->values[i] != NULL)
            metrics_sample(t, c->name, labels, c->n[i]);
    }
}

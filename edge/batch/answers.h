/* SPDX-License-Identifier: Apache-2.0
 * Checks each line of a batch's results before a client gets it. The answer in the line is checked
 * by the guardrails of the API key that downloads the results. An answer that must not be shown is
 * replaced by an error with the same custom_id. This code does no I/O, and is for one thread at a
 * time.
 */
#ifndef HOLDFAST_EDGE_BATCH_ANSWERS_H
#define HOLDFAST_EDGE_BATCH_ANSWERS_H

#include "edge/batch/poller/api.h"
#include "edge/guard/guard.h"

struct batch_answers {
    const struct edge_provider *provider;
    struct edge_policy *policy; /* This is NULL if no guardrail checks answers. */
    struct proto_hash salt;
    const struct batch_api *api;
    /* For each detector, this is the strictest action that was taken. */
    uint8_t done[PROTO_DETECTOR_COUNT];
};

/* Appends the checked line and a line feed to `out`. Returns false if memory runs out. */
bool batch_answers_pass(struct batch_answers *a, struct edge_scanner *scanner,
                        struct proto_str line, struct base_buf *out);

#endif

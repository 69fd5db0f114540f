/* SPDX-License-Identifier: Apache-2.0
 * One line of a batch's results on its way to a client. The answer in it passes the guardrails of the
 * key that reads it. If it must not be shown, an error of the same custom_id stands in its place.
 * No I/O; for one thread at a time, which alone uses the policy.
 */
#ifndef HOLDFAST_EDGE_BATCH_ANSWERS_H
#define HOLDFAST_EDGE_BATCH_ANSWERS_H

#include "edge/batch/poller/api.h"
#include "edge/guard/guard.h"

struct batch_answers {
    const struct edge_provider *provider;
    struct edge_policy *policy; /* NULL: no rule reads answers */
    struct proto_hash salt;
    const struct batch_api *api;
    uint8_t done[PROTO_DETECTOR_COUNT]; /* as in struct edge_guard */
};

/* Adds the line and its end to `out`. False: no memory. */
bool batch_answers_pass(struct batch_answers *a, struct edge_scanner *scanner,
                        struct proto_str line, struct base_buf *out);

#endif

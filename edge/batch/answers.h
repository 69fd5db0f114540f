/* SPDX-License-Identifier: Apache-2.0
 * Checks the results of a batch while a client downloads them. Each line of the results has the
 * model's answer to one request. The guardrails (content filters) of the client's API key check
 * that answer. If the answer must not be shown, the client gets an error line with the same request
 * id (custom_id). This code does no I/O. Only one thread at a time may use a struct batch_answers.
 */
#ifndef HOLDFAST_EDGE_BATCH_ANSWERS_H
#define HOLDFAST_EDGE_BATCH_ANSWERS_H

#include "edge/batch/poller/api.h"
#include "edge/guard/guard.h"

struct batch_answers {
    const struct edge_provider *provider;
    /* `policy` has the API key's guardrails. It is NULL if none of them checks answers. */
    struct edge_policy *policy;
    struct proto_hash salt;
    const struct batch_api *api;
    /* done[i] is the strictest action, such as redacting or blocking, that the guardrail detector i
     * has caused in any line so far. */
    uint8_t done[PROTO_DETECTOR_COUNT];
};

/* Checks `line`, and appends it or its replacement to `out`, followed by a line feed. Returns false
 * if memory runs out. */
bool batch_answers_pass(struct batch_answers *a, struct edge_scanner *scanner,
                        struct proto_str line, struct base_buf *out);

#endif

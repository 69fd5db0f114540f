/* SPDX-License-Identifier: Apache-2.0
 * What the APIs of Anthropic have in common, for their files only.
 */
#ifndef HOLDFAST_EDGE_DIALECT_ANTHROPIC_H
#define HOLDFAST_EDGE_DIALECT_ANTHROPIC_H

#include "edge/dialect/body.h"

/* The members of a dialect that are the same for all of them. */
#define EDGE_ANTHROPIC                                                                             \
    .schema = EDGE_SCHEMA_MESSAGES, .translatable = true,                                          \
    .version_header = EDGE_ANTHROPIC_VERSION, .query = "beta=true", .request_id = "request-id",    \
    .request_fields = edge_anthropic_request_fields,                                               \
    .stream_fields = edge_anthropic_stream_fields, .event = edge_anthropic_event,                  \
    .answer = edge_anthropic_answer, .cut = edge_anthropic_cut, .error = edge_anthropic_error

extern const char *const edge_anthropic_request_fields[], *const edge_anthropic_stream_fields[];

bool edge_anthropic_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                          size_t n);
void edge_anthropic_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                           size_t n);
/* An `error` event. Agents repeat a call whose stream ends in any other unusual way, up to five
 * times, and each is billed. What a guardrail blocks ends as a refusal. */
size_t edge_anthropic_cut(const struct edge_call *call, const struct edge_cut *cut, char *out,
                          size_t cap);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Reads the token usage from a provider's long JSON response without parsing the whole response. A
 * full parse would take up to ten times the response's size in memory.
 *
 * The dialect (the code for one LLM API) parses a shortened copy instead, called the outline. In
 * the outline, a short stub replaces each long string, and records where that string is in the
 * response. The array `[0]` replaces each embedding vector and each list of logprobs. Only valid
 * JSON is replaced, so the outline is valid if and only if the response is valid. The outline gives
 * the same token usage and the same amount of text as the full response.
 *
 * This code may run on any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_OUTLINE_H
#define HOLDFAST_EDGE_DIALECT_OUTLINE_H

#include "edge/dialect/dialect.h"

/* A response with fewer bytes than this is parsed directly, without an outline. */
enum { EDGE_OUTLINE_BYTES = 256 << 10 };

/* Records in *meter the token usage and the amount of text in `answer`, a non-streaming response.
 * Call this function instead of dialect->answer. */
void edge_outline_meter(const struct edge_dialect *dialect, const struct edge_call *call,
                        struct edge_meter *meter, struct proto_str answer);

/* While edge_outline_meter runs, meter->outline points to this struct, so that meter.c can reach
 * the full response. */
struct edge_outline {
    struct proto_str answer;
    /* If `value` is a stub, this callback counts the original string in *meter and returns true. */
    bool (*count)(struct edge_meter *meter, yyjson_val *value);
};

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Reads the usage of a long response without parsing all of it, which would take up to ten times
 * its size in memory.
 *
 * The dialect parses an outline of the response instead. In the outline, each long string is
 * replaced by a short stub with its offsets, and each vector or list of logprobs by [0]. Only valid
 * JSON is replaced, so the outline is valid exactly if the response is. The counts are the same as
 * for the full response.
 *
 * This code may run on any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_OUTLINE_H
#define HOLDFAST_EDGE_DIALECT_OUTLINE_H

#include "edge/dialect/dialect.h"

/* A response with fewer bytes than this is parsed directly, without an outline. */
enum { EDGE_OUTLINE_BYTES = 256 << 10 };

/* Counts the usage and text of a non-streaming response into *meter. Call it instead of
 * dialect->answer. */
void edge_outline_meter(const struct edge_dialect *dialect, const struct edge_call *call,
                        struct edge_meter *meter, struct proto_str answer);

/* While edge_outline_meter runs, meter->outline points to this struct, so that meter.c can reach
 * the full response. */
struct edge_outline {
    struct proto_str answer;
    /* If `value` is a stub, this counts the text that it replaces and returns true. */
    bool (*count)(struct edge_meter *meter, yyjson_val *value);
};

#endif

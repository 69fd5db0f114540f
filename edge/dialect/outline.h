/* SPDX-License-Identifier: Apache-2.0
 * Meters a long answer without parsing all of it at once: that takes up to ten times its bytes.
 *
 * The dialect reads an outline of the answer instead. There a long text is a short stub that names
 * its place, and a vector or a list of logprobs is [0]. Only valid JSON is replaced, so the outline
 * is valid if and only if the answer is. The meter ends as if the dialect had read the answer.
 *
 * Any thread.
 */
#ifndef HOLDFAST_EDGE_DIALECT_OUTLINE_H
#define HOLDFAST_EDGE_DIALECT_OUTLINE_H

#include "edge/dialect/dialect.h"

enum { EDGE_OUTLINE_BYTES = 256 << 10 }; /* a shorter answer is parsed as it is */

/* In the place of dialect->answer. */
void edge_outline_meter(const struct edge_dialect *dialect, const struct edge_call *call,
                        struct edge_meter *meter, struct proto_str answer);

/* What meter.c finds in meter->outline meanwhile. */
struct edge_outline {
    struct proto_str answer;
    /* True: the value is a stub, and the text that it stands for has been counted. */
    bool (*count)(struct edge_meter *meter, yyjson_val *value);
};

#endif

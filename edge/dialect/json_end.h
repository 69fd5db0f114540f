/* SPDX-License-Identifier: Apache-2.0
 * Finds the end of a JSON object that arrives in pieces, such as the arguments of a streamed tool
 * call. It does not check that the object is valid.
 */
#ifndef HOLDFAST_EDGE_DIALECT_JSON_END_H
#define HOLDFAST_EDGE_DIALECT_JSON_END_H

#include "proto/base/types.h"

/* Zero-initialise this struct. */
struct edge_json_end {
    uint32_t depth;
    bool in_string, escaped;
    bool complete; /* The object's last brace has arrived. */
};

void edge_json_end_follow(struct edge_json_end *json, struct proto_str piece);

#endif

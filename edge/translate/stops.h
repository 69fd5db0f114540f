/* SPDX-License-Identifier: Apache-2.0
 * The stop sequences that the edge applies itself, because the provider cannot. The translation of a
 * request lists them, and that of its answer cuts the text at the first one (items.c). The provider
 * is still read to its end, so that its own report is charged. This code does no I/O.
 */
#ifndef HOLDFAST_EDGE_TRANSLATE_STOPS_H
#define HOLDFAST_EDGE_TRANSLATE_STOPS_H

#include "proto/base/buf.h"
#include "proto/base/types.h"

/* A request is refused if its sequences, with two more bytes for each, need more than this. */
enum { EDGE_STOPS_BYTES = 4096 };

struct edge_stops {
    struct base_buf list; /* Each sequence follows its length, a uint16_t. */
    bool reached;         /* The answer has been cut. */
};

/* Adds a sequence that is not empty. Returns 0, -E2BIG or -ENOMEM. */
__attribute__((warn_unused_result)) int edge_stops_add(struct edge_stops *stops,
                                                       struct proto_str sequence);

struct edge_stop_match {
    /* So many bytes of the text precede the sequence. If there is none, the bytes after these may be
     * the start of one. */
    uint32_t clear_bytes;
    struct proto_str sequence; /* It is empty if the text has no whole sequence. */
};

/* Finds the sequence that ends first, so the result is the same however a stream is split. */
struct edge_stop_match edge_stops_find(struct edge_stops *stops, struct proto_str text);

#endif

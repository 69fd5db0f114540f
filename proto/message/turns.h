/* SPDX-License-Identifier: Apache-2.0
 * Turn notes: what edges tell each other about the turns of conversations. The leader keeps them in
 * memory only, and cannot read them (edge/cost/turn_note.h). It also counts the calls that relied on
 * a note and ended early, so that all edges together grant no more discounts than one.
 *
 * A turn_request takes the place of the report in the query `edges`, with `of` = PROTO_EDGES_TURNS.
 * The answer has a turn_row for each name that the leader knows, in the request's order, and at most
 * PROTO_TURN_ROWS. A client without an edge's certificate gets FORBIDDEN.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_TURNS_H
#define HOLDFAST_PROTO_MESSAGE_TURNS_H

#include "proto/message/query.h"

enum {
    PROTO_EDGES_TURNS = 3,   /* edges.h has the other values of `of`. */
    PROTO_TURN_SEALED = 128, /* Every sealed note has this many bytes. */
    PROTO_TURN_ROWS = 8,
    PROTO_TURN_MESSAGE_MAX = 2048, /* Bytes of an encoded request or answer. */
    PROTO_MAX_turn_name = 48,
    PROTO_MAX_turn_put = 2,
};

/* How a call that relied on the named notes has ended. The rows show the state before that end. */
enum proto_turn_end { PROTO_TURN_NOT_ENDED, PROTO_TURN_LEFT, PROTO_TURN_BROKEN };

#define PROTO_FIELDS_turn_name(F) F(UUID, name, 0)
PROTO_DECLARE(turn_name)

/* replaces: the note takes the place of one with the same name, which would otherwise stay. */
#define PROTO_FIELDS_turn_put(F)                                                                   \
    F(UUID, name, 0)                                                                               \
    F(BIN, sealed, PROTO_TURN_SEALED)                                                              \
    F(BOOL, replaces, 0)                                                                           \
    F(U64, ended_index, 0)
PROTO_DECLARE(turn_put)

/* owner: a number that stands for the organisation of `puts`. */
#define PROTO_FIELDS_turn_request(F)                                                               \
    F(LIST, names, turn_name)                                                                      \
    F(U8, end, 0)                                                                                  \
    F(LIST, puts, turn_put)                                                                        \
    F(U32, owner, 0)
PROTO_DECLARE(turn_request)

/* claims: the calls that relied on the note, and whose client left.
 * ended_index: the last applied log entry at the latest early end, or 0. A call overlaps that end if
 * its reserve has no higher index, so no two clocks are compared. */
#define PROTO_FIELDS_turn_row(F)                                                                   \
    F(UUID, name, 0)                                                                               \
    F(BIN, sealed, PROTO_TURN_SEALED)                                                              \
    F(U64, age_ms, 0)                                                                              \
    F(U16, claims, 0)                                                                              \
    F(U64, ended_index, 0)
PROTO_DECLARE(turn_row)

static inline bool proto_query_about_turns(const struct proto_query *q)
{
    return q->head.kind == PROTO_QUERY_edges && q->head.of == PROTO_EDGES_TURNS && q->report.n > 0;
}

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The ledger's list of *added edges*: the certificates edge-10, edge-11 and so on. It lets any
 * machine choose an unused name, and find the key behind a name. It grants no access.
 *
 * Entry I is the setting "added_edge/I" (ledger/core/setting.h), counted from 0 without gaps. Its
 * `machine` is the edge's number, and its `place` is the key id, a space and the host. An entry is
 * written only once, so a writer that has missed an entry gets VERSION_CONFLICT.
 *
 * `add-edge` appends the edges that it creates, and the leader appends any others that report.
 * Bound: ADDED_EDGES_MAX. Further edges are known only while they run.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_ADDED_EDGES_H
#define HOLDFAST_PROTO_MESSAGE_ADDED_EDGES_H

#include "proto/message/command.h"

#define ADDED_EDGE_PREFIX "added_edge/"

enum {
    ADDED_EDGES_MAX = 1024,
    ADDED_EDGE_FIRST = 10, /* A lower number belongs to the edge beside that node. */
    ADDED_EDGE_LAST = 99999,
};

struct added_edge {
    unsigned number;
    char key_id[PROTO_HASH_TEXT];
    char host[PROTO_NAME_MAX + 1 - PROTO_HASH_TEXT]; /* Only for display; may be cut or empty. */
};

/* Storage for the strings of an entry. */
struct added_edge_text {
    char name[PROTO_NAME_MAX + 1], place[PROTO_NAME_MAX + 1];
};

/* Returns 10 for "edge-10", or 0 if the name is not that of an added edge. */
unsigned added_edge_number(struct proto_str name);
/* The result has the number 0 if the row describes another kind of edge. */
struct added_edge added_edge_of_row(const struct proto_edge_row *row);
/* Returns the name of the setting that holds this entry. */
struct proto_str added_edge_setting(unsigned entry, struct added_edge_text *text);
/* Returns the command that writes this entry. */
struct proto_setting_note added_edge_note(unsigned entry, const struct added_edge *edge,
                                          struct added_edge_text *text);

#endif

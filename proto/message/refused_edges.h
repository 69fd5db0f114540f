/* SPDX-License-Identifier: Apache-2.0
 * The edges that a node refuses. Such an edge cannot report, and may not even know the leader. So
 * each node keeps its own list in memory, and tells it as facts of its status.
 *
 * An edge is listed only if the client CA has signed its certificate, and it has proven its key.
 * Its name is that of the certificate, so one key takes one place.
 *
 * Bound: REFUSED_EDGES_MAX. A further edge is listed when a place becomes free.
 */
#ifndef HOLDFAST_PROTO_MESSAGE_REFUSED_EDGES_H
#define HOLDFAST_PROTO_MESSAGE_REFUSED_EDGES_H

#include <stdbool.h>
#include <stdint.h>

struct attention_list;
struct proto_fact;

enum {
    REFUSED_EDGES_MAX = 12,
    REFUSED_EDGE_KEPT_S = 15, /* after its last try; too short for a single try to cause an alert */
    REFUSED_EDGE_NAME_MAX = 64,
    REFUSED_EDGE_ADDRESS_MAX = 47,
    REFUSED_EDGE_FACT_BYTES = 128,
};

/* This advice is for a certificate that expires or has expired. It takes the edge's name. */
#define RENEW_EDGE_ADVICE                                                                          \
    "On a machine with the CA keys, run 'holdfastctl certs renew --name %s'. Copy the renewed "    \
    "files to the edge, and reload it. For an added edge, 'add-edge --ssh' does all of this."

enum refused_cause {
    REFUSED_OTHER_CLUSTER,
    REFUSED_EXPIRED,
    REFUSED_REVOKED,
    REFUSED_TOO_OLD,
    REFUSED_CAUSES
};

struct refused_edge {
    char name[REFUSED_EDGE_NAME_MAX + 1];       /* It has no space. */
    char address[REFUSED_EDGE_ADDRESS_MAX + 1]; /* of its latest try, without the port */
    enum refused_cause cause;
    int64_t since_us;
    uint64_t tried_ms; /* on the node's monotonic clock; 0 in a survey */
};

/* All zero is the empty list. */
struct refused_edges {
    struct refused_edge of[REFUSED_EDGES_MAX];
    unsigned n;
};

/* Adds the edge, or renews the entry of its name. That keeps the earlier `since_us`. */
void refused_edges_add(struct refused_edges *list, const struct refused_edge *edge);
/* Removes the edges that no longer try. */
void refused_edges_age(struct refused_edges *list, uint64_t mono_ms);

/* Returns the fact about this edge. Its text is written to `text`. */
struct proto_fact refused_edge_fact(const struct refused_edge *edge,
                                    char text[REFUSED_EDGE_FACT_BYTES]);
/* Adds the edge of a fact. Returns false if the fact is about something else. */
bool refused_edges_read(struct refused_edges *list, const struct proto_fact *fact);

/* Returns the word for JSON, such as "other_cluster". */
const char *refused_cause_name(enum refused_cause cause);
/* Returns the cause as a clause, such as "its certificate is revoked". */
const char *refused_cause_text(enum refused_cause cause);
/* Adds a line for each edge, with the command that helps it. */
void refused_edges_lines(struct attention_list *lines, const struct refused_edges *list);

#endif

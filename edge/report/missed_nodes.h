/* SPDX-License-Identifier: Apache-2.0
 * The nodes that this edge *misses*: it gets no answer from them, although the other nodes hear them.
 * The reporter's surveys show that, so it costs no message. A node that nobody hears is down, and
 * has the line of the kind `node`.
 */
#ifndef HOLDFAST_EDGE_REPORT_MISSED_NODES_H
#define HOLDFAST_EDGE_REPORT_MISSED_NODES_H

#include "proto/status/survey.h"

/* A node is missed after so many surveys in a row. A node that starts or stops looks the same in one. */
enum { EDGE_MISSED_SURVEYS = 3 };

/* It begins all zero. */
struct edge_missed_nodes {
    struct edge_missed_node {
        uint32_t id;
        unsigned surveys;
        bool leads;
        char cause[128];
    } of[LEDGER_NODES_MAX];
    unsigned n;
};

/* Takes each finished survey, also one without a leader. */
void edge_missed_nodes_take(struct edge_missed_nodes *missed, const struct survey_node *nodes,
                            unsigned n);
/* Returns whether the leader is missed, so that only another node can take the edge's report. */
bool edge_missed_nodes_have_leader(const struct edge_missed_nodes *missed);
/* Appends `of_survey` to the list. A line that blames a missed node gives way to one that names this
 * edge, whose name is `edge`. */
void edge_missed_nodes_list(struct attention_list *list, const struct edge_missed_nodes *missed,
                            const struct attention_list *of_survey, const char *edge);

#endif

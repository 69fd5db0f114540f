/* SPDX-License-Identifier: Apache-2.0
 * Picks the members of the cluster from the nodes of a survey.
 */
#ifndef HOLDFAST_PROTO_STATUS_SURVEY_MEMBERS_H
#define HOLDFAST_PROTO_STATUS_SURVEY_MEMBERS_H

#include "proto/status/survey.h"

struct survey_members {
    const struct survey_node *node[LEDGER_NODES_MAX];
    unsigned n;
};

/* Without a leader's list, every node counts. */
static inline struct survey_members survey_members_of(const struct survey_node *nodes, unsigned n)
{
    const struct survey_node *leader = survey_leader(nodes, n);
    struct survey_members m = {0};
    for (unsigned i = 0; i < n; i++)
        if (!leader || leader->n_members == 0 || survey_member_of(leader, nodes[i].id))
            m.node[m.n++] = &nodes[i];
    return m;
}

#endif

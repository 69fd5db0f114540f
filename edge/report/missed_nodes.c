/* SPDX-License-Identifier: Apache-2.0
 * Finds the nodes that only this edge cannot reach.
 *
 * A node is missed after about ten seconds. The warnings list only one edge for each node, and no
 * edge that reaches no node at all.
 */
#include "edge/report/missed_nodes.h"

#include "proto/status/survey_risks.h"
#include "proto/text/printed.h"

#include <stdio.h>
#include <sys/param.h>

static bool hears(const struct survey_node *witness, uint32_t id)
{
    for (unsigned i = 0; i < witness->n_others; i++)
        if (witness->other[i].id == id && witness->other[i].silent_ms > 0)
            return false;
    for (unsigned i = 0; i < witness->s.peers.n; i++)
        if (witness->s.peers.e[i].id == id)
            return witness->s.peers.e[i].last_seen_us != 0;
    return false;
}

/* Returns the node that should hear node `id`: the leader, or else one of that node's followers.
 * An edge that misses a majority cannot tell who has one, so it believes the node that it reaches. */
static const struct survey_node *witness_of(const struct survey_node *nodes, unsigned n,
                                            uint32_t id)
{
    const struct survey_node *leader = survey_leader(nodes, n);
    if (leader != NULL)
        return leader;
    for (unsigned i = 0; i < n; i++)
        if (nodes[i].reachable && (nodes[i].s.leader == id || nodes[i].s.leader == nodes[i].id))
            return &nodes[i];
    return NULL;
}

static unsigned surveys_without(const struct edge_missed_nodes *missed, uint32_t id)
{
    for (unsigned i = 0; i < missed->n; i++)
        if (missed->of[i].id == id)
            return missed->of[i].surveys;
    return 0;
}

void edge_missed_nodes_take(struct edge_missed_nodes *missed, const struct survey_node *nodes,
                            unsigned n)
{
    struct edge_missed_nodes next = {0};
    for (const struct survey_node *node = nodes; node < nodes + n; node++) {
        if (node->reachable)
            continue;
        const struct survey_node *witness = witness_of(nodes, n, node->id);
        if (witness == NULL || !hears(witness, node->id))
            continue;
        struct edge_missed_node *one = &next.of[next.n++];
        one->id = node->id;
        one->surveys = MIN(surveys_without(missed, node->id) + 1, EDGE_MISSED_SURVEYS);
        one->leads = witness->s.leader == node->id;
        (void)snprintf(one->cause, sizeof one->cause, "%s", node->detail);
    }
    *missed = next;
}

bool edge_missed_nodes_have_leader(const struct edge_missed_nodes *missed)
{
    for (unsigned i = 0; i < missed->n; i++)
        if (missed->of[i].leads && missed->of[i].surveys == EDGE_MISSED_SURVEYS)
            return true;
    return false;
}

static void add_line(struct attention_list *list, const struct edge_missed_node *node,
                     const char *edge)
{
    struct risk_missed_node line = {.id = node->id};
    struct proto_text t = proto_text_over(line.text, sizeof line.text);
    proto_text_printf(&t, "The edge %s cannot reach node %u", edge, (unsigned)node->id);
    if (node->leads)
        proto_text_put(&t, ", which leads");
    proto_text_printf(&t, ": %s.", node->cause);
    survey_missed_node_line(list, &line);
}

void edge_missed_nodes_list(struct attention_list *list, const struct edge_missed_nodes *missed,
                            const struct attention_list *of_survey, const char *edge)
{
    for (unsigned i = 0; i < missed->n; i++)
        if (missed->of[i].surveys == EDGE_MISSED_SURVEYS)
            add_line(list, &missed->of[i], edge);
    for (unsigned i = 0; i < of_survey->n; i++) {
        const struct proto_attention_row row = attention_row(of_survey, i);
        if (row.kind != ATTENTION_node ||
            attention_find(list, ATTENTION_unreachable_node, row.subject.p) == NULL)
            attention_add(list, &row);
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey_machines.h"

#include "proto/status/survey_members.h"
#include "proto/text/printed.h"

#include <stdio.h>
#include <string.h>

const struct survey_node *survey_newest_node(const struct survey_node *nodes, unsigned n)
{
    const struct survey_members members = survey_members_of(nodes, n);
    const struct survey_node *newest = NULL;
    for (unsigned i = 0; i < members.n; i++) {
        const struct survey_node *node = members.node[i];
        if (node->reachable && (newest == NULL || strverscmp(node->build, newest->build) > 0))
            newest = node;
    }
    return newest;
}

static void add_versions(struct attention_list *list, const struct survey_members *members,
                         const struct survey_node *newest)
{
    char older[PROTO_ATTENTION_TEXT_MAX];
    struct proto_text t = proto_text_over(older, sizeof older);
    for (unsigned i = 0; i < members->n; i++) {
        const struct survey_node *node = members->node[i];
        if (node->reachable && strcmp(node->build, newest->build) != 0)
            proto_text_printf(&t, ", node %u runs %s", (unsigned)node->id, node->build);
    }
    if (t.n > 0)
        attention_say(list, ATTENTION_mixed_versions, "", 0,
                      "Finish the upgrade or rollback. See docs/operate/upgrade.md.",
                      "The nodes run different versions: node %u runs %s%s.", (unsigned)newest->id,
                      newest->build, older);
}

static void add_machine(struct attention_list *list, const struct survey_node *node,
                        const struct survey_node *leader)
{
    char id[16];
    (void)snprintf(id, sizeof id, "%u", (unsigned)node->id);
    if (leader->n_members > 0 && survey_member_of(leader, node->id) == NULL)
        attention_say(list, ATTENTION_unjoined_node, id, 0,
                      "If 'holdfastctl grow' was interrupted, run it again. If you do not need "
                      "this node, delete its section from cluster.conf.",
                      "Node %s is listed in cluster.conf, but has not joined the cluster.", id);
    else if (node->risks.missing_edge)
        attention_say(list, ATTENTION_missing_edge, id, 0,
                      "Read the log of holdfast-edge on that machine, and start the edge before "
                      "you restart another one. If it should run no edge, see 'An edge is "
                      "missing' in docs/operate/recovery.md.",
                      "The edge on machine %s is missing: it is not running, is shutting down, or "
                      "cannot reach that machine's node at %s.",
                      id, node->address);
}

/* Without a leader, the members are unknown, and an edge that starts does not survey the nodes. */
void survey_machines_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n)
{
    const struct survey_node *leader = survey_leader(nodes, n);
    const struct survey_node *newest = survey_newest_node(nodes, n);
    const struct survey_members members = survey_members_of(nodes, n);
    if (leader == NULL || newest == NULL)
        return;
    for (unsigned i = 0; i < n; i++)
        add_machine(list, &nodes[i], leader);
    add_versions(list, &members, newest);
}

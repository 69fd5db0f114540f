/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/nodes.h"

static int ask(struct ctl *c, struct survey_node nodes[LEDGER_NODES_MAX], unsigned timeout_ms)
{
    const struct cluster_conf *cluster = &c->conf.ledger.cluster;
    struct survey survey;
    for (unsigned i = 0; i < cluster->n_nodes; i++)
        nodes[i].id = cluster->nodes[i].id;
    survey_begin(&survey, c->client, nodes, cluster->n_nodes, timeout_ms);
    if (!ledger_client_wait(c->client, &survey.done, timeout_ms + 1000)) {
        ledger_client_free(c->client); /* completes what is under way */
        c->client = NULL;
        return ctl_fail(c, CTL_UNAVAILABLE, "unavailable", "the ledger client gave no answer");
    }
    return CTL_OK;
}

/* Takes the ledger client's nodes and addresses. Returns whether the set of nodes has changed. */
static bool learn(struct ctl *c)
{
    struct cluster_conf *cluster = &c->conf.ledger.cluster;
    const struct cluster_conf before = *cluster;
    const struct ledger_node *nodes;
    const unsigned n = ledger_client_nodes(c->client, &nodes);
    bool changed = n != before.n_nodes;
    cluster->n_nodes = 0;
    for (unsigned i = 0; i < n; i++) {
        (void)cluster_conf_learn(cluster, &nodes[i]);
        changed |= !cluster_conf_node(&before, nodes[i].id);
    }
    return changed;
}

int ctl_nodes_ask(struct ctl *c, struct survey_node nodes[LEDGER_NODES_MAX], unsigned timeout_ms)
{
    (void)learn(c);
    int rv = ask(c, nodes, timeout_ms);
    return rv == CTL_OK && learn(c) ? ask(c, nodes, timeout_ms) : rv;
}

const char *ctl_nodes_start_hint(const struct ctl *c, const struct survey_node *nodes)
{
    const struct cluster_conf *cluster = &c->conf.ledger.cluster;
    if (cluster->n_nodes != 1 || nodes[0].reachable ||
        !strstr(nodes[0].detail, "connection refused"))
        return "";
    return ". Is it running? Start it with 'systemctl start holdfast-ledger holdfast-edge', or "
           "with 'holdfastctl run'";
}

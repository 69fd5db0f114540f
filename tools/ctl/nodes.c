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

/* Adds the nodes that the ledger client has learned. Returns whether there are any. */
static bool learn(struct ctl *c)
{
    const struct ledger_node *nodes;
    bool any = false;
    for (unsigned i = 0, n = ledger_client_nodes(c->client, &nodes); i < n; i++)
        any = cluster_conf_learn(&c->conf.ledger.cluster, &nodes[i]) || any;
    return any;
}

int ctl_nodes_ask(struct ctl *c, struct survey_node nodes[LEDGER_NODES_MAX], unsigned timeout_ms)
{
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

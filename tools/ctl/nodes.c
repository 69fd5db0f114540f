/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/nodes.h"

#include "proto/base/clock.h"
#include "proto/str.h"

#include <errno.h>
#include <stdio.h>

/* "peer_2_stuck_ms" and the like. */
static void read_other(struct ctl_node *n, const struct proto_fact *f)
{
    char name[PROTO_NAME_MAX + 1], what[32];
    unsigned id, at = 0;
    snprintf(name, sizeof name, "%.*s", (int)f->name.n, f->name.p);
    if (sscanf(name, "peer_%9u_%31s", &id, what) != 2)
        return;
    while (at < n->n_others && n->other[at].id != id)
        at++;
    if (at == LEDGER_NODES_MAX)
        return;
    if (at == n->n_others)
        n->other[n->n_others++].id = id;
    if (strcmp(what, "silent_ms") == 0)
        n->other[at].silent_ms = f->number;
    else if (strcmp(what, "stuck_ms") == 0)
        n->other[at].stuck_ms = f->number;
    else if (strcmp(what, "needs_seed") == 0)
        n->other[at].needs_seed = f->number != 0;
}

/* "fault_usage_damaged" and the like. The number 0 marks a note. False: the fact is no fault, or
 * not the first one. */
static bool read_fault(struct ctl_node *n, const struct proto_fact *f)
{
    static const char prefix[] = "fault_";
    const size_t skip = sizeof prefix - 1;
    if (n->fault[0] || f->number == 0 || f->name.n <= skip || memcmp(f->name.p, prefix, skip) != 0)
        return false;
    (void)snprintf(n->fault, sizeof n->fault, "%.*s", (int)(f->name.n - skip), f->name.p + skip);
    (void)snprintf(n->fault_text, sizeof n->fault_text, "%.*s", (int)f->text.n, f->text.p);
    n->fault_is_cause = f->number > 1;
    return true;
}

/* Facts that this tool does not know are shown if they are text. */
static void read_fact(struct ctl_node *n, const struct proto_fact *f)
{
    size_t used = strlen(n->note);
    if (proto_str_is(f->name, "client"))
        return; /* the ledger client has read it */
    if (read_fault(n, f))
        return;
    if (proto_str_is(f->name, "level"))
        n->level = f->number;
    else if (proto_str_is(f->name, "level_known"))
        n->level_known = f->number;
    else if (proto_str_is(f->name, "disk_free_bytes"))
        n->disk_free = f->number;
    else if (proto_str_is(f->name, "disk_total_bytes"))
        n->disk_total = f->number;
    else if (proto_str_is(f->name, "disk_short"))
        n->disk_short = f->number != 0;
    else if (proto_str_is(f->name, "refusing"))
        n->refusing = f->number != 0;
    else if (proto_str_is(f->name, "seeding"))
        n->seeding = f->number;
    else if (proto_str_is(f->name, "clock"))
        n->clock_us = f->number;
    else if (proto_str_is(f->name, "changing"))
        n->changing = f->number != 0;
    else if (proto_str_is(f->name, "usage_lag"))
        n->usage_lag = f->number;
    else if (proto_str_is(f->name, "usage_gaps"))
        n->usage_gaps = f->number;
    else
        read_other(n, f);
    if (proto_str_is(f->name, "member") && n->n_members < LEDGER_NODES_MAX) {
        n->member[n->n_members].id = (uint32_t)f->number;
        n->member[n->n_members++].voter = proto_str_is(f->text, "voter");
    } else if (f->text.n > 0) {
        (void)snprintf(n->note + used, sizeof n->note - used, "%s%.*s: %.*s", used ? "; " : "",
                       (int)f->name.n, f->name.p, (int)f->text.n, f->text.p);
    }
}

static void read_facts(struct ctl_node *n)
{
    n->usage_lag = n->usage_gaps = -1;
    for (uint32_t i = 0; i < n->s.facts.n; i++)
        read_fact(n, &n->s.facts.e[i]);
}

static void on_status(void *arg, const struct ledger_answer *a)
{
    struct ctl_node *n = arg;
    if (a->outcome == LEDGER_ANSWERED && a->status) {
        n->reachable = true;
        n->s = *a->status;
        read_facts(n);
        n->clock_offset_us = n->clock_us - base_wall_us();
        snprintf(n->role, sizeof n->role, "%.*s", (int)a->status->role.n, a->status->role.p);
        snprintf(n->build, sizeof n->build, "%.*s", (int)a->status->build.n, a->status->build.p);
    } else {
        snprintf(n->detail, sizeof n->detail, "%s",
                 a->detail && a->detail[0] ? a->detail : "no answer");
    }
    *n->all = --*n->left == 0;
}

static int ask(struct ctl *c, struct ctl_node nodes[LEDGER_NODES_MAX], unsigned timeout_ms)
{
    const struct cluster_conf *cluster = &c->conf.ledger.cluster;
    unsigned left = cluster->n_nodes;
    bool all = false;
    for (unsigned i = 0; i < cluster->n_nodes; i++) {
        nodes[i] = (struct ctl_node){.left = &left, .all = &all};
        int rv =
            ledger_client_status(c->client, cluster->nodes[i].id, timeout_ms, on_status, &nodes[i]);
        if (rv) {
            snprintf(nodes[i].detail, sizeof nodes[i].detail, "%s", strerror(-rv));
            all = --left == 0;
        }
    }
    if (!ledger_client_wait(c->client, &all, timeout_ms + 1000)) {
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

int ctl_nodes_ask(struct ctl *c, struct ctl_node nodes[LEDGER_NODES_MAX], unsigned timeout_ms)
{
    int rv = ask(c, nodes, timeout_ms);
    return rv == CTL_OK && learn(c) ? ask(c, nodes, timeout_ms) : rv;
}

const struct ctl_member *ctl_member_of(const struct ctl_node *leader, uint32_t id)
{
    for (unsigned i = 0; leader && i < leader->n_members; i++)
        if (leader->member[i].id == id)
            return &leader->member[i];
    return NULL;
}

bool ctl_has_vote(const struct ctl_node *leader, uint32_t id)
{
    const struct ctl_member *member = ctl_member_of(leader, id);
    return member && member->voter;
}

/* Without a list of members, all nodes vote. */
const struct ctl_node *ctl_nodes_leader(const struct ctl_node *nodes, unsigned n)
{
    const struct ctl_node *leader = NULL;
    unsigned follow = 0, voters = 0;
    for (unsigned i = 0; i < n; i++)
        if (nodes[i].reachable && nodes[i].s.leader == nodes[i].s.id &&
            (!leader || nodes[i].s.term > leader->s.term))
            leader = &nodes[i];
    for (unsigned i = 0; leader && i < leader->n_members; i++)
        voters += leader->member[i].voter;
    if (leader && leader->n_members == 0)
        voters = n;
    for (unsigned i = 0; leader && i < n; i++)
        follow += nodes[i].reachable && nodes[i].s.leader == leader->s.id &&
                  nodes[i].s.term == leader->s.term &&
                  (leader->n_members == 0 || ctl_has_vote(leader, nodes[i].s.id));
    return follow > voters / 2 ? leader : NULL;
}

const char *ctl_nodes_start_hint(const struct ctl *c, const struct ctl_node *nodes)
{
    const struct cluster_conf *cluster = &c->conf.ledger.cluster;
    if (cluster->n_nodes != 1 || nodes[0].reachable ||
        !strstr(nodes[0].detail, "connection refused"))
        return "";
    return ". Is it running? Start it with 'systemctl start holdfast-ledger holdfast-edge', or "
           "with 'holdfastctl run'";
}

/* SPDX-License-Identifier: Apache-2.0
 * Turns a survey into lines of the list of what needs attention.
 */
#include "proto/status/survey.h"
#include "proto/status/survey_bill.h"
#include "proto/status/survey_daily.h"
#include "proto/status/survey_machines.h"
#include "proto/status/survey_risks.h"

#include <inttypes.h>
#include <stdio.h>

bool survey_is_well(const struct survey_health *h)
{
    return strcmp(h->word, "ok") == 0 || strcmp(h->word, "outside") == 0;
}

const char *survey_verb(const struct survey_health *h)
{
    if (strcmp(h->word, "two_ledgers") == 0)
        return "has the state";
    return "is";
}

void survey_expiry_line(struct attention_list *list, const struct net_expiry *e)
{
    char advice[PROTO_ATTENTION_TEXT_MAX] =
        "Renew it, and reload: see 'holdfastctl certs renew --help'.";
    if (e->ends_s == 0)
        return;
    if (e->edge[0] != '\0')
        (void)snprintf(advice, sizeof advice, RENEW_EDGE_ADVICE, e->edge);
    attention_say(list, ATTENTION_certificate, e->text, 0, advice,
                  "A certificate expires soon: %s.", e->text);
}

struct refused_edges survey_refused_edges(const struct survey_node *nodes, unsigned n)
{
    struct refused_edges all = {0};
    for (const struct survey_node *node = nodes; node < nodes + n; node++)
        for (unsigned i = 0; i < node->refused.n; i++)
            refused_edges_add(&all, &node->refused.of[i]);
    return all;
}

static bool has_two_ledgers(const struct survey_node *nodes, unsigned n)
{
    for (unsigned i = 0; i < n; i++)
        if (nodes[i].reachable && strcmp(nodes[i].fault, "two_ledgers") == 0)
            return true;
    return false;
}

/* With two ledgers, every other advice could make the operator give up the wrong one. */
static const char *node_advice(const struct survey_node *node, const struct survey_health *health,
                               bool two_ledgers)
{
    if (two_ledgers)
        return "Keep one ledger, usually the old one: charges that exist only in the other are "
               "lost. On every machine of the other, run 'sudo systemctl disable --now "
               "holdfast-edge.service holdfast-ledger.service', or stop 'holdfastctl run'. Then "
               "see 'Two ledgers' in docs/operate/recovery.md.";
    if (strcmp(health->word, "unreachable") != 0)
        return "Look up this state in docs/operate/recovery.md.";
    if (node->is_foreign)
        return "Another cluster answers at its address. After a restore or 'setup --survivor', "
               "turn the old machines off, and give added edges the new cluster.conf. Otherwise "
               "check the UUID and the addresses in cluster.conf.";
    return "Start the node, or check the network to it. If it does not start, read its log. For "
           "damaged data or a lost machine, see 'A node is down' in docs/operate/recovery.md.";
}

static void add_node(struct attention_list *list, const struct survey_node *node,
                     const struct survey_health *health, bool two_ledgers)
{
    char id[16];
    const char *advice = node_advice(node, health, two_ledgers);
    (void)snprintf(id, sizeof id, "%u", (unsigned)node->id);
    if (!survey_is_well(health))
        attention_say(list, ATTENTION_node, id, 0, advice, "Node %s %s %s: %s.", id,
                      survey_verb(health), health->word, health->text);
    if (node->disk_fills && !node->disk_short)
        attention_say(list, ATTENTION_disk, id, 0,
                      "Free up space in its data directory. See 'The disk is full' in "
                      "docs/operate/recovery.md.",
                      "The disk of node %s will soon be full: %" PRId64 " MB are free.", id,
                      node->disk_free >> 20);
    survey_expiry_line(list, &node->expiry);
    survey_daily_lines(list, id, &node->daily);
}

void survey_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n)
{
    const struct survey_node *leader = survey_leader(nodes, n);
    const struct refused_edges refused = survey_refused_edges(nodes, n);
    const bool two_ledgers = has_two_ledgers(nodes, n);
    char clocks[SURVEY_CLOCKS_TEXT];
    for (unsigned i = 0; i < n; i++) {
        struct survey_health health;
        survey_judge(nodes, n, i, nodes[i].id, leader, &health);
        add_node(list, &nodes[i], &health, two_ledgers);
    }
    if (!two_ledgers) {
        refused_edges_lines(list, &refused);
        survey_machines_lines(list, nodes, n);
    }
    survey_history_lines(list, nodes, n);
    survey_bill_lines(list, nodes, n);
    survey_risks_lines(list, nodes, n);
    if (!survey_clocks_well(nodes, n, clocks))
        attention_say(list, ATTENTION_clock, "", 0,
                      "Run NTP on every node. See 'A clock is wrong' in docs/operate/recovery.md.",
                      "A clock is wrong: %s.", clocks);
}

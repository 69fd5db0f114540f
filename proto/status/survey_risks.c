/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey_risks.h"

#include "proto/status/survey_members.h"
#include "proto/wire/level.h"

#include <inttypes.h>
#include <stdio.h>

#define DAY_US INT64_C(86400000000)

/* ---- the loss of a machine ---- */

/* With several voters, each charge is on another machine, so the backups' disk does not matter. */
static void add_local_backup(struct attention_list *list, const struct survey_node *sole)
{
    const char *advice = "Choose a directory on another disk: 'holdfastctl backup --daily on "
                         "--to DIR'. Then create the first backup there: 'holdfastctl daily'. If "
                         "you already copy the backups to another machine, run 'holdfastctl "
                         "backup --copied yes'.";
    if (sole->risks.local_backup)
        attention_say(list, ATTENTION_local_backup, "", 0, advice,
                      "No backup is known to be off this machine's disk, so a disk failure could "
                      "destroy the ledger.");
}

static void add_voters(struct attention_list *list, const struct survey_node *leader)
{
    unsigned voters = 0;
    for (unsigned i = 0; i < leader->n_members; i++)
        if (leader->member[i].voter)
            voters++;
    if (voters == 1)
        add_local_backup(list, leader);
    if (voters == 2)
        attention_say(list, ATTENTION_two_voters, "", 0,
                      "Add a third machine, or run 'holdfastctl grow' again if it was "
                      "interrupted. See docs/operate/three-machines.md.",
                      "Only two nodes vote, so every call is refused if either of them stops.");
}

/* ---- an election ---- */

void survey_missed_node_line(struct attention_list *list, const struct risk_missed_node *missed)
{
    char id[16];
    (void)snprintf(id, sizeof id, "%u", (unsigned)missed->id);
    attention_say(list, ATTENTION_unreachable_node, id, 0,
                  "The node is running, but that edge refuses every call while this node is the "
                  "leader. Check the firewall and the network between them. Other edges may have "
                  "the same problem.",
                  "%s", missed->text);
}

/* A node that has stopped meanwhile has a line of its own. */
static void add_missed_node(struct attention_list *list, const struct survey_members *m,
                            const struct risk_missed_node *missed)
{
    for (unsigned i = 0; i < m->n; i++)
        if (m->node[i]->id == missed->id && m->node[i]->reachable)
            survey_missed_node_line(list, missed);
}

/* ---- the feature level ---- */

/* While a node is older, `mixed_versions` tells what to do. */
static void add_old_level(struct attention_list *list, const struct survey_members *m,
                          const struct survey_node *leader)
{
    if (leader->level < PROTO_LEVEL_FLOOR)
        return;
    for (unsigned i = 0; i < m->n; i++)
        if (m->node[i]->level_known <= leader->level)
            return;
    attention_say(list, ATTENTION_old_level, "", 0,
                  "Once all edges are upgraded, and you will not roll back, run 'holdfastctl "
                  "cluster upgrade'.",
                  "The feature level is still %" PRId64
                  ", so the new version's rules do not apply.",
                  leader->level);
}

/* ---- damaged data ---- */

/* A node reports progress or trouble only if it has found older entries. */
static const char *gap_advice(const struct survey_log *log)
{
    if (log->percent > 0 || log->trouble[0] != '\0')
        return "No charge is lost. The node has found a copy. Wait for the repair, and fix what "
               "keeps the node from fetching the history. See 'The log is damaged' in "
               "docs/operate/recovery.md.";
    return "No charge is lost. The node keeps looking for a copy. If there is none, accept the gap "
           "with 'holdfastctl daily --clear-drift' on its machine. See 'The log is damaged' in "
           "docs/operate/recovery.md.";
}

static void add_damage(struct attention_list *list, const struct survey_node *node)
{
    const struct risk_facts *risks = &node->risks;
    char id[16];
    (void)snprintf(id, sizeof id, "%u", (unsigned)node->id);
    if (risks->damaged_state || risks->damaged_log)
        attention_say(list, ATTENTION_damage, id, 0,
                      "Restart the node, which then repairs itself. Afterwards, run 'holdfastctl "
                      "daily' on its machine.",
                      "The %s of node %s is damaged.", risks->damaged_log ? "log" : "state", id);
    else if (risks->log_gap != 0 && risks->log_gap < node->log.first)
        attention_say(list, ATTENTION_damage, id, 0, gap_advice(&node->log),
                      "The log of node %s has a gap: it has set a damaged segment aside, among the "
                      "entries %" PRIu64 " to %" PRIu64 ".",
                      id, risks->log_gap, node->log.first - 1);
}

/* Each repair has a subject of its own, and so an alert of its own. */
static void add_repair(struct attention_list *list, unsigned id, const struct risk_repair *repair)
{
    char subject[48];
    (void)snprintf(subject, sizeof subject, "%u-%" PRId64, id, repair->time_us / 1000);
    attention_say(list, ATTENTION_repaired, subject, repair->time_us,
                  "Check the disk of its machine, which may be failing.",
                  "Node %u has repaired its damaged %s, and has lost nothing.", id,
                  repair->of_log ? "log" : "state");
}

static void add_damage_and_repairs(struct attention_list *list, const struct survey_node *node)
{
    add_damage(list, node);
    for (unsigned i = 0; i < RISK_REPAIRS_MAX; i++)
        if (node->risks.repairs[i].time_us != 0)
            add_repair(list, node->id, &node->risks.repairs[i]);
}

void survey_risks_lines(struct attention_list *list, const struct survey_node *nodes, unsigned n)
{
    const struct survey_node *leader = survey_leader(nodes, n);
    for (unsigned i = 0; i < n; i++)
        add_damage_and_repairs(list, &nodes[i]);
    if (leader == NULL)
        return;
    const struct survey_members m = survey_members_of(nodes, n);
    add_voters(list, leader);
    for (unsigned i = 0; i < m.n; i++)
        add_missed_node(list, &m, &m.node[i]->risks.missed_node);
    add_old_level(list, &m, leader);
}

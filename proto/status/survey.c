/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/status/survey.h"

#include "proto/base/clock.h"
#include "proto/base/str.h"
#include "proto/status/survey_daily.h"
#include "proto/status/survey_restores.h"
#include "proto/text/str.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

/* Limits a time that a node has sent, so that sums of a few times cannot overflow. */
static int64_t bounded_time(int64_t time_us)
{
    const int64_t most_us = INT64_MAX / 16; /* over 18,000 years */
    return MAX(-most_us, MIN(time_us, most_us));
}

/* "peer_2_stuck_ms" and the like. */
static void read_other(struct survey_node *n, const struct proto_fact *f)
{
    char name[PROTO_NAME_MAX + 1], *what;
    unsigned at = 0;
    (void)snprintf(name, sizeof name, "%.*s", (int)f->name.n, f->name.p);
    const char *number = base_after(name, "peer_");
    if (number == NULL)
        return;
    const uint32_t id = (uint32_t)strtoul(number, &what, 10);
    while (at < n->n_others && n->other[at].id != id)
        at++;
    if (at == LEDGER_NODES_MAX)
        return;
    if (at == n->n_others)
        n->other[n->n_others++].id = id;
    if (strcmp(what, "_silent_ms") == 0 && f->text.n > 0)
        n->other[at].disk_was_slow = true;
    if (strcmp(what, "_silent_ms") == 0)
        n->other[at].silent_ms = f->number;
    else if (strcmp(what, "_stuck_ms") == 0)
        n->other[at].stuck_ms = f->number;
    else if (strcmp(what, "_needs_seed") == 0)
        n->other[at].needs_seed = f->number != 0;
}

/* "fault_usage_damaged" and the like. The number 0 marks a note. False: the fact is no fault, or
 * not the first one. */
static bool read_fault(struct survey_node *n, const struct proto_fact *f)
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

/* Returns false if the fact is about something else. */
static bool read_history(struct survey_log *log, const struct proto_fact *fact)
{
    if (proto_str_is(fact->name, "history_first")) {
        log->first = (uint64_t)fact->number;
    } else if (proto_str_is(fact->name, "history_since")) {
        log->since_us = fact->number;
    } else if (proto_str_is(fact->name, "history_trims")) {
        log->trims = true;
    } else if (proto_str_is(fact->name, "history_fetch")) {
        log->fetches = true;
        log->percent = fact->number;
        attention_copy_text(log->trouble, sizeof log->trouble, fact->text);
    } else if (proto_str_is(fact->name, "archive")) {
        log->archive.first = (uint64_t)fact->number;
        attention_copy_text(log->archive.folder, sizeof log->archive.folder, fact->text);
    } else if (proto_str_is(fact->name, ARCHIVE_FACT_TROUBLE) && fact->number > ARCHIVE_SOUND &&
               fact->number < ARCHIVE_TROUBLE_KINDS) {
        struct archive_trouble *trouble = &log->archive.trouble;
        trouble->kind = (enum archive_trouble_kind)fact->number;
        attention_copy_text(trouble->cause, sizeof trouble->cause, fact->text);
    } else if (proto_str_is(fact->name, "archive_last")) {
        log->archive.unread = fact->number < 0;
        if (fact->number > 0)
            log->archive.last = (uint64_t)fact->number;
    } else {
        return false;
    }
    return true;
}

static void read_repair(struct risk_facts *risks, const struct proto_fact *f, bool of_log)
{
    unsigned n = 0;
    while (n < RISK_REPAIRS_MAX && risks->repairs[n].time_us != 0)
        n++;
    if (n < RISK_REPAIRS_MAX)
        risks->repairs[n] = (struct risk_repair){bounded_time(f->number), of_log};
}

/* Returns false if the fact is about something else. */
static bool read_risk(struct risk_facts *risks, const struct proto_fact *f)
{
    if (proto_str_is(f->name, RISK_FACT_LOCAL_BACKUP)) {
        risks->local_backup = true;
    } else if (proto_str_is(f->name, RISK_FACT_MISSING_EDGE)) {
        risks->missing_edge = true;
    } else if (proto_str_is(f->name, RISK_FACT_LOCAL_EDGE)) {
        risks->local_edge = true;
    } else if (proto_str_is(f->name, RISK_FACT_DAMAGED_STATE)) {
        risks->damaged_state = true;
    } else if (proto_str_is(f->name, RISK_FACT_DAMAGED_LOG)) {
        risks->damaged_log = true;
    } else if (proto_str_is(f->name, RISK_FACT_LOG_GAP)) {
        risks->log_gap = (uint64_t)f->number;
    } else if (proto_str_is(f->name, RISK_FACT_REPAIRED_STATE)) {
        read_repair(risks, f, false);
    } else if (proto_str_is(f->name, RISK_FACT_REPAIRED_LOG)) {
        read_repair(risks, f, true);
    } else if (proto_str_is(f->name, RISK_FACT_MISSED_NODE)) {
        risks->missed_node.id = (uint32_t)f->number;
        attention_copy_text(risks->missed_node.text, sizeof risks->missed_node.text, f->text);
    } else {
        return false;
    }
    return true;
}

static void read_expiry(struct net_expiry *e, const struct proto_fact *f)
{
    e->ends_s = f->number;
    (void)snprintf(e->text, sizeof e->text, "%.*s", (int)f->text.n, f->text.p);
}

/* Returns false if the fact is about something else. */
static bool read_edge(struct survey_node *n, const struct proto_fact *f)
{
    if (!proto_str_is(f->name, "expiry_edge"))
        return refused_edges_read(&n->refused, f);
    attention_copy_text(n->expiry.edge, sizeof n->expiry.edge, f->text);
    return true;
}

/* Facts that this program does not know are shown if they are text. */
static void read_fact(struct survey_node *n, const struct proto_fact *f)
{
    size_t used = strlen(n->note);
    if (proto_str_is(f->name, "client"))
        return; /* the ledger client has read it */
    if (survey_restores_read(&n->restores, f) || read_risk(&n->risks, f))
        return;
    if (survey_daily_read(&n->daily, f) || read_history(&n->log, f) || read_fault(n, f))
        return;
    if (read_edge(n, f))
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
    else if (proto_str_is(f->name, "disk_fills"))
        n->disk_fills = f->number != 0;
    else if (proto_str_is(f->name, "expiry"))
        read_expiry(&n->expiry, f);
    else if (proto_str_is(f->name, "refusing"))
        n->refusing = f->number != 0;
    else if (proto_str_is(f->name, "seeding"))
        n->seeding = f->number;
    else if (proto_str_is(f->name, "clock"))
        n->clock_us = bounded_time(f->number);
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

static void read_facts(struct survey_node *n)
{
    n->usage_lag = n->usage_gaps = -1;
    for (uint32_t i = 0; i < n->s.facts.n; i++)
        read_fact(n, &n->s.facts.e[i]);
}

static void on_status(void *arg, const struct ledger_answer *a)
{
    struct survey_node *n = arg;
    if (a->outcome == LEDGER_ANSWERED && a->status) {
        n->reachable = true;
        n->s = *a->status;
        n->s.clock_us = bounded_time(n->s.clock_us);
        read_facts(n);
        n->clock_offset_us = n->clock_us - base_wall_us();
        (void)snprintf(n->role, sizeof n->role, "%.*s", (int)a->status->role.n, a->status->role.p);
        (void)snprintf(n->build, sizeof n->build, "%.*s", (int)a->status->build.n,
                       a->status->build.p);
    } else {
        n->is_foreign = a->refusal == PROTO_REPLY_wrong_cluster;
        (void)snprintf(n->detail, sizeof n->detail, "%s",
                       a->detail && a->detail[0] ? a->detail : "no answer");
    }
    n->survey->done = --n->survey->left == 0;
    if (n->survey->done && n->survey->on_done != NULL)
        n->survey->on_done(n->survey);
}

static void find_address(struct survey_node *node, struct ledger_client *client)
{
    const struct ledger_node *known;
    const unsigned n = ledger_client_nodes(client, &known);
    for (unsigned i = 0; i < n; i++)
        if (known[i].id == node->id)
            memcpy(node->address, known[i].address, sizeof node->address);
}

void survey_begin(struct survey *s, struct ledger_client *client, struct survey_node *nodes,
                  unsigned n, unsigned timeout_ms)
{
    *s = (struct survey){.left = n};
    for (unsigned i = 0; i < n; i++) {
        const uint32_t id = nodes[i].id;
        nodes[i] = (struct survey_node){.survey = s, .id = id};
        find_address(&nodes[i], client);
        const int rv = ledger_client_status(client, id, timeout_ms, on_status, &nodes[i]);
        if (rv != 0)
            on_status(&nodes[i], &(struct ledger_answer){.outcome = LEDGER_UNAVAILABLE,
                                                         .detail = strerror(-rv)});
    }
}

const struct survey_member *survey_member_of(const struct survey_node *leader, uint32_t id)
{
    for (unsigned i = 0; leader && i < leader->n_members; i++)
        if (leader->member[i].id == id)
            return &leader->member[i];
    return NULL;
}

bool survey_has_vote(const struct survey_node *leader, uint32_t id)
{
    const struct survey_member *member = survey_member_of(leader, id);
    return member && member->voter;
}

/* Without a list of members, all nodes vote. */
const struct survey_node *survey_leader(const struct survey_node *nodes, unsigned n)
{
    const struct survey_node *leader = NULL;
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
                  (leader->n_members == 0 || survey_has_vote(leader, nodes[i].s.id));
    return follow > voters / 2 ? leader : NULL;
}

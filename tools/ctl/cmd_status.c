/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl status: each node as it reports itself, and the cluster as its leader sees it.
 */
#include "tools/ctl/nodes.h"

#include "proto/admin/health.h"
#include "proto/admin/restores.h"
#include "proto/base/clock.h"
#include "proto/base/terminal.h"
#include "proto/status/survey_bill.h"
#include "proto/status/survey_daily.h"
#include "proto/status/survey_restores.h"
#include "proto/text/printed.h"
#include "tools/ctl/attention.h"
#include "tools/ctl/courier.h"
#include "tools/ctl/setup/renewal.h"
#include "tools/ctl/terminal/answer.h"
#include "tools/ctl/terminal/status.h"
#include "tools/ctl/terminal/value.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

enum { ASK_MS = 2000, POLL_NS = 100000000 };
enum {
    UNWELL_MAX = LEDGER_NODES_MAX * (SURVEY_HEALTH_TEXT + 64) + SURVEY_CLOCKS_TEXT + ADMIN_WHY_MAX
};

static void node_out(struct ctl *c, yyjson_mut_val *to, const struct cluster_node *node,
                     const struct survey_node *n, const struct survey_node *leader,
                     const struct survey_health *health)
{
    const struct proto_node_status *s = &n->s;
    out_uint(c, to, "id", node->id);
    out_text(c, to, "address", node->client);
    out_bool(c, to, "reachable", n->reachable);
    out_text(c, to, "state", health->word);
    if (health->text[0])
        out_text(c, to, "why", health->text);
    if (!n->reachable) {
        out_text(c, to, "role", "unreachable");
        out_text(c, to, "detail", n->detail);
        return;
    }
    out_text(c, to, "role", n->role);
    out_text(c, to, "build", n->build);
    out_uint(c, to, "level", (uint64_t)n->level);
    out_uint(c, to, "level_known", (uint64_t)n->level_known);
    if (n->disk_total > 0) {
        out_uint(c, to, "disk_free_bytes", (uint64_t)n->disk_free);
        out_uint(c, to, "disk_total_bytes", (uint64_t)n->disk_total);
    }
    out_bool(c, to, "disk_short", n->disk_short);
    out_bool(c, to, "refusing", n->refusing);
    if (n->note[0])
        out_text(c, to, "note", n->note);
    out_uint(c, to, "term", s->term);
    out_uint(c, to, "leader", s->leader);
    out_uint(c, to, "last_index", s->last_index);
    out_uint(c, to, "commit_index", s->commit_index);
    out_uint(c, to, "applied_index", s->applied_index);
    out_uint(c, to, "checkpoint_index", s->checkpoint_index);
    if (leader)
        out_uint(c, to, "lag",
                 leader->s.commit_index > s->applied_index
                     ? leader->s.commit_index - s->applied_index
                     : 0);
    if (n->usage_gaps >= 0) {
        out_int(c, to, "usage_lag", n->usage_lag);
        out_int(c, to, "usage_gaps", n->usage_gaps);
    }
    if (n->log.first > 0)
        out_uint(c, to, "first_index", n->log.first);
    if (n->log.archive.last > 0) {
        out_uint(c, to, "archive_first", n->log.archive.first);
        out_uint(c, to, "archive_last", n->log.archive.last);
    }
    if (n->log.fetches)
        out_int(c, to, "history_percent", n->log.percent);
    out_hash(c, to, "chain", &s->chain);
    if (n->clock_us > 0) {
        out_time(c, to, "clock", n->clock_us);
        out_int(c, to, "clock_offset_ms", n->clock_offset_us / 1000);
    }
    out_time(c, to, "ledger_time", s->clock_us);
    if (leader)
        out_int(c, to, "clock_offset_us", s->clock_us - leader->s.clock_us);
    out_uint(c, to, "commands", s->commands);
    out_money(c, to, "drift", s->drift);
    out_uint(c, to, "open_holds", s->open_holds);
    admin_daily_write(c->doc, to, &n->daily);
}

/* false: no two nodes are at the same index, so nothing can be compared. */
static bool chains_compared(const struct survey_node *nodes, unsigned n, bool *agree)
{
    bool compared = false;
    *agree = true;
    for (unsigned i = 0; i < n; i++)
        for (unsigned k = i + 1; k < n; k++)
            if (nodes[i].reachable && nodes[k].reachable &&
                nodes[i].s.applied_index == nodes[k].s.applied_index) {
                compared = true;
                *agree = *agree &&
                         memcmp(&nodes[i].s.chain, &nodes[k].s.chain, sizeof nodes[i].s.chain) == 0;
            }
    return compared;
}

/* "node 2 is unreachable: ...; the clock of node 3 ...". Returns whether all is well. */
static bool judge(struct ctl *c, const struct survey_node *nodes, const struct survey_node *leader,
                  const char *undelivered, struct survey_health health[LEDGER_NODES_MAX],
                  char text[UNWELL_MAX])
{
    const struct cluster_conf *cluster = &c->conf.ledger.cluster;
    char clocks[SURVEY_CLOCKS_TEXT];
    struct proto_text t = proto_text_over(text, UNWELL_MAX);
    for (unsigned i = 0; i < cluster->n_nodes; i++) {
        survey_judge(nodes, cluster->n_nodes, i, cluster->nodes[i].id, leader, &health[i]);
        if (!survey_is_well(&health[i]))
            proto_text_printf(&t, "%snode %u %s %s: %s", t.n > 0 ? "; " : "", cluster->nodes[i].id,
                              survey_verb(&health[i]), health[i].word, health[i].text);
    }
    proto_text_put(&t, ctl_nodes_start_hint(c, nodes));
    if (!survey_clocks_well(nodes, cluster->n_nodes, clocks))
        proto_text_printf(&t, "%s%s", t.n > 0 ? "; " : "", clocks);
    if (undelivered)
        proto_text_printf(&t, "%s%s", t.n > 0 ? "; " : "", undelivered);
    return t.n == 0;
}

static const char *const columns[] = {
    "id",           "address",         "role",  "state",     "term",       "last_index",
    "commit_index", "applied_index",   "lag",   "usage_lag", "usage_gaps", "drift",
    "clock",        "clock_offset_ms", "build", "note",      "why",        NULL};

/* On a machine of `setup`, the files also show the certificates that no node sees. */
static struct net_expiry expiry_of_files(const struct ctl *c)
{
    struct disk_path own = disk_format("%s", c->conf.ledger.cert_file);
    const char *dir = dirname(dirname(own.text));
    if (!disk_has(dir, PLACE_DONE))
        return (struct net_expiry){0};
    return renewal_expiry(dir);
}

static void history_out(struct ctl *c, const struct survey_node *nodes, unsigned n)
{
    const struct survey_history history = survey_history_of(nodes, n);
    if (history.first == 0)
        return;
    out_uint(c, c->out, "history_first", history.first);
    if (history.since_us > 0)
        out_time(c, c->out, "history_since", history.since_us);
    out_uint(c, c->out, "history_copies", history.copies);
    out_bool(c, c->out, "history_complete", history.complete);
}

static void restores_out(struct ctl *c, const struct survey_node *nodes, unsigned n)
{
    const struct restore_facts restores = survey_restores_of(nodes, n);
    if (c->json)
        admin_restores_write(c->doc, c->out, &restores);
    else
        admin_restores_say(c->doc, c->out, &restores);
}

static void daily_out(struct ctl *c, const struct survey_node *nodes, unsigned n)
{
    const struct daily_facts daily = survey_daily_of(nodes, n);
    char text[PROTO_NAME_MAX];
    if (c->json || !base_is_for_person(STDOUT_FILENO)) {
        admin_daily_write(c->doc, c->out, &daily);
        return;
    }
    if (daily.state == DAILY_OFF)
        out_text(c, c->out, "backup", "off; see 'holdfastctl backup --help'");
    else
        out_text(c, c->out, "backup", daily_state_name(daily.state));
    if (daily.backup_us != 0)
        out_time(c, c->out, "last_backup", daily.backup_us);
    if (daily.drift) {
        out_text(c, c->out, "audited", "drift was found");
    } else if (daily.forked) {
        out_text(c, c->out, "audited", DAILY_PROBLEM_FORK);
    } else if (daily.audited_us != 0) {
        const struct screen screen = screen_open(c->doc);
        yyjson_mut_val *audit = yyjson_mut_obj(c->doc);
        out_time(c, audit, "until", daily.audited_us);
        (void)snprintf(text, sizeof text, "up to %s, drift 0", value_text(&screen, audit, "until"));
        out_text(c, c->out, "audited", text);
    }
}

static void bill_out(struct ctl *c, const struct survey_node *nodes, unsigned n)
{
    static const char *const texts[DAILY_BILL_STATES] = {
        [DAILY_BILL_OFF] = "not compared; see 'holdfastctl reconcile --help'",
        [DAILY_BILL_AGREES] = "agrees",
        [DAILY_BILL_TOLERATED] = "has only small or accepted differences",
        [DAILY_BILL_WAITING] = "has no day to compare yet",
        [DAILY_BILL_DIFFERS] = "differs",
        [DAILY_BILL_FAILING] = "cannot be compared"};
    const struct daily_bill bill = survey_bill_of(nodes, n);
    char room[PROTO_NAME_MAX];
    if (c->json || !base_is_for_person(STDOUT_FILENO)) {
        admin_bill_write(c->doc, c->out, &bill);
        return;
    }
    struct proto_text text = proto_text_over(room, sizeof room);
    proto_text_put(&text, texts[bill.state]);
    if (bill.agrees_through != 0 && bill.state >= DAILY_BILL_DIFFERS)
        proto_text_put(&text, "; no finding");
    if (bill.agrees_through != 0)
        proto_text_printf(&text, " up to %s", daily_date(bill.agrees_through).text);
    out_text(c, c->out, "bill", room);
}

/* unwell NULL: all is well. */
static void cluster_out(struct ctl *c, const struct survey_node *nodes,
                        const struct survey_node *leader, const struct proto_courier_row *courier,
                        const struct survey_health *health, const char *unwell)
{
    const struct cluster_conf *cluster = &c->conf.ledger.cluster;
    unsigned n = cluster->n_nodes;
    int64_t drift = 0;
    bool agree, known = false;
    out_uuid(c, c->out, "cluster", &cluster->uuid);
    out_bool(c, c->out, "quorum", leader != NULL);
    if (leader) {
        out_uint(c, c->out, "leader", leader->s.id);
        out_uint(c, c->out, "term", leader->s.term);
        out_uint(c, c->out, "open_holds", leader->s.open_holds);
    } else {
        out_null(c, c->out, "leader");
    }
    out_bool(c, c->out, "all_well", !unwell);
    if (unwell)
        out_text(c, c->out, "unwell", unwell);
    if (leader)
        out_bool(c, c->out, "refusing", leader->refusing);
    else
        out_null(c, c->out, "refusing");
    for (unsigned i = 0; i < n; i++) {
        known = known || nodes[i].reachable;
        if (nodes[i].reachable && llabs(nodes[i].s.drift) > llabs(drift))
            drift = nodes[i].s.drift;
    }
    if (known) {
        out_money(c, c->out, "drift", drift);
    } else { /* not 0.00: nobody knows */
        out_null(c, c->out, "drift");
        out_null(c, c->out, "drift_nanos");
    }
    if (chains_compared(nodes, n, &agree))
        out_bool(c, c->out, "chains_agree", agree);
    else
        out_null(c, c->out, "chains_agree");
    ctl_courier_out(c, courier);
    history_out(c, nodes, n);
    if (known) {
        restores_out(c, nodes, n);
        daily_out(c, nodes, n);
        bill_out(c, nodes, n);
    }
    yyjson_mut_val *list = out_table(c, "nodes", columns);
    for (unsigned i = 0; i < n; i++)
        node_out(c, out_row(c, list), &cluster->nodes[i], &nodes[i], leader, &health[i]);
}

static int status(void *ctx, const struct args *a)
{
    struct ctl *c = ctx;
    struct survey_node nodes[LEDGER_NODES_MAX];
    const struct survey_node *leader;
    struct proto_courier_row courier;
    struct survey_health health[LEDGER_NODES_MAX];
    char unwell[UNWELL_MAX];
    bool well, passes, strict = args_given(a, "strict");
    const bool whole_list = args_given(a, "check");
    struct attention_list attention = {0};
    int rv = ctl_open(c, false);
    if (rv != CTL_OK)
        return rv;
    const struct net_expiry expiry = expiry_of_files(c);
    uint64_t until_ms = base_mono_ms() + (uint64_t)args_number(a, "wait");
    for (;;) {
        if (!c->client) /* a question without an answer has closed it */
            rv = ctl_open(c, false);
        if (rv == CTL_OK)
            rv = ctl_nodes_ask(c, nodes, c->timeout_ms < ASK_MS ? c->timeout_ms : ASK_MS);
        if (rv != CTL_OK)
            return rv;
        leader = survey_leader(nodes, c->conf.ledger.cluster.n_nodes);
        courier = leader ? ctl_courier_ask(c) : (struct proto_courier_row){0};
        well = judge(c, nodes, leader, ctl_courier_unwell(&courier), health, unwell);
        ctl_attention_ask(c, nodes, courier.state != 0, &expiry, &attention);
        passes = (well || !strict) && (!whole_list || !ctl_attention_fails_check(c, &attention));
        if (args_given(a, "history")) {
            passes = passes && survey_history_of(nodes, c->conf.ledger.cluster.n_nodes).complete;
            ctl_attention_add_last_copy(c, nodes, &attention);
        }
        if ((leader && passes) || base_mono_ms() >= until_ms)
            break;
        attention_close(&attention);
        (void)nanosleep(&(struct timespec){.tv_nsec = POLL_NS}, NULL);
    }
    cluster_out(c, nodes, leader, &courier, health, well ? NULL : unwell);
    if (expiry.ends_s != 0)
        out_text(c, c->out, "expiry", expiry.text);
    ctl_refused_edges_out(c, nodes);
    ctl_attention_out(c, leader, &attention);
    if (terminal_is_used(c)) {
        ctl_attention_sum_up(c, leader, well, &attention);
        if (leader && courier.state != 0)
            terminal_status_add_spend(c);
        terminal_status_arrange(c, strict || args_given(a, "history") || args_given(a, "details"));
    }
    attention_close(&attention);
    if (!leader)
        return CTL_UNAVAILABLE;
    return passes ? CTL_OK : CTL_UNWELL;
}

static const struct args_option options[] = {
    {"wait", "SECONDS",
     .help = "wait for a leader with a majority; with an option below, until that passes",
     ARGS_TIME(1000, 3600000)},
    {"strict", .help = "exit with 4 if a node is unhealthy, or alerts are not delivered"},
    {"check", .help = "exit with 4 if anything needs attention"},
    {"history",
     .help = "exit with 4 if a node is down, is fetching history, or has the only copy of it"},
    {"details", .help = "on a terminal, show the nodes and Raft state even if they are healthy"},
    {0}};
static const struct args_exit exits[] = {
    {CTL_OK, "the ledger has a leader, and any requested checks passed"},
    {CTL_USAGE, "invalid command line or configuration"},
    {CTL_UNAVAILABLE, "the ledger has no leader with a majority, or cannot be reached"},
    {CTL_UNWELL, "--check, --strict or --history found a problem"},
    {0}};
const struct args_command cmd_status = {
    .name = "status",
    .summary = "Shows what needs attention (health warnings), the edges, the providers, and every "
               "ledger node.",
    .run = status,
    .exits = exits,
    .options = options,
    .notes =
        "A terminal also shows this month's spend. It shows the nodes and Raft's state only if the "
        "ledger is unhealthy, or with --details, --strict or --history.\n\n"
        "Only the node states ok and outside (listed in cluster.conf, but not a cluster member) "
        "are healthy. The other states are:\n\n"
        "Replication: joining (cannot vote yet); seeding (copying the ledger from other nodes); "
        "behind (catching up); stuck (missing committed entries, and making no progress); "
        "needs_seed (cannot catch up from the log); unreachable; cut_off (responds, but is not "
        "following the leader); leaderless.\n\n"
        "Storage: disk_short (the disk is nearly full); refusing (the leader refuses new calls "
        "because other nodes are down or low on disk space); slow_disk; stalled (the disk is not "
        "completing writes); map_full (the state fills 90% of state_map_mb or of the address "
        "space); usage_damaged; usage_failing; unarchived (deleting log entries that it could not "
        "archive).\n\n"
        "Consistency: disputed and diverged (the state differs from that of other nodes); drifting "
        "(balances do not match transactions); gone_back (running on an old copy of its data); "
        "duplicate (two machines claim to be this node); old_nodes (contacted by a node of a "
        "replaced cluster); two_ledgers (a recovered cluster and the one that it replaces are both "
        "running).\n\n"
        "clock_offset_ms is the node's clock minus the clock of this machine. clock_offset_us, in "
        "JSON, is its ledger_time minus the leader's.\n\n"
        "usage_lag counts the entries that the node's usage store has not yet processed. The "
        "store processes them every five minutes and before each report, and usage_lag is 0 while "
        "it is on schedule. usage_gaps counts the periods for which its usage data is missing. "
        "Neither changes the state. A node that keeps no usage shows neither.\n\n"
        "courier (the notification sender) says whether alerts are delivered: ok, changing, none, "
        "gone, revoked, no_mail or paused. It is a fault only if channels_unserved is above 0.\n\n"
        "expiry, also in a node's note, shows a certificate that expires within 30 days. It does "
        "not fail --strict.\n\n"
        "history_first and history_since identify the oldest entry in any node's log, and "
        "history_copies counts the nodes that have it. A seeded node fetches the older entries "
        "while it serves. Wait for that with --history before you replace the next node. It also "
        "waits while only one node has some entries, in its log or its archive.\n\n"
        "restores lists each restore and survivor, with the period that the log does not cover. "
        "They do not fail any check.\n\n"
        "backup is the worst state of the nodes' daily jobs. last_backup and audited_until are the "
        "latest times of any node. audit is none, clean (drift 0) or differs. bill is the worst "
        "outcome of 'reconcile --fetch', and bill_agrees_through the last day before any open "
        "finding. Both cover only the last 30 days.\n\n"
        "lost_edges lists the edges that stopped without a clean shutdown in the last six hours. "
        "Being on this list does not fail any check. refused_edges lists those with another UUID, "
        "or an expired or revoked certificate.\n\n"
        "paused_orgs lists the paused organisations. They do not fail any check.\n\n"
        "attention lists what is wrong, since when, and what to do. all_well and --strict cover "
        "only nodes, clocks and the courier; --check covers the whole list, apart from notices and "
        "added edges that have stopped reporting. It fails while a machine from setup or grow is "
        "missing its edge, so use it between restarts.\n\n"
        "This needs no operator token, but identifies organisations only with one.",
    .example = "holdfastctl status --check --wait 60"};

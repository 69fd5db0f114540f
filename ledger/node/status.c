/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/node/status.h"

#include "ledger/core/restores.h"
#include "ledger/node/admission.h"
#include "ledger/node/answer.h"
#include "ledger/node/node_state.h"
#include "ledger/node/reply.h"
#include "proto/message/attention.h"
#include "proto/message/daily_bill.h"
#include "proto/message/lone.h"
#include "proto/message/restores.h"
#include "proto/wire/level.h"

#include <inttypes.h>
#include <stdio.h>

#ifndef HOLDFAST_VERSION
#error "the build names the version"
#endif

enum { NAMES = 4 * PUMP_SERVERS_MAX + FAULT_COUNT + 1 + DAILY_ACCOUNTS };

/* A status while it is filled. Its texts point into `name` and into the node. */
struct filling {
    struct proto_node_status s;
    char name[NAMES][32];
    unsigned names;
    struct net_expiry expiry;
    char refused[REFUSED_EDGES_MAX][REFUSED_EDGE_FACT_BYTES];
    struct faults faults;
    struct node_history history;
    char archive[PROTO_REASON_MAX];
    char restores[CORE_RESTORES_KEPT][64];
    struct daily_facts daily;
    struct risk_facts risks;
};

static void put_peers(struct proto_node_status *s, const struct view *v)
{
    for (unsigned i = 0; i < v->n && i < PROTO_MAX_peer_status; i++) {
        const struct pump_peer *p = &v->peer[i];
        int64_t ago_us = (int64_t)(v->now.mono_ms - p->heard_ms) * 1000;
        s->peers.e[s->peers.n++] = (struct proto_peer_status){
            .id = (uint32_t)p->id,
            .address = proto_str_of(p->address),
            .match = p->match,
            .last_seen_us = p->heard_ms ? v->now.wall_us - ago_us : 0,
            .clock_offset_us = p->heard_ms ? p->clock_us - p->clock_here_us : 0};
    }
}

/* ---- facts: a list of names and values, so that a new one breaks no client ---- */

static void put_fact(struct filling *f, const char *name, int64_t number, const char *text)
{
    if (f->s.facts.n < PROTO_MAX_fact)
        f->s.facts.e[f->s.facts.n++] = (struct proto_fact){
            .name = proto_str_of(name), .number = number, .text = proto_str_of(text)};
}

/* "peer_2_level" */
static void put_peer_fact(struct filling *f, uint64_t id, const char *what, int64_t number,
                          const char *text)
{
    char *name = f->name[f->names++];
    (void)snprintf(name, sizeof f->name[0], "peer_%u_%s", (unsigned)id, what);
    put_fact(f, name, number, text);
}

/* "fault_usage_damaged" */
static void put_faults(struct filling *f, const struct node *n)
{
    node_faults(n, &f->faults);
    for (unsigned i = 0; i < FAULT_COUNT; i++) {
        if (f->faults.text[i][0] == '\0')
            continue;
        char *name = f->name[f->names++];
        (void)snprintf(name, sizeof f->name[0], "fault_%s", fault_word(i));
        put_fact(f, name, f->faults.weight[i], f->faults.text[i]);
    }
}

static void put_disk(struct filling *f, const struct disk_space *d)
{
    if (d->known) {
        put_fact(f, "disk_free_bytes", (int64_t)d->free_bytes, "");
        put_fact(f, "disk_total_bytes", (int64_t)d->total_bytes, "");
        put_fact(f, "disk_short", d->is_short, d->is_short ? "nearly full" : "");
    }
    if (d->fills)
        put_fact(f, "disk_fills", 1, "");
}

static void put_refusing(struct filling *f, const struct node *n)
{
    const char *cause = "";
    if (n->disk.refuses)
        cause = "no majority has enough free disk space";
    else if (n->view.role == PUMP_LEADER && node_yields(n))
        cause = "the cluster that this one has replaced still works";
    put_fact(f, "refusing", cause[0] != '\0', cause);
}

static void put_clock(struct filling *f, const struct node *n)
{
    static const char *const texts[] = {
        [CLOCK_GOOD] = "",
        [CLOCK_DOUBTFUL] = "it differs from another node's, and too few are known to tell which is "
                           "wrong",
        [CLOCK_OUT] = "it is too far from the other nodes' clocks, so this node does not lead",
        [CLOCK_APART] = "nothing is decided: no majority of the clocks is within 60 s of this one"};
    put_fact(f, "clock", n->view.now.wall_us, texts[n->clock.verdict]);
}

static void put_cluster(struct filling *f, const struct view *v)
{
    if (v->membership == VIEW_OUTSIDE)
        put_fact(f, "outside", 1, "this node is not in the cluster");
    else
        put_fact(f, "member", (int64_t)v->self,
                 v->membership == VIEW_JOINING ? "joining" : "voter");
    if (v->changing) /* another leader may still take the newest configuration back */
        put_fact(f, "changing", (int64_t)v->conf, "");
}

static void put_peer_facts(struct filling *f, const struct node *n, const struct pump_peer *p)
{
    const struct view *v = &n->view;
    put_fact(f, "member", (int64_t)p->id, p->voter ? "voter" : "joining");
    put_peer_fact(f, p->id, "level", p->level,
                  p->flags & NOTICE_DISK_SHORT ? "its disk is nearly full" : "");
    if (p->heard_ms > 0 && !view_heard(v, p, VIEW_SILENT_MS))
        put_peer_fact(f, p->id, "silent_ms", (int64_t)(v->now.mono_ms - p->heard_ms),
                      view_disk_is_slow(p) ? "it last reported that its disk is slow or hangs"
                                           : "");
    uint64_t stuck_ms = progress_stuck_ms(&n->progress, v, p->id);
    if (stuck_ms == 0)
        return;
    put_peer_fact(f, p->id, "stuck_ms", (int64_t)stuck_ms, "");
    if (p->seed_ms > 0 && v->now.mono_ms - p->seed_ms < 2 * PUMP_SEED_EVERY_MS)
        put_peer_fact(f, p->id, "needs_seed", 1, "");
}

static void put_usage(struct filling *f, const struct node_io *io)
{
    int64_t lag, gaps;
    if (io->usage_health && io->usage_health(io->ctx, &lag, &gaps)) {
        put_fact(f, "usage_lag", lag, "");
        put_fact(f, "usage_gaps", gaps, "");
    }
}

/* archive_last is -1 until the node has read its archive. */
static void put_archive(struct filling *f, const struct node_history *h)
{
    if (h->archive) {
        attention_copy_text(f->archive, sizeof f->archive, proto_str_of(h->archive));
        put_fact(f, "archive", (int64_t)h->archive_first, f->archive);
    }
    if (h->archive_trouble.kind != ARCHIVE_SOUND)
        put_fact(f, ARCHIVE_FACT_TROUBLE, h->archive_trouble.kind, h->archive_trouble.cause);
    if (h->archive && !h->archive_is_read)
        put_fact(f, "archive_last", -1, "");
    else if (h->archive || h->trims)
        put_fact(f, "archive_last", (int64_t)h->archive_last, "");
}

/* If the list is full, the last facts are dropped. So history_first follows those that qualify it. */
static void put_history(struct filling *f, const struct node_io *io)
{
    const struct node_history *h = &f->history;
    if (!io->history)
        return;
    io->history(io->ctx, &f->history);
    if (h->fetches)
        put_fact(f, "history_fetch", h->percent, h->trouble);
    if (h->trims)
        put_fact(f, "history_trims", 1, "");
    put_archive(f, h);
    put_fact(f, "history_first", (int64_t)h->first, "");
    put_fact(f, "history_since", h->since_us, "");
}

/* A restore below PROTO_LEVEL_RESTORES has no record, but its cluster has another UUID than the
 * genesis. */
static void put_restores(struct filling *f, const struct node *n)
{
    const struct core_restores all = core_machine_restores(n->machine);
    if (all.count > 0)
        put_fact(f, RESTORES_FACT, (int64_t)all.count, "");
    else if (core_machine_initialised(n->machine) &&
             !proto_uuid_eq(core_machine_cluster(n->machine), &n->config->cluster.uuid))
        put_fact(f, RESTORES_FACT, 1, "");
    for (unsigned i = 0; i < CORE_RESTORES_KEPT && all.latest[i].index > 0; i++) {
        const struct core_restore *one = &all.latest[i];
        (void)snprintf(f->restores[i], sizeof f->restores[i], "%s_%" PRIu64 "_%" PRId64,
                       restore_kind_name(one->survivor), one->index, one->from_us);
        put_fact(f, f->restores[i], one->until_us, "");
    }
}

static const char *finding_of(const struct daily_facts *daily)
{
    if (daily->drift)
        return DAILY_TEXT_DRIFT;
    if (daily->forked)
        return DAILY_TEXT_FORK;
    return "";
}

static void put_daily(struct filling *f, const struct node_io *io)
{
    if (io->daily)
        f->daily = io->daily(io->ctx, true);
    if (f->daily.state == DAILY_OFF && !f->daily.drift)
        return;
    char *name = f->name[f->names++];
    (void)snprintf(name, sizeof f->name[0], DAILY_FACT_BACKUP "%s",
                   daily_state_name(f->daily.state));
    put_fact(f, name, f->daily.backup_us, f->daily.problem);
    put_fact(f, DAILY_FACT_AUDITED, f->daily.audited_us, finding_of(&f->daily));
}

static void put_bills(struct filling *f)
{
    for (enum daily_account account = 0; account < DAILY_ACCOUNTS; account++) {
        if (f->daily.bills[account][0] == '\0')
            continue;
        char *name = f->name[f->names++];
        (void)snprintf(name, sizeof f->name[0], DAILY_FACT_BILL "%s", daily_account_name(account));
        put_fact(f, name, 0, f->daily.bills[account]);
    }
}

/* Without the last fact, nobody concludes that a setting was turned off. */
static void put_machine(struct filling *f)
{
    if (f->daily.chosen_folder)
        put_fact(f, LONE_FACT_FOLDER, 1, "");
    if (f->daily.machine != 0)
        put_fact(f, LONE_FACT_MACHINE, (int64_t)f->daily.machine, "");
}

static void put_risks(struct filling *f)
{
    const struct risk_facts *risks = &f->risks;
    if (risks->local_backup)
        put_fact(f, RISK_FACT_LOCAL_BACKUP, 1, "");
    if (risks->missed_node.id != 0)
        put_fact(f, RISK_FACT_MISSED_NODE, risks->missed_node.id, risks->missed_node.text);
    for (const struct risk_repair *r = risks->repairs; r < risks->repairs + RISK_REPAIRS_MAX; r++)
        if (r->time_us != 0)
            put_fact(f, r->of_log ? RISK_FACT_REPAIRED_LOG : RISK_FACT_REPAIRED_STATE, r->time_us,
                     "");
}

/* These facts come early, so that a full list does not drop them. */
static void put_grave_risks(struct filling *f)
{
    const struct risk_facts *risks = &f->risks;
    if (risks->missing_edge)
        put_fact(f, RISK_FACT_MISSING_EDGE, 1, "");
    else if (risks->local_edge)
        put_fact(f, RISK_FACT_LOCAL_EDGE, 1, "");
    if (risks->damaged_state)
        put_fact(f, RISK_FACT_DAMAGED_STATE, 1, "");
    if (risks->damaged_log)
        put_fact(f, RISK_FACT_DAMAGED_LOG, 1, "");
    if (risks->log_gap != 0)
        put_fact(f, RISK_FACT_LOG_GAP, (int64_t)risks->log_gap, "");
}

/* These facts come last, so that refused edges cannot push any other out of the list. */
static void put_edges(struct filling *f, const struct node_io *io)
{
    if (f->expiry.edge[0] != '\0')
        put_fact(f, "expiry_edge", 0, f->expiry.edge);
    if (!io->refused_edges)
        return;
    const struct refused_edges *refused = io->refused_edges(io->ctx);
    for (unsigned i = 0; i < refused->n && f->s.facts.n < PROTO_MAX_fact; i++)
        f->s.facts.e[f->s.facts.n++] = refused_edge_fact(&refused->of[i], f->refused[i]);
}

static void put_facts(struct filling *f, const struct node *n)
{
    put_fact(f, "level", core_machine_level(n->machine), "");
    put_fact(f, "level_known", proto_level_known(), "");
    put_faults(f, n);
    put_disk(f, &n->disk);
    put_refusing(f, n);
    put_clock(f, n);
    if (!divergence_sound(&n->divergence))
        put_fact(f, n->divergence.verdict == DIVERGENCE_MINORITY ? "diverged" : "disputed", 1,
                 n->quarantine.difference);
    put_cluster(f, &n->view);
    if (n->seeding.ms > 0 && n->view.now.mono_ms - n->seeding.ms < STATUS_SEEDING_MS)
        put_fact(f, "seeding", (int64_t)n->seeding.node, "");
    for (unsigned i = 0; i < n->view.n && i < PROTO_MAX_peer_status; i++)
        put_peer_facts(f, n, &n->view.peer[i]);
    for (unsigned i = 0; i < n->view.n; i++) {
        const char *client = node_client_address(n, n->view.peer[i].id);
        if (client[0]) /* for edges and tools whose cluster.conf is older */
            put_fact(f, "client", (int64_t)n->view.peer[i].id, client);
    }
    put_daily(f, &n->io);
    if (n->io.risks) /* The risks depend on the record that put_daily has just read. */
        f->risks = n->io.risks(n->io.ctx);
    put_grave_risks(f);
    put_bills(f);
    put_machine(f);
    put_usage(f, &n->io);
    if (n->io.expiry)
        f->expiry = n->io.expiry(n->io.ctx);
    if (f->expiry.ends_s != 0)
        put_fact(f, "expiry", f->expiry.ends_s, f->expiry.text);
    put_history(f, &n->io);
    put_restores(f, n);
    put_risks(f);
    put_edges(f, &n->io);
}

/* ---- the whole ---- */

static const char *role_of(const struct node *n)
{
    static const char *const roles[] = {
        [PUMP_FOLLOWER] = "follower", [PUMP_CANDIDATE] = "candidate", [PUMP_LEADER] = "leader"};
    if (n->divergence.verdict == DIVERGENCE_MINORITY)
        return "diverged";
    if (n->divergence.verdict == DIVERGENCE_DISPUTED)
        return "disputed";
    return n->stopping ? "stopping" : roles[n->view.role];
}

void node_answer_status(struct node *n, struct request *r)
{
    const struct proto_reply_head head = node_reply_head(n, PROTO_REPLY_done, "");
    struct core_position at;
    core_machine_position(n->machine, &at);
    struct filling f = {.s = {.id = n->config->id,
                              .role = proto_str_of(role_of(n)),
                              .build = proto_str_of(HOLDFAST_VERSION),
                              .term = n->view.term,
                              .leader = head.leader,
                              .leader_address = head.leader_address,
                              .last_index = n->view.last,
                              .commit_index = n->view.commit,
                              .applied_index = at.index,
                              .checkpoint_index = n->checkpoint.index,
                              .chain = at.chain,
                              .clock_us = core_machine_time(n->machine),
                              .commands = n->intake.commands,
                              .drift = core_machine_drift(n->machine) + n->drift.figure,
                              .open_holds = core_machine_open_holds(n->machine)}};
    put_peers(&f.s, &n->view);
    put_facts(&f, n);
    n->io.reply(n->io.ctx, r, reply_frame_status(r, &head, &f.s));
}

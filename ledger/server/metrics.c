/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/metrics.h"

#include "ledger/server/certificates.h"
#include "ledger/store/log_store.h"
#include "proto/metrics/port.h"
#include "proto/metrics/process.h"
#include "proto/net/keyring.h"
#include "proto/rules/alert.h"

#include <errno.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/statvfs.h>
#include <time.h>

#ifndef HOLDFAST_VERSION
#error "the build names the version"
#endif

struct figures {
    bool published;
    uint64_t mono_ms; /* of the publication */
    struct view view;
    bool stopping, diverged, room_short, disk_filling, refusing, clock_out;
    bool fault[FAULT_COUNT];
    uint64_t gone_back;
    uint64_t applied, checkpoint, checkpoint_ms;
    int64_t clock_us, drift;
    uint32_t open_holds, level;
    struct core_alert_counts alerts;
    struct core_courier courier;
    unsigned waiting;
    uint64_t answered, query_rows, changed, cached;
    struct pump_stats pump;
    struct counters counters;
    uint64_t unlogged, strangers;
    struct usage_health usage;
    struct daily_facts daily;
    unsigned attention[ATTENTION_KIND_END];
    uint64_t stuck_ms[PUMP_SERVERS_MAX]; /* of view.peer */
};

struct server_metrics {
    const struct node_config *config;
    struct log_store *log;
    struct metrics_port *port;
    const struct server_certificates *certificates;
    uint64_t next_ms; /* the loop's */
    pthread_mutex_t mutex;
    struct figures figures;
};

/* ---- the loop ---- */

static void take(const struct node *n, struct figures *f)
{
    struct core_position at;
    struct faults faults;
    core_machine_position(n->machine, &at);
    *f = (struct figures){.published = true,
                          .view = n->view,
                          .stopping = n->stopping,
                          .diverged = n->quarantine.on,
                          .room_short = n->disk.is_short,
                          .disk_filling = n->disk.fills,
                          .refusing = n->disk.refuses,
                          .gone_back = pump_gone_back(n->pump)->found,
                          .clock_out =
                              n->clock.verdict == CLOCK_OUT || n->clock.verdict == CLOCK_APART,
                          .applied = at.index,
                          .clock_us = core_machine_time(n->machine),
                          .checkpoint = n->checkpoint.index,
                          .checkpoint_ms = n->checkpoint.last_ms,
                          .drift = core_machine_drift(n->machine) + n->drift.figure,
                          .open_holds = core_machine_open_holds(n->machine),
                          .level = core_machine_level(n->machine),
                          .alerts = core_machine_alerts(n->machine),
                          .courier = core_machine_courier(n->machine, n->view.now.wall_us),
                          .waiting = intake_waiting(&n->intake),
                          .answered = n->intake.commands,
                          .query_rows = n->query_rows,
                          .changed = core_machine_changed(n->machine),
                          .cached = core_machine_records(n->machine),
                          .counters = n->counters,
                          .unlogged = n->intake.refused,
                          .strangers = n->intake.strangers};
    pump_stats(n->pump, &f->pump);
    f->daily = n->io.daily(n->io.ctx, false);
    node_faults(n, &faults);
    for (unsigned i = 0; i < FAULT_COUNT; i++)
        f->fault[i] = faults.text[i][0] != '\0';
    for (unsigned i = 0; i < n->view.n; i++)
        f->stuck_ms[i] = progress_stuck_ms(&n->progress, &n->view, n->view.peer[i].id);
}

void server_metrics_publish(struct server_metrics *m, const struct node *n,
                            const struct usage_keeper *usage, const struct watch *watch,
                            uint64_t mono_ms)
{
    struct figures f;
    if (m == NULL || mono_ms < m->next_ms)
        return;
    m->next_ms = mono_ms + SERVER_METRICS_EVERY_MS;
    take(n, &f);
    if (usage)
        f.usage = usage_keeper_health(usage);
    for (unsigned kind = 1; kind < ATTENTION_KIND_END; kind++)
        f.attention[kind] = watch_count(watch, kind);
    f.mono_ms = mono_ms;
    pthread_mutex_lock(&m->mutex);
    m->figures = f;
    pthread_mutex_unlock(&m->mutex);
}

/* ---- the port's thread ---- */

static int64_t since_ms(const struct figures *f, uint64_t mono_ms)
{
    return f->mono_ms > mono_ms ? (int64_t)(f->mono_ms - mono_ms) : 0;
}

static void put_consensus(struct metrics_text *t, const struct figures *f)
{
    static const char name[] = "holdfast_ledger_role";
    static const char *const roles[] = {
        [PUMP_FOLLOWER] = "follower", [PUMP_CANDIDATE] = "candidate", [PUMP_LEADER] = "leader"};
    metrics_family(t, name, METRICS_GAUGE, "1 for the role that this node has, 0 for the others.");
    for (unsigned i = 0; i < sizeof roles / sizeof *roles; i++) {
        const struct metrics_label labels[] = {{"role", roles[i]}, {NULL, NULL}};
        metrics_sample(t, name, labels, (unsigned)f->view.role == i);
    }
    metrics_one(t, "holdfast_ledger_term", METRICS_GAUGE, "Raft's current term.",
                (int64_t)f->view.term);
    metrics_one(t, "holdfast_ledger_leader", METRICS_GAUGE,
                "ID of the leader, or 0 if none is known.", (int64_t)f->view.leader);
    metrics_one(t, "holdfast_ledger_last_index", METRICS_GAUGE, "Last entry of this node's log.",
                (int64_t)f->view.last);
    metrics_one(t, "holdfast_ledger_commit_index", METRICS_GAUGE,
                "Last entry known to be on a majority's disks.", (int64_t)f->view.commit);
    metrics_one(t, "holdfast_ledger_applied_index", METRICS_GAUGE,
                "Last log entry applied to this node's state.", (int64_t)f->applied);
    metrics_one(t, "holdfast_ledger_feature_level", METRICS_GAUGE, "Active feature level.",
                f->level);
    metrics_one(t, "holdfast_ledger_stopping", METRICS_GAUGE, "1 while the node is being stopped.",
                f->stopping);
    metrics_one(t, "holdfast_ledger_diverged", METRICS_GAUGE,
                "1 if this node's state differs from that of the other nodes, so it no longer "
                "participates.",
                f->diverged);
    metrics_one(t, "holdfast_ledger_room_short", METRICS_GAUGE,
                "1 if the disk of the data directory is nearly full.", f->room_short);
    metrics_one(t, "holdfast_ledger_disk_filling", METRICS_GAUGE,
                "1 if the disk of the data directory is nearly full, or will be soon.",
                f->disk_filling);
    metrics_one(t, "holdfast_ledger_clock_out_of_bound", METRICS_GAUGE,
                "1 if this node's clock is too far from the other nodes' clocks.", f->clock_out);
}

static void put_faults(struct metrics_text *t, const struct figures *f)
{
    static const char name[] = "holdfast_ledger_fault";
    metrics_one(
        t, "holdfast_ledger_refusing", METRICS_GAUGE,
        "1 if this leader refuses new calls because no majority of nodes has enough disk space.",
        f->refusing);
    metrics_one(
        t, "holdfast_ledger_gone_back_total", METRICS_COUNTER,
        "Times since startup that this node was found to be running on an old copy of its data.",
        (int64_t)f->gone_back);
    metrics_family(t, name, METRICS_GAUGE,
                   "1 if the node has this fault; holdfastctl status says what to do.");
    for (unsigned i = 0; i < FAULT_COUNT; i++) {
        const struct metrics_label labels[] = {{"name", fault_word(i)}, {NULL, NULL}};
        metrics_sample(t, name, labels, f->fault[i]);
    }
}

static void put_daily(struct metrics_text *t, const struct daily_facts *daily)
{
    static const char name[] = "holdfast_ledger_backup_state";
    metrics_family(t, name, METRICS_GAUGE, "1 for the state of the daily backup, 0 for the others.");
    for (enum daily_state state = 0; state < DAILY_STATES; state++) {
        const struct metrics_label labels[] = {{"state", daily_state_name(state)}, {NULL, NULL}};
        metrics_sample(t, name, labels, daily->state == state);
    }
    metrics_one(t, "holdfast_ledger_backup_timestamp_seconds", METRICS_GAUGE,
                "Time of the last successful daily backup, or 0 if there is none.",
                daily->backup_us / 1000000);
    metrics_one(t, "holdfast_ledger_audited_timestamp_seconds", METRICS_GAUGE,
                "Time up to which the daily audits have checked the books, or 0 if none has run.",
                daily->audited_us / 1000000);
    metrics_one(t, "holdfast_ledger_audit_drift", METRICS_GAUGE,
                "1 if a daily audit found that the books differ from the log.", daily->drift);
}

/* decimals: of the value, as for metrics_sample_scaled. */
static void put_peer(struct metrics_text *t, const char *name, uint64_t id, int64_t value,
                     unsigned decimals)
{
    char text[24];
    const struct metrics_label labels[] = {{"peer", text}, {NULL, NULL}};
    snprintf(text, sizeof text, "%llu", (unsigned long long)id);
    metrics_sample_scaled(t, name, labels, value, decimals);
}

/* Only a leader knows these. */
static void put_followers(struct metrics_text *t, const struct figures *f)
{
    static const char lag[] = "holdfast_ledger_peer_lag_entries";
    static const char stuck[] = "holdfast_ledger_peer_stuck_seconds";
    const struct view *v = &f->view;
    const unsigned n = v->role == PUMP_LEADER ? v->n : 0;
    metrics_family(t, lag, METRICS_GAUGE,
                   "Entries of the leader's log that the peer is not known to have; leader only.");
    for (unsigned i = 0; i < n; i++)
        put_peer(t, lag, v->peer[i].id,
                 v->last > v->peer[i].match ? (int64_t)(v->last - v->peer[i].match) : 0, 0);
    metrics_family(
        t, stuck, METRICS_GAUGE,
        "How long the peer has been missing committed entries without progress; leader only.");
    for (unsigned i = 0; i < n; i++)
        put_peer(t, stuck, v->peer[i].id, (int64_t)f->stuck_ms[i], 3);
}

static void put_peers(struct metrics_text *t, const struct figures *f)
{
    static const char silence[] = "holdfast_ledger_peer_silence_seconds";
    static const char offset[] = "holdfast_ledger_peer_clock_offset_seconds";
    const struct view *v = &f->view;
    put_followers(t, f);
    metrics_family(
        t, silence, METRICS_GAUGE,
        "Time since the last message accepted from the peer. Absent before the first message.");
    for (unsigned i = 0; i < v->n; i++)
        if (v->peer[i].heard_ms != 0)
            put_peer(t, silence, v->peer[i].id, since_ms(f, v->peer[i].heard_ms), 3);
    metrics_family(t, offset, METRICS_GAUGE,
                   "The peer's clock minus this node's, as of its last message. Absent before the "
                   "first message.");
    for (unsigned i = 0; i < v->n; i++)
        if (v->peer[i].heard_ms != 0)
            put_peer(t, offset, v->peer[i].id, v->peer[i].clock_us - v->peer[i].clock_here_us, 6);
}

static void put_results(struct metrics_text *t, const struct counters *c)
{
    static const char name[] = "holdfast_ledger_results_total";
    metrics_family(t, name, METRICS_COUNTER, "Commands applied since the start, by result code.");
    for (unsigned i = 0; i < PROTO_CODE_COUNT; i++) {
        const struct metrics_label labels[] = {
            {"code", proto_code_type(i)}, {"name", proto_code_name(i)}, {NULL, NULL}};
        if (i == PROTO_OK || c->results[i] > 0)
            metrics_sample(t, name, labels, (int64_t)c->results[i]);
    }
}

static void put_holds(struct metrics_text *t, const struct counters *c)
{
    static const char name[] = "holdfast_ledger_holds_total";
    const struct {
        const char *event;
        uint64_t n;
    } rows[] = {{"reserved", c->reserved},         {"settled", c->settled},
                {"settled_late", c->settled_late}, {"settled_by_estimate", c->settled_estimated},
                {"released", c->released},         {"expired", c->expired}};
    metrics_family(t, name, METRICS_COUNTER,
                   "Hold events since startup; settled_* are included in settled.");
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct metrics_label labels[] = {{"event", rows[i].event}, {NULL, NULL}};
        metrics_sample(t, name, labels, (int64_t)rows[i].n);
    }
    metrics_one(t, "holdfast_ledger_overruns_total", METRICS_COUNTER,
                "Holds settled for more than they held, since startup.", (int64_t)c->overruns);
    metrics_one(t, "holdfast_ledger_overruns_capped_total", METRICS_COUNTER,
                "Overruns that cost more than the organisation may be charged, since startup.",
                (int64_t)c->capped);
    metrics_one(t, "holdfast_ledger_duplicates_total", METRICS_COUNTER,
                "Duplicate commands answered with the original result, since startup.",
                (int64_t)c->duplicates);
    metrics_one(t, "holdfast_ledger_undecodable_total", METRICS_COUNTER,
                "Commands that could not be decoded, since startup.", (int64_t)c->undecodable);
    metrics_family(t, "holdfast_ledger_settled_dollars_total", METRICS_COUNTER,
                   "Cost and fees settled since startup.");
    metrics_sample_scaled(t, "holdfast_ledger_settled_dollars_total", NULL, c->settled_nanos, 9);
    metrics_family(t, "holdfast_ledger_written_off_dollars_total", METRICS_COUNTER,
                   "Provider cost not charged to any organisation, since startup.");
    metrics_sample_scaled(t, "holdfast_ledger_written_off_dollars_total", NULL,
                          c->written_off_nanos, 9);
}

static void put_alerts(struct metrics_text *t, const struct core_alert_counts *a)
{
    metrics_one(t, "holdfast_ledger_alerts_total", METRICS_COUNTER,
                "Alerts raised since the cluster was created.", (int64_t)a->written);
    metrics_one(t, "holdfast_ledger_alerts_waiting", METRICS_GAUGE,
                "Alerts waiting for delivery, counted once per destination.", a->waiting);
    metrics_one(t, "holdfast_ledger_alerts_dead", METRICS_GAUGE,
                "Alerts that could not be delivered, and are no longer retried.", a->dead);
}

static void put_courier(struct metrics_text *t, const struct core_courier *c)
{
    metrics_one(t, "holdfast_ledger_courier_up", METRICS_GAUGE, "1 if a courier delivers alerts.",
                proto_courier_serves(c->state, PROTO_CHANNEL_webhook));
    metrics_one(t, "holdfast_ledger_channels_unserved", METRICS_GAUGE,
                "Alert destinations that no courier delivers to.", c->unserved);
}

static void put_attention(struct metrics_text *t, const struct figures *f)
{
    static const char name[] = "holdfast_ledger_attention";
    metrics_family(
        t, name, METRICS_GAUGE,
        "Health warnings (the attention list). Always 0 on a node that is not the leader.");
    for (unsigned kind = 1; kind < ATTENTION_KIND_END; kind++) {
        const struct metrics_label labels[] = {
            {"kind", attention_kind_name(kind)},
            {"severity", attention_severity_name(attention_severity_of(kind))},
            {NULL, NULL}};
        metrics_sample(t, name, labels, f->attention[kind]);
    }
}

static void put_state(struct metrics_text *t, const struct figures *f)
{
    metrics_one(t, "holdfast_ledger_open_holds", METRICS_GAUGE, "Holds that are open.",
                f->open_holds);
    metrics_family(t, "holdfast_ledger_drift_dollars", METRICS_GAUGE,
                   "Difference between balances and transactions; anything but 0 is a bug.");
    metrics_sample_scaled(t, "holdfast_ledger_drift_dollars", NULL, f->drift, 9);
    metrics_one(t, "holdfast_ledger_usage_backlog_bytes", METRICS_GAUGE,
                "Usage records on disk that the usage store has not yet processed.",
                f->usage.backlog_bytes);
    metrics_one(t, "holdfast_ledger_usage_gaps", METRICS_GAUGE,
                "Periods for which this node is missing usage data.", f->usage.gaps);
    metrics_family(t, "holdfast_ledger_clock_seconds", METRICS_GAUGE,
                   "The replicated clock, in seconds since 1970.");
    metrics_sample_scaled(t, "holdfast_ledger_clock_seconds", NULL, f->clock_us, 6);
    metrics_one(t, "holdfast_ledger_commands_waiting", METRICS_GAUGE,
                "Commands waiting to be added to a log entry.", f->waiting);
    metrics_one(t, "holdfast_ledger_commands_answered_total", METRICS_COUNTER,
                "Commands answered to edges and tools since startup.", (int64_t)f->answered);
    metrics_one(t, "holdfast_ledger_query_rows_total", METRICS_COUNTER,
                "Rows sent in answers to queries since startup, except usage reports.",
                (int64_t)f->query_rows);
    metrics_one(t, "holdfast_ledger_records_cached", METRICS_GAUGE, "Records kept in memory.",
                (int64_t)f->cached);
    metrics_one(t, "holdfast_ledger_records_changed", METRICS_GAUGE,
                "Records changed since the last checkpoint.", (int64_t)f->changed);
    metrics_one(t, "holdfast_ledger_checkpoint_index", METRICS_GAUGE,
                "Last entry of the last durable checkpoint.", (int64_t)f->checkpoint);
    metrics_family(t, "holdfast_ledger_checkpoint_age_seconds", METRICS_GAUGE,
                   "Time since the last checkpoint began, or since startup.");
    metrics_sample_scaled(t, "holdfast_ledger_checkpoint_age_seconds", NULL,
                          since_ms(f, f->checkpoint_ms), 3);
    metrics_one(t, "holdfast_ledger_peer_messages_sent_total", METRICS_COUNTER,
                "Raft messages sent.", (int64_t)f->pump.sent);
    metrics_one(t, "holdfast_ledger_peer_messages_received_total", METRICS_COUNTER,
                "Raft messages accepted.", (int64_t)f->pump.received);
    metrics_one(t, "holdfast_ledger_peer_messages_refused_total", METRICS_COUNTER,
                "Raft messages dropped: undecodable, or of another cluster.",
                (int64_t)(f->pump.bad_messages + f->pump.foreign_messages));
}

static void put_disk(struct metrics_text *t, const struct server_metrics *m)
{
    struct statvfs disk;
    metrics_one(t, "holdfast_ledger_log_bytes", METRICS_GAUGE, "Size of the log on disk.",
                (int64_t)log_store_bytes(m->log));
    if (statvfs(m->config->data, &disk) != 0)
        return;
    metrics_one(t, "holdfast_ledger_disk_free_bytes", METRICS_GAUGE,
                "Free space for this process on the disk of the data directory.",
                (int64_t)(disk.f_bavail * disk.f_frsize));
    metrics_one(t, "holdfast_ledger_disk_bytes", METRICS_GAUGE,
                "Size of the disk of the data directory.",
                (int64_t)(disk.f_blocks * disk.f_frsize));
}

static void put_certificates(struct metrics_text *t, const struct server_metrics *m)
{
    static const char name[] = "holdfast_ledger_certificate_remaining_seconds";
    static const struct metrics_label peer[] = {{"certificate", "peer"}, {NULL, NULL}};
    static const struct metrics_label client[] = {{"certificate", "client"}, {NULL, NULL}};
    int64_t now_s = (int64_t)time(NULL);
    metrics_family(t, name, METRICS_GAUGE, "Time until this node's certificates expire.");
    metrics_sample(t, name, peer, net_keyring_dates(m->certificates->peer.ring).ends_s - now_s);
    metrics_sample(t, name, client, net_keyring_dates(m->certificates->client.ring).ends_s - now_s);
    metrics_reloads_put(t, "ledger", &m->certificates->reloads);
}

static void write_figures(void *arg, struct metrics_text *t)
{
    struct server_metrics *m = arg;
    struct figures f;
    char id[16];
    const struct metrics_label labels[] = {{"node", id}, {NULL, NULL}};
    pthread_mutex_lock(&m->mutex);
    f = m->figures;
    pthread_mutex_unlock(&m->mutex);
    snprintf(id, sizeof id, "%u", (unsigned)m->config->id);
    metrics_family(t, "holdfast_ledger_node_info", METRICS_GAUGE,
                   "Always 1; the label identifies this node.");
    metrics_sample(t, "holdfast_ledger_node_info", labels, 1);
    if (f.published) {
        put_consensus(t, &f);
        put_faults(t, &f);
        put_daily(t, &f.daily);
        put_peers(t, &f);
        put_results(t, &f.counters);
        metrics_one(t, "holdfast_ledger_refused_unlogged_total", METRICS_COUNTER,
                    "Refusals that this leader answered without a log entry during a flood.",
                    (int64_t)f.unlogged);
        metrics_one(t, "holdfast_ledger_strangers_refused_total", METRICS_COUNTER,
                    "Refusals without a log entry: malformed commands, or an unknown credential or "
                    "organisation.",
                    (int64_t)f.strangers);
        put_holds(t, &f.counters);
        put_state(t, &f);
        put_alerts(t, &f.alerts);
        put_courier(t, &f.courier);
        put_attention(t, &f);
    }
    put_disk(t, m);
    put_certificates(t, m);
    metrics_process(t, "ledger", HOLDFAST_VERSION);
}

/* ---- life ---- */

int server_metrics_open(struct server_metrics **out, const struct node_config *config,
                        const struct server_certificates *certificates, struct log_store *log,
                        char error[256])
{
    *out = NULL;
    if (config->metrics_host[0] == '\0')
        return 0;
    struct server_metrics *m = calloc(1, sizeof *m);
    if (m == NULL) {
        snprintf(error, 256, "out of memory");
        return -ENOMEM;
    }
    m->config = config;
    m->log = log;
    m->certificates = certificates;
    pthread_mutex_init(&m->mutex, NULL);
    int rv = metrics_port_new(&m->port, config->metrics_host, config->metrics_port, false,
                              write_figures, m, error);
    if (rv != 0) {
        server_metrics_close(m);
        return rv;
    }
    *out = m;
    return 0;
}

void server_metrics_close(struct server_metrics *m)
{
    if (m == NULL)
        return;
    metrics_port_free(m->port);
    pthread_mutex_destroy(&m->mutex);
    free(m);
}

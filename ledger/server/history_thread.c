/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/history_thread.h"

#include "ledger/copy/seed_client.h"
#include "ledger/daily/record.h"
#include "ledger/store/files.h"
#include "ledger/store/log_kept.h"
#include "ledger/store/origin.h"
#include "ledger/store/repairs.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/message/attention.h"
#include "proto/message/batch.h"

#include <errno.h>
#include <sys/param.h>
#include <unistd.h>

enum {
    NICE = 10,
    WORK_MS = 20, /* After so much work, the thread rests for as long as it has worked. */
    REST_MAX_MS = 1000,
    PAUSE_FIRST_MS = 250, /* The pause after a failure doubles each time. */
    PAUSE_MAX_MS = 60000,
    DISCARD_PAUSE_MAX_MS = 86400000, /* Copying everything again is expensive. */
    DISCARDS_DOUBTED = 3, /* From then on, every other attempt does without the kept segments. */
    FAILURES_TOLD = 2,
    FAILURES_AWAITED = 12, /* They take about five minutes. */
    DISK_MARGIN = 128 << 20,
    CACHE_SHARE = 8,    /* The check's cache is this fraction of the node's. */
    DATING_ENTRIES = 64 /* The first batch is sought among so many. */
};

static bool trims(const struct node_config *c)
{
    return c->keep_bytes > 0 || c->keep_s > 0;
}

/* A seeded node's log is empty until the next entry comes. */
static uint64_t first_entry(const struct history_thread *h, const struct node *n)
{
    struct core_position applied;
    const uint64_t first = log_store_first(h->log);
    core_machine_position(n->machine, &applied);
    return first > 0 ? first : applied.index + 1;
}

static bool lacks_entries(const struct history_thread *h, const struct node *n)
{
    return (first_entry(h, n) > 1 && !trims(h->config)) || log_gap_read(h->config->data).first != 0;
}

/* ---- the thread ---- */

static bool on_progress(void *ctx, const char *step, uint64_t done, uint64_t total)
{
    struct history_thread *h = ctx;
    const unsigned before = strcmp(step, "copy") == 0 ? 1 : 50;
    h->percent = before + (unsigned)(49 * done / total);
    const uint64_t worked_ms = base_mono_ms() - h->attempt.rested_ms;
    if (worked_ms >= WORK_MS) {
        thread_lock(&h->thread);
        thread_wait_to_stop(&h->thread, (unsigned)MIN(worked_ms, REST_MAX_MS));
        thread_unlock(&h->thread);
        h->attempt.rested_ms = base_mono_ms();
    }
    return !h->cancelled;
}

/* Once a copy has not fitted, attempts in turn leave out nothing, the backups, and the archive, too. */
static void add_local_sources(const struct history_thread *h, struct daily_record *daily,
                              struct history_config *config)
{
    const unsigned left_out = h->attempt.turn % 3;
    if (left_out < 1 && daily_record_read(h->config, daily) == 0 && daily->backup[0]) {
        config->backup = daily->backup;
        if (daily->before_gap[0])
            config->older_backup = daily->before_gap;
    }
    if (left_out < 2)
        config->archive = h->config->archive;
}

/* The repair is recorded first, so that a crash cannot lose its notice. */
static int close_gap(const struct history_thread *h, struct log_gap gap, struct store_why *why)
{
    const char *data = h->config->data;
    const uint64_t first = log_store_first(h->log);
    if (first == 0 || first > gap.first)
        return 0;
    base_log(BASE_LOG_WARN, "log_repaired", BASE_I("first", gap.first), NULL);
    struct risk_repair since_cut[RISK_REPAIRS_MAX];
    int rv = 0;
    repairs_read(data, gap.time_us, since_cut);
    if (!since_cut[0].of_log) /* Otherwise an earlier start has recorded this repair. */
        rv = repairs_note(data, (struct risk_repair){base_wall_us(), true}, why);
    return rv ? rv : log_gap_forget(data, why);
}

static int fetch(struct history_thread *h, struct history_config config, struct store_why *why)
{
    char dir[PATH_MAX];
    struct daily_record daily;
    const struct log_gap gap = log_gap_read(config.data);
    /* The entries of a gap that the operator has accepted are still welcome. */
    const bool repairs =
        gap.first != 0 || (!config.once && log_kept_exists(files_path(config.data, "log", dir)));
    if (!repairs)
        return history_fetch(&config, &h->attempt.facts, why);
    config.gap = gap.first;
    config.adopts_kept = !h->attempt.doubts_kept;
    /* A repair is urgent, so it may come closer to the reserve than other fetches. */
    config.leave_bytes = config.yield_bytes + MIN(DISK_MARGIN, config.segment_bytes / 2);
    config.keep_bytes = 0; /* The log had these entries, so only its own rules may trim them. */
    add_local_sources(h, &daily, &config);
    const int fetched = history_fetch(&config, &h->attempt.facts, why);
    const int rv = close_gap(h, gap, why);
    return rv ? rv : fetched;
}

static void run(void *arg)
{
    struct history_thread *h = arg;
    struct store_why *why = &h->attempt.why;
    struct seed_client client;
    const struct copy_watch watch = {h, on_progress};
    struct history_config config = h->attempt.config;
    config.link = seed_client_link(&client);
    config.watch = &watch;
    h->attempt.rested_ms = base_mono_ms();
    h->attempt.facts = (struct history_facts){.lacking = h->pending};
    int rv = seed_client_open(&client, h->config, why);
    seed_client_cancel_by(&client, &h->cancelled);
    if (rv == 0) /* Seeding did not write it before 0.16.0. */
        rv = origin_ensure(config.data, &config.id.cluster, &h->attempt.genesis, why);
    if (rv == 0)
        rv = fetch(h, config, why);
    seed_client_close(&client);
    h->attempt.rv = rv;
    h->ended = true;
}

/* ---- the loop ---- */

/* The leader comes last, because it has the most work. After a bad copy, the next node is first. */
static void choose_sources(struct history_config *c, const struct view *v, unsigned discards)
{
    uint64_t order[PUMP_SERVERS_MAX];
    unsigned n = 0;
    for (unsigned i = 0; i < v->n; i++)
        if (v->peer[i].id != v->leader)
            order[n++] = v->peer[i].id;
    if (n < v->n)
        order[n++] = v->leader;
    for (unsigned i = 0; i < n && i < SEED_OTHERS_MAX; i++)
        c->others[c->n_others++] = order[(i + discards) % n];
}

static void begin_attempt(struct history_thread *h, const struct node *n)
{
    const struct node_config *c = h->config;
    const uint64_t bound = disk_space_bound(c, n->disk.total_bytes);
    h->attempt.config = (struct history_config){.data = c->data,
                                                .log = h->log,
                                                .id = {c->cluster.uuid, c->cluster.group, c->id},
                                                .migration = *core_machine_migration(n->machine),
                                                .once = trims(c),
                                                .segment_bytes = c->segment_bytes,
                                                .keep_bytes = c->keep_bytes,
                                                .leave_bytes = 2 * bound + DISK_MARGIN,
                                                .yield_bytes = bound + bound / 2,
                                                .cache_records = c->cache_records / CACHE_SHARE};
    core_machine_position(n->machine, &h->attempt.config.applied);
    h->attempt.config.trusts_kept = h->pending && h->attempt.facts.trusts_kept;
    choose_sources(&h->attempt.config, &n->view, h->discards);
    if (h->discards > 0)
        h->attempt.turn++;
    h->attempt.doubts_kept = h->discards >= DISCARDS_DOUBTED && h->attempt.turn % 2 == 0;
    h->attempt.genesis = *core_machine_cluster(n->machine);
    h->cancelled = false;
    h->ended = false;
    h->next_ms = n->view.now.mono_ms + PAUSE_MAX_MS;
    h->running = thread_start(&h->thread, "history", NICE, run, h) == 0;
}

static uint64_t doubled_pause_ms(unsigned times, uint64_t max_ms)
{
    return MIN((uint64_t)PAUSE_FIRST_MS << MIN(times, 32), max_ms);
}

static void note_failure(struct history_thread *h, uint64_t now_ms)
{
    const struct history_facts *facts = &h->attempt.facts;
    if (h->percent > 0 && !facts->discarded && h->attempt.rv == -EAGAIN)
        h->failures = 0;
    h->next_ms = now_ms + doubled_pause_ms(h->failures++, PAUSE_MAX_MS);
    if (facts->discarded)
        h->next_ms = now_ms + doubled_pause_ms(3 * h->discards++, DISCARD_PAUSE_MAX_MS);
    if (!facts->lacking || h->attempt.rv == -EBUSY)
        return;
    base_log_seldom(BASE_LOG_WARN, "history_not_fetched", h->attempt.why.text, NULL);
    if (h->failures >= FAILURES_TOLD)
        h->trouble = h->attempt.why;
}

static void end_attempt(struct history_thread *h, const struct node *n)
{
    history_thread_stop(h);
    h->trouble.text[0] = '\0';
    h->pending = h->attempt.rv != 0;
    if (h->pending) {
        note_failure(h, n->view.now.mono_ms);
    } else {
        h->failures = 0;
        h->wanted = lacks_entries(h, n);
    }
    h->percent = 0;
}

void history_thread_init(struct history_thread *h, const struct node *n, struct log_store *log)
{
    char path[PATH_MAX];
    *h = (struct history_thread){.config = n->config, .log = log};
    const bool unfinished = access(files_path(n->config->data, HISTORY_FOLDER, path), F_OK) == 0;
    h->wanted = unfinished || lacks_entries(h, n);
    h->pending = h->wanted;
}

void history_thread_turn(struct history_thread *h, struct node *n)
{
    if (!h->wanted)
        return;
    if (h->percent > 0) /* The copy says nothing about how fast the log fills the disk. */
        disk_space_restart_trend(&n->disk, n->view.now.mono_ms);
    if (h->running && h->ended)
        end_attempt(h, n);
    else if (!h->running && n->view.now.mono_ms >= h->next_ms && !n->quarantine.on)
        begin_attempt(h, n);
}

bool history_thread_expects_entries(const struct history_thread *h)
{
    return h->pending && h->failures < FAILURES_AWAITED && h->discards < FAILURES_TOLD;
}

void history_thread_stop(struct history_thread *h)
{
    h->cancelled = true;
    if (h->running)
        thread_stop(&h->thread);
    h->running = false;
}

/* ---- the status ---- */

/* Returns the stamp of the first batch from entry `first` on, or 0. */
static int64_t read_time_us(struct log_store *log, uint64_t first)
{
    struct log_page page = {0};
    struct proto_batch batch;
    struct store_why ignored;
    int64_t time_us = 0;
    for (uint64_t at = first; time_us == 0 && at < first + DATING_ENTRIES; at++) {
        if (log_store_read(log, at, 1, 1, &page, &ignored) <= 0)
            break;
        if (page.entries->kind == ENTRY_COMMAND &&
            proto_batch_open(&batch, page.entries->data, page.entries->len))
            time_us = batch.header.stamp_us;
    }
    log_page_close(&page);
    return time_us;
}

void history_thread_describe(struct history_thread *h, const struct node *n,
                             struct node_history *out)
{
    const uint64_t first = first_entry(h, n);
    const unsigned percent = h->percent;
    if (h->dated.first != first || h->dated.time_us == 0) {
        h->dated.first = first;
        h->dated.time_us = read_time_us(h->log, first);
    }
    *out = (struct node_history){.first = first,
                                 .since_us = h->dated.time_us,
                                 .trims = trims(h->config),
                                 .fetches = h->pending || percent > 0,
                                 .percent = percent};
    if (percent == 0)
        attention_copy_text(out->trouble, sizeof out->trouble, proto_str_of(h->trouble.text));
}

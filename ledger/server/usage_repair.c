/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/usage_repair.h"

#include "ledger/copy/replayer.h"
#include "ledger/store/archive_history.h"
#include "ledger/store/files.h"
#include "proto/base/log.h"

#include <errno.h>
#include <sys/statvfs.h>

#define FOLDER "usage.repair"

enum {
    NICE = 10,
    LOOK_MS = 1000,
    PAUSE_FIRST_MS = 10000,
    PAUSE_MAX_MS = 86400000,
    DISK_MARGIN = 64 << 20, /* A repair gives up before the running store is short of space. */
    WATCH_ENTRIES = 64,
    CACHE_SHARE = 8, /* A repair's cache is this fraction of the node's. */
};

static bool has_room(const struct usage_repair *r, uint64_t bytes)
{
    struct statvfs disk;
    return statvfs(r->config->data, &disk) == 0 &&
           (uint64_t)disk.f_bavail * disk.f_frsize >= r->leave_bytes + DISK_MARGIN + bytes;
}

/* ---- the thread ---- */

static bool is_stopping(struct usage_repair *r)
{
    thread_lock(&r->thread);
    const bool stopping = r->thread.stopping;
    thread_unlock(&r->thread);
    return stopping;
}

static bool on_progress(void *ctx, const char *what, uint64_t done, uint64_t total)
{
    struct usage_repair *r = ctx;
    (void)what, (void)total;
    return done % WATCH_ENTRIES != 0 || (!is_stopping(r) && has_room(r, 0));
}

/* The replacement passes through SQLite's write-ahead log, so it needs the store's size again. */
static bool has_room_to_replace(const struct usage_repair *r, struct usage_db *db)
{
    const int64_t pages = usage_db_number(db, USAGE_SQL(db, "PRAGMA page_count", {0}));
    const int64_t page_bytes = usage_db_number(db, USAGE_SQL(db, "PRAGMA page_size", {0}));
    return has_room(r, (uint64_t)(pages * page_bytes));
}

/* -EAGAIN: the running store has moved on meanwhile. */
static int catch_up(struct usage_repair *r, struct replayer *replayer, struct store_why *why)
{
    thread_lock(&r->thread);
    if (r->applied.index == replayer->machine.at.index)
        thread_wait_to_stop(&r->thread, LOOK_MS);
    const struct core_position applied = r->applied;
    thread_unlock(&r->thread);
    const int rv = replayer_run(replayer, applied.index, why);
    if (rv)
        return rv;
    if (memcmp(&replayer->machine.at.chain, &applied.chain, sizeof applied.chain) != 0)
        return store_why_set(why, -EUCLEAN, "the log and its archive do not give the node's chain");
    if (is_stopping(r) || !has_room_to_replace(r, &replayer->usage->db))
        return -ECANCELED;
    return usage_keeper_replace(r->keeper, replayer->usage, why);
}

static int open_log(const struct usage_repair *r, struct whole_log *log, struct store_why *why)
{
    int rv = 0;
    log->log = r->log;
    if (log_store_first(r->log) != 1 && r->config->archive)
        rv = archive_history_of(&log->archive, r->config->archive, &r->config->cluster.uuid, r->log,
                                why);
    if (rv == 0 && whole_log_first(log) != 1)
        rv = store_why_set(why, -ERANGE,
                           "this node lacks the start of the log: seed it from a node without "
                           "gaps, or run holdfast-replay --usage with --archive");
    return rv;
}

static int rebuild(struct usage_repair *r, struct replayer *replayer, struct store_why *why)
{
    char path[PATH_MAX];
    const struct node_config *c = r->config;
    base_log(BASE_LOG_INFO, "usage_repair_started", NULL);
    replayer->usage = usage_store_new(files_path(c->data, FOLDER, path), c->calls_mb << 20, why);
    if (!replayer->usage)
        return -EIO;
    int rv = replayer_open_scratch(replayer, files_path(c->data, FOLDER "/state", path), why);
    if (rv)
        return rv;
    do
        rv = catch_up(r, replayer, why);
    while (rv == -EAGAIN);
    if (rv == -ECANCELED)
        (void)store_why_set(why, rv, "the disk has no room for a second state and usage store");
    return rv;
}

static void run(void *arg)
{
    struct usage_repair *r = arg;
    char path[PATH_MAX];
    struct store_why why = {0};
    const struct copy_watch watch = {r, on_progress};
    struct replayer replayer = {.watch = &watch,
                                .cache_records = r->config->cache_records / CACHE_SHARE};
    int hold = -1;
    int rv = log_store_hold(files_path(r->config->data, "log", path), &hold, &why);
    if (rv == 0)
        rv = open_log(r, &replayer.log, &why);
    if (rv == 0)
        rv = rebuild(r, &replayer, &why);
    replayer_close(&replayer);
    usage_store_free(replayer.usage);
    archive_close(replayer.log.archive);
    log_store_unhold(hold);
    usage_repair_clean(r->config);
    if (rv == 0)
        base_log(BASE_LOG_INFO, "usage_repaired", NULL);
    else if (!is_stopping(r))
        base_log(BASE_LOG_WARN, "usage_not_repaired", BASE_S("cause", why.text), NULL);
    r->ended = true;
}

/* ---- the loop ---- */

/* Calls from before a migration stay a gap. */
static bool is_due(const struct usage_repair *r, struct core_machine *machine)
{
    struct store_why why;
    return usage_keeper_health(r->keeper).gaps_end > core_machine_migration(machine)->last &&
           usage_keeper_fault(r->keeper, &why) != USAGE_DAMAGED && has_room(r, 0);
}

static void begin_pause(struct usage_repair *r, uint64_t now_ms)
{
    r->pause_ms *= 2;
    if (r->pause_ms > PAUSE_MAX_MS)
        r->pause_ms = PAUSE_MAX_MS;
    if (r->pause_ms == 0)
        r->pause_ms = PAUSE_FIRST_MS;
    r->next_ms = now_ms + r->pause_ms;
}

void usage_repair_turn(struct usage_repair *r, struct core_machine *machine, uint64_t now_ms)
{
    if (r->running && r->ended) {
        usage_repair_stop(r);
        begin_pause(r, now_ms);
    } else if (r->running) {
        thread_lock(&r->thread);
        core_machine_position(machine, &r->applied);
        thread_unlock(&r->thread);
    } else if (now_ms >= r->next_ms) {
        r->next_ms = now_ms + LOOK_MS;
        r->ended = false;
        core_machine_position(machine, &r->applied);
        if (is_due(r, machine))
            r->running = thread_start(&r->thread, "usage-repair", NICE, run, r) == 0;
    }
}

void usage_repair_stop(struct usage_repair *r)
{
    if (r->running)
        thread_stop(&r->thread);
    r->running = false;
}

void usage_repair_clean(const struct node_config *config)
{
    char path[PATH_MAX];
    files_remove(files_path(config->data, FOLDER, path));
}

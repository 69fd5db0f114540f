/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/restore_usage.h"

#include "ledger/copy/disk_machine.h"
#include "ledger/copy/migrated.h"
#include "ledger/copy/state_copy.h"
#include "ledger/store/files.h"
#include "ledger/usage/store.h"
#include "proto/base/clock.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

enum { CHANGED_MAX = 65536, CACHE_RECORDS = 1 << 20 }; /* records of the scratch state in memory */

struct making {
    const struct restore_usage *r;
    struct whole_log log;
    struct usage_store *store;
    struct usage_notes notes;
    struct usage_mark untold; /* the entries of b675346 tell no calls: they stay a gap */
    struct disk_machine machine;
};

static int take(struct making *k, struct usage_mark last, struct store_why *why)
{
    struct usage_store *s = k->store;
    const struct usage_span span = {s->at.index < k->untold.index ? k->untold : s->at, last};
    if (k->notes.lost)
        return store_why_set(why, -ENOMEM, "no memory for the usage");
    usage_store_begin(s, base_wall_us());
    usage_store_take(s, &span,
                     (struct proto_str){k->notes.facts.base, (uint32_t)k->notes.facts.end});
    base_buf_clear(&k->notes.facts);
    return usage_store_commit(s) ? 0 : store_why_set(why, -EIO, "usage: %s", s->db.why.text);
}

/* ---- from the log ---- */

static void on_call(void *ctx, const struct core_call *call)
{
    usage_note(ctx, call);
}

static int execute(void *ctx, const struct log_entry *e, struct store_why *why)
{
    struct making *k = ctx;
    struct core_outcome outcome;
    int rv = disk_machine_apply(&k->machine, e, &outcome, why);
    if (rv)
        return rv == -EPROTO ? -EUCLEAN : rv;
    const int64_t time_us = core_machine_time(k->machine.core);
    if (e->index <= k->untold.index + 1) /* the migration's first entry sets the time */
        k->untold.time_us = time_us;
    if (disk_machine_changed(&k->machine) >= CHANGED_MAX)
        rv = disk_machine_checkpoint(&k->machine, why);
    if (rv == 0 && (k->notes.facts.end >= USAGE_BATCH_BYTES || e->index == k->r->manifest->index))
        rv = take(k, (struct usage_mark){e->index, time_us}, why);
    if (rv == 0 && !copy_watch_report(k->r->watch, "usage", e->index, k->r->manifest->index))
        rv = store_why_set(why, -ECANCELED, "interrupted");
    return rv;
}

static int execute_log(struct making *k, struct store_why *why)
{
    const struct backup_manifest *m = k->r->manifest;
    struct migrated found;
    int rv = migrated_find(&k->log, &found, why);
    if (rv)
        return rv;
    (void)core_machine_expect_migration(k->machine.core, found.migration.last, found.migration.id);
    k->untold.index = found.migration.last;
    rv = whole_log_each(&k->log, 1, m->index, execute, k, why);
    if (rv == 0 && k->r->archive && memcmp(&k->machine.at.chain, &m->chain, sizeof m->chain) != 0)
        return store_why_set(
            why, -EUCLEAN, "%s and the backup's log do not give the backup's chain", k->r->archive);
    return rv;
}

static int make_from_log(struct making *k, struct store_why *why)
{
    char scratch[PATH_MAX];
    struct disk_machine_config config = {.observer = {.ctx = &k->notes, .on_call = on_call},
                                         .cache_records = CACHE_RECORDS};
    int rv = state_store_open(&config.store, files_path(k->r->data, "state.new", scratch),
                              STATE_STORE_WRITE, NULL, why);
    if (rv == 0 && state_store_forgets(config.store) != 0)
        rv = store_why_set(why, -EIO, "%s cannot be used as a scratch state", scratch);
    if (rv == 0)
        rv = disk_machine_open(&k->machine, &config, why);
    if (rv == 0)
        rv = execute_log(k, why);
    disk_machine_close(&k->machine);
    state_store_close(config.store);
    files_remove(scratch);
    return rv;
}

/* ---- from the backup ---- */

static int copy_store(const struct restore_usage *r, const char *dir, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    int rv = files_make_dir(dir, why);
    if (rv == 0)
        rv = files_copy(files_path(r->from, "usage/usage.sqlite", from),
                        files_path(dir, "usage.sqlite", to), why);
    if (rv == 0)
        rv = state_copy_check(to, r->manifest->usage_bytes, &r->manifest->usage_sum, why);
    if (rv == -EUCLEAN)
        return store_why_set(why, rv, "%s is damaged: to restore without it, delete it", from);
    return rv ? rv : files_sync_dir(dir, why);
}

/* ---- the whole ---- */

static int open_archive(struct making *k, struct store_why *why)
{
    const struct restore_usage *r = k->r;
    if (!r->archive)
        return 0;
    const int rv = archive_open(&k->log.archive, r->archive, ARCHIVE_READ, why);
    if (rv || r->manifest->log_first == 1)
        return rv;
    const bool completes_log = archive_first(k->log.archive) == 1 &&
                               archive_last(k->log.archive) + 1 >= r->manifest->log_first;
    if (completes_log)
        return 0;
    return store_why_set(why, -ERANGE, "%s must hold the entries 1 to %" PRIu64, r->archive,
                         r->manifest->log_first - 1);
}

static int fill(struct making *k, struct store_why *why)
{
    char dir[PATH_MAX];
    struct backup_manifest *m = k->r->manifest;
    const bool has_log = whole_log_first(&k->log) == 1;
    const bool copies = m->usage_bytes > 0 && (backup_usage_is_whole(m) || !has_log);
    (void)files_path(k->r->data, RESTORED_USAGE, dir);
    int rv = copies ? copy_store(k->r, dir, why) : 0;
    const bool from_log = !copies || rv == -ENOENT;
    if (rv == -ENOENT) { /* money does not depend on reports */
        m->no_usage = *why;
        m->usage_index = 0;
        files_remove(dir);
    } else if (rv) {
        return rv;
    }
    if (from_log && !has_log)
        return 0;
    k->store = usage_store_new(dir, INT64_MAX, why); /* the node deletes what it does not keep */
    if (!k->store)
        return -EIO;
    rv = from_log ? make_from_log(k, why) : 0;
    m->usage_index = k->store->at.index;
    m->usage_gaps = k->store->gaps;
    if (rv || m->usage_index != m->index)
        return rv;
    /* The new cluster's entry has no calls. Without it the node would note a gap. */
    return take(k, (struct usage_mark){m->index + 1, m->time_us}, why);
}

int restore_usage(const struct restore_usage *r, struct store_why *why)
{
    struct making k = {.r = r, .log = {.log = r->log}};
    int rv = open_archive(&k, why);
    if (rv == 0)
        rv = fill(&k, why);
    usage_store_free(k.store);
    base_buf_close(&k.notes.facts);
    archive_close(k.log.archive);
    if (rv == 0 || rv == -ECANCELED || rv == -EUCLEAN || r->archive)
        return rv;
    char dir[PATH_MAX]; /* for lack of room, say. Money does not depend on reports */
    files_remove(files_path(r->data, RESTORED_USAGE, dir));
    r->manifest->no_usage = *why;
    r->manifest->usage_index = 0;
    return 0;
}

void restore_usage_adopt(const char *data)
{
    char from[PATH_MAX], to[PATH_MAX];
    if (rename(files_path(data, RESTORED_USAGE, from), files_path(data, "usage", to)) != 0 &&
        (errno == ENOTEMPTY || errno == EEXIST))
        files_remove(from);
}

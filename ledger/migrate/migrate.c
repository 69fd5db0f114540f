/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/migrate/migrate.h"

#include "ledger/copy/disk_machine.h"
#include "ledger/migrate/entries.h"
#include "ledger/migrate/old_record.h"
#include "ledger/migrate/prices.h"
#include "ledger/migrate/prove.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/diverged.h"
#include "ledger/store/files.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/statvfs.h>
#include <unistd.h>

enum {
    CHANGED_MAX = 200000, /* records that bring a checkpoint */
    CACHE_RECORDS = 100000,
    SPARE_BYTES = 1 << 20, /* of the disk, beside the new entries */
};

struct migration {
    const struct migrate_config *config;
    struct migrate_facts *facts;
    struct store_why *why;
    char work[PATH_MAX]; /* DIR/migrate: the new state, until it takes its place */
    struct state_store *state, *new_state;
    struct proof proof;
    struct convert_input input;
    struct core_migration_head head;
    struct disk_machine machine;
    uint64_t bytes; /* of the new entries */
};

/* ---- what the directory is ---- */
static int open_parts(struct migration *k)
{
    const struct migrate_config *c = k->config;
    char path[PATH_MAX];
    struct node_identity id;
    struct node_vote vote;
    int rv = data_dir_probe(c->data, k->why);
    if (rv == 0)
        rv = vote_store_peek(files_path(c->data, "vote", path), &id, &vote, k->why);
    if (rv)
        return rv;
    if (!proto_uuid_eq(&id.cluster, &c->id.cluster) || id.group != c->id.group ||
        id.node != c->id.node)
        return store_why_set(k->why, -EXDEV, "%s belongs to another cluster or node", c->data);
    rv = log_store_open(&k->proof.log.log, files_path(c->data, "log", path), LOG_STORE_COPY, NULL,
                        k->why);
    if (rv)
        return rv;
    return state_store_open(&k->state, files_path(c->data, "state", path), STATE_STORE_COPY, NULL,
                            k->why);
}

static int read_state(struct migration *k)
{
    const uint8_t group = CORE_TABLE_group, migration = CORE_TABLE_migration;
    struct state_reader view;
    const void *value;
    size_t n;
    int rv = state_reader_open(&view, k->state, k->why);
    if (rv)
        return rv;
    rv = state_reader_meta(&view, &k->proof.meta);
    if (state_reader_get(&view, &group, 1, &value, &n) == 0 && n == sizeof(struct old_group))
        k->proof.state = k->state;
    if (state_reader_get(&view, &migration, 1, &value, &n) == 0 && n == sizeof k->facts->migration)
        memcpy(&k->facts->migration, value, n);
    state_reader_close(&view);
    return rv ? store_why_set(k->why, rv, "%s: the state is damaged, or of a newer version",
                              k->config->data)
              : 0;
}

static int inspect(struct migration *k)
{
    const struct state_meta *meta = &k->proof.meta;
    struct migrated found = {0};
    struct core_position old;
    int rv = open_parts(k);
    if (rv == 0)
        rv = read_state(k);
    if (rv)
        return rv;
    const bool at_end = migrated_ends_log(k->proof.log.log, &old);
    const bool unused_since_migration = at_end && k->facts->migration.last > 0 &&
                                        k->facts->migration.left == 0 &&
                                        meta->applied_index == log_store_last(k->proof.log.log);
    if (unused_since_migration) {
        k->facts->old_chain = old.chain;
        k->facts->at =
            (struct core_position){meta->applied_index, old.term, old.clock_us, meta->chain};
    }
    if (!k->proof.state && k->facts->migration.last == 0 && log_store_first(k->proof.log.log) == 1)
        rv = migrated_find(&k->proof.log, &found, k->why);
    if (found.migration.last > 0 && (!at_end || access(k->work, F_OK) != 0))
        k->facts->migration = found.migration; /* it waits to be rebuilt */
    if (k->facts->migration.last > 0)
        k->facts->result = MIGRATE_DONE_BEFORE;
    else if (k->proof.state || found.began_old)
        k->facts->result = MIGRATE_DONE;
    return rv;
}

/* N. A run that was interrupted may have left entries after it; each of them names it. */
static int find_last(struct migration *k)
{
    struct proof *p = &k->proof;
    struct core_position old;
    p->last = migrated_ends_log(p->log.log, &old) ? old.index : log_store_last(p->log.log);
    if (p->last == 0) /* a seeded node without a log */
        p->last = p->meta.applied_index;
    if (p->state && p->last < p->meta.applied_index)
        return store_why_set(k->why, -EUCLEAN,
                             "the state stands at entry %" PRIu64 " but the log ends at %" PRIu64
                             ": parts of different copies",
                             p->meta.applied_index, p->last);
    return 0;
}

/* ---- step 1 ---- */
static int execute_old_log(struct migration *k)
{
    const struct migrate_config *c = k->config;
    struct proof *p = &k->proof;
    char mark[DIVERGED_MAX];
    if (diverged_read(c->data, mark)) {
        if (c->without_history || log_store_last(p->log.log) == 0)
            return store_why_set(k->why, -EUCLEAN,
                                 "%s is marked as diverged: seed it from migrated nodes", c->data);
        p->state = NULL; /* its log is sound */
    }
    int rv = find_last(k);
    if (rv == 0 && c->archive && access(c->archive, F_OK) == 0 && !c->without_history)
        rv = archive_open(&p->log.archive, c->archive, ARCHIVE_READ, k->why);
    const uint64_t last = p->last;
    if (rv == 0)
        rv = prove(p, k->why);
    k->facts->dropped = last - p->last;
    k->facts->old_chain = p->machine.at.chain;
    if (rv == 0 && k->facts->dropped > 0 && p->log.archive &&
        archive_last(p->log.archive) > p->last)
        return store_why_set(k->why, -EUCLEAN,
                             "the archive %s has entries that would be dropped: move it away",
                             c->archive);
    return rv;
}

/* ---- step 2 ---- */
static int count(void *ctx, struct proto_str item)
{
    struct migration *k = ctx;
    k->facts->records[(uint8_t)item.p[1]]++;
    k->bytes += item.n + 3;
    return 0;
}

static int apply(void *ctx, const struct log_entry *e)
{
    struct migration *k = ctx;
    struct core_outcome none;
    int rv = disk_machine_apply(&k->machine, e, &none, k->why);
    if (rv == 0 && disk_machine_changed(&k->machine) >= CHANGED_MAX)
        rv = disk_machine_checkpoint(&k->machine, k->why);
    if (rv == 0 &&
        !copy_watch_report(k->config->watch, "new state",
                           k->head.records - core_machine_migration(k->machine.core)->left,
                           k->head.records))
        rv = store_why_set(k->why, -ECANCELED, "interrupted: run it again");
    return rv;
}

/* A machine without records that stands at N. */
static int open_new_machine(struct migration *k)
{
    const struct core_position *at = &k->proof.machine.at;
    const struct state_meta meta = {at->index, at->term,      at->clock_us,
                                    at->chain, k->proof.conf, false};
    const struct state_changes none = {0};
    int rv = state_store_open(&k->new_state, k->work, STATE_STORE_WRITE, NULL, k->why);
    if (rv == 0)
        rv = state_store_write(k->new_state, &none, &meta, k->why);
    const struct disk_machine_config config = {.store = k->new_state,
                                               .cache_records = CACHE_RECORDS};
    return rv ? rv : disk_machine_open(&k->machine, &config, k->why);
}

static int make_state(struct migration *k)
{
    struct old_machine *old = &k->proof.machine;
    k->input = (struct convert_input){.old = &old->view,
                                      .clock_us = old->at.clock_us,
                                      .cluster = k->config->id.cluster,
                                      .from_state = old->config.state != NULL};
    int rv = convert(&k->input, count, k, &k->head, k->why);
    if (rv == 0 && migrate_prices(&old->view, k->config->prices) != 0)
        rv = store_why_set(k->why, -EUCLEAN, "the prices of b675346 cannot be read");
    if (rv == 0)
        rv = open_new_machine(k);
    if (rv == 0)
        rv = migrate_entries(&k->input, &k->head, &old->at, apply, k, k->why);
    if (rv == 0)
        rv = disk_machine_checkpoint(&k->machine, k->why);
    if (rv)
        return rv;
    k->facts->migration = *core_machine_migration(k->machine.core);
    k->facts->at = k->machine.at;
    k->facts->open_holds = core_machine_open_holds(k->machine.core);
    return 0;
}

/* ---- steps 3 to 5 ---- */
/* So that a full disk is noticed while b675346 can still run on the directory. */
static int check_room(const struct migration *k)
{
    char path[PATH_MAX];
    struct statvfs v;
    const uint64_t needed = k->bytes + k->bytes / 4 + SPARE_BYTES;
    if (statvfs(files_path(k->config->data, "log", path), &v) != 0 ||
        (uint64_t)v.f_bavail * v.f_frsize >= needed)
        return 0;
    return store_why_set(k->why, -ENOSPC, "%.200s needs %" PRIu64 " MiB of free disk space", path,
                         (needed >> 20) + 1);
}

static int mark_vote(struct migration *k)
{
    char path[PATH_MAX];
    struct vote_store *vote;
    int rv = vote_store_open(&vote, files_path(k->config->data, "vote", path), NULL, k->why);
    if (rv)
        return rv;
    rv = vote_store_mark_migrated(vote, k->why);
    vote_store_close(vote);
    return rv;
}

static int append(void *ctx, const struct log_entry *e)
{
    struct migration *k = ctx;
    return log_store_append(k->proof.log.log, &(struct log_append){e, 1}, 1, k->why);
}

static int append_entries(struct migration *k)
{
    char path[PATH_MAX];
    const struct log_store_config config = {.segment_bytes = k->config->segment_bytes};
    log_store_close(k->proof.log.log);
    k->proof.log.log = NULL;
    int rv = log_store_open(&k->proof.log.log, files_path(k->config->data, "log", path),
                            LOG_STORE_WRITE, &config, k->why);
    return rv ? rv : migrate_entries(&k->input, &k->head, &k->proof.machine.at, append, k, k->why);
}

static int replace_state(struct migration *k)
{
    char from[PATH_MAX], to[PATH_MAX];
    const char *data = k->config->data;
    if (rename(files_path(k->work, "data.mdb", from), files_path(data, "state/data.mdb", to)) != 0)
        return store_why_set(k->why, -errno, "rename %.200s: %s", from, strerror(errno));
    int rv = files_sync_dir(files_path(data, "state", to), k->why);
    return rv ? rv : diverged_clear(data, k->why);
}

/* ---- the whole ---- */
static int run(struct migration *k, bool *unfinished)
{
    char path[PATH_MAX];
    /* An earlier run's directory stays: it tells that the log may have only a part of the entries. */
    files_remove(files_path(k->work, "data.mdb", path));
    files_remove(files_path(k->work, "lock.mdb", path));
    int rv = files_make_dir(k->work, k->why);
    *unfinished = rv == -EEXIST;
    if (rv == 0 || rv == -EEXIST)
        rv = execute_old_log(k);
    if (rv == 0)
        rv = make_state(k);
    if (rv == 0)
        rv = check_room(k);
    if (rv || k->config->dry_run)
        return rv;
    *unfinished = true;
    rv = mark_vote(k);
    if (rv == 0)
        rv = append_entries(k);
    if (rv == 0)
        rv = replace_state(k);
    *unfinished = rv != 0;
    return rv;
}

int migrate(const struct migrate_config *config, struct migrate_facts *out, struct store_why *why)
{
    static struct migration migration; /* too large for the stack */
    struct migration *k = &migration;
    char path[PATH_MAX];
    bool unfinished = true;
    int lock;
    *out = (struct migrate_facts){0};
    *k = (struct migration){.config = config, .facts = out, .why = why};
    k->proof = (struct proof){.config = config, .scratch = k->work};
    (void)files_path(config->data, "migrate", k->work);
    int rv = data_dir_lock(config->data, 0, &lock, why);
    if (rv == -EBUSY)
        return store_why_set(why, rv, "%s is in use: stop the node first", config->data);
    if (rv)
        return rv;
    rv = inspect(k);
    if (rv == 0 && out->result == MIGRATE_DONE) {
        rv = run(k, &unfinished);
    } else if (rv == 0 && access(k->work, F_OK) == 0 && !config->dry_run) {
        rv = diverged_clear(config->data, why); /* a run was interrupted after its last step */
        unfinished = rv != 0;
    }
    disk_machine_close(&k->machine);
    state_store_close(k->new_state);
    old_machine_close(&k->proof.machine);
    archive_close(k->proof.log.archive);
    log_store_close(k->proof.log.log);
    state_store_close(k->state);
    files_remove(unfinished ? files_path(k->work, "data.mdb", path) : k->work);
    data_dir_release(lock);
    return rv;
}

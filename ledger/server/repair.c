/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/server/repair.h"

#include "ledger/copy/damage.h"
#include "ledger/copy/format.h"
#include "ledger/copy/history.h"
#include "ledger/copy/rebuild.h"
#include "ledger/copy/restore_usage.h"
#include "ledger/copy/seed_client.h"
#include "ledger/daily/record.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/files.h"
#include "ledger/store/flipped_bits.h"
#include "ledger/store/log_cut.h"
#include "ledger/store/log_kept.h"
#include "ledger/store/log_mark.h"
#include "ledger/store/repairs.h"
#include "proto/base/clock.h"
#include "proto/base/log.h"
#include "proto/text/printed.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define SEEDED "repair"           /* a second data directory, inside the node's */
#define COMPLETE "COMPLETE"       /* This file in SEEDED says that seeding has succeeded. */
#define OLD_LOG "log.before-seed" /* It may have the only copy of old entries. */

struct repair {
    const struct node_config *config;
    const struct node_identity *id;
    char seeded[PATH_MAX];
    bool log_was_damaged;
};

static bool has(const char *dir, const char *name)
{
    char path[PATH_MAX];
    return access(files_path(dir, name, path), F_OK) == 0;
}

/* ---- finding damage ---- */

/* In a child process. Nobody may repair the data of another node. */
static int check_owner(const char *data, void *ctx, struct store_why *why)
{
    const struct repair *r = ctx;
    char path[PATH_MAX];
    struct node_identity have;
    struct node_vote vote;
    const int rv = vote_store_peek(files_path(data, "vote", path), &have, &vote, why);
    if (rv)
        return rv;
    if (!proto_uuid_eq(&have.cluster, &r->id->cluster) || have.group != r->id->group ||
        have.node != r->id->node)
        return -EXDEV;
    return 0;
}

/* In a child process. */
static int check_state(const char *dir, void *unused, struct store_why *why)
{
    struct state_store *state;
    (void)unused;
    if (state_store_is_marked(dir))
        return store_why_set(why, -EUCLEAN, "state %s has a damaged record", dir);
    int rv = state_store_open(&state, dir, STATE_STORE_COPY, NULL, why);
    if (rv == -ENOENT && access(dir, F_OK) == 0) /* A missing folder may be an unmounted disk. */
        return -EUCLEAN;
    if (rv)
        return rv;
    rv = state_store_check(state, REPAIR_CHECKED_AT_START, why);
    state_store_close(state);
    return rv;
}

static bool has_damaged_state(struct repair *r, struct store_why *why)
{
    char path[PATH_MAX];
    struct store_why ignored;
    const char *data = r->config->data;
    return data_dir_apart(files_path(data, "state", path), check_state, NULL, why) == -EUCLEAN &&
           data_dir_apart(data, check_owner, r, &ignored) == 0;
}

static int probe_log(const char *data, struct store_why *why)
{
    const int rv = data_dir_probe(data, why);
    return rv ? rv : damage_check_log_end(data, why);
}

/* The state is sound here, so a failed probe is the log's fault unless it is the vote's. */
static bool has_damaged_log(struct repair *r, struct store_why *why)
{
    char dir[PATH_MAX];
    struct store_why ignored;
    const char *data = r->config->data;
    int rv = store_why_set(why, -EUCLEAN, "a reader has met a damaged entry");
    if (!log_damage_is_marked(files_path(data, "log", dir)))
        rv = probe_log(data, why);
    if (rv == -ENOENT && has(data, "log") && has(data, "state"))
        rv = -EUCLEAN;
    return rv == -EUCLEAN && data_dir_apart(data, check_owner, r, &ignored) == 0;
}

/* ---- from the other nodes ---- */

/* In a child process, because the connections have threads. */
static int seed(const char *dir, void *ctx, struct store_why *why)
{
    const struct repair *r = ctx;
    struct seed_client client;
    struct seed_facts facts;
    struct seed_config config = {.data = dir,
                                 .id = *r->id,
                                 .segment_bytes = r->config->segment_bytes,
                                 .usage = r->config->usage};
    int rv = seed_client_open(&client, r->config, why);
    if (rv == 0) {
        config.link = seed_client_link(&client);
        config.incarnation = seed_client_incarnation(&client, r->config);
        config.n_others = client.n;
        memcpy(config.others, client.node, sizeof config.others);
        rv = seed_node(&config, &facts, why);
    }
    seed_client_close(&client);
    return rv;
}

/* The folder is never missing meanwhile. `prepare` starts no node whose directory lacks the vote. */
static int take_store(const struct repair *r, const char *name, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    if (!has(files_path(r->seeded, name, from), "data.mdb"))
        return 0;
    return data_dir_replace_store(from, files_path(r->config->data, name, to), why);
}

/* After an interruption, this runs again. */
static int take_seeded_parts(const struct repair *r, struct store_why *why)
{
    static const char *const parts[] = {"log", HISTORY_FOLDER, RESTORED_USAGE, "ORIGIN"};
    char from[PATH_MAX], to[PATH_MAX];
    const char *data = r->config->data;
    if (!has(data, OLD_LOG) &&
        rename(files_path(data, "log", from), files_path(data, OLD_LOG, to)) != 0)
        return store_why_set(why, -errno, "rename %s: %s", from, strerror(errno));
    if (has(r->seeded, RESTORED_USAGE))
        files_remove(files_path(data, "usage", to));
    int rv = 0;
    for (size_t i = 0; rv == 0 && i < sizeof parts / sizeof *parts; i++) {
        if (!has(r->seeded, parts[i]))
            continue;
        files_remove(files_path(data, parts[i], to));
        rv = files_move(files_path(r->seeded, parts[i], from), to, why);
    }
    if (rv == 0)
        rv = take_store(r, "state", why);
    if (rv == 0)
        rv = state_store_unmark(files_path(data, "state", to), why);
    if (rv == 0)
        rv = take_store(r, "vote", why);
    if (rv)
        return rv;
    if (unlink(files_path(r->seeded, COMPLETE, from)) != 0)
        return store_why_set(why, -errno, "delete %s: %s", from, strerror(errno));
    rv = files_sync_dir(r->seeded, why);
    if (rv == 0)
        files_remove(r->seeded);
    return rv;
}

/* A mount point cannot be renamed, and the new log would not be on the disk of a link. */
static int check_log_folder(const char *data, struct store_why *why)
{
    char path[PATH_MAX];
    struct stat of_data, of_log;
    if (stat(data, &of_data) != 0 || lstat(files_path(data, "log", path), &of_log) != 0)
        return store_why_set(why, -errno, "stat %s/log: %s", data, strerror(errno));
    if (S_ISLNK(of_log.st_mode) || of_log.st_dev != of_data.st_dev)
        return store_why_set(
            why, -EXDEV, "%s is a link or a mount point, which the node does not replace", path);
    return 0;
}

/* The log that an earlier repair has left gets the first free number. */
static int keep_older_log(const char *data, struct store_why *why)
{
    char name[64], from[PATH_MAX], to[PATH_MAX];
    unsigned number = 0;
    if (!has(data, OLD_LOG))
        return files_sync_dir(data, why);
    do
        (void)snprintf(name, sizeof name, OLD_LOG ".%u", ++number);
    while (has(data, name));
    return files_move(files_path(data, OLD_LOG, from), files_path(data, name, to), why);
}

static int from_other_nodes(struct repair *r, struct store_why *why)
{
    int lock;
    int rv = check_log_folder(r->config->data, why);
    if (rv == 0)
        rv = data_dir_lock(r->config->data, 0, &lock, why);
    if (rv)
        return rv;
    if (has(r->seeded, "vote") || !has(r->seeded, "seed")) /* Only a seeding can be resumed. */
        files_remove(r->seeded);
    rv = data_dir_apart(r->seeded, seed, r, why);
    if (rv == 0)
        rv = keep_older_log(r->config->data, why);
    if (rv == 0)
        rv = files_write_text(r->seeded, COMPLETE, "", why);
    if (rv == 0)
        rv = take_seeded_parts(r, why);
    data_dir_release(lock);
    return rv;
}

/* ---- the state ---- */

/* Logs the outcome of one way. */
static bool has_worked(int rv, const char *source, const struct store_why *why)
{
    if (rv == 0)
        base_log(BASE_LOG_WARN, "the state was made again: check this disk", BASE_S("from", source),
                 NULL);
    else
        base_log(BASE_LOG_WARN, "the state cannot be made from this source", BASE_S("from", source),
                 BASE_S("cause", why->text), NULL);
    return rv == 0;
}

void repair_advise(struct proto_text *t, const struct node_config *config, const char *backup,
                   const char *retry)
{
    const char *archive = config->archive;
    if (backup || archive) {
        proto_text_put(t, " To lose nothing, put a sound copy of ");
        if (backup)
            proto_text_printf(t, "the last backup at %s, ", backup);
        if (backup && archive)
            proto_text_put(t, "or of ");
        if (archive)
            proto_text_printf(t, "the archive at %s, ", archive);
        proto_text_printf(t, "and %s.", retry);
    }
    proto_text_put(t, " If nothing else helps, move the data directory away, and seed the node "
                      "with 'holdfast-ledger seed'. On a single machine, run 'holdfastctl setup "
                      "--restore BACKUP' instead, which drops all charges after that backup");
}

static int make_again(struct repair *r, struct proto_text *failure)
{
    const struct node_config *c = r->config;
    struct daily_record daily;
    struct store_why cause;
    struct rebuild_config rebuild = {
        .archive = c->archive, .cluster = c->cluster.uuid, .cache_records = c->cache_records};
    const char *backup = NULL;
    if (daily_record_read(c, &daily) == 0 && daily.backup[0])
        backup = daily.backup;
    proto_text_put(failure, "its state is damaged, and could not be made again.");
    if (backup) {
        rebuild.backup = backup;
        if (has_worked(rebuild_state(c->data, &rebuild, &cause), backup, &cause))
            return 0;
        proto_text_printf(failure, " From the backup: %s.", cause.text);
        rebuild.backup = NULL;
    }
    const int of_log = rebuild_state(c->data, &rebuild, &cause);
    if (has_worked(of_log, "the log", &cause))
        return 0;
    proto_text_printf(failure, " From the log: %s.", cause.text);
    const int of_nodes = from_other_nodes(r, &cause);
    if (of_nodes != -EINVAL && has_worked(of_nodes, "the other nodes", &cause))
        return 0;
    if (of_nodes == -EAGAIN || of_nodes == -ESTALE) {
        proto_text_put(failure, " The other nodes may help at its next start.");
        repair_advise(failure, c, backup, "start the node again");
        return -EAGAIN;
    }
    if (of_log == -ENOSPC || of_log == -ENOMEM) {
        proto_text_put(failure, " To lose nothing, make room, and start the node again");
        return of_log;
    }
    repair_advise(failure, c, backup, "start the node again");
    return -EUCLEAN;
}

static void note_repair(const struct repair *r, bool of_log)
{
    struct store_why why;
    if (repairs_note(r->config->data, (struct risk_repair){base_wall_us(), of_log}, &why) != 0)
        base_log(BASE_LOG_WARN, "repair_not_recorded", BASE_S("cause", why.text), NULL);
}

static int repair_state(struct repair *r, struct proto_text *failure)
{
    const int rv = make_again(r, failure);
    if (rv == 0)
        note_repair(r, false);
    return rv;
}

/* ---- the log ---- */

/* -EUCLEAN: the node cannot serve without the damaged part. */
static int cut_log(const char *data, struct store_why *why)
{
    struct state_meta checkpoint;
    int lock;
    int rv = data_dir_lock(data, 0, &lock, why);
    if (rv)
        return rv;
    rv = damage_read_checkpoint(data, &checkpoint, why);
    if (rv == 0)
        rv = log_cut_damage(data, &checkpoint, why);
    if (rv == 0)
        rv = probe_log(data, why);
    data_dir_release(lock);
    return rv;
}

/* The node may have acknowledged the entries that it has lost, so it must not simply go on. */
static int replace_log(struct repair *r, const struct store_why *damage, struct proto_text *failure)
{
    struct store_why cause;
    const int rv = from_other_nodes(r, &cause);
    if (rv == 0) {
        base_log(BASE_LOG_WARN, "log_repaired", BASE_S("from", "the other nodes"), NULL);
        note_repair(r, true);
        return 0;
    }
    proto_text_printf(failure, "the end of its log is damaged: %s.", damage->text);
    if (rv != -EINVAL)
        proto_text_printf(failure, " From the other nodes: %s.", cause.text);
    const bool may_help_later = rv == -EAGAIN || rv == -ESTALE;
    if (may_help_later)
        proto_text_put(failure, " They may help at its next start.");
    proto_text_printf(failure,
                      " If no other node has the ledger, save what is intact with 'holdfast-ledger "
                      "salvage --data %s --to BACKUP', and restore that backup",
                      r->config->data);
    return may_help_later ? -EAGAIN : -EUCLEAN;
}

/* The state takes the place of the entries that are set aside, so all its records are checked. */
static int repair_log(struct repair *r, struct proto_text *failure)
{
    struct store_why why;
    int rv = 0;
    if (damage_find_in_state(r->config->data, &why))
        rv = repair_state(r, failure);
    if (rv)
        return rv;
    rv = cut_log(r->config->data, &why);
    if (rv == -EUCLEAN)
        return replace_log(r, &why, failure);
    if (rv)
        proto_text_printf(failure, "its log is damaged, and could not be repaired: %s", why.text);
    return rv;
}

/* This is a step of every start, because a crash or release 0.23.0 may have ended after the cut. */
static int keep_sound_segments(struct repair *r, struct proto_text *failure)
{
    const char *data = r->config->data;
    struct store_why ignored;
    int lock;
    (void)failure;
    if (data_dir_lock(data, 0, &lock, &ignored) != 0)
        return 0;
    if (data_dir_apart(data, check_owner, r, &ignored) == 0)
        log_kept_sort(data, r->log_was_damaged);
    data_dir_release(lock);
    return 0;
}

/* ---- the whole ---- */

/* The work may take long, and the node takes its signals only afterwards. */
static int repair_or_stop(struct repair *r, int (*repair)(struct repair *, struct proto_text *),
                          struct proto_text *failure)
{
    sigset_t stops, before;
    sigemptyset(&stops);
    sigaddset(&stops, SIGTERM);
    sigaddset(&stops, SIGINT);
    (void)pthread_sigmask(SIG_UNBLOCK, &stops, &before);
    const int rv = repair(r, failure);
    (void)pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (rv == 0)
        files_remove(r->seeded); /* An earlier start may have begun to seed. */
    return rv;
}

static int resume(struct repair *r, struct store_why *why)
{
    if (!has(r->seeded, COMPLETE))
        return log_cut_resume(r->config->data, why);
    char dir[PATH_MAX];
    struct store_why ignored;
    const bool of_log =
        data_dir_apart(files_path(r->config->data, "state", dir), check_state, NULL, &ignored) == 0;
    const int rv = take_seeded_parts(r, why);
    if (rv == 0)
        note_repair(r, of_log);
    return rv;
}

/* The formats are checked again, because the damaged file could not show its own. */
static int restore_bits(const struct repair *r, struct store_why *why)
{
    struct flipped_bits flipped;
    const int rv = flipped_bits_restore(r->config->data, &flipped, why);
    if (flipped.files == 0)
        return rv;
    base_log(BASE_LOG_WARN, "bit_restored", BASE_S("cause", flipped.last.text), NULL);
    /* A repair of the log on record means that no gap is left before it (log_kept.h). */
    note_repair(r, flipped.in_log && log_kept_cut_start(r->config->data) == 0);
    if (rv)
        return rv;
    return format_check(r->config->data, why);
}

int repair_if_damaged(const struct node_config *config, const struct node_identity *id,
                      struct proto_text *failure)
{
    struct repair r = {.config = config, .id = id};
    struct store_why why;
    int lock;
    (void)files_path(config->data, SEEDED, r.seeded);
    if (data_dir_lock(config->data, 0, &lock, &why) != 0)
        return 0;
    int rv = restore_bits(&r, &why);
    if (rv == 0)
        rv = resume(&r, &why);
    if (rv)
        proto_text_put(failure, why.text);
    const bool damaged = rv == 0 && has_damaged_state(&r, &why);
    data_dir_release(lock);
    if (damaged) {
        base_log(BASE_LOG_ERROR, "the state is damaged: the node makes it again",
                 BASE_S("cause", why.text), NULL);
        rv = repair_or_stop(&r, repair_state, failure);
    }
    r.log_was_damaged = rv == 0 && has_damaged_log(&r, &why);
    if (r.log_was_damaged) {
        base_log(BASE_LOG_ERROR, "log_damaged", BASE_S("cause", why.text), NULL);
        rv = repair_or_stop(&r, repair_log, failure);
    }
    if (rv == 0 && (r.log_was_damaged || log_gap_read(config->data).first != 0))
        rv = repair_or_stop(&r, keep_sound_segments, failure);
    return rv;
}

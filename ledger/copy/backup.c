/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/backup.h"

#include "ledger/copy/format.h"
#include "ledger/copy/restore_usage.h"
#include "ledger/copy/state_copy.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/diverged.h"
#include "ledger/store/files.h"
#include "ledger/usage/snapshot.h"
#include "ledger/usage/store.h"
#include "proto/base/clock.h"
#include "proto/client/recall.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

struct taking {
    const char *data;             /* the node's directory */
    char partial[PATH_MAX - 128]; /* the backup, until it is complete and gets its name */
    const struct copy_watch *watch;
    struct backup_shared shared;
    const char *other_log; /* These two are as for backup_take_with_log; NULL: the node's log. */
    uint64_t shared_last;
    struct backup_manifest m;
    struct state_store *state;
    struct log_store *log;
    struct archive *files; /* of the backup's log */
    struct committed committed;
    bool has_usage;
    struct usage_snapshot usage;
};

/* ---- the state ---- */

static void note_state(struct taking *k, const struct state_copy *copy)
{
    k->m.records = copy->records;
    k->m.state_bytes = copy->bytes;
    k->m.state_sum = copy->sum;
    k->m.index = copy->meta.applied_index;
    k->m.term = copy->meta.applied_term;
    k->m.clock_us = copy->meta.clock_us;
    k->m.time_us = copy->time_us;
    k->m.chain = copy->meta.chain;
}

static int copy_state(struct taking *k, struct store_why *why)
{
    char dir[PATH_MAX];
    struct state_copy copy;
    int rv = files_make_dir(files_path(k->partial, "state", dir), why);
    if (rv == 0)
        rv = state_copy_make(&copy, k->state, dir, why);
    if (rv)
        return rv;
    if (fsync(copy.fd) != 0)
        rv = store_why_set(why, -errno, "sync %s/data.mdb: %s", dir, strerror(errno));
    (void)close(copy.fd);
    if (rv == 0)
        rv = files_sync_dir(dir, why);
    if (rv == 0 && copy.meta.applied_index == 0)
        rv = store_why_set(why, -ENODATA, "%s: nothing has been written to this ledger yet",
                           k->data);
    note_state(k, &copy);
    return rv;
}

/* ---- the usage ---- */

static int copy_usage(struct taking *k, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    struct usage_snapshot usage;
    if (!copy_watch_report(k->watch, "usage", 0, 0))
        return store_why_set(why, -ECANCELED, "interrupted");
    if ((access(files_path(k->data, "usage", from), F_OK) != 0 &&
         access(files_path(k->data, RESTORED_USAGE, from), F_OK) != 0) ||
        usage_snapshot_make(from, files_path(k->partial, "usage", to), &usage, &k->m.no_usage) != 0)
        return 0; /* money does not depend on reports */
    int rv = log_store_refresh(k->log, why);
    const uint64_t last = k->other_log ? k->shared_last : log_store_last(k->log);
    if (rv == 0 && usage.index > k->m.index && usage.index > last) {
        files_remove(to);
        return store_why_set(&k->m.no_usage, 0, "%s has entries that the log lacks", from);
    }
    k->m.no_usage.text[0] = '\0'; /* It may name a file that the store has taken in meanwhile. */
    k->has_usage = true;
    k->usage = usage;
    return rv;
}

static int note_usage(struct taking *k, struct store_why *why)
{
    char path[PATH_MAX];
    k->m.usage_index = k->usage.index;
    k->m.usage_gaps = k->usage.gaps;
    return state_copy_sum(files_path(k->partial, "usage/usage.sqlite", path), &k->m.usage_bytes,
                          &k->m.usage_sum, why);
}

/* ---- the entries after the checkpoint ---- */

static int advance(struct taking *k, struct store_why *why)
{
    char dir[PATH_MAX], usage_dir[PATH_MAX];
    struct usage_store *usage = NULL;
    struct state_copy state;
    uint64_t last = k->committed.index;
    if (last < k->usage.index) /* The usage store has only committed entries, and cannot go back. */
        last = k->usage.index;
    if (k->shared.files && last < archive_last(k->shared.files))
        last = archive_last(k->shared.files);
    if (last <= k->m.index)
        return 0;
    if (k->usage.index >= k->m.index) {
        usage = usage_store_new(files_path(k->partial, "usage", usage_dir), INT64_MAX, why);
        if (!usage)
            return -EIO;
    }
    const int rv =
        state_copy_advance(&state, files_path(k->partial, "state", dir), k->log, last, usage, why);
    note_state(k, &state);
    if (rv == 0 && usage)
        return usage_snapshot_close(usage, usage_dir, &k->usage, why);
    usage_store_free(usage);
    return rv;
}

/* The ledger's backup must not depend on the usage store. A failure can leave both copies half
 * advanced, so the second attempt begins with a new copy of the state. */
static int advance_or_drop_usage(struct taking *k, struct store_why *why)
{
    char path[PATH_MAX];
    int rv = advance(k, why);
    if (rv == 0 && k->has_usage)
        rv = note_usage(k, why);
    if (rv == 0 || !k->has_usage)
        return rv;
    k->m.no_usage = *why;
    k->has_usage = false;
    k->usage = (struct usage_snapshot){0};
    k->m.usage_index = 0;
    k->m.usage_gaps = 0;
    k->m.usage_bytes = 0;
    files_remove(files_path(k->partial, "usage", path));
    files_remove(files_path(k->partial, "state", path));
    rv = copy_state(k, why);
    if (rv == 0)
        rv = advance(k, why);
    return rv;
}

/* ---- the log ---- */

static bool on_entries(void *ctx, uint64_t last, uint64_t raw_bytes)
{
    struct taking *k = ctx;
    (void)raw_bytes;
    return copy_watch_report(k->watch, "log", last - k->m.log_first + 1,
                             k->m.index - k->m.log_first + 1);
}

/* The log must hold the entry at which the state stands. */
static int check_log(struct taking *k, struct store_why *why)
{
    int rv = log_store_refresh(k->log, why); /* the state may be newer than the log as opened */
    if (rv)
        return rv;
    k->m.log_first = log_store_first(k->log);
    if (k->m.log_first == 0 || k->m.log_first > k->m.index)
        return store_why_set(why, -ENODATA,
                             "%s was seeded at entry %" PRIu64 ", and its state holds no later "
                             "entry yet: back up another node, or this one later",
                             k->data, k->m.index);
    if (log_store_last(k->log) < k->m.index || log_store_term(k->log, k->m.index) != k->m.term)
        return store_why_set(why, -EUCLEAN,
                             "the state stands at entry %" PRIu64 " of term %" PRIu64
                             ", which the log does not hold",
                             k->m.index, k->m.term);
    return 0;
}

static int link_shared(const struct taking *k, struct store_why *why)
{
    char from_dir[PATH_MAX], to_dir[PATH_MAX], from[PATH_MAX], to[PATH_MAX], name[32];
    (void)files_path(k->shared.backup, "log", from_dir);
    int rv = files_make_dir(files_path(k->partial, "log", to_dir), why);
    for (unsigned i = k->shared.first; rv == 0 && i < archive_files(k->shared.files); i++) {
        archive_name(k->shared.files, i, name);
        if (link(files_path(from_dir, name, from), files_path(to_dir, name, to)) == 0)
            continue;
        (void)unlink(to); /* NFS can report an error for a link that it has made. */
        rv = files_copy(from, to, why);
    }
    return rv ? rv : files_sync_dir(to_dir, why);
}

static int copy_log(struct taking *k, struct store_why *why)
{
    const struct archive_owner owner = {k->m.taken_from.cluster, k->m.taken_from.group};
    const struct archive_watch watch = {k, on_entries};
    struct log_span span;
    int rv = check_log(k, why);
    for (unsigned i = 0; rv == 0 && log_store_span(k->log, i, &span) && span.first <= k->m.index;
         i++)
        rv = archive_add(k->files, k->log, &owner, span.last < k->m.index ? span.last : k->m.index,
                         &watch, why);
    if (rv)
        return rv;
    k->m.log_first = archive_first(k->files);
    k->m.log_files = archive_files(k->files);
    for (unsigned i = 0; i < k->m.log_files; i++)
        k->m.log_bytes += archive_facts(k->files, i)->file_bytes;
    k->m.log_link = archive_facts(k->files, k->m.log_files - 1)->link;
    return 0;
}

/* ---- the whole ---- */

/* A diverged state must not become the state of a new cluster. */
static int refuse_diverged(const struct taking *k, struct store_why *why)
{
    char text[DIVERGED_MAX];
    if (!diverged_read(k->data, text))
        return 0;
    text[strcspn(text, "\n")] = '\0';
    return store_why_set(why, -EUCLEAN, "%s is marked as diverged, back up another node: %.280s",
                         k->data, text);
}

static int copy_roster(struct taking *k, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    if (access(files_path(k->data, RECALL_FILE, from), F_OK) != 0)
        return 0;
    const int rv = files_copy(from, files_path(k->partial, RECALL_FILE, to), why);
    return rv ? rv : state_copy_sum(to, &k->m.roster_bytes, &k->m.roster_sum, why);
}

static int fill(struct taking *k, struct store_why *why)
{
    char path[PATH_MAX];
    if (!copy_watch_report(k->watch, "state", 0, state_store_bytes(k->state)))
        return store_why_set(why, -ECANCELED, "interrupted");
    int rv = copy_state(k, why);
    if (rv == 0)
        rv = copy_usage(k, why);
    if (rv == 0)
        rv = advance_or_drop_usage(k, why);
    if (rv == 0 && k->shared.files)
        rv = link_shared(k, why);
    if (rv == 0)
        rv = archive_open(&k->files, files_path(k->partial, "log", path), ARCHIVE_WRITE, why);
    if (rv == 0)
        rv = copy_log(k, why);
    archive_close(k->files);
    if (rv)
        return rv;
    (void)unlink(files_path(k->partial, "log/LOCK", path)); /* only writers need it */
    rv = refuse_diverged(k, why); /* the node may have been marked meanwhile */
    if (rv == 0)
        rv = copy_roster(k, why);
    if (rv == 0)
        rv = backup_manifest_write(k->partial, &k->m, why);
    return rv ? rv : files_sync_dir(k->partial, why);
}

static int open_node(struct taking *k, const struct node_identity *want, struct store_why *why)
{
    char path[PATH_MAX];
    struct node_vote vote;
    int rv = refuse_diverged(k, why);
    if (rv == 0)
        rv = vote_store_peek(files_path(k->data, "vote", path), &k->m.taken_from, &vote, why);
    if (rv)
        return rv;
    if (want && (!proto_uuid_eq(&want->cluster, &k->m.taken_from.cluster) ||
                 want->group != k->m.taken_from.group || want->node != k->m.taken_from.node))
        return store_why_set(why, -EXDEV, "%s belongs to another cluster or node", k->data);
    rv = state_store_open(&k->state, files_path(k->data, "state", path), STATE_STORE_LIVE, NULL,
                          why);
    if (rv == -ENOENT)
        return store_why_set(why, rv, "%s is missing or empty. " DATA_DIR_REBUILD_ADVICE, path);
    if (rv)
        return rv;
    if (k->other_log)
        return log_store_open(&k->log, k->other_log, LOG_STORE_LIVE, NULL, why);
    return log_store_open(&k->log, files_path(k->data, "log", path), LOG_STORE_LIVE, NULL, why);
}

/* A running backup locks its directory. Returns the descriptor, or -1, as on some NFS mounts. */
static int lock_partial(const struct taking *k)
{
    const int fd = open(k->partial, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0 || flock(fd, LOCK_EX | LOCK_NB) == 0)
        return fd;
    (void)close(fd);
    return -1;
}

/* Any other file keeps the directory, because somebody else has put it there. */
static void remove_interrupted(const struct taking *k)
{
    static const char *const parts[] = {"MANIFEST", "state", "usage", "log", RECALL_FILE};
    char path[PATH_MAX];
    const int lock = lock_partial(k);
    if (lock < 0)
        return;
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++)
        files_remove(files_path(k->partial, parts[i], path));
    (void)rmdir(k->partial);
    (void)close(lock);
}

static int take(struct taking *k, const char *to, struct store_why *why)
{
    struct stat st;
    if (stat(to, &st) == 0)
        return store_why_set(why, -EEXIST, "%s exists: nothing was changed", to);
    remove_interrupted(k);
    if (stat(k->partial, &st) == 0)
        return store_why_set(why, -EEXIST,
                             "%s was left by a backup that was interrupted: delete it, unless a "
                             "backup is running",
                             k->partial);
    int rv = files_make_dir(k->partial, why);
    if (rv == -ENOENT || rv == -EACCES)
        (void)store_why_set(why, rv,
                            "create %s: %s. Its parent directory must exist, and this user must be "
                            "allowed to write there",
                            k->partial, strerror(-rv));
    if (rv)
        return rv == -ENOENT || rv == -ENOTDIR ? -EINVAL : rv;
    const int lock = lock_partial(k);
    rv = fill(k, why);
    if (rv == 0 && rename(k->partial, to) != 0)
        rv = store_why_set(why, -errno, "rename %s: %s", k->partial, strerror(errno));
    if (rv)
        files_remove(k->partial);
    if (lock >= 0)
        (void)close(lock);
    if (rv)
        return rv;
    char parent[PATH_MAX];
    return files_sync_dir(files_path(to, "..", parent), why);
}

static int open_and_take(struct taking *k, const char *to, const struct node_identity *want,
                         const struct committed_sources *sources, struct backup_manifest *out,
                         struct store_why *why)
{
    const char *data = k->data;
    k->m.taken_us = base_wall_us();
    int hold = -1;
    size_t n = strlen(to);
    while (n > 1 && to[n - 1] == '/')
        n--;
    if (n > sizeof k->partial - 16 || strlen(data) > sizeof k->partial - 16)
        return store_why_set(why, -ENAMETOOLONG, "path too long: %s", to);
    (void)snprintf(k->partial, sizeof k->partial, "%.*s.partial", (int)n, to);
    char log[PATH_MAX];
    struct store_why format = {0};
    const int age = format_check(data, &format);
    if (age == -ENOTSUP)
        return store_why_set(why, age, "%s", format.text);
    /* The node must not trim its log meanwhile. */
    int rv = log_store_hold(files_path(data, "log", log), &hold, why);
    if (rv == 0)
        rv = open_node(k, want, why);
    if (rv == 0 && sources && age == 0)
        rv = committed_find(k->log, &k->m.taken_from, sources, &k->committed, why);
    k->m.current = k->committed.current;
    if (rv == 0)
        rv = take(k, to, why);
    log_store_close(k->log);
    state_store_close(k->state);
    log_store_unhold(hold);
    if (age == -ENOEXEC && (rv == -ENODATA || rv == -ENOENT || rv == -EUCLEAN)) {
        const struct store_why cause = *why;
        rv = store_why_set(why, age,
                           "%.250s. Before that, copy the stopped directory instead: a backup "
                           "needs a state and its log%s%.150s",
                           format.text, rv == -ENODATA ? "" : ": ",
                           rv == -ENODATA ? "" : cause.text);
    }
    if (rv == 0)
        *out = k->m;
    return rv;
}

int backup_take(const char *data, const char *to, const struct node_identity *want,
                const struct committed_sources *sources, const struct copy_watch *watch,
                struct backup_manifest *out, struct store_why *why)
{
    struct taking k = {.data = data, .watch = watch};
    return open_and_take(&k, to, want, sources, out, why);
}

int backup_take_with_log(const char *data, const char *to, const char *log, uint64_t shared_last,
                         const struct copy_watch *watch, struct backup_manifest *out,
                         struct store_why *why)
{
    struct taking k = {.data = data, .watch = watch, .other_log = log, .shared_last = shared_last};
    return open_and_take(&k, to, NULL, &(struct committed_sources){.takes_all = true}, out, why);
}

int backup_take_sharing(const char *data, const char *to, const struct node_identity *want,
                        const struct committed_sources *sources, const struct backup_shared *shared,
                        struct backup_manifest *out, struct store_why *why)
{
    struct taking k = {.data = data, .shared = *shared};
    return open_and_take(&k, to, want, sources, out, why);
}

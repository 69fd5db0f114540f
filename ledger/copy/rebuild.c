/* SPDX-License-Identifier: Apache-2.0
 * Chains are on record in the entries (each names its leader's), in the old state, and in the mark
 * of divergence (another node's). One that differs from ours is a doubt: its writer had diverged,
 * or the log was changed, or this program has other rules. A chain covers all entries before it.
 * So the doubt is gone if somebody else has our chain at that entry or at a later one.
 */
#include "ledger/copy/rebuild.h"

#include "ledger/copy/disk_machine.h"
#include "ledger/copy/format.h"
#include "ledger/copy/manifest.h"
#include "ledger/copy/migrated.h"
#include "ledger/copy/state_copy.h"
#include "ledger/store/archive_history.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/diverged.h"
#include "ledger/store/files.h"
#include "proto/text/text.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

enum {
    CHANGED_MAX = 65536,    /* records that bring a checkpoint */
    CACHE_RECORDS = 1 << 20 /* unchanged ones that stay in memory */
};

struct rebuilding {
    const struct rebuild_config *config;
    int lock;
    char scratch[PATH_MAX];
    bool marked; /* as diverged: the old state is known to be wrong */
    struct rebuild_head old, mark;
    struct whole_log log;
    struct backup_manifest start; /* all zero without a backup */
    struct disk_machine machine;
    struct dropped dropped;
    uint64_t target;     /* the entry at which the new state is to stand */
    uint64_t saved;      /* the entry at which the scratch state stands */
    uint64_t confirmed;  /* up to here somebody else has our chain */
    uint64_t agreed;     /* the same, without the operator */
    uint64_t doubt;      /* the last entry at which a writer begins to differ; 0: none */
    uint64_t doubt_term; /* of the last leader that differs */
    const char *doubter;
};

static bool parse_chain(const char *text, struct proto_hash *out)
{
    return proto_hex_parse(proto_str_of(text), out->b, sizeof out->b);
}

bool rebuild_head_parse(const char *text, struct rebuild_head *out)
{
    char *end;
    out->index = strtoull(text, &end, 10);
    return *text >= '1' && *text <= '9' && *end == ':' && parse_chain(end + 1, &out->chain);
}

/* ---- what is on record ---- */

/* "... at index N: ours CHAIN, node K has CHAIN" */
static void read_mark(struct rebuilding *k, const char *dir)
{
    static const char at[] = "at index ", has[] = " has ";
    char text[DIVERGED_MAX];
    k->marked = diverged_read(dir, text);
    const char *index = strstr(text, at), *theirs = strstr(text, has);
    if (index && theirs && parse_chain(theirs + strlen(has), &k->mark.chain))
        k->mark.index = strtoull(index + strlen(at), NULL, 10);
}

static int read_old_head(const char *dir, void *out, struct store_why *why)
{
    char path[PATH_MAX];
    struct state_store *state;
    struct state_reader view = {0};
    struct state_meta meta;
    int rv = state_store_open(&state, files_path(dir, "state", path), STATE_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    if (state_reader_open(&view, state, why) == 0 && state_reader_meta(&view, &meta) == 0)
        *(struct rebuild_head *)out = (struct rebuild_head){meta.applied_index, meta.chain};
    state_reader_close(&view);
    state_store_close(state);
    return 0;
}

/* A state that is missing or damaged has no head. */
static int read_old(struct rebuilding *k, const char *dir, struct store_why *why)
{
    struct rebuild_head *shared =
        mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (shared == MAP_FAILED)
        return store_why_set(why, -ENOMEM, "no memory to read the state");
    const int rv = data_dir_apart(dir, read_old_head, shared, why);
    k->old = *shared;
    (void)munmap(shared, sizeof *shared);
    return rv == -EUCLEAN || rv == -ENOENT ? 0 : rv;
}

/* ---- comparing ---- */

/* Whether we have this chain. Then it confirms ours. */
static bool confirms(struct rebuilding *k, const struct rebuild_head *head,
                     const struct proto_hash *ours)
{
    const bool same = memcmp(ours, &head->chain, sizeof *ours) == 0;
    if (same && head->index > k->confirmed)
        k->confirmed = head->index;
    /* The operator's chain may come from this same log, so it says nothing about past results. */
    if (same && head != &k->config->expected && head->index > k->agreed) {
        k->agreed = head->index;
        dropped_forget(&k->dropped, k->agreed);
    }
    return same;
}

static void doubt(struct rebuilding *k, uint64_t index, const char *doubter)
{
    if (index > k->doubt) {
        k->doubt = index;
        k->doubter = doubter;
    }
}

/* A leader that differs once differs for the rest of its term. Only the first time counts. */
static void compare_leader(struct rebuilding *k, const struct log_entry *e)
{
    struct proto_batch batch;
    struct proto_hash ours;
    if (e->kind != ENTRY_COMMAND || !proto_batch_open(&batch, e->data, e->len))
        return;
    const struct rebuild_head named = {batch.header.check_index, batch.header.check_chain};
    if (named.index == 0 || !core_machine_chain_at(k->machine.core, named.index, &ours) ||
        confirms(k, &named, &ours) || e->term == k->doubt_term)
        return;
    k->doubt_term = e->term;
    doubt(k, named.index, "the log");
}

static int compare_heads(struct rebuilding *k, struct store_why *why)
{
    const struct core_position *at = &k->machine.at;
    const struct rebuild_head *expected = &k->config->expected;
    if (at->index == 0)
        return 0;
    if (at->index == k->old.index && !confirms(k, &k->old, &at->chain) && !k->marked)
        doubt(k, at->index, "the state");
    if (at->index == k->mark.index)
        (void)confirms(k, &k->mark, &at->chain);
    if (at->index == expected->index && !confirms(k, expected, &at->chain))
        return store_why_set(why, -EUCLEAN,
                             "the log gives another chain at entry %" PRIu64 " than --expect-head",
                             at->index);
    return 0;
}

/* ---- executing the log ---- */

static int execute(void *ctx, const struct log_entry *e, struct store_why *why)
{
    struct rebuilding *k = ctx;
    struct core_outcome out;
    compare_leader(k, e);
    int rv = disk_machine_apply(&k->machine, e, &out, why);
    if (rv == 0)
        rv = compare_heads(k, why);
    if (rv || (e->index != k->target && disk_machine_changed(&k->machine) < CHANGED_MAX))
        return rv == -EPROTO ? -EUCLEAN : rv;
    k->saved = e->index;
    return disk_machine_sweep(&k->machine, why);
}

/* The scratch state begins empty, or as a copy of the backup's. */
static int begin_scratch(struct rebuilding *k, struct store_why *why)
{
    char from[PATH_MAX], to[PATH_MAX];
    files_remove(k->scratch);
    k->saved = k->start.index;
    int rv = files_make_dir(k->scratch, why);
    if (rv || !k->config->backup)
        return rv;
    rv = files_copy(files_path(k->config->backup, "state/data.mdb", from),
                    files_path(k->scratch, "data.mdb", to), why);
    if (rv == 0)
        rv = state_copy_check(to, k->start.state_bytes, &k->start.state_sum, why);
    if (rv == -EUCLEAN)
        return store_why_set(why, -ENODATA, "%s is damaged", from);
    return rv;
}

static int expect_migration(struct rebuilding *k, struct store_why *why)
{
    struct migrated found;
    const int rv = migrated_find(&k->log, &found, why);
    if (rv == -EUCLEAN) /* The first entries are damaged, but a backup does without them. */
        return -ENODATA;
    if (rv == 0)
        (void)core_machine_expect_migration(k->machine.core, found.migration.last,
                                            found.migration.id);
    return rv;
}

static int fill_scratch(struct rebuilding *k, uint64_t last, struct store_why *why)
{
    struct disk_machine_config config = {
        .observer = {.ctx = &k->dropped, .on_result = dropped_on_result},
        .cache_records = CACHE_RECORDS};
    if (k->config->cache_records > 0 && k->config->cache_records < CACHE_RECORDS)
        config.cache_records = k->config->cache_records;
    int rv = begin_scratch(k, why);
    if (rv == 0)
        rv = state_store_open(&config.store, k->scratch, STATE_STORE_WRITE, NULL, why);
    if (rv)
        return rv;
    rv = disk_machine_open(&k->machine, &config, why);
    if (rv == 0 && !k->config->backup)
        rv = expect_migration(k, why);
    if (rv == 0)
        rv = compare_heads(k, why);
    if (rv == 0)
        rv = whole_log_each(&k->log, k->start.index + 1, last, execute, k, why);
    disk_machine_close(&k->machine);
    state_store_close(config.store);
    return rv;
}

static int judge(struct rebuilding *k, const char *dir, struct store_why *why)
{
    dropped_report *report = k->config->on_dropped;
    if (report && k->doubt > k->agreed && dropped_tell(&k->dropped, dir, report) != 0)
        return store_why_set(why, -ENOMEM, "no memory for the list of dropped charges");
    if (k->doubt <= k->confirmed || k->config->accepts_log)
        return 0;
    return store_why_set(why, -EUCLEAN,
                         "%s names a chain at entry %" PRIu64 " that the rules of this program "
                         "do not give: the data was changed, or its writer had diverged or had "
                         "other rules. Run holdfast-replay on it. If the state was wrong and no "
                         "other node can seed this one, add --accept-log",
                         k->doubter, k->doubt);
}

/* ---- where it begins and ends ---- */

/* The log must have the backup's last entry, or begin right after it. */
static int read_start(struct rebuilding *k, struct store_why *why)
{
    const char *backup = k->config->backup;
    if (!backup)
        return 0;
    const int rv = backup_manifest_read(backup, &k->start, why);
    if (rv == -ENOENT)
        return store_why_set(why, -ENODATA, "%s is missing, or has no MANIFEST", backup);
    if (rv == -EUCLEAN)
        return -ENODATA;
    if (rv)
        return rv;
    const uint64_t term = log_store_term(k->log.log, k->start.index);
    if (k->start.index > log_store_last(k->log.log) || (term != 0 && term != k->start.term))
        return store_why_set(why, -EUCLEAN, "the log does not continue %s", backup);
    return 0;
}

static int check_reach(const struct rebuilding *k, const char *dir, struct store_why *why)
{
    const uint64_t first = whole_log_first(&k->log), last = log_store_last(k->log.log);
    const uint64_t expected = k->config->expected.index;
    if (first == 0 || first > k->start.index + 1)
        return store_why_set(why, -ENODATA,
                             "the log of %s begins with entry %" PRIu64
                             ", so the state cannot be made from it",
                             dir, first);
    if (expected > 0 && expected < k->start.index)
        return store_why_set(why, -EUCLEAN, "--expect-head names an entry before the backup %s",
                             k->config->backup);
    if (last >= k->old.index && last >= expected)
        return 0;
    return store_why_set(why, -EUCLEAN, "the log of %s ends at entry %" PRIu64 ", before %s", dir,
                         last, last < k->old.index ? "its state: seed the node" : "--expect-head");
}

/* The entries of the old state, of a backup and before the node's log are all committed. */
static uint64_t target_of(const struct rebuilding *k)
{
    uint64_t target = log_store_first(k->log.log) - 1;
    if (target < k->old.index)
        target = k->old.index;
    if (target < k->start.index)
        target = k->start.index;
    return target;
}

static int replay(struct rebuilding *k, const char *dir, struct store_why *why)
{
    int rv = read_start(k, why);
    if (rv == 0)
        rv = check_reach(k, dir, why);
    if (rv)
        return rv;
    k->target = target_of(k);
    rv = fill_scratch(k, log_store_last(k->log.log), why);
    if (rv == 0)
        rv = judge(k, dir, why);
    if (rv == 0 && k->saved != k->target) /* It holds entries that may not be committed. */
        rv = fill_scratch(k, k->target, why);
    return rv;
}

/* In a child process. */
static int make_scratch(const char *dir, void *ctx, struct store_why *why)
{
    struct rebuilding *k = ctx;
    char path[PATH_MAX];
    struct store_why ignored;
    (void)close(k->lock); /* the lock must end with the parent */
    int rv = log_store_open(&k->log.log, files_path(dir, "log", path), LOG_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    if (k->config->archive && log_store_first(k->log.log) > 1 &&
        archive_history_of(&k->log.archive, k->config->archive, &k->config->cluster, k->log.log,
                           &ignored) != 0)
        k->log.archive = NULL;
    rv = replay(k, dir, why);
    dropped_close(&k->dropped);
    archive_close(k->log.archive);
    log_store_close(k->log.log);
    return rv;
}

/* ---- the whole ---- */

static int replace_state(const struct rebuilding *k, const char *dir, struct store_why *why)
{
    char state[PATH_MAX];
    int rv = data_dir_replace_store(k->scratch, files_path(dir, "state", state), why);
    if (rv == 0)
        rv = state_store_unmark(state, why);
    return rv ? rv : diverged_clear(dir, why);
}

static int rebuild_locked(struct rebuilding *k, const char *dir, struct store_why *why)
{
    struct store_why cause = {0};
    int rv = format_check_copy(dir, why);
    if (rv)
        return rv;
    read_mark(k, dir);
    files_remove(files_path(dir, "state.new", k->scratch)); /* left by a kill */
    rv = read_old(k, dir, &cause);
    if (rv == 0)
        rv = data_dir_apart(dir, make_scratch, k, &cause);
    rv = rv ? store_why_set(why, rv, "%.480s; nothing was changed", cause.text)
            : replace_state(k, dir, why);
    files_remove(k->scratch);
    return rv;
}

int rebuild_state(const char *dir, const struct rebuild_config *config, struct store_why *why)
{
    struct rebuilding k = {.config = config};
    int rv = data_dir_lock(dir, 0, &k.lock, why);
    if (rv)
        return rv;
    rv = rebuild_locked(&k, dir, why);
    data_dir_release(k.lock);
    return rv;
}

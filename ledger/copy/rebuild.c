/* SPDX-License-Identifier: Apache-2.0
 * Chains are on record in the entries (each names its leader's), in the old state, and in the mark
 * of divergence (another node's). One that differs from ours is a doubt: its writer had diverged,
 * or the log was changed, or this program has other rules. A chain covers all entries before it.
 * So the doubt is gone if somebody else has our chain at that entry or at a later one.
 */
#include "ledger/copy/rebuild.h"

#include "ledger/copy/disk_machine.h"
#include "ledger/copy/format.h"
#include "ledger/copy/migrated.h"
#include "ledger/store/data_dir.h"
#include "ledger/store/diverged.h"
#include "ledger/store/files.h"
#include "proto/text.h"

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
    int lock;
    char scratch[PATH_MAX];
    bool marked; /* as diverged: the old state is known to be wrong */
    struct rebuild_head old, mark, expected;
    struct disk_machine machine;
    uint64_t saved;      /* the entry at which the scratch state stands */
    uint64_t confirmed;  /* up to here somebody else has our chain */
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
    if (at->index == k->old.index && !confirms(k, &k->old, &at->chain) && !k->marked)
        doubt(k, at->index, "the state");
    if (at->index == k->mark.index)
        (void)confirms(k, &k->mark, &at->chain);
    if (at->index == k->expected.index && !confirms(k, &k->expected, &at->chain))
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
    if (rv || (e->index != k->old.index && disk_machine_changed(&k->machine) < CHANGED_MAX))
        return rv == -EPROTO ? -EUCLEAN : rv;
    k->saved = e->index;
    return disk_machine_checkpoint(&k->machine, why);
}

static int execute_log(struct rebuilding *k, struct log_store *log, struct store_why *why)
{
    int rv =
        whole_log_each(&(struct whole_log){.log = log}, 1, log_store_last(log), execute, k, why);
    if (rv == 0 && k->doubt > k->confirmed)
        rv = store_why_set(why, -EUCLEAN,
                           "%s names a chain at entry %" PRIu64 " that the rules of this program "
                           "do not give: the data was changed, or its writer had diverged or had "
                           "other rules. Run holdfast-replay on it",
                           k->doubter, k->doubt);
    return rv;
}

static int check_reach(const struct rebuilding *k, const char *dir, struct log_store *log,
                       struct store_why *why)
{
    const uint64_t first = log_store_first(log), last = log_store_last(log);
    if (first != 1)
        return store_why_set(why, -ENODATA,
                             "the log of %s begins with entry %" PRIu64
                             ", so the state cannot be made from it: seed the node",
                             dir, first);
    if (last >= k->old.index && last >= k->expected.index)
        return 0;
    return store_why_set(why, -EUCLEAN, "the log of %s ends at entry %" PRIu64 ", before %s", dir,
                         last, last < k->old.index ? "its state: seed the node" : "--expect-head");
}

static int fill_scratch(struct rebuilding *k, struct log_store *log, struct store_why *why)
{
    struct disk_machine_config config = {.cache_records = CACHE_RECORDS};
    struct migrated found;
    int rv = state_store_open(&config.store, k->scratch, STATE_STORE_WRITE, NULL, why);
    if (rv)
        return rv;
    rv = disk_machine_open(&k->machine, &config, why);
    if (rv == 0)
        rv = migrated_find(&(struct whole_log){.log = log}, &found, why);
    if (rv == 0) {
        (void)core_machine_expect_migration(k->machine.core, found.migration.last,
                                            found.migration.id);
        rv = execute_log(k, log, why);
    }
    disk_machine_close(&k->machine);
    state_store_close(config.store);
    if (rv || k->saved == k->old.index)
        return rv;
    files_remove(k->scratch); /* it holds entries that may not be committed */
    rv = state_store_open(&config.store, k->scratch, STATE_STORE_WRITE, NULL, why);
    if (rv == 0)
        state_store_close(config.store);
    return rv;
}

/* In a child process. */
static int make_scratch(const char *dir, void *ctx, struct store_why *why)
{
    struct rebuilding *k = ctx;
    char path[PATH_MAX];
    struct log_store *log;
    (void)close(k->lock); /* the lock must end with the parent */
    int rv = log_store_open(&log, files_path(dir, "log", path), LOG_STORE_COPY, NULL, why);
    if (rv)
        return rv;
    rv = check_reach(k, dir, log, why);
    if (rv == 0)
        rv = fill_scratch(k, log, why);
    log_store_close(log);
    return rv;
}

/* ---- the whole ---- */

static int replace_state(const struct rebuilding *k, const char *dir, struct store_why *why)
{
    char state[PATH_MAX], from[PATH_MAX], to[PATH_MAX];
    int rv = files_make_dir(files_path(dir, "state", state), why);
    if (rv && rv != -EEXIST)
        return rv;
    (void)unlink(files_path(state, "lock.mdb", to)); /* it describes the old file */
    if (rename(files_path(k->scratch, "data.mdb", from), files_path(state, "data.mdb", to)) != 0)
        return store_why_set(why, -errno, "rename %s: %s", from, strerror(errno));
    rv = files_sync_dir(state, why);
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

int rebuild_state(const char *dir, const struct rebuild_head *expected, struct store_why *why)
{
    struct rebuilding k = {.expected = expected ? *expected : (struct rebuild_head){0}};
    int rv = data_dir_lock(dir, 0, &k.lock, why);
    if (rv)
        return rv;
    rv = rebuild_locked(&k, dir, why);
    data_dir_release(k.lock);
    return rv;
}

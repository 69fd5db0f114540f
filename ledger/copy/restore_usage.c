/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/copy/restore_usage.h"

#include "ledger/copy/replayer.h"
#include "ledger/copy/state_copy.h"
#include "ledger/store/archive_history.h"
#include "ledger/store/files.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

enum { CACHE_RECORDS = 1 << 20 }; /* records of the scratch state in memory */

struct making {
    const struct restore_usage *r;
    struct replayer replayer;
    char scratch[PATH_MAX];
};

/* ---- from the log ---- */

static int make_from_log(struct making *k, struct store_why *why)
{
    const struct backup_manifest *m = k->r->manifest;
    const struct proto_hash *chain = &k->replayer.machine.at.chain;
    int rv = replayer_open_scratch(&k->replayer, k->scratch, why);
    if (rv == 0)
        rv = replayer_run(&k->replayer, m->index, why);
    if (rv == 0 && k->r->archive && memcmp(chain, &m->chain, sizeof m->chain) != 0)
        return store_why_set(
            why, -EUCLEAN, "%s and the backup's log do not give the backup's chain", k->r->archive);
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
    const int rv = archive_history_of(&k->replayer.log.archive, r->archive,
                                      &r->manifest->taken_from.cluster, r->log, why);
    if (rv || r->manifest->log_first == 1)
        return rv;
    const bool completes_log = archive_first(k->replayer.log.archive) == 1 &&
                               archive_last(k->replayer.log.archive) + 1 >= r->manifest->log_first;
    if (completes_log)
        return 0;
    return store_why_set(why, -ERANGE, "%s must hold the entries 1 to %" PRIu64, r->archive,
                         r->manifest->log_first - 1);
}

static int fill(struct making *k, struct store_why *why)
{
    char dir[PATH_MAX];
    struct backup_manifest *m = k->r->manifest;
    const bool has_log = whole_log_first(&k->replayer.log) == 1;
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
    /* The node deletes the calls that it does not keep. */
    k->replayer.usage = usage_store_new(dir, INT64_MAX, why);
    if (!k->replayer.usage)
        return -EIO;
    rv = from_log ? make_from_log(k, why) : 0;
    m->usage_index = k->replayer.usage->at.index;
    m->usage_gaps = k->replayer.usage->gaps;
    if (rv || m->usage_index != m->index)
        return rv;
    /* The new cluster's entry has no calls. Without it the node would note a gap. */
    return replayer_store(&k->replayer, (struct usage_mark){m->index + 1, m->time_us}, why);
}

int restore_usage(const struct restore_usage *r, struct store_why *why)
{
    struct making k = {
        .r = r, .replayer = {.log.log = r->log, .watch = r->watch, .cache_records = CACHE_RECORDS}};
    (void)files_path(r->data, "state.new", k.scratch);
    int rv = open_archive(&k, why);
    if (rv == 0)
        rv = fill(&k, why);
    usage_store_free(k.replayer.usage);
    replayer_close(&k.replayer);
    files_remove(k.scratch);
    archive_close(k.replayer.log.archive);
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

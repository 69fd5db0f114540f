/* SPDX-License-Identifier: Apache-2.0
 * Finds one cluster's history in a directory to which several clusters have archived.
 *
 * A restore forks the log: the old cluster may have archived entries that the new one never had,
 * and after a rehearsal both go on. So each cluster writes an archive of its own (archive.h), and
 * changes no file of another. The first one writes to DIR, and each later one to DIR/<its UUID>.
 *
 *   DIR/        1 ───────── 300 ──── 500 ── 900    the old cluster, backed up at entry 500
 *   DIR/UUID/               300 ──── 501 ─────►    the restored one, whose log began at entry 300
 *
 * A reader begins with its cluster's files, and goes back through those of DIR and its subfolders.
 * It recognises the file before by its link, or else by the entry that both have. No record names a
 * predecessor, so the archives of earlier releases join, too. Replay's chain proves the result.
 */
#ifndef HOLDFAST_LEDGER_STORE_ARCHIVE_HISTORY_H
#define HOLDFAST_LEDGER_STORE_ARCHIVE_HISTORY_H

#include "ledger/store/archive.h"

#include <limits.h>

struct archive_search {
    const char *const *dirs;
    unsigned n_dirs;
    struct proto_uuid cluster;
    /* The entries to which the history must lead if the cluster has archived nothing yet. They are
     * those of a node's log, or else those of a backup. Both may be NULL. */
    struct log_store *log;
    struct archive *backup;
    /* The caller needs only what comes before those entries. So if the cluster's files begin later
     * than they do, an older history that leads to them takes their place. */
    bool completes;
};

/* Gives the folder in which the cluster has its files, or is to write them. It may be missing. */
const char *archive_history_folder(const char *dir, const struct proto_uuid *cluster,
                                   char out[PATH_MAX]);

/* Opens the history for reading. It has no files if none leads to the cluster's entries. The errors
 * are those of archive_open for the cluster's own folder. Damage elsewhere only shortens it. */
__attribute__((warn_unused_result)) int
archive_history_open(struct archive **out, const struct archive_search *s, struct store_why *why);
/* Does the same for one directory, to complete a node's log. */
__attribute__((warn_unused_result)) int archive_history_of(struct archive **out, const char *dir,
                                                           const struct proto_uuid *cluster,
                                                           struct log_store *log,
                                                           struct store_why *why);
/* Turns the open archive of the cluster's own folder into its history. Add nothing afterwards. */
__attribute__((warn_unused_result)) int
archive_history_extend(struct archive *a, const struct archive_search *s, struct store_why *why);

/* A history that begins at `first` may do so only because the file before it is damaged. Checks the
 * file of each folder that could be that one. -EUCLEAN, -EIO: *why names it. */
__attribute__((warn_unused_result)) int archive_history_check_start(const char *dir, uint64_t first,
                                                                    struct store_why *why);

/* Calls `visit` for DIR and for each subfolder that can be listed, until it returns an error. */
__attribute__((warn_unused_result)) int
archive_history_each_folder(const char *dir,
                            int (*visit)(void *ctx, const char *folder, struct store_why *why),
                            void *ctx, struct store_why *why);

#endif

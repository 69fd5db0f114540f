/* SPDX-License-Identifier: Apache-2.0
 * A backup's MANIFEST: from which node it was taken, at which log index, and the hashes of its
 * files. It is readable text, and its last line is the hash of the text before. It is written last,
 * so a backup without a manifest is not complete.
 *
 *   BACKUP/MANIFEST
 *   BACKUP/state/data.mdb              the state at `index`, one LMDB file
 *   BACKUP/log/<first index>.hflog     the log up to `index` (ledger/store/log_file.h)
 *   BACKUP/usage/usage.sqlite          the usage store, if the node has one that is sound
 *   BACKUP/roster                      the revocations that the node has learned
 *
 * Programs before 0.4.0 ignore the usage and its section of the manifest, and those before 0.16.0
 * the roster. So the format is the same.
 */
#ifndef HOLDFAST_LEDGER_COPY_MANIFEST_H
#define HOLDFAST_LEDGER_COPY_MANIFEST_H

#include "ledger/store/archive.h"
#include "ledger/store/vote_store.h"

enum { BACKUP_FORMAT = 1 };

struct backup_manifest {
    struct node_identity taken_from; /* cluster, group and node */
    int64_t taken_us;
    uint64_t index, term; /* of the last entry in state and log */
    int64_t clock_us;     /* core_position.clock_us */
    int64_t time_us;      /* replicated time */
    struct proto_hash chain;
    uint64_t records, state_bytes;
    struct proto_hash state_sum; /* SHA-256 of state/data.mdb */
    uint64_t log_first;          /* > 1: earlier entries were trimmed from the node's log */
    unsigned log_files;
    uint64_t log_bytes;         /* of the files, compressed */
    struct proto_hash log_link; /* of the last file; it covers all of them */
    uint64_t usage_bytes;       /* 0: the backup has no usage, and the next three are 0 */
    uint64_t usage_index, usage_gaps; /* its last entry, at most `index` */
    struct proto_hash usage_sum;
    uint64_t roster_bytes; /* 0: the backup has no roster */
    struct proto_hash roster_sum;
    struct store_why no_usage; /* why the store was not copied; not in the file */
    bool current;              /* as in struct committed; not in the file */
};

static inline bool backup_usage_is_whole(const struct backup_manifest *m)
{
    return m->usage_index == m->index && m->usage_gaps == 0;
}

/* Makes DIR/MANIFEST, which must not exist, and syncs it. */
__attribute__((warn_unused_result)) int
backup_manifest_write(const char *dir, const struct backup_manifest *m, struct store_why *why);
/* -ENOENT: `dir` is no backup, or an interrupted one. -EUCLEAN: damaged. -ENOTSUP: of a newer
 * version. */
__attribute__((warn_unused_result)) int
backup_manifest_read(const char *dir, struct backup_manifest *m, struct store_why *why);
/* Returns whether these are the log files that the manifest names. */
bool backup_manifest_has_log(const struct backup_manifest *m, const struct archive *log);

#endif

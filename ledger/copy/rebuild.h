/* SPDX-License-Identifier: Apache-2.0
 * Rebuilds the state of a stopped node from its log (F50), because the state is damaged, or has
 * diverged from that of the other nodes.
 *
 * The log is first replayed into state.new in the node's data directory, from entry 1 or from a
 * backup's state. The replay computes
 * the "chain hash", a running hash that is updated with each applied entry. If the computed hashes
 * match those that were recorded earlier, one rename replaces the old state. The file that marks
 * the node as diverged is then deleted. If the process fails or is killed before the rename,
 * nothing changes.
 *
 * The last entries of a log may be uncommitted. So the new state is saved at the same log index as
 * the old state. If that is unknown, it is saved at the first index from which the node's log goes
 * on. The node applies the remaining entries at its next start.
 */
#ifndef HOLDFAST_LEDGER_COPY_REBUILD_H
#define HOLDFAST_LEDGER_COPY_REBUILD_H

#include "ledger/copy/dropped.h"
#include "ledger/store/why.h"
#include "proto/base/types.h"

/* Holds the chain hash after one log entry has been applied. */
struct rebuild_head {
    uint64_t index; /* This is the entry's log index, or 0 if no hash is known. */
    struct proto_hash chain;
};

/* Parses "INDEX:CHAIN", which is a log index and the chain hash at that index. Returns false if the
 * text has another form. */
bool rebuild_head_parse(const char *text, struct rebuild_head *out);

/* All zero: the node's log alone must give the state and the recorded hashes. */
struct rebuild_config {
    const char *backup;           /* The replay begins at its state. */
    const char *archive;          /* of the node; it is used if it can be read */
    struct proto_uuid cluster;    /* whose history is read from the archive */
    struct rebuild_head expected; /* a chain hash that the operator knows to be right */
    bool accepts_log;             /* The log counts, even if no recorded hash confirms it. */
    uint64_t cache_records;       /* The cache is no larger than this; 0: no such limit. */
    /* Runs in a child process, before the state is replaced or the rebuild is refused. May be NULL. */
    dropped_report *on_dropped;
};

/* Rebuilds the state in `dir`. The function forks, so call it before any thread is started. Its
 * errors include:
 *   -EBUSY              The node is running.
 *   -ENODATA            No sound log reaches back to entry 1, or to a sound backup.
 *   -EUCLEAN            The log does not give the recorded hashes, or is damaged later on.
 *   -ENOEXEC, -ENOTSUP  The data is too old or too new (see format.h). */
__attribute__((warn_unused_result)) int
rebuild_state(const char *dir, const struct rebuild_config *config, struct store_why *why);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Rebuilds the state of a stopped node from its log (F50), for example because the state has
 * diverged from that of the other nodes.
 *
 * The whole log is first replayed into state.new in the node's data directory. The replay computes
 * the "chain hash", a running hash that is updated with each applied entry. If the computed hashes
 * match those that were recorded earlier, one rename replaces the old state. The file that marks
 * the node as diverged is then deleted. If the process fails or is killed before the rename,
 * nothing changes.
 *
 * The last entries of a log may be uncommitted. So the new state is saved at the same log index as
 * the old state, or is left empty if that index is unknown. The node applies the remaining entries
 * at its next start.
 */
#ifndef HOLDFAST_LEDGER_COPY_REBUILD_H
#define HOLDFAST_LEDGER_COPY_REBUILD_H

#include "ledger/store/why.h"
#include "proto/types.h"

/* Holds the chain hash after one log entry has been applied. */
struct rebuild_head {
    uint64_t index; /* This is the entry's log index, or 0 if no hash is known. */
    struct proto_hash chain;
};

/* Parses "INDEX:CHAIN", which is a log index and the chain hash at that index. Returns false if the
 * text has another form. */
bool rebuild_head_parse(const char *text, struct rebuild_head *out);

/* Rebuilds the state in `dir`. `expected` is a chain hash that the operator knows to be right, or
 * NULL. The function forks, so call it before any thread is started. Its errors include:
 *   -EBUSY              The node is running.
 *   -ENODATA            The log does not begin with entry 1.
 *   -EUCLEAN            The log is damaged, or does not reproduce the recorded hashes.
 *   -ENOEXEC, -ENOTSUP  The data is too old or too new (see format.h). */
__attribute__((warn_unused_result)) int
rebuild_state(const char *dir, const struct rebuild_head *expected, struct store_why *why);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The sound segments that a cut has set aside (log_cut.h). They wait in the log's directory as
 * kept-INDEX, until the entries after them are back and they join the log again (copy/history.h).
 *
 *     INDEX  --cut-->  damaged-TIME-INDEX  --no damage is known---->  kept-INDEX  -->  INDEX
 *                                         <--damage is found later--
 *
 * The start reads only the segment that led to the cut. The fetch reads the others before it uses
 * them, while the node serves.
 *
 * Each step is one rename. Nobody writes to a kept segment, or deletes it. Release 0.23.0 ignores
 * these segments, and fetches their entries again. `dir` is the log's directory.
 */
#ifndef HOLDFAST_LEDGER_STORE_LOG_KEPT_H
#define HOLDFAST_LEDGER_STORE_LOG_KEPT_H

#include "ledger/store/log_damage.h"

#define LOG_KEPT_PREFIX "kept-"

/* Keeps the segments of the gap on record. With `doubts_kept`, it first reads all that were kept
 * earlier. It reads in child processes, so the caller has the node's lock, and no threads. A segment
 * that cannot be read or renamed stays set aside. */
void log_kept_sort(const char *data, bool doubts_kept);
/* Returns the oldest entry that was set aside because of damage and has not come back, or 0. It also
 * knows a gap that the operator has accepted, as long as its segments exist. */
uint64_t log_kept_cut_start(const char *data);
bool log_kept_exists(const char *dir);

struct log_kept_segment {
    uint64_t first, last;
    uint64_t last_term;
};

/* The segments are in order and do not overlap, but entries between them may be missing. */
struct log_kept {
    struct log_kept_segment *segment;
    unsigned n;
};

/* Lists the kept segments that lie within the range, without those that are too damaged to open. */
__attribute__((warn_unused_result)) int
log_kept_list(struct log_kept *out, const char *dir, struct log_range range, struct store_why *why);
void log_kept_close(struct log_kept *kept);

/* Opens one segment as a log of its own, for reading. */
__attribute__((warn_unused_result)) int log_kept_open(struct log_store **out, const char *dir,
                                                      uint64_t first, struct store_why *why);
/* Reads one segment in this process. 0: it is sound, or it was damaged and is now set aside. */
int log_kept_check(const char *dir, uint64_t first, struct store_why *why);

#endif

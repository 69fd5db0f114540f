/* SPDX-License-Identifier: Apache-2.0
 * Divides the entries before a node's log into parts, for history.c. A part is either a sound
 * segment that the node has kept (store/log_kept.h), or a *copy* of the entries that it lacks there.
 *
 *     kept-1   kept-200   patch-400   kept-600   patch-800   the log, from entry 850
 *
 * Without kept segments, there is one copy, and its segments are called history-INDEX. Release
 * 0.23.0 continues such a copy. It must not take a patch for one, so patches have other names.
 */
#ifndef HOLDFAST_LEDGER_COPY_HISTORY_PARTS_H
#define HOLDFAST_LEDGER_COPY_HISTORY_PARTS_H

#include "ledger/copy/history.h"
#include "ledger/store/log_damage.h"

struct history_names {
    const char *prefix; /* of the copies' segments */
    const char *work;   /* This folder in DATA exists during the work, and has the check's state. */
};

extern const struct history_names history_whole_names, history_patch_names;

struct history_part {
    struct log_range range; /* A copy begins later if no source has its first entries. */
    bool is_kept;
    uint64_t term_before;           /* of a kept entry just before the range; 0: there is none */
    struct log_store_config config; /* opens the part's segments as a log */
};

struct history_parts {
    const struct history_names *names;
    struct history_part *part; /* in order, and without a gap */
    unsigned n;
};

/* Divides the wanted entries up to `end`. There is at least one part. */
__attribute__((warn_unused_result)) int history_parts_open(struct history_parts *out,
                                                           const struct history_config *config,
                                                           uint64_t end, struct store_why *why);
void history_parts_close(struct history_parts *parts);
/* Returns the entries that these segments have now. Both ends are 0 if none can be read. */
struct log_range history_parts_stored(const char *dir, const struct log_store_config *config);

#endif

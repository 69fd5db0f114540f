/* SPDX-License-Identifier: Apache-2.0
 * Sets the damaged start of a stopped node's log aside, so that the log looks trimmed. Nothing is
 * deleted: the segments stay in the log's directory, as damaged-TIME-INDEX. The sound ones among
 * them are then kept for the repair (log_kept.h).
 *
 *   1. The sound end of the last damaged segment is copied to sound-INDEX.
 *   2. The gap is recorded (repairs.h), and then the file CUT. From here on, a crash is resumed.
 *   3. The copy joins the log. It overlaps the damaged segment, so no release opens the log now.
 *   4. The old segments get their new names, the oldest first. CUT is deleted.
 *
 * So the log never opens without its newest entries. The caller has the node's lock, and no threads.
 */
#ifndef HOLDFAST_LEDGER_STORE_LOG_CUT_H
#define HOLDFAST_LEDGER_STORE_LOG_CUT_H

#include "ledger/store/log_damage.h"
#include "ledger/store/state_store.h"

#define LOG_CUT_PREFIX "damaged-"

/* Cuts the log after its last damage, if it has any. `checkpoint` is of the node's verified state.
 * -EUCLEAN: the damage reaches past the checkpoint, or the log's end is unknown. */
__attribute__((warn_unused_result)) int
log_cut_damage(const char *data, const struct state_meta *checkpoint, struct store_why *why);
/* Completes a cut that was interrupted, if there is one. */
__attribute__((warn_unused_result)) int log_cut_resume(const char *data, struct store_why *why);

/* Appends these entries of `from` to `to`. */
__attribute__((warn_unused_result)) int log_copy_range(struct log_store *from, struct log_store *to,
                                                       struct log_range range,
                                                       struct store_why *why);

#endif

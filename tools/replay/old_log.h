/* SPDX-License-Identifier: Apache-2.0
 * A ledger that was migrated from the old release b675346 still has that release's entries at the
 * start of its log (ledger/core/migration.h). The current state machine cannot execute these old
 * entries, so the migration has appended a snapshot of the state after them.
 *
 * These functions verify that snapshot. They replay the old entries with the old release's state
 * machine, and convert the resulting state to the current format. The converted state and the chain
 * hash (the running hash over the log) must match what the migration has recorded. The current
 * state machine then replays the rest of the log.
 *
 * A backup that the old release made has only old entries. Its own state is converted, too, and
 * takes the place of the snapshot.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_OLD_LOG_H
#define HOLDFAST_TOOLS_REPLAY_OLD_LOG_H

#include "tools/replay/replay.h"

/* Replays and verifies the old entries, if the log has any. On failure, it returns false with the
 * reason in r->verdict. */
bool replay_old_log(struct replay *r);
/* Tells the current state machine to skip the old entries without verifying them. `holdfast-replay
 * --prove` calls this instead of replay_old_log(). */
void replay_old_log_pass(struct replay *r);

#endif

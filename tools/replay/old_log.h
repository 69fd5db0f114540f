/* SPDX-License-Identifier: Apache-2.0
 * Verifies the entries that the old release b675346 wrote at the beginning of a migrated log
 * (ledger/core/migration.h). That release's state machine replays them. The resulting chain hash
 * and converted records must match those that the migration has recorded. The current state machine
 * continues from there.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_OLD_LOG_H
#define HOLDFAST_TOOLS_REPLAY_OLD_LOG_H

#include "tools/replay/replay.h"

/* Replays and verifies the old entries, if the log has any. On failure, it returns false with the
 * reason in r->verdict. */
bool replay_old_log(struct replay *r);
/* Tells the state machine to skip the old entries without verifying them. --prove uses this. */
void replay_old_log_pass(struct replay *r);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The entries of b675346 at the beginning of a migrated log (ledger/core/migration.h). That release's
 * machine executes them. Its chain and its converted records must be those that the migration
 * names. Today's machine goes on from there.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_OLD_LOG_H
#define HOLDFAST_TOOLS_REPLAY_OLD_LOG_H

#include "tools/replay/replay.h"

/* Does nothing for a log without a migration. False: the verdict has the reason. */
bool replay_old_log(struct replay *r);
/* For --prove: the machine only passes over those entries. */
void replay_old_log_pass(struct replay *r);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Where a replay begins: before entry 1, or at the state of the backup that --from-backup names.
 * That state supplies what the earlier entries would have: the records, the opening balances and
 * the rate limits. Options that need the earlier entries themselves are refused.
 *
 * A function that returns false has put the reason into the verdict.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_START_H
#define HOLDFAST_TOOLS_REPLAY_START_H

#include "tools/replay/replay.h"

/* Opens r->machine at the start, and checks that r->source continues it. */
bool replay_start(struct replay *r);
/* Only copies the backup's state into r->scratch, for --prove. */
bool replay_start_load(struct replay *r);
/* Called at the end. If the start is the likely cause of a mismatch, the verdict then says so. */
void replay_start_judge(struct replay *r);

#endif

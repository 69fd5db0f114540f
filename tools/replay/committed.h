/* SPDX-License-Identifier: Apache-2.0
 * Finds out from the log alone which entries after the checkpoint are committed. The sums include
 * these. A new leader may still replace the others, which are called the tail.
 *
 * An entry is committed, and all before it too, if one of these holds:
 *  - A later entry names its chain. A leader names only entries that it has applied.
 *  - The node stored it while it was the cluster's only member.
 *  - --expect-head names it.
 * Executing the entries then checks that the named chains are those of this log.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_COMMITTED_H
#define HOLDFAST_TOOLS_REPLAY_COMMITTED_H

#include "tools/replay/replay.h"

/* Returns the index of the last committed entry. The machine must stand at the checkpoint. */
uint64_t replay_committed(struct replay *r);

#endif

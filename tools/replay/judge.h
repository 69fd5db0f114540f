/* SPDX-License-Identifier: Apache-2.0
 * What can be judged only after the whole log was executed: each function adds to the verdict.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_JUDGE_H
#define HOLDFAST_TOOLS_REPLAY_JUDGE_H

#include "tools/replay/replay.h"

/* The log must reach the head, the digest and the receipt that the user gave. */
void judge_reach(struct replay *r);
/* A ledger without commands, or a node without a checkpoint, proves nothing; --allow-empty. */
void judge_emptiness(struct replay *r);
/* Vote and log must be of one cluster, and --org of this ledger. */
void judge_identity(struct replay *r);
/* --rates: no minute has more calls than its limit allowed. */
void judge_rates(struct replay *r);
/* A leader named another chain, and nothing says that it had diverged. Also after a failure,
 * because it may be the cause. */
void judge_leaders(struct replay *r);

#endif

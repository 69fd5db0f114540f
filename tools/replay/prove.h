/* SPDX-License-Identifier: Apache-2.0
 * Builds a proof that one call's charge is recorded in the ledger (proof.h). The proof links the
 * charge to a *head*, a hash that the ledger publishes.
 *
 * A proof includes a command's result, but the ledger's log stores only the commands. So the log is
 * replayed, either from its start or from the state in a backup. The replay stops at the last head
 * that the proof needs. Unlike a normal replay, it does not verify the state that the ledger node
 * has stored. Call replay_prove only in the child process that main.c forks, because reading a
 * damaged log can crash the process.
 *
 * A call can appear in the log several times. The proof always covers the event that finally
 * decided the call's charge, no matter how the user identifies the call. That event is the call's
 * first `settle`, `release` or `hold_end` command. Without such a command, it is the timeout of the
 * call's hold (its reserved money).
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROVE_H
#define HOLDFAST_TOOLS_REPLAY_PROVE_H

#include "tools/replay/proof.h"
#include "tools/replay/replay.h"

/* Builds the proof in *out. On failure, it returns false with the reason in *v. */
bool replay_prove(struct proof *out, const struct replay_options *o, struct replay_trace *trace,
                  struct replay_verdict *v);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Builds the proof of one charge. The log stores no results of commands, so the log is replayed,
 * either from its start or from a backup's state. The replay stops at the head (the published hash)
 * that the proof needs, and compares nothing with the node's state. Call replay_prove only in the
 * child process that scans the log.
 *
 * The proof always covers the step that finally decided the call's charge, no matter how the user
 * identifies the call. That step is the first settle, release or hold_end, or else the timeout of
 * the hold.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROVE_H
#define HOLDFAST_TOOLS_REPLAY_PROVE_H

#include "tools/replay/proof.h"
#include "tools/replay/replay.h"

/* Builds the proof in *out. On failure, it returns false with the reason in *v. */
bool replay_prove(struct proof *out, const struct replay_options *o, struct replay_trace *trace,
                  struct replay_verdict *v);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Makes the proof of one charge. Results are not stored, so it executes the log again: from its
 * start, or from a backup's state. It stops at the head that the proof needs, and compares nothing
 * with the node's state. Scanning process only.
 *
 * Whatever names the call, the proof is of the last step that has decided its charge: the first
 * settle, release or hold_end, or else the ledger's own ending of the hold.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROVE_H
#define HOLDFAST_TOOLS_REPLAY_PROVE_H

#include "tools/replay/proof.h"
#include "tools/replay/replay.h"

/* False: the verdict has the reason. */
bool replay_prove(struct proof *out, const struct replay_options *o, struct replay_trace *trace,
                  struct replay_verdict *v);

#endif

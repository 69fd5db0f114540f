/* SPDX-License-Identifier: Apache-2.0
 * --prove and --check-proof: their files, and what they print. Each returns the program's exit code.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROOF_COMMAND_H
#define HOLDFAST_TOOLS_REPLAY_PROOF_COMMAND_H

#include "tools/replay/replay.h"

/* In the scanning process. */
int proof_command_make(const struct replay_options *o, struct replay_trace *trace);
int proof_command_check(const struct replay_options *o);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Implements the file handling and the output of the options --prove and --check-proof. Each
 * function returns the program's exit code.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROOF_COMMAND_H
#define HOLDFAST_TOOLS_REPLAY_PROOF_COMMAND_H

#include "tools/replay/replay.h"

/* Runs --prove. Call it in the child process that scans the log. */
int proof_command_make(const struct replay_options *o, struct replay_trace *trace);
int proof_command_check(const struct replay_options *o);

#endif

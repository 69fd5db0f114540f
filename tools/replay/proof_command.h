/* SPDX-License-Identifier: Apache-2.0
 * Implements the file handling and the output for two options of holdfast-replay. --prove writes a
 * proof that a call's charge is recorded in the ledger (proof.h). --check-proof verifies such a
 * proof. Each function returns the program's exit code.
 */
#ifndef HOLDFAST_TOOLS_REPLAY_PROOF_COMMAND_H
#define HOLDFAST_TOOLS_REPLAY_PROOF_COMMAND_H

#include "tools/replay/replay.h"

/* Runs --prove. Call it only in the child process that main.c forks, because reading a damaged log
 * can crash the process. */
int proof_command_make(const struct replay_options *o, struct replay_trace *trace);
int proof_command_check(const struct replay_options *o);

#endif

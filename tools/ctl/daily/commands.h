/* SPDX-License-Identifier: Apache-2.0
 * The commands that back up and audit this machine's node.
 */
#ifndef HOLDFAST_TOOLS_CTL_DAILY_COMMANDS_H
#define HOLDFAST_TOOLS_CTL_DAILY_COMMANDS_H

#include "proto/args/args.h"

extern const struct args_command cmd_backup, cmd_daily, cmd_replay;

/* Gives cmd_replay the options of holdfast-replay. Call it before the command line is read. */
void cmd_replay_init(void);

#endif

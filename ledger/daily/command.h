/* SPDX-License-Identifier: Apache-2.0
 * holdfast-ledger daily: the node's daily backup and audit (job.h). Its context is the node_config.
 */
#ifndef HOLDFAST_LEDGER_DAILY_COMMAND_H
#define HOLDFAST_LEDGER_DAILY_COMMAND_H

#include "proto/args/args.h"

extern const struct args_command daily_command;

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Defines the options and the output of the command `holdfast-ledger migrate`.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_COMMAND_H
#define HOLDFAST_LEDGER_MIGRATE_COMMAND_H

#include "proto/args/args.h"

/* The command's `run` callback takes a struct node_config as its context. */
extern const struct args_command migrate_command;

#endif

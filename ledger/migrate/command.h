/* SPDX-License-Identifier: Apache-2.0
 * The command `holdfast-ledger migrate`: its options and what it prints.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_COMMAND_H
#define HOLDFAST_LEDGER_MIGRATE_COMMAND_H

#include "proto/args/args.h"

/* Its `run` takes the struct node_config. */
extern const struct args_command migrate_command;

#endif

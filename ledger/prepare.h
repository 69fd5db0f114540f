/* SPDX-License-Identifier: Apache-2.0
 * The command `holdfast-ledger prepare` decides automatically how to fill an empty data directory.
 * A container runs the command before each start of its node. The command runs on the main thread,
 * and acts as follows:
 *
 *   the directory is a node's             nothing is done
 *   another node leads, and a majority    this one is seeded
 *   has the ledger
 *   ALL other nodes say that they are     a new ledger begins, if --new-until has not passed
 *   empty or were never in an election
 *   anything else                         it waits
 *
 * A new ledger is safe in the third case. This node may have lost a vote or an entry with its data,
 * but then the node that received the vote or sent the entry would report a term above 1. That is
 * why a node that does not answer never counts as empty. While this node waits, it answers
 * SEED_GONE on its peer port, so that the others can count it as empty.
 *
 * If all nodes lose their data, that looks like a first start. The deadline --new-until prevents a
 * new ledger in that case.
 */
#ifndef HOLDFAST_LEDGER_PREPARE_H
#define HOLDFAST_LEDGER_PREPARE_H

#include "proto/args/args.h"

/* The command's `run` callback takes a struct node_config as its context, and returns an enum
 * node_exit. */
extern const struct args_command prepare_command;

#endif

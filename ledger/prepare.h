/* SPDX-License-Identifier: Apache-2.0
 * The command `holdfast-ledger prepare` decides automatically how to fill an empty data directory.
 * A container runs the command before each start of its node. The command runs on the main thread,
 * and acts as follows:
 *
 *  - If the directory already holds a node's data, the command does nothing.
 *  - If another node is the leader, and a majority of the nodes has the ledger, the command copies
 *    the ledger from the running cluster (it *seeds* this node).
 *  - If ALL other nodes say that they are empty or were never in an election, the command creates a
 *    new ledger. It does so only before the time given with --new-until.
 *  - Otherwise, the command waits.
 *
 * The command must not mistake a node that has lost its data for a new one. If this node had ever
 * voted or stored an entry, some other node would have taken part, and would report a Raft term
 * above 1. Any silent node could be that other node. So all nodes must answer before a new ledger
 * is created.
 *
 * While the command waits, it tells other nodes that this node is empty, by answering with the code
 * SEED_GONE on the peer port.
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

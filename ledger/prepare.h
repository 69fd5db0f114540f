/* SPDX-License-Identifier: Apache-2.0
 * holdfast-ledger prepare: decides how an empty data directory is filled, where nobody is there to
 * decide it. A container runs it before each start of its node. Main thread.
 *
 *   the directory is a node's             nothing is done
 *   another node leads, and a majority    this one is seeded
 *   has the ledger
 *   ALL other nodes say that they are     a new ledger begins, if --new-until has not passed
 *   empty or were never in an election
 *   anything else                         it waits
 *
 * Why a new ledger is safe then: this node may have forgotten a vote or an entry. But the node that
 * got the vote, or sent the entry, has a term above 1. So silence never counts as "empty". To be
 * counted itself, a node that waits answers each question on its peer port with SEED_GONE.
 *
 * If all nodes have lost their data, none can tell that from a first start. --new-until covers that.
 */
#ifndef HOLDFAST_LEDGER_PREPARE_H
#define HOLDFAST_LEDGER_PREPARE_H

#include "proto/args/args.h"

/* Its context is a struct node_config. It returns an enum node_exit. */
extern const struct args_command prepare_command;

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Lets a customer prove that the ledger made a charge. The ledger collects its decisions in a
 * Merkle tree. About once an hour, it stores the tree's root hash in a record called a *head*
 * (proto/message/head.h). Heads exist from the feature level PROTO_LEVEL_BILLING on. They are
 * derived from the log, and affect neither the results of commands nor the log's hash chain.
 *
 *  - Each log entry that contains commands adds a leaf to the current tree. A hold that times out
 *    during the entry adds another leaf, whether or not it is charged.
 *  - An entry without commands adds no leaf. The log's hash chain links it to the next entry that
 *    does add one.
 *  - A head is due one hour after the tree's first leaf. That deadline is on the ledger's clock,
 *    which never goes back. So setting the time back with cluster_set_time does not delay the head.
 *  - The first entry with commands at or after the deadline writes the head, and is the last entry
 *    that the head covers. The tree is then empty, and no head is due until more commands arrive.
 *    So an idle cluster writes nothing.
 */
#ifndef HOLDFAST_LEDGER_CORE_HEAD_H
#define HOLDFAST_LEDGER_CORE_HEAD_H

#include "ledger/core/state.h"

/* Loads the time at which the next head is due. Call it when the state machine starts. */
void core_head_load(struct core_machine *m);
/* Adds the leaf for a hold that the ledger has ended by timeout, with the cost and the fee that it
 * charged. */
void core_head_add_ending(struct core_machine *m, const struct proto_uuid *org,
                          const struct proto_uuid *hold, int64_t cost, int64_t fee);
/* Adds the leaf for the current log entry, and writes the head if it is due. Call it after the
 * entry has been added to the hash chain. */
void core_head_add_entry(struct core_machine *m);
/* Records that all heads up to head `number` have been published by the delivery service of an edge
 * (a gateway process). Does nothing if that head is already recorded as published, or does not
 * exist. */
void core_head_posted(struct core_machine *m, uint32_t number);

#endif

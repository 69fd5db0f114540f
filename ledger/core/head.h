/* SPDX-License-Identifier: Apache-2.0
 * Writes the *heads* (proto/head.h): hourly Merkle roots over the ledger's decisions. They exist
 * from PROTO_LEVEL_BILLING on. They are derived from the log, and affect neither results nor the
 * hash chain.
 *
 *  - Each log entry with a batch of commands adds a leaf to the current tree. So does each
 *    timed-out hold that the entry charges or waives. Other entries add no leaf, because the chain
 *    hash of the next batch covers them.
 *  - A head is due one hour after the tree's first leaf. That deadline is on the ledger's clock, so
 *    cluster_set_time does not delay it.
 *  - The first batch at or after the deadline writes the head, and is the last entry that the head
 *    covers. The tree is then empty, and no head is due until the next batch. So an idle cluster
 *    writes nothing.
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
/* Records that the courier (the edge's delivery service) has published all heads up to head
 * `number`. Does nothing if that head is already recorded as published, or does not exist. */
void core_head_posted(struct core_machine *m, uint32_t number);

#endif

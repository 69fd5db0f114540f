/* SPDX-License-Identifier: Apache-2.0
 * Writes the heads (proto/head.h), from PROTO_LEVEL_BILLING on. They follow from the log, and change
 * no result and no chain.
 *
 *  - Each batch adds a leaf to the open tree, at its end. So does each hold that it has charged or
 *    waived because its time was up. Other entries add none: the next batch's chain covers them.
 *  - The first leaf sets when the head is due: an hour later. That moment
 *    is kept on the clock, so cluster_set_time does not delay it.
 *  - The first batch from then on ends with the head, and is its last entry. The tree is empty
 *    again, and nothing is due until the next batch. So a quiet cluster stays quiet.
 */
#ifndef HOLDFAST_LEDGER_CORE_HEAD_H
#define HOLDFAST_LEDGER_CORE_HEAD_H

#include "ledger/core/state.h"

/* At the machine's start. */
void core_head_load(struct core_machine *m);
/* The machine has ended the hold by itself, and has charged so much. */
void core_head_add_ending(struct core_machine *m, const struct proto_uuid *org,
                          const struct proto_uuid *hold, int64_t cost, int64_t fee);
/* After the chain has moved. */
void core_head_add_entry(struct core_machine *m);
/* The courier has posted all heads up to this one. A lower number than before, or that of a head
 * that does not exist, changes nothing. */
void core_head_posted(struct core_machine *m, uint32_t number);

#endif

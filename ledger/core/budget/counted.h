/* SPDX-License-Identifier: Apache-2.0
 * Remembers where a settled call is counted, so that `adjust` can free that room again. From
 * PROTO_LEVEL_WRITE_OFFS on, this list follows the call's record in the table `closed`. That is the
 * largest table, so the list is MessagePack: about ten bytes for a budget without names.
 *
 * Room is freed only in the counters that the hold had, and only while their windows are open. After a
 * cluster_set_time the money may stand in another counter (counter.h), so it stays counted in budgets.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_COUNTED_H
#define HOLDFAST_LEDGER_CORE_BUDGET_COUNTED_H

#include "ledger/core/handler.h"

/* Each counter has four numbers of at most 9 bytes and its instance, and the head has five numbers. */
enum { CORE_COUNTED_BYTES = 5 * 9 + CORE_HOLD_COUNTERS_ALL * (4 * 9 + 18) };

/* Writes the list of a hold that has ended. Its counters have counted spent + written_off, or for a
 * part what `others` has. Writes nothing if nothing is counted. */
void core_counted_write(const struct core_machine *m, struct proto_writer *w,
                        const struct core_hold *h, int64_t spent, int64_t written_off,
                        const int64_t *others);
/* Makes the call's budgets and child keys count only what the org has paid for it in the end. Returns
 * by how much the call's count has fallen. */
int64_t core_counted_free(struct core_machine *m, const struct core_command *x,
                          struct core_closed *call);

#endif

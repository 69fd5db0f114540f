/* SPDX-License-Identifier: Apache-2.0
 * A provider has billed what a settlement writes off (overrun.h). So from PROTO_LEVEL_WRITE_OFFS on,
 * it uses up room in the hold's budgets and child keys, like a charge. It takes at most what the
 * tightest of them that refuses calls has left, so one wrong report cannot stop the whole org.
 *
 * Counters and children have it in `spent`, and note it apart for their rows. No account changes. The
 * late cost of a waived hold does not count, and neither does a debt that is written off.
 */
#ifndef HOLDFAST_LEDGER_CORE_WRITE_OFF_H
#define HOLDFAST_LEDGER_CORE_WRITE_OFF_H

#include "ledger/core/state.h"

/* A route's write-offs need attention for this long after the last one. */
#define CORE_WRITE_OFF_SHOWN_US INT64_C(86400000000)

/* Returns how much of a write-off counts, if the call is charged `spent`. The hold's amount must still
 * be in its counters. */
int64_t core_write_off_counted(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_org *org, const struct core_hold *h, int64_t spent,
                               int64_t written_off);
/* The hold's counters have counted spent + counted. Notes the second part in them.
 * `others` is as in core_budget_end. */
void core_write_off_mark(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h, int64_t spent, int64_t counted,
                         const int64_t *others);
/* The same for its children. They must still have the hold, because a child may be dead without it. */
void core_write_off_mark_children(struct core_machine *m, const struct proto_uuid *org_id,
                                  const struct core_hold *h, int64_t counted);
/* Adds the whole write-off to those of the call's route. `ending` has ended the hold `id`.
 * The route keeps the last hold whose write-off has counted, or else its first hold. */
void core_write_off_note(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h, const struct proto_uuid *id,
                         const struct proto_command *ending, int64_t written_off, int64_t counted);
/* Returns NULL if the org has had none. */
const struct core_write_offs *core_write_offs_get(struct core_machine *m,
                                                  const struct proto_uuid *org_id);

#endif

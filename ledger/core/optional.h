/* SPDX-License-Identifier: Apache-2.0
 * The *optional part* of a hold is what it has got above its need, by a share other than
 * PROTO_SHARE_SMALL (larger_hold.h). Few calls spend that money, so it is treated apart:
 *
 *   OPEN          It is held like the rest, also in each part for other models (budget_others.h).
 *                 The org and the counters sum it, so that auto-topup and soft limits can ignore
 *                 it. A shrink takes from it first.
 *   UNCONFIRMED   It is *freed*, unless the org had the strict ceiling at the reserve. So the
 *                 ledger assumes at most the rest of the hold.
 *   a late end    It *retakes* what it needs of the freed money from the balance. Other calls may
 *                 have used that room, so this can exceed a budget. It is not limited like an
 *                 overrun (overrun.h), because the call was allowed to spend it.
 *
 * A captured edge could let any number of holds expire, and then retake the same money for each. So
 * retaking ends at twice a budget's limit, which the holds of one outage cannot reach. It also ends
 * when the key is revoked or the org is paused.
 */
#ifndef HOLDFAST_LEDGER_CORE_OPTIONAL_H
#define HOLDFAST_LEDGER_CORE_OPTIONAL_H

#include "ledger/core/hold.h"

/* The new hold has its counters and its child, and room for a core_hold_optional after them. */
void core_optional_begin(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, struct core_hold *h, int64_t amount);
/* Up to `amount` of the hold is optional no more. No money moves. */
void core_optional_lower(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, struct core_hold *h, int64_t amount);
/* The hold has just become unconfirmed, with its whole amount. */
void core_optional_free(struct core_machine *m, const struct proto_uuid *org_id,
                        struct core_org *org, struct core_hold *h, const struct proto_uuid *id);
/* Returns the most that the balance, the budgets and the key let the hold retake. */
int64_t core_optional_room(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org, const struct core_hold *h);
/* Draws freed money into the unconfirmed hold until it covers `owed`, within that room. Returns how
 * much. */
int64_t core_optional_retake(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, struct core_hold *h, const struct proto_uuid *id,
                             int64_t owed);

#endif

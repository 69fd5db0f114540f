/* SPDX-License-Identifier: Apache-2.0
 * A refund, dispute or chargeback can take back more money than an org has left (F41). The missing
 * money is either spent, or held by running calls. Spent money is written off: the operator bears
 * it. From PROTO_LEVEL_DEBT on, held money becomes the org's *debt*, because it may still return.
 *
 * The debt is a number in the org's record, not an account, so no account goes negative.
 *  - Money that arrives in `available` pays the debt first (core_transfer). That includes holds
 *    that return.
 *  - The debt never exceeds the org's own money in its holds, without promotional credit. When
 *    calls spend that money, the excess is written off.
 *  - Money that turns out not to be lost undoes write-offs before the org gets any of it. That is
 *    the money of a won dispute or failed refund, of a rebate, and of a corrected charge that is
 *    older than the shortfall. It does not matter which payment the write-off belongs to.
 *
 * Each payment shows its share of debt and write-off. The payments that have had a share form a
 * list, the latest first, and each change is shared out in that order. What the list does not cover
 * belongs to the command `chargeback`.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILLING_DEBT_H
#define HOLDFAST_LEDGER_CORE_BILLING_DEBT_H

#include "ledger/core/billing/billing.h"

/* x has taken back `missing` more than its org has. Makes a debt of what calls hold, and writes off
 * the rest. `payment` is the number of the payment that was taken back, or 0. */
void core_debt_incur(struct core_machine *m, const struct core_command *x, uint32_t payment,
                     int64_t missing);
/* Writes off the part of the debt that the org's holds no longer cover. Call it after the hold
 * `ref` has ended. */
void core_debt_write_off(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, const struct proto_uuid *ref);
/* `amount` of a payment is no longer taken back. Takes the write-offs that this undoes off the
 * records, and returns their sum. The caller passes that to core_deposit_restore. */
int64_t core_debt_recover(struct core_machine *m, const struct core_command *x, uint32_t payment,
                          int64_t amount);
/* A lower charge is about to add `amount` to `available`. If the log index of its reserve is not
 * after the org's latest shortfall, write-offs become debt again, so that this money pays them. */
void core_debt_revive(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct proto_uuid *ref, uint64_t index, int64_t amount);

#endif

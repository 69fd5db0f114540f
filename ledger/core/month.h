/* SPDX-License-Identifier: Apache-2.0
 * Keeps each org's totals (payments, spending, fees and so on) for each billing month. The org's
 * monthly statements are made from these totals (F70). The totals exist from the feature level
 * PROTO_LEVEL_BILLING on. Only the rules of by_hand.h depend on them.
 *
 * A *transfer* moves money between two of the org's accounts (enum core_account). Each transfer
 * counts for the billing month that contains its wall-clock time. The org's billing day and time
 * zone determine when a billing month begins, as they do for monthly budgets.
 *
 * A *month record* stores a month's totals and the account balances at its start. Those balances
 * are also the closing balances of the previous record. The org's newest record is its *open
 * month*, to which transfers are added. A month without transfers needs no record.
 */
#ifndef HOLDFAST_LEDGER_CORE_MONTH_H
#define HOLDFAST_LEDGER_CORE_MONTH_H

#include "ledger/core/state.h"
#include "proto/message/month.h"

/* Adds a month record for the current time, and makes it the org's open month. The new month begins
 * on the org's billing day, or when the previous open month ended if that was later.
 *
 * If the operator sets the time back (cluster_set_time), one month can get several records. The
 * query `month` adds them up. */
void core_month_open(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org);

/* Opens a new month if the current time is outside the org's open month. Call it before changing
 * any account of the org. */
static inline void core_month_enter(struct core_machine *m, const struct proto_uuid *org_id,
                                    struct core_org *org)
{
    if ((uint64_t)(core_now_us(m) - org->month_start_us) >= (uint64_t)org->month_length_us)
        core_month_open(m, org_id, org);
}

/* Returns whether a transfer between these accounts must be passed to core_month_count. The
 * transfers of an ordinary call need not be, because their totals follow from the balances. */
static inline bool core_month_counts(enum core_account from, enum core_account to)
{
    return from > CORE_HELD || to == CORE_FUNDING;
}
/* Adds a transfer to the totals of the open month. Do not call it when the org borrows from its
 * credit line or repays that loan. Such transfers count for no total.
 *
 * The totals are defined in terms of these accounts:
 *   available     holds the org's own money that it can spend.
 *   promo         holds the org's promotional credit.
 *   usage         receives the cost of calls.
 *   fees          receives the operator's fees.
 *   funding       stands for the outside world, from which money comes and to which it returns.
 *   writeoff      pays for the losses that the operator bears.
 *
 * A statement (proto/message/month.h) shows these totals:
 *   payments      is money paid in: transfers from `funding` to `available` whose kind is not
 *                 chargeback.
 *   grants        is promotional credit given: transfers from `funding` to `promo`.
 *   refunds       is money paid back: transfers to `funding` whose kind is refund.
 *   chargebacks   is money that the payer took back: all other transfers to `funding`.
 *   reversed      is money from chargebacks that were undone: transfers from `funding` to
 *                 `writeoff`, and transfers of the kind chargeback from `funding` to `available`.
 *   written_off   is the operator's share of the chargebacks: transfers from `writeoff` to
 *                 `funding`, minus those in the opposite direction.
 *   spend         is what the org paid for calls: transfers to `usage`, except from `writeoff`.
 *   fee           is what the org paid in fees: transfers to `fees`, except from `writeoff`.
 *   given_back    is the sum of corrections, adjustments and rebates: transfers out of `usage` or
 *                 `fees`. */
void core_month_count(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, enum core_account from, enum core_account to,
                      int64_t amount, enum core_transfer_kind kind);

/* Prepares for a change of the org's billing day or time zone. Call it before changing these
 * settings. If the current time is outside the open month, the function opens a new month under the
 * old settings. An org that has no month record needs no preparation, and simply follows the new
 * settings. */
void core_month_before_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                                struct core_org *org);
/* Moves the end of the open month to fit a new billing day or time zone. Call it after changing
 * these settings. The open month keeps its start, and ends when the following month begins under
 * the new settings. If that time has passed, it ends at the next midnight. So months never overlap,
 * and no month occurs twice.
 *
 * For example, the open month began on March 1, and the billing day changes from 1 to 15. The month
 * is still billed as March, but now ends on April 15. */
void core_month_after_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                               struct core_org *org);

/* Records when monthly totals began. Call it when the feature level first reaches or passes
 * PROTO_LEVEL_BILLING. The time is stored as start_us of month record 0, under the all-zero org id.
 *
 * The query `month` marks a month as `booked` if all its transfers were counted. That is the case
 * if the totals were already being kept when the month began, or when the org was created. */
void core_month_begin(struct core_machine *m);

/* ---- for the query `month` ---- */
/* Returns one of the org's month records, or NULL if it does not exist. `number` is the record's
 * sequence number; the org's first record has the number 1. */
struct core_month *core_month_get(struct core_machine *m, const struct proto_uuid *org_id,
                                  uint32_t number);
/* Returns the billing month that contains the current time, as a count of months since January
 * 1970. The function uses only the org's present billing day and time zone, and reads no month
 * record. */
int32_t core_month_name_now(struct core_machine *m, const struct core_org *org);
/* Returns the start and end of a billing month. `name` gives the month as a count of months since
 * January 1970. The function uses only the org's present billing day and time zone, and reads no
 * month record. */
struct proto_span core_month_window(struct core_machine *m, const struct core_org *org,
                                    int32_t name);

/* ---- for an audit ---- */
/* Returns the billing month for which a transfer counts now, in months since January 1970. */
int32_t core_month_present(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_org *org);
/* Returns the answer of the query `month`. */
struct proto_month_row core_month_row(struct core_machine *m, const struct proto_uuid *org_id,
                                      struct core_org *org, int32_t name);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Keeps each org's totals for each billing month, from which its statements are made (F70). A
 * *transfer* moves money between two accounts of the org (enum core_account). From the feature
 * level PROTO_LEVEL_BILLING on, each transfer counts for the month that contains its wall-clock
 * time. No command's result depends on this file.
 *
 * The *open month* is the month to which transfers are currently added; an org has at most one.
 * Before a transfer outside that month, the ledger opens a new month: it adds a `month` record with
 * a snapshot of the account balances. So one record's closing balances are the next record's
 * opening balances, and a month without transfers has no record. If the operator sets the time back
 * (cluster_set_time), a month can get several records. The query `month` adds them up.
 *
 * A month's *name* is the count of months since January 1970. An org's *calendar* is its billing
 * day and its time zone. A billing month covers the same period as the org's monthly budgets, with
 * two exceptions. The exceptions ensure that months never overlap or share a name:
 *  - When the calendar changes, the current month keeps its name and its start. It ends when the
 *    next month begins by the new calendar. If that time has passed, the month ends at the next
 *    midnight. An org that has no month record yet simply follows the new calendar.
 *  - A month begins no earlier than the end of the previous open month.
 *
 * The table shows which transfers (source -> destination account) each total in proto/month.h sums.
 * The account `funding` stands for money from outside, `promo` for promotional credit, and
 * `writeoff` for losses that the operator bears. A kind is an enum core_transfer_kind.
 *
 *   payments      funding -> available, unless the kind is chargeback or draw
 *   grants        funding -> promo
 *   refunds       any account -> funding, if the kind is refund
 *   chargebacks   any account -> funding, unless the kind is refund or repay
 *   reversed      funding -> writeoff; also funding -> available, if the kind is chargeback
 *   written_off   writeoff -> funding, minus funding -> writeoff. This is the part of the
 *                 chargebacks that the operator bears
 *   spend         any account -> usage, except from writeoff, because the org has not paid that
 *   fee           any account -> fees, except from writeoff
 *   given_back    usage or fees -> any other account (corrections, adjustments and rebates)
 *
 * A month is reported as `booked` if all its transfers were counted. That is the case if the
 * cluster had reached PROTO_LEVEL_BILLING when the month began, or when the org was created.
 */
#ifndef HOLDFAST_LEDGER_CORE_MONTH_H
#define HOLDFAST_LEDGER_CORE_MONTH_H

#include "ledger/core/state.h"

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
/* Adds a transfer to the totals of the open month. Do not call it for draws on the credit line or
 * for their repayments. */
void core_month_count(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, enum core_account from, enum core_account to,
                      int64_t amount, enum core_transfer_kind kind);

/* Opens the current month while the org still has its old billing day and time zone. Does nothing
 * if that month is already open, or if the org has no month record. Call it before changing the
 * org's settings. */
void core_month_before_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                                struct core_org *org);
/* Moves the end of the open month to fit a new billing day or time zone. Call it after changing the
 * org's settings. */
void core_month_after_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                               struct core_org *org);

/* Records when monthly totals began. Call it when the feature level first reaches or passes
 * PROTO_LEVEL_BILLING. The time is stored as start_us of month record 0, under the all-zero org
 * id. */
void core_month_begin(struct core_machine *m);

/* ---- for the query `month`. A month's `name` is the number of months since January 1970 ---- */
struct core_month *core_month_get(struct core_machine *m, const struct proto_uuid *org_id,
                                  uint32_t number);
/* Returns the current month's name. It uses only the org's current calendar settings, and reads no
 * month record. */
int32_t core_month_name_now(struct core_machine *m, const struct core_org *org);
/* Returns the start and end of the month `name`. It uses only the org's current calendar settings,
 * and reads no month record. */
struct proto_span core_month_window(struct core_machine *m, const struct core_org *org,
                                    int32_t name);

#endif

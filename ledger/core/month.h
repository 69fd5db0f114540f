/* SPDX-License-Identifier: Apache-2.0
 * Keeps the totals of each billing month, for statements (F70). From PROTO_LEVEL_BILLING on, each
 * transfer counts for the month that contains its wall-clock time. No command's result depends on
 * this file.
 *
 * An org has at most one open month. A transfer outside that month first opens a new one, by adding
 * a `month` record with a snapshot of the account balances. So one record's closing balances are
 * the next record's opening balances, and a month without transfers has no record. After
 * cluster_set_time a month can have several records. The query adds them up.
 *
 * A billing month equals the org's monthly budget window, with two exceptions. The exceptions
 * ensure that months never overlap, and that no two months have the same name:
 *  - When the org's billing day or zone changes, the present month keeps its name and its start. It
 *    ends when the next month begins by the new calendar. If that time has passed, the month ends
 *    at the next midnight.
 *    An org that has no record yet simply follows the new calendar.
 *  - A month begins no earlier than the end of the previous open month.
 *
 * The source and destination accounts of a transfer decide which total (proto/month.h) it counts
 * for:
 *
 *   payments      funding -> available, of any kind but chargeback and draw
 *   grants        funding -> promo
 *   refunds       -> funding, of the kind refund
 *   chargebacks   -> funding, of any other kind but repay
 *   reversed      funding -> writeoff; funding -> available, of the kind chargeback
 *   written_off   writeoff -> funding, less funding -> writeoff: the operator's part of chargebacks
 *   spend, fee    -> usage, -> fees; but not from writeoff, because the org has not paid that
 *   given_back    usage, fees -> any other account: corrections, adjustments and rebates
 *
 * A month is `booked` if all its transfers were counted: it began at PROTO_LEVEL_BILLING or later,
 * or the org was made at that level.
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

/* Opens the current month by the old calendar, if the org has any month record and that month is
 * not open yet. Call it before changing the org's settings. */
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

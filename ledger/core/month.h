/* SPDX-License-Identifier: Apache-2.0
 * Billing months, for statements (F70). From PROTO_LEVEL_BILLING on, each transfer counts for the
 * month that has its time of day. No result of a command depends on anything here.
 *
 * An org has at most one open month. A transfer at a time outside of it first opens another: it
 * adds a `month` record, which notes the accounts as they are. So a record's figures end where those
 * of the next one begin, and a quiet month has no record. After cluster_set_time a month can have
 * several records. The query adds them up.
 *
 * A month is the org's monthly window, with two exceptions. Months never overlap, and each name
 * stands for one month:
 *  - When the org's billing day or zone changes, the present month keeps its name and its start. It
 *    ends when the next month begins by the new calendar. If that has passed, it ends with the day.
 *    An org that has no record yet simply follows the new calendar.
 *  - A month begins no earlier than the open month before it has ended.
 *
 * The figures (proto/month.h) follow from the accounts of a transfer:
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
 * A month is `booked` if all its transfers were counted: it began at that level or later, or the
 * org was made at that level.
 */
#ifndef HOLDFAST_LEDGER_CORE_MONTH_H
#define HOLDFAST_LEDGER_CORE_MONTH_H

#include "ledger/core/state.h"

void core_month_open(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org);

/* Before an account of the org changes. */
static inline void core_month_enter(struct core_machine *m, const struct proto_uuid *org_id,
                                    struct core_org *org)
{
    if ((uint64_t)(core_now_us(m) - org->month_start_us) >= (uint64_t)org->month_length_us)
        core_month_open(m, org_id, org);
}

/* Whether core_month_count must see the transfer. Those of an ordinary call need not be counted:
 * the accounts tell their sums. */
static inline bool core_month_counts(enum core_account from, enum core_account to)
{
    return from > CORE_HELD || to == CORE_FUNDING;
}
/* Not for draws and repayments. */
void core_month_count(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, enum core_account from, enum core_account to,
                      int64_t amount, enum core_transfer_kind kind);

/* Around a change of the org's settings. */
void core_month_before_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                                struct core_org *org);
void core_month_after_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                               struct core_org *org);

/* The level is raised to PROTO_LEVEL_BILLING or beyond, from below it. The record number 0 of no org
 * keeps that time as its start_us. */
void core_month_begin(struct core_machine *m);

/* ---- for the query. Names count the months since January 1970 ---- */
struct core_month *core_month_get(struct core_machine *m, const struct proto_uuid *org_id,
                                  uint32_t number);
/* By the org's present calendar alone. */
int32_t core_month_name_now(struct core_machine *m, const struct core_org *org);
struct proto_span core_month_window(struct core_machine *m, const struct core_org *org,
                                    int32_t name);

#endif

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/month.h"

#include "ledger/core/calendar.h"
#include "proto/wire/level.h"

#define DAY_US INT64_C(86400000000)
/* A 4800th of 400 years. No month begins more than 4 days from its multiple. */
#define MEAN_MONTH_US INT64_C(2629746000000)

/* ---- names ---- */
static int64_t middle_of_first_month(const struct core_org *org)
{
    return (org->billing_day - 1) * DAY_US + MEAN_MONTH_US / 2;
}

int32_t core_month_name_now(struct core_machine *m, const struct core_org *org)
{
    const int64_t start_us = core_org_window_now(m, org, PROTO_WINDOW_monthly).start_us;
    return (int32_t)((start_us - middle_of_first_month(org) + 2 * MEAN_MONTH_US) / MEAN_MONTH_US) -
           1;
}

struct proto_span core_month_window(struct core_machine *m, const struct core_org *org,
                                    int32_t name)
{
    return core_org_window_at(m, org, PROTO_WINDOW_monthly,
                              name * MEAN_MONTH_US + middle_of_first_month(org));
}

/* ---- records ---- */
struct core_month *core_month_get(struct core_machine *m, const struct proto_uuid *org_id,
                                  uint32_t number)
{
    return core_get_numbered(m, CORE_TABLE_month, org_id, number);
}

static struct core_month *put(struct core_machine *m, const struct proto_uuid *org_id,
                              uint32_t number)
{
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_month, org_id, number);
    return core_put(m, &k, sizeof(struct core_month));
}

void core_month_begin(struct core_machine *m)
{
    put(m, &(struct proto_uuid){{0}}, 0)->start_us = core_now_us(m);
}

static void set_bounds(struct core_machine *m, struct core_org *org, struct core_month *month,
                       struct proto_span bounds)
{
    month->start_us = org->month_start_us = bounds.start_us;
    month->end_us = bounds.end_us;
    org->month_length_us = bounds.end_us - bounds.start_us;
    core_touch(m, month);
    core_touch(m, org);
}

void core_month_open(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org)
{
    if (m->group.level < PROTO_LEVEL_BILLING)
        return;
    struct proto_span bounds = core_org_window_now(m, org, PROTO_WINDOW_monthly);
    const int64_t ended_us = org->month_start_us + org->month_length_us;
    if (org->months > 0 && bounds.start_us < ended_us && ended_us <= core_now_us(m))
        bounds.start_us = ended_us;
    struct core_month *month = put(m, org_id, ++org->months);
    month->name = core_month_name_now(m, org);
    memcpy(month->account, org->account, sizeof month->account);
    month->drawn = org->drawn;
    month->debt = org->debt;
    set_bounds(m, org, month, bounds);
}

/* ---- transfers ---- */
static void add(int64_t *sum, int64_t amount)
{
    *sum = core_add_capped(*sum, amount);
}

static int64_t *sum_for(struct core_month *month, enum core_account from, enum core_account to,
                        enum core_transfer_kind kind)
{
    if (to == CORE_FUNDING)
        return kind == CORE_TRANSFER_REFUND ? &month->refunds : &month->chargebacks;
    if (from == CORE_FUNDING && to == CORE_PROMO)
        return &month->grants;
    if (from == CORE_FUNDING)
        return to == CORE_WRITEOFF || kind == CORE_TRANSFER_CHARGEBACK ? &month->reversed
                                                                       : &month->payments;
    if (from == CORE_WRITEOFF)
        return &month->unpaid_usage;
    return from == CORE_FEES ? &month->fees_back : &month->usage_back;
}

void core_month_count(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, enum core_account from, enum core_account to,
                      int64_t amount, enum core_transfer_kind kind)
{
    struct core_month *month = org->months > 0 ? core_month_get(m, org_id, org->months) : NULL;
    if (!month)
        return;
    add(sum_for(month, from, to, kind), amount);
    core_touch(m, month);
}

/* ---- another billing day or zone ---- */
void core_month_before_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                                struct core_org *org)
{
    if (org->months > 0)
        core_month_enter(m, org_id, org);
}

/* The end is a midnight of the new zone, because old usage is kept only by days. */
void core_month_after_calendar(struct core_machine *m, const struct proto_uuid *org_id,
                               struct core_org *org)
{
    struct core_month *month = org->months > 0 ? core_month_get(m, org_id, org->months) : NULL;
    if (!month)
        return;
    struct proto_span bounds = {month->start_us, core_month_window(m, org, month->name).end_us};
    if (bounds.end_us <= core_now_us(m))
        bounds.end_us = core_org_window_now(m, org, PROTO_WINDOW_daily).end_us;
    set_bounds(m, org, month, bounds);
}

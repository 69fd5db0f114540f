/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/duty.h"

#include "ledger/core/page.h"
#include "ledger/core/people/notice.h"

#define SECOND_US INT64_C(1000000)

enum {
    LEASE_S = 30, /* This length is assumed if the last lease has not recorded its own. */
    RECENT_S = 1, /* The leader tells the followers of a heartbeat for this long. */
};

int64_t core_duty_lease_us(const struct core_machine *m)
{
    if (m->group.outbox_lease_s == 0)
        return LEASE_S * SECOND_US;
    return m->group.outbox_lease_s * SECOND_US;
}

/* A heartbeat can lie in the future, if the node's clock was set back. */
static bool is_heard(const struct core_machine *m, int64_t clock_us)
{
    return m->duty.heard_us != 0 && m->duty.heard_us <= clock_us + core_duty_lease_us(m);
}

int64_t core_duty_until_us(const struct core_machine *m, int64_t clock_us)
{
    const int64_t until_us = m->duty.heard_us + core_duty_lease_us(m);
    if (is_heard(m, clock_us) && until_us > m->group.outbox_until_us)
        return until_us;
    return m->group.outbox_until_us;
}

bool core_machine_hears_courier(const struct core_machine *m, int64_t now_us)
{
    const int64_t clock_us = core_clock_at(m, now_us);
    return is_heard(m, clock_us) && clock_us < m->duty.heard_us + RECENT_S * SECOND_US;
}

void core_machine_courier_heard(struct core_machine *m, int64_t now_us)
{
    m->duty.heard_us = core_clock_at(m, now_us);
}

void core_machine_await_courier(struct core_machine *m, int64_t now_us)
{
    m->duty.awaited_us = core_clock_at(m, now_us);
}

/* ---- the query ---- */

static bool has_work(struct core_machine *m, bool with_notices)
{
    const struct core_open_hold *first = core_expiry_queue_first(&m->outbox);
    if (first && first->deadline_us <= m->at.clock_us)
        return true;
    if (m->at.clock_us >= m->group.outbox_until_us + CORE_DUTY_IDLE_S * SECOND_US)
        return true;
    return with_notices && core_notice_is_due(m);
}

static bool duty_row(struct page *p)
{
    struct core_machine *m = p->m;
    const int64_t clock_us = m->at.clock_us;
    const bool own = p->q->after != 0 && p->q->after == m->group.outbox_holder;
    if (own)
        m->duty.heard_us = clock_us;
    const int64_t until_us = core_duty_until_us(m, clock_us);
    const struct proto_duty_row v = {
        .own = own,
        .take_lease = until_us <= clock_us || (own && has_work(m, p->q->of == PROTO_DUTY_NOTICES)),
        .until_us = core_time_of_day(m, until_us)};
    RETURN_ROW(p, duty_row, &v)
}

static void read_duty(struct page *p)
{
    (void)duty_row(p);
}

const struct core_reader core_read_duty = {.rows = read_duty, .any_org = true};

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/courier.h"

#include "ledger/core/duty.h"
#include "ledger/core/page.h"

#define SECOND_US INT64_C(1000000)

enum {
    SLACK_S = 2,     /* for another courier's question to arrive */
    NEW_TERM_S = 10, /* for a courier to find a new leader */
};

static bool is_revoked(struct core_machine *m)
{
    const struct core_group *g = &m->group;
    struct core_key k;
    if (g->outbox_service == 0)
        return g->services > 0 && g->live_services == 0;
    core_key_number(&k, CORE_TABLE_service, g->outbox_service);
    const struct core_service *s = core_get(m, &k);
    return s && s->revoked;
}

/* A courier that stands by asks at least once in the length of a lease. Without a leader nobody can
 * ask, so each term gives some time anew. So does a restart, which loses the heartbeats. */
static bool may_come(const struct core_machine *m, int64_t clock_us)
{
    const struct core_group *g = &m->group;
    const int64_t asked_by_us = core_duty_until_us(m, clock_us) + core_duty_lease_us(m);
    const int64_t term_began_us = g->grace_until_us - CORE_HOLD_GRACE_US;
    return clock_us < asked_by_us + SLACK_S * SECOND_US || g->grace_term != m->at.term ||
           clock_us < term_began_us + NEW_TERM_S * SECOND_US ||
           clock_us < m->duty.awaited_us + NEW_TERM_S * SECOND_US;
}

enum proto_courier core_courier_state(struct core_machine *m, int64_t clock_us)
{
    const struct core_group *g = &m->group;
    if (!proto_uuid_none(&m->host_cluster) && !proto_uuid_eq(&m->host_cluster, &g->outbox_cluster))
        return PROTO_COURIER_paused;
    if (is_revoked(m))
        return PROTO_COURIER_revoked;
    if (g->outbox_until_us == 0)
        return PROTO_COURIER_none;
    const bool on_duty = clock_us < core_duty_until_us(m, clock_us);
    if (!on_duty && !may_come(m, clock_us))
        return PROTO_COURIER_gone;
    if (g->outbox_no_mail)
        return PROTO_COURIER_no_mail;
    return on_duty ? PROTO_COURIER_ok : PROTO_COURIER_changing;
}

void core_courier_count(struct core_machine *m, unsigned kind, int by)
{
    if (!m->channels.counted)
        return;
    m->channels.all += (uint32_t)by;
    if (kind == PROTO_CHANNEL_email)
        m->channels.mail += (uint32_t)by;
}

/* Reads every org, once in the life of a machine. */
static void count_channels(struct core_machine *m)
{
    m->channels.counted = true;
    for (uint32_t i = 0; i < m->group.orgs && m->failed == 0; i++) {
        struct core_key k;
        core_key_number(&k, CORE_TABLE_org_number, i + 1);
        const struct proto_uuid *id = core_get(m, &k);
        const struct core_org *org = id ? core_org_get(m, id) : NULL;
        for (uint32_t number = org ? org->first_channel : 0; number != 0;) {
            const struct core_channel *c = core_get_numbered(m, CORE_TABLE_channel, id, number);
            if (c)
                core_courier_count(m, c->kind, 1);
            number = c ? c->next : 0;
        }
    }
}

struct core_courier core_courier_at(struct core_machine *m, int64_t clock_us)
{
    const enum proto_courier state = core_courier_state(m, clock_us);
    if (proto_courier_serves(state, PROTO_CHANNEL_email))
        return (struct core_courier){state, 0};
    if (!m->channels.counted)
        count_channels(m);
    return (struct core_courier){state, state == PROTO_COURIER_no_mail ? m->channels.mail
                                                                       : m->channels.all};
}

struct core_courier core_machine_courier(struct core_machine *m, int64_t now_us)
{
    return core_courier_at(m, core_clock_at(m, now_us));
}

/* ---- queries ---- */
static bool courier_row(struct page *p)
{
    const struct core_courier c = core_courier_at(p->m, p->m->at.clock_us);
    struct proto_courier_row v = {.state = (uint8_t)c.state,
                                  .unserved = proto_uuid_none(&p->q->org) ? c.unserved : 0,
                                  .operator= core_authority_of(p->m, &p->q->cred).role ==
                                      PROTO_ROLE_operator};
    RETURN_ROW(p, courier_row, &v)
}

static void read_courier(struct page *p)
{
    (void)courier_row(p);
}

const struct core_reader core_read_courier = {.rows = read_courier};

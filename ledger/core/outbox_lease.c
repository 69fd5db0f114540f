/* SPDX-License-Identifier: Apache-2.0
 * outbox_lease: one courier at a time delivers the outbox (outbox.h). Each lease also does the
 * periodic work of the outbox.
 */
#include "ledger/core/handler.h"
#include "ledger/core/head.h"
#include "ledger/core/outage.h"
#include "ledger/core/outbox.h"

#define SECOND_US INT64_C(1000000)
#define LEASE_MAX_US (3600 * SECOND_US)

static enum proto_code lease_check(const struct proto_command *c)
{
    const struct proto_outbox_lease *v = &c->body.outbox_lease;
    for (uint32_t i = 0; i < v->outages.n; i++)
        if (v->outages.e[i].state < PROTO_OUTAGE_FAILING ||
            v->outages.e[i].state > PROTO_OUTAGE_REMOVED)
            return PROTO_MALFORMED;
    return core_valid_if(!proto_uuid_none(&v->cluster) && v->holder != 0 && v->ttl_us >= 0 &&
                         v->ttl_us <= LEASE_MAX_US);
}

/* What courier.h needs to know of the holder. */
static void note_holder(struct core_machine *m, const struct proto_command *c)
{
    const struct proto_outbox_lease *v = &c->body.outbox_lease;
    const int64_t lease_s = (v->ttl_us + SECOND_US - 1) / SECOND_US;
    struct core_group *g = &m->group;
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_cred, c->head.cred.b, sizeof c->head.cred.b);
    const struct core_cred *cred = core_get(m, &k); /* the operator has none */
    g->outbox_service = cred ? cred->key : 0;
    g->outbox_no_mail = v->no_mail;
    if (lease_s > 0)
        g->outbox_lease_s = (uint8_t)(lease_s < UINT8_MAX ? lease_s : UINT8_MAX);
}

static void lease_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_outbox_lease *v = &x->c->body.outbox_lease;
    struct core_group *g = &m->group;
    if (!proto_uuid_eq(&v->cluster, &g->outbox_cluster)) {
        core_answer(x, PROTO_OUTBOX_STOPPED);
        return;
    }
    if (g->outbox_holder != v->holder && g->outbox_until_us > m->at.clock_us) {
        core_outbox_answer(m, x, PROTO_OUTBOX_LEASED);
        return;
    }
    if (core_trial_ends(x))
        return;
    g->outbox_holder = v->holder;
    g->outbox_until_us = m->at.clock_us + v->ttl_us;
    m->duty.heard_us = 0;
    if (core_machine_level(m) >= PROTO_LEVEL_CREDIT)
        note_holder(m, x->c);
    core_head_posted(m, v->posted);
    core_outbox_tend(m, v->notices);
    core_outages_note(m, v);
    core_outbox_answer(m, x, PROTO_OK);
}

const struct core_handler core_handle_outbox_lease = {
    .check = lease_check, .run = lease_run, .org = CORE_ORG_NONE};

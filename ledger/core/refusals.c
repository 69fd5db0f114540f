/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/refusals.h"

#include "ledger/core/page.h"

#include <stdlib.h>

enum {
    HOURS = CORE_REFUSAL_HOURS + 1,
    WAYS = 16, /* an org can be in so many places of the table */
};

struct core_refusals {
    struct proto_uuid org;
    struct hour {
        uint32_t number; /* since 1970 */
        uint32_t rights, other_orgs;
    } hours[HOURS]; /* by number % HOURS */
};

static uint32_t hour_now(const struct core_machine *m)
{
    return (uint32_t)(m->at.clock_us / INT64_C(3600000000));
}

static struct proto_refusals_row sum(const struct core_refusals *r, uint32_t now)
{
    struct proto_refusals_row v = {0};
    for (const struct hour *h = r->hours; h < r->hours + HOURS; h++) {
        if (h->number + CORE_REFUSAL_HOURS >= now) {
            v.rights += h->rights;
            v.other_orgs += h->other_orgs;
        }
    }
    return v;
}

/* The org's place; if it has none, the one of its places with the fewest refusals. */
static struct core_refusals *place_of(const struct core_machine *m, const struct proto_uuid *org)
{
    size_t hash = 0;
    for (size_t i = 0; i < sizeof org->b; i++)
        hash = hash * 31 + org->b[i];
    struct core_refusals *set = m->refusals + hash % (CORE_REFUSAL_ORGS / WAYS) * WAYS;
    struct core_refusals *quietest = set;
    uint64_t fewest = UINT64_MAX;
    for (struct core_refusals *r = set; r < set + WAYS; r++) {
        if (proto_uuid_eq(&r->org, org))
            return r;
        const struct proto_refusals_row v = sum(r, hour_now(m));
        if (v.rights + v.other_orgs < fewest) {
            fewest = v.rights + v.other_orgs;
            quietest = r;
        }
    }
    return quietest;
}

void core_refusals_note(struct core_machine *m, const struct core_authority *who, bool other_org)
{
    if (proto_uuid_none(&who->org))
        return;
    if (!m->refusals)
        m->refusals = calloc(CORE_REFUSAL_ORGS, sizeof *m->refusals);
    if (!m->refusals)
        return; /* a count is no reason to stop the node */
    struct core_refusals *r = place_of(m, &who->org);
    if (!proto_uuid_eq(&r->org, &who->org))
        *r = (struct core_refusals){.org = who->org};
    const uint32_t now = hour_now(m);
    struct hour *h = &r->hours[now % HOURS];
    if (h->number < now)
        *h = (struct hour){.number = now};
    uint32_t *count = other_org ? &h->other_orgs : &h->rights;
    *count += *count < UINT32_MAX;
}

void core_machine_refused(struct core_machine *m, struct proto_str command,
                          struct proto_str refusal, int64_t now_us)
{
    struct proto_result result;
    struct proto_command c;
    if (!proto_result_get(refusal.p, refusal.n, &result, NULL) || result.code != PROTO_FORBIDDEN ||
        !proto_command_get(command.p, command.n, &c, NULL))
        return;
    const int64_t clock_us = m->at.clock_us;
    if (now_us > core_now_us(m))
        m->at.clock_us = core_on_clock(m, now_us);
    const struct core_authority who = core_authority_of(m, &c.head.cred);
    core_refusals_note(m, &who, core_is_other_org(&who, &c.head.org));
    m->at.clock_us = clock_us;
}

static bool refusals_row(struct page *p)
{
    const struct core_refusals *r = p->m->refusals ? place_of(p->m, &p->q->org) : NULL;
    struct proto_refusals_row v = {0};
    if (r && proto_uuid_eq(&r->org, &p->q->org))
        v = sum(r, hour_now(p->m));
    RETURN_ROW(p, refusals_row, &v)
}

static void refusals_rows(struct page *p)
{
    (void)refusals_row(p);
}

const struct core_reader core_read_refusals = {.rows = refusals_rows};

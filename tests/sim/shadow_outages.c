/* SPDX-License-Identifier: Apache-2.0
 * The shadow's alerts on providers: one when an outage begins, and one when it ends. The streams
 * name their providers "a", "b" and so on, and the operator's org by its UUID.
 */
#include "shadow.h"

/* Returns SHADOW_ORGS if there is no org. */
static unsigned told_org(const struct shadow *s, struct proto_str named)
{
    struct proto_uuid id = {{0}};
    unsigned first = SHADOW_ORGS;
    (void)proto_uuid_parse(named, &id);
    for (unsigned org = 0; org < SHADOW_ORGS; org++) {
        const struct proto_uuid own = shadow_org_id(org);
        if (s->org[org].there && proto_uuid_eq(&own, &id))
            return org;
        if (s->org[org].there && s->org[org].number == 1)
            first = org;
    }
    return first;
}

void shadow_outages(struct shadow *s, const struct proto_outbox_lease *v)
{
    const unsigned org = told_org(s, v->operator_org);
    if (org == SHADOW_ORGS || s->org[org].deleted)
        return;
    for (uint32_t i = 0; i < v->outages.n; i++) {
        const struct proto_outage *o = &v->outages.e[i];
        int64_t *until_us = &s->org[org].outage_until_us[*o->provider.p - 'a'];
        const bool open = *until_us >= s->clock_us;
        struct shadow_alert a = {.org = org, .name.s = {*o->provider.p}};
        if (o->state == PROTO_OUTAGE_FAILING) {
            a.kind = PROTO_ALERT_provider_failing;
            if (!open && shadow_alert_write(s, &a, 0))
                *until_us = s->clock_us + 90 * DAY;
            continue;
        }
        *until_us = 0;
        a.kind = PROTO_ALERT_provider_healthy;
        if (open && o->state == PROTO_OUTAGE_HEALTHY && shadow_alert_write(s, &a, 0))
            shadow_seen.recovery_told++;
    }
}

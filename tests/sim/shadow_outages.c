/* SPDX-License-Identifier: Apache-2.0
 * The shadow's alerts for the operator: on certificates, and when an outage or a trouble begins and
 * ends. The streams name providers, kinds and subjects "a", "b" and so on, and an org by its UUID.
 */
#include "shadow.h"

/* Returns SHADOW_ORGS if there is no org. */
static unsigned named_or_first(const struct shadow *s, struct proto_str named)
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

static unsigned named_or_sole(const struct shadow *s)
{
    const bool is_named = !proto_uuid_none(&s->operator_org);
    unsigned candidates = 0, last = 0;
    for (unsigned org = 0; org < SHADOW_ORGS; org++) {
        const struct proto_uuid own = shadow_org_id(org);
        if (s->org[org].there && !s->org[org].deleted &&
            (!is_named || proto_uuid_eq(&own, &s->operator_org))) {
            candidates++;
            last = org;
        }
    }
    if (candidates != 1) {
        shadow_seen.nobody_told++;
        return SHADOW_ORGS;
    }
    if (!is_named)
        shadow_seen.sole_org_told++;
    return last;
}

static unsigned told_org(const struct shadow *s, struct proto_str named)
{
    return shadow_level(s) >= 13 ? named_or_sole(s) : named_or_first(s, named);
}

static void tell_of_providers(struct shadow *s, unsigned org, const struct proto_outbox_lease *v)
{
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

static void tell_of_trouble(struct shadow *s, unsigned org, const struct proto_trouble *t)
{
    int64_t *until_us = &s->org[org].trouble_until_us[*t->kind.p - 'a'][*t->subject.p - 'a'];
    const bool open = *until_us >= s->clock_us;
    const struct shadow_alert a = {.org = org,
                                   .kind = open ? PROTO_ALERT_trouble_ended : PROTO_ALERT_trouble,
                                   .name.s = {*t->subject.p}};
    if (open != t->ended || !shadow_alert_write(s, &a, 0))
        return;
    *until_us = open ? 0 : s->clock_us + 90 * DAY;
    if (open)
        shadow_seen.trouble_ended++;
}

void shadow_tell_event(struct shadow *s)
{
    const unsigned org = told_org(s, proto_str_of(""));
    if (org < SHADOW_ORGS && !s->org[org].deleted)
        (void)shadow_alert_write(s, &(struct shadow_alert){.org = org, .kind = PROTO_ALERT_trouble},
                                 0);
}

void shadow_outages(struct shadow *s, const struct proto_outbox_lease *v)
{
    if (shadow_level(s) >= 13 && (v->names_org || v->outages.n > 0) &&
        !proto_uuid_parse(v->operator_org, &s->operator_org))
        s->operator_org = (struct proto_uuid){{0}};
    unsigned org = told_org(s, proto_str_of(""));
    if (v->expiry.n > 0 && org < SHADOW_ORGS) {
        shadow_seen.expiry_told++;
        shadow_alert_owners(s, &(struct shadow_alert){.org = org, .kind = PROTO_ALERT_certificate});
    }
    org = told_org(s, v->operator_org);
    if (org == SHADOW_ORGS || s->org[org].deleted)
        return;
    tell_of_providers(s, org, v);
    for (uint32_t i = 0; i < v->troubles.n; i++)
        tell_of_trouble(s, org, &v->troubles.e[i]);
}

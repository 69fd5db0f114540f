/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/outage.h"

#include "ledger/core/alert.h"
#include "ledger/core/user.h"

static const struct proto_uuid *org_numbered(struct core_machine *m, uint32_t number)
{
    struct core_key k;
    core_key_number(&k, CORE_TABLE_org_number, number);
    return core_get(m, &k);
}

static const struct proto_uuid *operator_org(struct core_machine *m, struct proto_str name)
{
    struct proto_uuid named;
    const bool is_uuid = proto_uuid_parse(name, &named);
    for (uint32_t i = 0; name.n > 0 && i < m->group.orgs; i++) {
        const struct proto_uuid *id = org_numbered(m, i + 1);
        const struct core_org *org = id ? core_org_get(m, id) : NULL;
        if (org == NULL)
            break;
        if (is_uuid ? proto_uuid_eq(id, &named)
                    : proto_str_eq(name, core_str(org->name, org->name_n)))
            return id;
    }
    return org_numbered(m, 1);
}

/* Returns the provider's open outage, or NULL. *newer is the alert before it in the list, or 0. */
static const struct core_alert *find_open(struct core_machine *m, const struct proto_uuid *org,
                                          struct proto_str provider, uint32_t *newer)
{
    *newer = 0;
    for (uint32_t number = core_people_get(m, org)->first_outage; number != 0;) {
        const struct core_alert *a = core_alert_get(m, org, number);
        if (a == NULL || proto_str_eq(provider, core_str(a->name, a->name_n)))
            return a;
        *newer = number;
        number = a->next_outage;
    }
    return NULL;
}

static void set_link(struct core_machine *m, const struct proto_uuid *org, uint32_t from,
                     uint32_t to)
{
    if (from == 0) {
        core_people_change(m, org)->first_outage = to;
        return;
    }
    struct core_alert *a = core_get_numbered(m, CORE_TABLE_alert, org, from);
    if (a != NULL) {
        a->next_outage = to;
        core_touch(m, a);
    }
}

static void note(struct core_machine *m, const struct proto_uuid *id, struct core_org *org,
                 const struct proto_outage *verdict)
{
    uint32_t newer;
    const struct core_alert *open = find_open(m, id, verdict->provider, &newer);
    struct core_alert a = {.name_n = (uint8_t)verdict->provider.n};
    memcpy(a.name, verdict->provider.p, verdict->provider.n);
    if (verdict->state == PROTO_OUTAGE_FAILING && open == NULL) {
        a.kind = PROTO_ALERT_provider_failing;
        a.next_outage = core_people_get(m, id)->first_outage;
        a.label_n = (uint8_t)verdict->cause.n;
        memcpy(a.label, verdict->cause.p, verdict->cause.n);
        if (core_alert_write(m, id, org, &a, 0))
            set_link(m, id, 0, org->alerts);
    } else if (verdict->state != PROTO_OUTAGE_FAILING && open != NULL) {
        set_link(m, id, newer, open->next_outage);
        a.kind = PROTO_ALERT_provider_healthy;
        if (verdict->state == PROTO_OUTAGE_HEALTHY)
            (void)core_alert_write(m, id, org, &a, 0);
    }
}

void core_outages_note(struct core_machine *m, const struct proto_outbox_lease *lease)
{
    const struct proto_uuid *id = operator_org(m, lease->operator_org);
    struct core_org *org = id ? core_org_get(m, id) : NULL;
    if (org == NULL || org->paused == CORE_ORG_DELETED)
        return;
    for (uint32_t i = 0; i < lease->outages.n; i++)
        note(m, id, org, &lease->outages.e[i]);
}

/* SPDX-License-Identifier: Apache-2.0
 * Finds and changes the records of SCIM. It decides about no command.
 */
#include "ledger/core/people/scim_entry.h"

#include "ledger/core/people/user.h"

#define NOTICE_US (PROTO_NOTICE_DAYS * INT64_C(86400000000))

/* ---- tokens ---- */
struct core_scim *core_scim_get(struct core_machine *m, const struct proto_uuid *org)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_scim, org->b, sizeof org->b);
    return core_get(m, &k);
}

static void note_end(struct core_machine *m, const struct proto_uuid *org,
                     const struct core_scim *s)
{
    struct core_people *people = core_people_change(m, org);
    if (people->scim_until_us <= m->at.clock_us - NOTICE_US)
        people->scim_from_us = m->at.clock_us;
    people->scim_until_us = 0;
    for (unsigned i = 0; i < CORE_SCIM_TOKENS_MAX; i++)
        if (s->until_us[i] > people->scim_until_us)
            people->scim_until_us = s->until_us[i];
}

bool core_scim_token_add(struct core_machine *m, const struct proto_uuid *org, uint32_t token,
                         int64_t expires_us)
{
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_scim, org->b, sizeof org->b);
    struct core_scim *s = core_get_to_change(m, &k, sizeof *s);
    const int64_t until_us = expires_us != 0 ? core_on_clock(m, expires_us) : INT64_MAX;
    for (unsigned i = 0; i < CORE_SCIM_TOKENS_MAX; i++) {
        if (s->until_us[i] > m->at.clock_us)
            continue;
        s->token[i] = token;
        s->until_us[i] = until_us > m->at.clock_us ? until_us : m->at.clock_us;
        note_end(m, org, s);
        return true;
    }
    return false;
}

void core_scim_token_end(struct core_machine *m, const struct proto_uuid *org, uint32_t token)
{
    struct core_scim *s = core_scim_get(m, org);
    for (unsigned i = 0; s && i < CORE_SCIM_TOKENS_MAX; i++) {
        if (s->token[i] == token && s->until_us[i] > m->at.clock_us) {
            s->until_us[i] = m->at.clock_us;
            core_touch(m, s);
            note_end(m, org, s);
        }
    }
}

/* ---- entries ---- */
struct core_scim_entry *core_scim_entry(struct core_machine *m, const struct proto_uuid *org,
                                        uint32_t user)
{
    return user != 0 ? core_get_numbered(m, CORE_TABLE_scim_entry, org, user) : NULL;
}

uint32_t core_scim_find(struct core_machine *m, const struct proto_uuid *org,
                        const struct proto_hash *id)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_scim_id, org, id->b, sizeof id->b);
    const uint32_t *user = core_get(m, &k);
    return user ? *user : 0;
}

void core_scim_set_ids(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                       struct core_scim_entry *e, const struct proto_hash id[CORE_SCIM_IDS])
{
    struct core_key k;
    for (unsigned i = 0; i < CORE_SCIM_IDS; i++) {
        if (memcmp(&e->id[i], &id[i], sizeof id[i]) == 0)
            continue;
        core_key_org_bytes(&k, CORE_TABLE_scim_id, org, e->id[i].b, sizeof e->id[i].b);
        uint32_t *old = core_get(m, &k);
        if (old && *old == user)
            core_drop(m, old);
        e->id[i] = id[i];
        core_key_org_bytes(&k, CORE_TABLE_scim_id, org, id[i].b, sizeof id[i].b);
        if (!proto_hash_none(&id[i]))
            *(uint32_t *)core_get_to_change(m, &k, sizeof user) = user;
    }
    core_touch(m, e);
}

void core_scim_remove(struct core_machine *m, const struct proto_uuid *org, uint32_t user,
                      bool drop)
{
    static const struct proto_hash none[CORE_SCIM_IDS];
    struct core_scim *s = core_scim_get(m, org);
    struct core_scim_entry *e = s ? core_scim_entry(m, org, user) : NULL;
    struct core_user *u = e ? core_user_get(m, org, user) : NULL;
    if (!u)
        return;
    e->removed = 1;
    e->role = e->no_rule = 0;
    e->identity = none[0];
    core_touch(m, e);
    if (!drop)
        return;
    core_scim_set_ids(m, org, user, e, none);
    core_drop(m, e);
    u->scim_us = u->scim_until_us = 0;
    core_touch(m, u);
    s->entries--;
    core_touch(m, s);
}

/* ---- what an entry means ---- */
uint32_t core_scim_user_of(struct core_machine *m, const struct proto_uuid *org,
                           const struct proto_hash *person)
{
    const struct core_address *a = core_address_get(m, org, person);
    return a && core_scim_entry(m, org, a->user) ? a->user : core_scim_find(m, org, person);
}

bool core_scim_bars_address(struct core_machine *m, const struct proto_uuid *org,
                            const struct proto_hash *person)
{
    return core_scim_bars(core_scim_entry(m, org, core_scim_user_of(m, org, person)));
}

unsigned core_scim_state(struct core_machine *m, const struct proto_uuid *org, uint32_t user)
{
    const struct core_scim_entry *e = core_scim_entry(m, org, user);
    if (!e || core_scim_bars(e))
        return e ? PROTO_SCIM_deactivated : 0;
    const struct core_user *u = core_user_live(m, org, user);
    if (!u)
        return e->removed ? 0 : PROTO_SCIM_provisioned;
    const int64_t until_us = core_scim_manages_until(core_people_get(m, org), u);
    return m->at.clock_us < until_us ? PROTO_SCIM_managed : 0;
}

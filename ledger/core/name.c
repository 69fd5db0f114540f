/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/name.h"

#include "ledger/core/calendar.h"

static void key_of(struct core_key *k, const struct proto_uuid *org_id,
                   const struct core_short_hash *hash)
{
    core_key_org_bytes(k, CORE_TABLE_name, org_id, hash, sizeof *hash);
}

struct proto_str core_name_of(struct core_machine *m, const struct proto_uuid *org_id,
                              unsigned scope, uint32_t subject, struct proto_str selector)
{
    const struct core_team *team;
    const struct core_apikey *key;
    if (scope == PROTO_SCOPE_team &&
        (team = core_get_numbered(m, CORE_TABLE_team, org_id, subject)) != NULL)
        return core_str(team->name, team->name_n);
    if (scope == PROTO_SCOPE_key &&
        (key = core_get_numbered(m, CORE_TABLE_key, org_id, subject)) != NULL)
        return core_str(key->label, key->label_n);
    return selector;
}

struct core_name *core_name_get(struct core_machine *m, const struct proto_uuid *org_id,
                                const struct core_short_hash *hash)
{
    struct core_key k;
    key_of(&k, org_id, hash);
    struct core_name *n = core_get(m, &k);
    return n && n->keep_until_us < m->at.clock_us ? NULL : n;
}

/* ---- new names ---- */
uint32_t core_names_today(struct core_machine *m, const struct core_org *org)
{
    return org->names_day_us == core_day_start_us(m, org) ? org->new_names : 0;
}

uint32_t core_names_max(const struct core_org *org)
{
    return org->new_names_max > 0 ? org->new_names_max : PROTO_NEW_NAMES;
}

bool core_name_has_place(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_org *org, const struct core_short_hash *hash)
{
    return core_names_today(m, org) < core_names_max(org) || core_name_get(m, org_id, hash);
}

void core_name_charge(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_short_hash *hash)
{
    struct core_name *n = core_name_get(m, org_id, hash);
    struct core_org *org = core_org_get(m, org_id);
    if (!n || n->charged || !org)
        return;
    n->charged = 1;
    core_touch(m, n);
    org->new_names = core_names_today(m, org) + 1;
    org->names_day_us = core_day_start_us(m, org);
    core_touch(m, org);
}

/* ---- its counters ---- */
void core_name_use(struct core_machine *m, const struct proto_uuid *org_id,
                   const struct core_short_hash *hash, struct proto_str text, int64_t until_us,
                   bool new_counter)
{
    struct core_name *n = core_name_get(m, org_id, hash);
    if (!n) {
        struct core_key k;
        key_of(&k, org_id, hash);
        n = core_put(m, &k, sizeof *n);
        n->text_n = (uint8_t)text.n;
        memcpy(n->text, text.p, text.n);
    }
    n->counters += new_counter && !n->charged;
    if (n->keep_until_us < core_add_capped(until_us, CORE_NAME_KEEP_US))
        n->keep_until_us = core_add_capped(until_us, CORE_NAME_KEEP_US);
    core_touch(m, n);
}

void core_name_leave(struct core_machine *m, const struct proto_uuid *org_id,
                     const struct core_short_hash *hash)
{
    struct core_name *n = core_name_get(m, org_id, hash);
    if (!n || n->charged)
        return;
    n->counters--;
    core_touch(m, n);
    if (n->counters == 0)
        core_drop(m, n);
}

struct proto_str core_machine_name(struct core_machine *m, const struct proto_uuid *org,
                                   unsigned scope, uint32_t number)
{
    return core_name_of(m, org, scope, number, core_str("", 0));
}

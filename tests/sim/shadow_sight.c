/* SPDX-License-Identifier: Apache-2.0
 * Who leads a team, and which members and keys a user's session reads (docs/guides/people.md).
 */
#include "shadow.h"

#include "ledger/core/state.h"

uint32_t shadow_leads(const struct shadow_org *o, uint32_t user)
{
    const struct shadow_user *u = &o->people.user[user];
    const bool acts = u->role != PROTO_ROLE_viewer && !o->access.member[user].blocked;
    return u->lead && acts && shadow_has_team(o, u->team) ? u->team : 0;
}

bool shadow_team_has_lead(const struct shadow_org *o, uint32_t team)
{
    for (uint32_t i = 1; team != 0 && i <= o->people.users; i++)
        if (shadow_leads(o, i) == team)
            return true;
    return false;
}

static bool sees(const struct shadow_org *o, uint32_t reader, uint32_t user, uint32_t team)
{
    const struct shadow_user *u = &o->people.user[reader];
    if (u->role != PROTO_ROLE_member || (u->finance && !o->access.member[reader].blocked))
        return true;
    return user == reader || (team != 0 && team == shadow_leads(o, reader));
}

/* Each row of these queries begins with its number. */
static bool next_row_is(struct proto_answer *a, uint32_t number)
{
    struct proto_str row;
    uint32_t fields;
    uint64_t first;
    if (!proto_answer_row(a, &row))
        return a->next != 0;
    struct proto_reader r = proto_reader_over(row.p, row.n);
    return proto_get_array(&r, &fields, UINT8_MAX) && proto_get_uint(&r, &first, UINT32_MAX) &&
           first == number;
}

static bool reads_alike(const struct shadow_org *o, const struct shadow_login *l,
                        struct core_machine *m)
{
    struct proto_query_head q = {
        .kind = PROTO_QUERY_members, .org = shadow_org_id(l->org), .cred = l->hash};
    struct proto_str extra;
    struct proto_answer a = shadow_ask(m, q);
    for (uint32_t i = 1; i <= o->people.users; i++)
        if (sees(o, l->user, i, o->people.user[i].team) && !next_row_is(&a, i))
            return false;
    if (proto_answer_row(&a, &extra))
        return false;
    q.kind = PROTO_QUERY_keys;
    a = shadow_ask(m, q);
    for (uint32_t i = 1; i <= o->keys; i++)
        if (sees(o, l->user, o->key[i].user, o->key[i].team) && !next_row_is(&a, i))
            return false;
    return !proto_answer_row(&a, &extra);
}

const char *shadow_sight_differs(const struct shadow *s, unsigned org, struct core_machine *m)
{
    const struct shadow_org *o = &s->org[org];
    const struct proto_uuid id = shadow_org_id(org);
    for (uint32_t i = 1; i <= o->teams; i++) {
        const struct core_team *team = core_get_numbered(m, CORE_TABLE_team, &id, i);
        if (shadow_has_team(o, i) && team->has_lead != shadow_team_has_lead(o, i))
            return "a team has a lead only in the machine, or only in the shadow";
    }
    for (const struct shadow_login *l = s->login; o->people.see_own && l < s->login + s->logins;
         l++) {
        const bool is_session = l->org == org && l->user && l->made_by == PROTO_CMD_session_start;
        if (is_session && s->clock_us < l->until_us && shadow_login_works(s, l) &&
            !reads_alike(o, l, m))
            return "a session reads other members or keys than in the shadow";
    }
    return NULL;
}

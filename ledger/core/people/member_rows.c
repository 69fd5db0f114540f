/* SPDX-License-Identifier: Apache-2.0
 * The queries `members` and `invites`. A page costs one row for each number, whatever the org's size.
 */
#include "ledger/core/access.h"
#include "ledger/core/page.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"

#define DAY_US INT64_C(86400000000)

/* The record of the address id in the query's `name`; one of zeros if there is none. */
static const struct core_address *named_address(struct page *p)
{
    static const struct core_address none;
    struct proto_hash person;
    if (!proto_hex_parse(p->q->name, person.b, sizeof person.b)) {
        p->code = PROTO_MALFORMED;
        return &none;
    }
    const struct core_address *address = core_address_get(p->m, &p->q->org, &person);
    return address ? address : &none;
}

static int64_t spent_by(struct page *p, const struct core_user *u)
{
    int64_t spent = u->spent;
    for (unsigned i = 0; i < u->keys_n; i++) {
        const struct core_apikey *key =
            core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, u->keys[i]);
        spent = core_add_capped(spent, key ? key->spent : 0);
    }
    return spent;
}

static bool member_row(struct page *p, uint32_t number)
{
    const struct proto_uuid *org = &p->q->org;
    const struct core_user *u = core_user_get(p->m, org, number);
    if (!u)
        return true;
    const uint32_t team = core_team_if_live(p->m, org, u->team);
    const struct core_standing s = core_user_standing(p->m, org, u);
    const unsigned scim = core_scim_state(p->m, org, number);
    const struct proto_member_row v = {.member = number,
                                       .address = core_address_of(p->m, org, &u->person),
                                       .name = core_str((const char *)u->name, u->name_n),
                                       .role = u->role,
                                       .removed = u->role == 0 && scim == 0,
                                       .scim = (uint8_t)scim,
                                       .team = team,
                                       .team_name = core_page_name(p, PROTO_SCOPE_team, team),
                                       .keys = u->keys_n,
                                       .stop = s.stop,
                                       .stops_us = core_standing_date(p->m, s),
                                       .sso = u->sso,
                                       .models =
                                           core_list_get(p->m, org, PROTO_LIST_member, number),
                                       .blocked = u->blocked,
                                       .lead = u->lead && team != 0,
                                       .finance = u->finance,
                                       .joined_us = u->joined_us,
                                       .signed_in_us = u->signed_in_us,
                                       .spent = spent_by(p, u)};
    RETURN_ROW(p, member_row, &v)
}

static void read_members(struct page *p)
{
    if (p->q->name.n > 0)
        (void)member_row(p, named_address(p)->user);
    else if (p->q->of != 0)
        (void)member_row(p, p->q->of);
    else
        core_page_list(p, core_people_get(p->m, &p->q->org)->users, member_row);
    if (p->q->of != 0 && p->n == 0)
        p->code = PROTO_MEMBER_UNKNOWN;
}

const struct core_reader core_read_members = {.rows = read_members};

static bool invite_row(struct page *p, uint32_t number)
{
    const struct proto_uuid *org = &p->q->org;
    const struct core_invite *invite = core_invite_get(p->m, org, number);
    if (!invite)
        return true;
    const unsigned state = core_invite_state(p->m, org, number);
    const uint32_t team = core_team_if_live(p->m, org, invite->team);
    const struct proto_invite_row v = {.invite = number,
                                       .address = core_address_of(p->m, org, &invite->person),
                                       .role = invite->role,
                                       .lead = invite->lead && team != 0,
                                       .finance = invite->finance,
                                       .team = team,
                                       .team_name = core_page_name(p, PROTO_SCOPE_team, team),
                                       .state = (uint8_t)state,
                                       .ended = state != PROTO_INVITE_pending,
                                       .mail = invite->mail,
                                       .note = core_str(invite->note, invite->note_n),
                                       .maker = invite->user,
                                       .maker_address = core_user_address(p->m, org, invite->user),
                                       .created_us = core_time_of_day(p->m, invite->created_us),
                                       .expires_us = core_time_of_day(p->m, invite->until_us)};
    RETURN_ROW(p, invite_row, &v)
}

static bool is_old(struct page *p, uint32_t number)
{
    const struct core_invite *invite = core_invite_get(p->m, &p->q->org, number);
    return !invite || invite->created_us + PROTO_INVITE_DAYS_MAX * DAY_US < p->m->at.clock_us;
}

static bool recent_row(struct page *p, uint32_t number)
{
    return !is_old(p, number) && invite_row(p, number);
}

static void read_invites(struct page *p)
{
    if (p->q->name.n > 0) {
        (void)invite_row(p, named_address(p)->invite);
        return;
    }
    core_page_list_back(p, core_people_get(p->m, &p->q->org)->invites,
                        p->q->of ? recent_row : invite_row);
    if (p->q->of && p->next != 0 && is_old(p, (uint32_t)p->next - 1))
        p->next = 0;
}

const struct core_reader core_read_invites = {.rows = read_invites};

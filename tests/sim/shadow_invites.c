/* SPDX-License-Identifier: Apache-2.0
 * The shadow's invitations.
 */
#include "shadow.h"

#include <stdlib.h>

unsigned shadow_invite_state(const struct shadow *s, unsigned org, uint32_t number)
{
    const struct shadow_org *o = &s->org[org];
    const struct shadow_invite *v = &o->people.invite[number];
    if (number == 0 || v->end)
        return v->end;
    if (s->clock_us >= v->until_us)
        return PROTO_INVITE_expired;
    const bool above = v->maker && shadow_rank(v->role) > shadow_rank(shadow_role(o, v->maker));
    const bool stopped = shadow_maker_standing(s, o, v->maker).stop != 0;
    return o->deleted || v->orphan || above || stopped ? PROTO_INVITE_void : PROTO_INVITE_pending;
}

uint32_t shadow_invite_of(const struct shadow_org *o, const struct proto_hash *person)
{
    for (uint32_t i = o->people.invites; i > 0; i--)
        if (!o->people.invite[i].end && shadow_hash_eq(&o->people.invite[i].person, person))
            return i;
    return 0;
}

unsigned shadow_invite_refusal(const struct shadow *s, unsigned org, uint32_t number, bool by_sso)
{
    const struct shadow_people *p = &s->org[org].people;
    unsigned other;
    if (shadow_invite_state(s, org, number) != PROTO_INVITE_pending)
        return PROTO_INVITE_ENDED;
    if (shadow_find_person(s, &p->invite[number].person, &other))
        return PROTO_HAS_ORG;
    return p->sso_only && !by_sso && !p->invite[number].by_operator ? PROTO_SSO_REQUIRED : PROTO_OK;
}

void shadow_invite_end(struct shadow *s, unsigned org, uint32_t number, unsigned end)
{
    if (number == 0)
        return;
    s->org[org].people.invite[number].end = end;
    for (unsigned i = 0; i < s->items; i++)
        s->item[i].there &= s->item[i].org != org || s->item[i].invite != number;
}

uint32_t shadow_invite_accept(struct shadow *s, unsigned org, uint32_t number)
{
    const struct shadow_invite *v = &s->org[org].people.invite[number];
    shadow_invite_end(s, org, number, PROTO_INVITE_accepted);
    const uint32_t user = shadow_join(&s->org[org], &v->person, v->role, v->team);
    s->org[org].people.user[user].lead = v->lead && shadow_has_team(&s->org[org], v->team);
    s->org[org].people.user[user].finance = v->finance;
    return user;
}

static bool take_try(const struct shadow *s, struct shadow_org *o)
{
    struct shadow_people *p = &o->people;
    p->tries = p->tries_day == s->clock_us / DAY ? p->tries : 0;
    p->tries_day = s->clock_us / DAY;
    if (p->tries >= (p->signed_up && o->deposits <= 0 ? 20 : 1000))
        return false;
    p->tries++;
    return true;
}

static unsigned may_make(struct shadow *s, unsigned org, const struct shadow_sender *by,
                         const struct proto_invite_make *v)
{
    struct shadow_org *o = &s->org[org];
    const uint32_t old = shadow_invite_of(o, &v->person);
    const bool pending = shadow_invite_state(s, org, old) == PROTO_INVITE_pending;
    unsigned home;
    const bool has_org = shadow_find_person(s, &v->person, &home) != 0;
    if (shadow_vault(s, by, &v->vault) != PROTO_OK)
        return shadow_vault(s, by, &v->vault);
    if (o->deleted)
        return PROTO_ORG_DELETED;
    if (!shadow_has_team(o, v->team) || (v->lead && !v->team))
        return PROTO_TEAM_UNKNOWN;
    if (has_org && home == org)
        return PROTO_ALREADY_MEMBER;
    if (shadow_scim_state(s, o, shadow_scim_user(o, &v->person)) == PROTO_SCIM_deactivated)
        return PROTO_DEACTIVATED;
    if (pending && (v->keep || !shadow_manages(by, o->people.invite[old].role)))
        return v->keep ? PROTO_INVITE_PENDING : PROTO_FORBIDDEN;
    if (shadow_secret_taken(s, &v->secret))
        return PROTO_KEY_EXISTS;
    if (by->role != PROTO_ROLE_operator && !take_try(s, o))
        return PROTO_QUOTA_EXCEEDED;
    return has_org ? PROTO_HAS_ORG : PROTO_OK;
}

static void make(struct shadow *s, unsigned org, const struct shadow_sender *by,
                 const struct proto_invite_make *v, struct proto_result *r)
{
    struct shadow_people *p = &s->org[org].people;
    const int64_t ttl_us =
        v->ttl_s ? v->ttl_s * MINUTE / 60 : (p->invite_days ? p->invite_days : 7) * DAY;
    shadow_code(r, may_make(s, org, by, v));
    if (r->code != PROTO_OK)
        return;
    s->site.vault = v->vault;
    shadow_invite_end(s, org, shadow_invite_of(&s->org[org], &v->person), PROTO_INVITE_replaced);
    const uint32_t number = ++p->invites, token = by->login ? by->login->token : 0;
    if (number == SHADOW_INVITES)
        abort();
    p->invite[number] = (struct shadow_invite){.person = v->person,
                                               .role = v->role,
                                               .team = v->team,
                                               .lead = v->lead,
                                               .finance = v->finance,
                                               .maker = token ? by->login->maker : by->user,
                                               .token = token,
                                               .by_operator = by->role == PROTO_ROLE_operator,
                                               .until_us = s->clock_us + ttl_us};
    /* For 30 days after its end, the link can tell why it does not work. */
    shadow_login_add(s, PROTO_CMD_invite_make, &v->secret,
                     (struct shadow_login){.root = v->secret,
                                           .role = v->role,
                                           .org = org,
                                           .invite = number,
                                           .until_us = s->clock_us + ttl_us + 30 * DAY});
    if (v->mail)
        shadow_item_add(s, (struct shadow_item){.org = org, .invite = number});
    shadow_created(r, number);
}

static unsigned revoke(struct shadow *s, unsigned org, uint32_t number)
{
    const struct shadow_people *p = &s->org[org].people;
    if (number == 0 || number > p->invites)
        return PROTO_NOT_FOUND;
    if (p->invite[number].end)
        return PROTO_INVITE_ENDED;
    shadow_invite_end(s, org, number, PROTO_INVITE_revoked);
    return PROTO_OK;
}

static void accept(struct shadow *s, const struct shadow_sender *by,
                   const struct proto_invite_accept *v, struct proto_result *r)
{
    shadow_code(r, v->name.n > 0 ? shadow_vault(s, by, &v->vault) : PROTO_OK);
    if (r->code == PROTO_OK && shadow_secret_taken(s, &v->secret))
        shadow_code(r, PROTO_KEY_EXISTS);
    if (r->code == PROTO_OK)
        shadow_session_add(s, by->org, shadow_invite_accept(s, by->org, by->login->invite),
                           PROTO_SIGN_IN_invitation, &v->secret, r);
}

void shadow_invites(struct shadow *s, unsigned org, const struct shadow_sender *by,
                    const struct proto_command *c, struct proto_result *r)
{
    if (c->head.kind == PROTO_CMD_invite_make)
        make(s, org, by, &c->body.invite_make, r);
    else if (c->head.kind == PROTO_CMD_invite_accept)
        accept(s, by, &c->body.invite_accept, r);
    else
        shadow_code(r, revoke(s, org, c->body.invite_revoke.invite));
}

/* SPDX-License-Identifier: Apache-2.0
 * Admin tokens, links and sessions, as docs/reference/admin-api.md and ledger/core/login.h state them.
 */
#include "shadow.h"

#include <stdlib.h>

struct shadow_login *shadow_login_unexpired(struct shadow *s, const struct proto_hash *hash)
{
    for (unsigned i = s->logins; i-- > 0;)
        if (s->clock_us < s->login[i].until_us && shadow_hash_eq(&s->login[i].hash, hash))
            return &s->login[i];
    return NULL;
}

bool shadow_login_works(const struct shadow *s, const struct shadow_login *l)
{
    const struct shadow_org *o = l->org < SHADOW_ORGS ? &s->org[l->org] : NULL;
    if (s->clock_us >= l->until_us || l->revoked || (o && o->deleted))
        return false;
    if (l->token)
        return (!l->expires_us || shadow_now(s) < l->expires_us) && !l->orphan &&
               !shadow_maker_standing(s, o, l->maker).stop;
    if (l->invite || (l->user && l->made_by == PROTO_CMD_session_start))
        return true;
    if (l->method == PROTO_SIGN_IN_mail)
        return !shadow_needs_sso(o, l->user);
    return shadow_hash_eq(&l->root, &s->operator_hash);
}

struct shadow_login *shadow_login_find(struct shadow *s, const struct proto_hash *hash)
{
    struct shadow_login *l = shadow_login_unexpired(s, hash);
    return l && shadow_login_works(s, l) ? l : NULL;
}

void shadow_login_add(struct shadow *s, unsigned made_by, const struct proto_hash *hash,
                      struct shadow_login l)
{
    if (s->logins == SHADOW_LOGINS)
        abort();
    l.hash = *hash;
    l.made_by = made_by;
    l.made_us = s->clock_us;
    s->login[s->logins++] = l;
}

/* ---- of users ---- */
static struct shadow_login of_user(unsigned org, uint32_t user, unsigned method, int64_t until_us)
{
    return (struct shadow_login){.root = {{0x55, (uint8_t)user}},
                                 .org = org,
                                 .user = user,
                                 .method = method,
                                 .until_us = until_us};
}

struct shadow_login *shadow_session_find(struct shadow *s, unsigned org, uint32_t user,
                                         uint32_t serial, const struct shadow_login *but)
{
    for (struct shadow_login *l = s->login; l < s->login + s->logins; l++)
        if (l->org == org && l->user == user && l->serial && !l->revoked && l != but &&
            (!serial || l->serial == serial))
            return l;
    return NULL;
}

void shadow_session_add(struct shadow *s, unsigned org, uint32_t user, unsigned method,
                        const struct proto_hash *secret, struct proto_result *r)
{
    struct shadow_login session = of_user(org, user, method, s->clock_us + 12 * HOUR);
    session.serial = ++s->org[org].people.user[user].sessions;
    shadow_user_seen(s, &s->org[org].people.user[user]);
    struct shadow_login *oldest =
        session.serial > 10 ? shadow_session_find(s, org, user, session.serial - 10, NULL) : NULL;
    if (oldest)
        oldest->revoked = true;
    shadow_login_add(s, PROTO_CMD_session_start, secret, session);
    shadow_created(r, user);
}

void shadow_link_add(struct shadow *s, unsigned org, uint32_t user, unsigned method,
                     const struct proto_hash *secret, int64_t ttl_us)
{
    struct shadow_login link = of_user(org, user, method, s->clock_us + ttl_us);
    for (struct shadow_login *l = s->login; l < s->login + s->logins; l++)
        l->revoked |= l->org == org && l->user == user && !l->serial && l->method == method;
    if (method == PROTO_SIGN_IN_operator)
        link.root = s->operator_hash;
    shadow_login_add(s, PROTO_CMD_link_make, secret, link);
}

void shadow_sign_out(struct shadow *s, unsigned org, uint32_t user, const struct shadow_login *kept)
{
    for (struct shadow_login *l = s->login; l < s->login + s->logins; l++)
        l->revoked |= l->org == org && l->user == user && l != kept;
}

/* ---- commands ---- */
static void start(struct shadow *s, const struct shadow_login *from,
                  const struct proto_hash *secret, struct proto_result *r)
{
    struct shadow_login session = *from;
    session.until_us = s->clock_us + (from->role == PROTO_ROLE_operator ? 1 : 12) * HOUR;
    if (from->user)
        shadow_session_add(s, from->org, from->user, from->method, secret, r);
    else
        shadow_login_add(s, PROTO_CMD_session_start, secret, session);
}

static unsigned revoke(struct shadow *s, unsigned org, uint32_t token)
{
    unsigned code = PROTO_NOT_FOUND;
    for (struct shadow_login *l = s->login; l < s->login + s->logins; l++) {
        if (token && l->org == org && l->token == token && !l->revoked) {
            l->revoked = true;
            code = PROTO_OK;
        }
    }
    struct shadow_people *p = &s->org[org].people;
    shadow_scim_token_end(s, &s->org[org], token);
    for (uint32_t i = 1; i <= p->invites && code == PROTO_OK; i++)
        p->invite[i].orphan |= p->invite[i].token == token;
    return code;
}

static const struct proto_hash *new_secret(const struct proto_command *c)
{
    return c->head.kind == PROTO_CMD_token_create    ? &c->body.token_create.secret
           : c->head.kind == PROTO_CMD_link_make     ? &c->body.link_make.secret
           : c->head.kind == PROTO_CMD_session_start ? &c->body.session_start.secret
                                                     : NULL;
}

void shadow_login_command(struct shadow *s, unsigned org, const struct shadow_sender *by,
                          const struct proto_command *c, struct proto_result *r)
{
    const struct proto_token_create *token = &c->body.token_create;
    const struct proto_link_make *link = &c->body.link_make;
    const struct proto_hash *secret = new_secret(c);
    struct shadow_login made = {.org = org};
    if (secret && shadow_secret_taken(s, secret)) {
        shadow_code(r, PROTO_KEY_EXISTS);
        return;
    }
    switch (c->head.kind) {
    case PROTO_CMD_token_create:
        if (token->role == PROTO_ROLE_scim &&
            !shadow_scim_token_add(s, &s->org[org], token->expires_us)) {
            shadow_code(r, PROTO_QUOTA_EXCEEDED);
            break;
        }
        made.root = token->secret;
        made.role = token->role;
        made.token = ++s->org[org].tokens;
        made.maker = by->user;
        made.expires_us = token->expires_us;
        made.until_us = INT64_MAX;
        shadow_login_add(s, c->head.kind, &token->secret, made);
        shadow_created(r, made.token);
        break;
    case PROTO_CMD_token_revoke:
        shadow_code(r, revoke(s, org, c->body.token_revoke.token));
        break;
    case PROTO_CMD_link_make:
        made.root = s->operator_hash;
        made.role = link->role;
        made.until_us = s->clock_us + link->ttl_s * MINUTE / 60;
        shadow_login_add(s, c->head.kind, &link->secret, made);
        break;
    case PROTO_CMD_session_start:
        start(s, by->login, &c->body.session_start.secret, r);
        break;
    case PROTO_CMD_session_end:
        by->login->until_us = NEVER;
        by->login->revoked = by->user != 0;
        break;
    default: /* org_open */
        shadow_code(r, by->login->opened[org] ? PROTO_ORG_EXISTS : PROTO_OK);
        by->login->opened[org] = true;
    }
}

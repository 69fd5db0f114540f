/* SPDX-License-Identifier: Apache-2.0
 * Admin tokens, links and sessions, as docs/admin-api.md states them.
 */
#include "shadow.h"

#include <stdlib.h>

static struct shadow_login *unexpired(struct shadow *s, const struct proto_hash *hash)
{
    for (struct shadow_login *l = s->login; l < s->login + s->logins; l++)
        if (shadow_hash_eq(&l->hash, hash) && s->clock_us < l->until_us)
            return l;
    return NULL;
}

struct shadow_login *shadow_login_find(struct shadow *s, const struct proto_hash *hash)
{
    struct shadow_login *l = unexpired(s, hash);
    if (!l || l->revoked || (l->expires_us && shadow_now(s) >= l->expires_us))
        return NULL;
    return l->token || shadow_hash_eq(&l->root, &s->operator_hash) ? l : NULL;
}

bool shadow_login_may(const struct shadow *s, const struct shadow_login *l,
                      const struct proto_command *c)
{
    const bool session = l->made_by == PROTO_CMD_session_start,
               runs = l->role == PROTO_ROLE_operator;
    if (c->head.kind == PROTO_CMD_session_start)
        return !session;
    if (c->head.kind == PROTO_CMD_session_end)
        return session;
    if (l->made_by == PROTO_CMD_link_make || l->role == PROTO_ROLE_viewer)
        return false;
    switch (c->head.kind) {
    case PROTO_CMD_token_create:
        return !l->token && s->clock_us - l->made_us < 15 * MINUTE;
    case PROTO_CMD_org_set:
        return runs || c->body.org_set.given == 1 << 13; /* low_balance */
    case PROTO_CMD_org_create:
    case PROTO_CMD_org_open:
    case PROTO_CMD_deposit:
    case PROTO_CMD_grant:
    case PROTO_CMD_refund:
    case PROTO_CMD_chargeback:
    case PROTO_CMD_adjust:
    case PROTO_CMD_hold_end:
        return runs;
    case PROTO_CMD_reserve:
    case PROTO_CMD_extend:
    case PROTO_CMD_tally:
    case PROTO_CMD_link_make:
    case PROTO_CMD_price_import:
    case PROTO_CMD_operator_rotate:
    case PROTO_CMD_feature_level:
    case PROTO_CMD_cluster_set_time:
    case PROTO_CMD_outbox_lease:
    case PROTO_CMD_outbox_report:
    case PROTO_CMD_outbox_resume:
        return false;
    default:
        return true;
    }
}

static bool add(struct shadow *s, const struct proto_command *c, const struct proto_hash *hash,
                struct shadow_login l)
{
    if (unexpired(s, hash))
        return false;
    if (s->logins == SHADOW_LOGINS)
        abort();
    l.hash = *hash;
    l.made_by = c->head.kind;
    l.made_us = s->clock_us;
    s->login[s->logins++] = l;
    return true;
}

static unsigned start(struct shadow *s, struct shadow_login *from, const struct proto_command *c)
{
    struct shadow_login session = *from;
    session.until_us = s->clock_us + (from->role == PROTO_ROLE_operator ? 1 : 12) * HOUR;
    if (from->used)
        return PROTO_UNAUTHENTICATED;
    from->used = from->made_by == PROTO_CMD_link_make;
    return add(s, c, &c->body.session_start.secret, session) ? PROTO_OK : PROTO_KEY_EXISTS;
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
    return code;
}

void shadow_login_command(struct shadow *s, unsigned org, const struct proto_command *c,
                          struct proto_result *r)
{
    const struct proto_token_create *token = &c->body.token_create;
    const struct proto_link_make *link = &c->body.link_make;
    struct shadow_login made, *sender = shadow_login_find(s, &c->head.cred);
    switch (c->head.kind) {
    case PROTO_CMD_token_create:
        made = (struct shadow_login){.root = token->secret,
                                     .role = token->role,
                                     .org = org,
                                     .token = s->org[org].tokens + 1,
                                     .expires_us = token->expires_us,
                                     .until_us = INT64_MAX};
        shadow_code(r, PROTO_KEY_EXISTS);
        if (add(s, c, &token->secret, made))
            shadow_created(r, ++s->org[org].tokens);
        break;
    case PROTO_CMD_token_revoke:
        shadow_code(r, revoke(s, org, c->body.token_revoke.token));
        break;
    case PROTO_CMD_link_make:
        made = (struct shadow_login){.root = s->operator_hash,
                                     .role = link->role,
                                     .org = org,
                                     .until_us = s->clock_us + link->ttl_s * MINUTE / 60};
        shadow_code(r, add(s, c, &link->secret, made) ? PROTO_OK : PROTO_KEY_EXISTS);
        break;
    case PROTO_CMD_session_start:
        shadow_code(r, start(s, sender, c));
        break;
    case PROTO_CMD_session_end:
        sender->until_us = NEVER;
        break;
    default: /* org_open */
        shadow_code(r, sender->opened[org] ? PROTO_ORG_EXISTS : PROTO_OK);
        sender->opened[org] = true;
    }
}

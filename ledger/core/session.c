/* SPDX-License-Identifier: Apache-2.0
 * One-time links, and the sessions of browsers (login.h). authority.c has checked that the sender
 * has the right kind of login.
 */
#include "ledger/core/handler.h"
#include "ledger/core/login.h"

#define DAY_US INT64_C(86400000000)

static void add_login(struct core_machine *m, struct core_command *x,
                      const struct proto_hash *secret, const struct core_login *login)
{
    core_login_put(m, secret, login);
    proto_text_put(&x->after, "role=");
    proto_text_put(&x->after, proto_role_name(login->role));
    proto_text_put(&x->after, " actor="); /* as later lines of the audit trail show it */
    proto_text_hex(&x->after, secret->b, sizeof((struct core_audit *)0)->actor);
    core_answer(x, PROTO_OK);
}

/* ---- links ---- */
static enum proto_code link_check(const struct proto_command *c)
{
    const struct proto_link_make *v = &c->body.link_make;
    const bool fits = proto_uuid_none(&c->head.org)
                          ? v->role == PROTO_ROLE_operator
                          : v->role == PROTO_ROLE_admin || v->role == PROTO_ROLE_viewer;
    return core_valid_if(fits && v->ttl_s > 0 && v->ttl_s <= PROTO_LINK_MAX_S &&
                         !proto_hash_none(&v->secret));
}

static void link_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_link_make *v = &x->c->body.link_make;
    const struct core_login link = {.kind = CORE_LOGIN_LINK,
                                    .org = x->org_id,
                                    .root = m->group.operator_hash,
                                    .until_us = m->at.clock_us + v->ttl_s * INT64_C(1000000),
                                    .role = v->role};
    if (core_secret_taken(m, &v->secret))
        core_answer(x, PROTO_KEY_EXISTS);
    else
        add_login(m, x, &v->secret, &link);
}

const struct core_handler core_handle_link_make = {
    .check = link_check, .run = link_run, .org = CORE_ORG_MAYBE};

/* ---- sessions ---- */
static enum proto_code start_check(const struct proto_command *c)
{
    return core_valid_if(proto_uuid_none(&c->head.org) &&
                         !proto_hash_none(&c->body.session_start.secret));
}

/* A used link stays known, so that a retry of the command that used it gets its first answer. */
static enum proto_code use_link(struct core_machine *m, struct core_login *link)
{
    if (link->kind == CORE_LOGIN_USED_LINK)
        return PROTO_UNAUTHENTICATED;
    link->kind = CORE_LOGIN_USED_LINK;
    core_touch(m, link);
    return PROTO_OK;
}

static enum proto_code use_token(struct core_machine *m, const struct core_login *login)
{
    struct core_token *t = core_get_numbered(m, CORE_TABLE_token, &login->org, login->token);
    const uint32_t day = (uint32_t)(m->at.clock_us / DAY_US);
    if (!t || (t->sessions_day == day && t->sessions >= CORE_SESSIONS_MAX))
        return PROTO_QUOTA_EXCEEDED;
    t->sessions = t->sessions_day == day ? t->sessions + 1 : 1;
    t->sessions_day = day;
    core_touch(m, t);
    return PROTO_OK;
}

static void start_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_hash *secret = &x->c->body.session_start.secret;
    struct core_login *from = x->who.login, session = *from;
    enum proto_code code = PROTO_KEY_EXISTS;
    if (!core_secret_taken(m, secret))
        code = from->token != 0 ? use_token(m, from) : use_link(m, from);
    if (code != PROTO_OK) {
        x->unrecorded = true; /* who has a used link must not be able to add records */
        core_answer(x, code);
        return;
    }
    session.kind = CORE_LOGIN_SESSION;
    session.until_us =
        m->at.clock_us +
        (from->role == PROTO_ROLE_operator ? CORE_OPERATOR_SESSION_US : CORE_SESSION_US);
    add_login(m, x, secret, &session);
}

const struct core_handler core_handle_session_start = {
    .check = start_check, .run = start_run, .org = CORE_ORG_MAYBE};

static void end_run(struct core_machine *m, struct core_command *x)
{
    x->reason = x->c->body.session_end.reason;
    x->who.login->until_us = m->at.clock_us;
    core_touch(m, x->who.login);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_session_end = {.run = end_run, .org = CORE_ORG_MAYBE};

static void open_run(struct core_machine *m, struct core_command *x)
{
    struct core_login *session = x->who.login;
    x->reason = x->c->body.org_open.reason;
    if (core_login_has_opened(session, x->org)) { /* a page asks several things at once */
        core_answer(x, PROTO_ORG_EXISTS);
        return;
    }
    memmove(session->opened + 1, session->opened, sizeof session->opened - sizeof *session->opened);
    session->opened[0] = x->org->number;
    core_touch(m, session);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_org_open = {.run = open_run};

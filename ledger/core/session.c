/* SPDX-License-Identifier: Apache-2.0
 * One-time links, and the sessions of browsers (login.h). authority.c has checked that the sender
 * has the right kind of login, and allowance.c that it is not used up.
 */
#include "ledger/core/handler.h"
#include "ledger/core/login.h"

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

static void start_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_hash *secret = &x->c->body.session_start.secret;
    struct core_login *from = x->who.login, session = *from;
    if (core_secret_taken(m, secret)) {
        core_answer(x, PROTO_KEY_EXISTS);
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

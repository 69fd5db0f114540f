/* SPDX-License-Identifier: Apache-2.0
 * One-time links, and the sessions of browsers (login.h). authority.c has checked that the sender
 * has the right kind of login, and allowance.c that it is not used up.
 */
#include "ledger/core/session.h"

#include "ledger/core/login.h"
#include "ledger/core/people/user.h"

/* As later lines of the audit trail show it. */
static void print_actor(struct proto_text *t, const struct proto_hash *secret)
{
    proto_text_put(t, " actor=");
    proto_text_hex(t, secret->b, sizeof((struct core_audit *)0)->actor);
}

static void add_login(struct core_machine *m, struct core_command *x,
                      const struct proto_hash *secret, const struct core_login *login)
{
    core_login_put(m, secret, login);
    proto_text_put(&x->after, "role=");
    proto_text_put(&x->after, proto_role_name(login->role));
    print_actor(&x->after, secret);
    core_answer(x, PROTO_OK);
}

/* ---- of users ---- */
/* All logins of a user share their command ids (dedup.c). */
static struct proto_hash root_of(uint32_t user)
{
    struct proto_hash root = {{0}};
    base_put_be(root.b, user, sizeof user);
    return root;
}

void core_session_of_user(struct core_machine *m, struct core_command *x, uint32_t number,
                          struct core_user *u, unsigned method, const struct proto_hash *secret)
{
    const struct proto_str ip = x->c->head.ip;
    const uint32_t serial = ++u->sessions;
    struct core_user_session *s = &u->session[serial % CORE_USER_SESSIONS];
    *s = (struct core_user_session){.made_us = m->at.clock_us,
                                    .serial = serial,
                                    .method = (uint8_t)method,
                                    .ip_n = (uint8_t)ip.n};
    if (ip.n > 0)
        memcpy(s->ip, ip.p, ip.n);
    u->signed_in_us = core_now_us(m);
    core_user_seen(m, u);
    core_touch(m, u);
    core_login_put(m, secret,
                   &(struct core_login){.kind = CORE_LOGIN_SESSION,
                                        .org = x->org_id,
                                        .root = root_of(number),
                                        .until_us = m->at.clock_us + CORE_SESSION_US,
                                        .method = (uint8_t)method,
                                        .user = number,
                                        .serial = serial});
    x->who.role = u->role;
    x->who.user = number;
    x->unrecorded = false;
    core_user_print(&x->after, number, u);
    proto_text_put(&x->after, " by=");
    proto_text_put(&x->after, proto_sign_in_name(method));
    print_actor(&x->after, secret);
    core_answer_created(x, number);
}

void core_link_of_user(struct core_machine *m, const struct core_user_ref *ref, struct core_user *u,
                       unsigned method, const struct proto_hash *secret, uint32_t ttl_s)
{
    const bool operators = method == PROTO_SIGN_IN_operator;
    u->link[operators] = ++u->links;
    core_touch(m, u);
    core_login_put(
        m, secret,
        &(struct core_login){.kind = CORE_LOGIN_LINK,
                             .org = ref->org,
                             .root = operators ? m->group.operator_hash : root_of(ref->user),
                             .until_us = m->at.clock_us + ttl_s * INT64_C(1000000),
                             .method = (uint8_t)method,
                             .user = ref->user,
                             .serial = u->links});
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
    struct core_user *u = core_user_get(m, &x->org_id, from->user);
    if (u) {
        core_session_of_user(m, x, from->user, u, from->method, secret);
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
    struct core_user *u = core_user_get(m, &x->org_id, x->who.user);
    if (u) {
        u->session[x->who.login->serial % CORE_USER_SESSIONS] = (struct core_user_session){0};
        core_touch(m, u);
    }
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

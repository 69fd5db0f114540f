/* SPDX-License-Identifier: Apache-2.0
 * What users do to their own account: name, password, sessions. Only a user's session has the right.
 */
#include "ledger/core/login.h"
#include "ledger/core/page.h"
#include "ledger/core/people/attempt.h"
#include "ledger/core/people/site.h"
#include "ledger/core/people/user.h"

static void answer_done(struct core_command *x, const struct core_user *u, const char *what)
{
    core_user_print(&x->after, x->who.user, u);
    proto_text_put(&x->after, what);
    core_answer(x, PROTO_OK);
}

static void account_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_account_set *v = &x->c->body.account_set;
    struct core_user *u = core_user_get(m, &x->org_id, x->who.user);
    if (!u || !core_site_accepts(m, x, &v->vault))
        return;
    core_user_set_name(m, u, v->name);
    answer_done(x, u, " new_name");
}

const struct core_handler core_handle_account_set = {.run = account_run};

static enum proto_code password_may(struct core_machine *m, const struct core_command *x)
{
    return core_authority_fresh(m, &x->who);
}

static void password_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_password_set *v = &x->c->body.password_set;
    struct core_user *u = core_user_get(m, &x->org_id, x->who.user);
    const bool removes = proto_hash_none(&v->proof);
    if (!u || !core_site_accepts(m, x, &v->vault))
        return;
    if (!removes && core_user_needs_sso(m, &x->org_id, u)) {
        core_answer(x, PROTO_SSO_REQUIRED);
        return;
    }
    u->password = v->proof;
    core_user_sign_out(m, u, x->who.login->serial);
    core_attempt_forgive(m, &u->person);
    answer_done(x, u, removes ? " no_password" : " new_password");
}

const struct core_handler core_handle_password_set = {.may = password_may, .run = password_run};

static void end_run(struct core_machine *m, struct core_command *x)
{
    const uint32_t serial = x->c->body.sessions_end.session;
    struct core_user *u = core_user_get(m, &x->org_id, x->who.user);
    if (!u)
        return;
    struct core_user_session *session = &u->session[serial % CORE_USER_SESSIONS];
    if (serial == 0) {
        core_user_sign_out(m, u, x->who.login->serial);
        answer_done(x, u, " ended=others");
    } else if (session->serial == serial) {
        memset(session, 0, sizeof *session);
        core_touch(m, u);
        answer_done(x, u, " ended=");
        proto_text_uint(&x->after, serial);
    } else {
        core_answer(x, PROTO_NOT_FOUND);
    }
}

const struct core_handler core_handle_sessions_end = {.run = end_run};

/* ---- queries ---- */
static bool session_row(struct page *p, const struct core_user_session *s)
{
    const struct proto_session_row v = {.session = s->serial,
                                        .method = s->method,
                                        .ip = core_str((const char *)s->ip, s->ip_n),
                                        .started_us = core_time_of_day(p->m, s->made_us),
                                        .expires_us =
                                            core_time_of_day(p->m, s->made_us + CORE_SESSION_US),
                                        .current = s->serial == p->who.login->serial};
    RETURN_ROW(p, session_row, &v)
}

/* The latest first. */
static void read_sessions(struct page *p)
{
    const struct core_user *u = core_user_get(p->m, &p->q->org, p->who.user);
    for (uint32_t i = 0; u && i < CORE_USER_SESSIONS && i < u->sessions; i++) {
        const struct core_user_session *s = &u->session[(u->sessions - i) % CORE_USER_SESSIONS];
        if (s->serial != 0 && p->m->at.clock_us < s->made_us + CORE_SESSION_US)
            (void)session_row(p, s);
    }
}

const struct core_reader core_read_sessions = {.rows = read_sessions};

/* SPDX-License-Identifier: Apache-2.0
 * Admin tokens and SCIM tokens of an org (login.h). A revoked one stays, so that the audit trail can name it.
 */
#include "ledger/core/handler.h"
#include "ledger/core/login.h"
#include "ledger/core/page.h"
#include "ledger/core/people/scim_entry.h"
#include "ledger/core/people/standing.h"
#include "ledger/core/people/user.h"

static void print_token(struct proto_text *t, uint32_t number, const struct core_token *token)
{
    proto_text_put(t, "token=");
    proto_text_uint(t, number);
    proto_text_put(t, " label=");
    proto_text_json(t, core_str(token->label, token->label_n));
    proto_text_put(t, " role=");
    proto_text_put(t, proto_role_name(token->role));
    if (token->expires_us > 0) {
        proto_text_put(t, " expires=");
        proto_text_time(t, token->expires_us);
    }
}

static enum proto_code create_check(const struct proto_command *c)
{
    const struct proto_token_create *v = &c->body.token_create;
    return core_valid_if((v->role == PROTO_ROLE_admin || v->role == PROTO_ROLE_viewer ||
                          v->role == PROTO_ROLE_scim) &&
                         v->label.n > 0 && v->expires_us >= 0 && !proto_hash_none(&v->secret));
}

/* A SCIM token can deactivate owners, so an admin makes none. */
static enum proto_code create_may(struct core_machine *m, const struct core_command *x)
{
    if (x->c->body.token_create.role == PROTO_ROLE_scim && !(x->who.rights & PROTO_RIGHT_own))
        return PROTO_FORBIDDEN;
    return core_authority_fresh(m, &x->who);
}

static void create_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_token_create *v = &x->c->body.token_create;
    if (core_secret_taken(m, &v->secret)) {
        core_answer(x, PROTO_KEY_EXISTS);
        return;
    }
    if (x->org->live_tokens >= CORE_TOKENS_MAX || x->org->tokens == UINT32_MAX ||
        (v->role == PROTO_ROLE_scim &&
         !core_scim_token_add(m, &x->org_id, x->org->tokens + 1, v->expires_us))) {
        core_answer(x, PROTO_QUOTA_EXCEEDED);
        return;
    }
    const uint32_t number = ++x->org->tokens;
    x->org->live_tokens++;
    core_touch(m, x->org);
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_token, &x->org_id, number);
    struct core_token *token = core_put(m, &k, sizeof *token);
    *token = (struct core_token){.created_us = core_now_us(m),
                                 .expires_us = v->expires_us,
                                 .role = v->role,
                                 .user = x->who.user,
                                 .public_n = (uint8_t)v->public.n,
                                 .label_n = (uint8_t)v->label.n};
    memcpy(token->public, v->public.p, v->public.n);
    memcpy(token->label, v->label.p, v->label.n);
    const struct core_login login = {.kind = CORE_LOGIN_TOKEN,
                                     .org = x->org_id,
                                     .root = v->secret,
                                     .until_us = INT64_MAX,
                                     .token = number,
                                     .role = v->role};
    core_login_put(m, &v->secret, &login);
    print_token(&x->after, number, token);
    core_answer_created(x, number);
}

const struct core_handler core_handle_token_create = {
    .check = create_check, .may = create_may, .run = create_run};

static void revoke_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_token_revoke *v = &x->c->body.token_revoke;
    struct core_token *token = core_get_numbered(m, CORE_TABLE_token, &x->org_id, v->token);
    x->reason = v->reason;
    if (!token || token->revoked) {
        core_answer(x, PROTO_NOT_FOUND);
        return;
    }
    token->revoked = 1;
    core_touch(m, token);
    core_scim_token_end(m, &x->org_id, v->token);
    x->org->live_tokens--;
    core_touch(m, x->org);
    print_token(&x->before, v->token, token);
    proto_text_put(&x->after, "revoked");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_token_revoke = {.run = revoke_run};

/* ---- queries ---- */
static bool token_row(struct page *p, uint32_t number)
{
    const struct core_token *t = core_get_numbered(p->m, CORE_TABLE_token, &p->q->org, number);
    if (!t)
        return true;
    const struct core_standing s =
        t->revoked ? (struct core_standing){0} : core_token_standing(p->m, &p->q->org, number, t);
    struct proto_token_row v = {.token = number,
                                .public = core_str(t->public, t->public_n),
                                .label = core_str(t->label, t->label_n),
                                .role = t->role,
                                .revoked = t->revoked,
                                .expires_us = t->expires_us,
                                .created_us = t->created_us,
                                .member = t->user,
                                .address = core_user_address(p->m, &p->q->org, t->user),
                                .stopped = s.stop != 0,
                                .stop = s.stop,
                                .stops_us = core_standing_date(p->m, s)};
    RETURN_ROW(p, token_row, &v)
}

static void read_tokens(struct page *p)
{
    core_page_list(p, p->org->tokens, token_row);
}

const struct core_reader core_read_tokens = {.rows = read_tokens};

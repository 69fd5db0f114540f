/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/people/sso.h"

#include "edge/dialect/json.h"
#include "edge/people/sso_use.h"
#include "proto/base/clock.h"
#include "proto/base/url.h"
#include "proto/http/response.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

static const char cookie[] = "holdfast-sso";

static int64_t now_s(void)
{
    return base_wall_us() / 1000000;
}

/* NULL: the body has no such string. */
static const char *given(const struct admin_call *c, const char *name)
{
    return yyjson_mut_get_str(yyjson_mut_obj_get(c->body, name));
}

int sso_open(struct people *p)
{
    struct sso *sso = calloc(1, sizeof *sso);
    if (sso == NULL || fetch_new(&sso->fetcher, p->service->loop, SSO_REQUESTS_MAX) < 0) {
        free(sso);
        return -ENOMEM;
    }
    p->sso = sso;
    return 0;
}

void sso_forget(struct people *p)
{
    for (unsigned i = 0; i < p->port->reloaded->sso.n; i++)
        p->sso->known[i].until_ms = 0;
}

void sso_close(struct people *p)
{
    if (p->sso == NULL)
        return;
    sso_visits_end(p->port);
    fetch_close(p->sso->fetcher, NULL, NULL);
    free(p->sso);
    p->sso = NULL;
}

void sso_list(struct admin_call *c)
{
    const struct sso_config *config = &c->port->reloaded->sso;
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(c->doc, c->out, "sso");
    for (unsigned i = 0; i < config->n; i++) {
        yyjson_mut_val *row = yyjson_mut_arr_add_obj(c->doc, list);
        yyjson_mut_obj_add_str(c->doc, row, "name", config->section[i]->name);
        yyjson_mut_obj_add_str(c->doc, row, "label", config->section[i]->label);
    }
}

/* ---- start ---- */

static void send_to_provider(struct sso_visit *v)
{
    struct admin_call *c = v->call;
    char sealed[SSO_FLOW_TEXT];
    struct proto_text url = proto_text_over(v->body, sizeof v->body);
    memcpy(v->flow.name, v->section->name, sizeof v->flow.name);
    base_random(v->flow.random, sizeof v->flow.random);
    sso_flow_secrets(&v->flow, &v->secrets);
    sso_flow_seal(&v->flow, admin_call_vault(c), now_s(), sealed);
    admin_cookie_print(c, cookie, sealed, SSO_FLOW_S, c->other_cookie);
    oidc_put_authorization_url(&url, &v->section->client, &v->at, &v->secrets);
    yyjson_mut_obj_add_str(c->doc, c->out, "url", url.base);
    admin_call_reply(c, 200);
}

static bool may_attach(enum sso_purpose purpose, const struct proto_identity *who)
{
    if (purpose == SSO_ACCEPT)
        return who->invite == PROTO_INVITE_pending;
    return who->member != 0 && who->fresh_us > base_wall_us();
}

/* The ledger decides at the finish. This only spares the person the way to the provider. */
static void on_known(struct admin_call *c, const struct ledger_answer *a)
{
    struct sso_visit *v = c->own;
    union admin_row row;
    if (admin_answer_row(a, PROTO_QUERY_whoami, &row) && may_attach(v->flow.purpose, &row.whoami))
        sso_visit_discover(v, send_to_provider);
    else
        sso_refuse_attaching(c, v->flow.purpose);
}

static void ask_who(struct sso_visit *v, enum sso_purpose purpose)
{
    v->flow.purpose = (uint8_t)purpose;
    v->flow.attach = v->call->command.head.cred;
    v->call->query.head.kind = PROTO_QUERY_whoami;
    admin_call_ask(v->call, on_known);
}

void sso_start(struct admin_call *c)
{
    struct sso_visit *v = people_call_begin(c) ? sso_visit_begin(c, given(c, "name")) : NULL;
    if (v == NULL)
        return;
    const char *invite = given(c, "invite");
    if (yyjson_mut_is_true(yyjson_mut_obj_get(c->body, "attach"))) {
        if (admin_credential_read(c))
            ask_who(v, SSO_ATTACH);
    } else if (invite != NULL) {
        proto_key_hash(proto_str_of(invite), &c->command.head.cred);
        ask_who(v, SSO_ACCEPT);
    } else {
        sso_visit_discover(v, send_to_provider);
    }
}

/* ---- the callback ---- */

static bool has_state_of(const char *query, const char *name)
{
    const size_t n = strlen(name);
    for (const char *p = query; p != NULL; p = strchr(p, '&')) {
        p += *p == '&';
        if (strncmp(p, "state=", 6) == 0)
            return strncmp(p + 6, name, n) == 0 && p[6 + n] == '.';
    }
    return false;
}

/* Each section has its own URL, and the state names the section. So one org's provider cannot get
 * the code that another one has issued (RFC 9700, section 4.4.2.2). */
bool sso_callback_reply(struct edge_admin *port, struct http_request *req)
{
    const char *path = http_request_path(req), *query = http_request_query(req);
    if (http_request_method(req) != HTTP_METHOD_GET ||
        strncmp(path, SSO_CALLBACK, strlen(SSO_CALLBACK)) != 0)
        return false;
    char location[OIDC_MESSAGE_MAX];
    struct proto_text t = proto_text_over(location, sizeof location);
    proto_text_put(&t, base_url_path(port->config->web.url));
    proto_text_put(&t, "/#/sso/");
    const bool passes =
        has_state_of(query, path + strlen(SSO_CALLBACK)) && strlen(query) < t.cap - t.n;
    proto_text_put(&t, passes ? query : "error=invalid_request&state=none");
    const struct http_header headers[] = {
        {"Location", location}, {"Cache-Control", "no-store"}, {"Referrer-Policy", "no-referrer"}};
    http_reply(req, 303, headers, sizeof headers / sizeof *headers, "", 0);
    return true;
}

/* ---- finish ---- */

static struct sso_claims claims_of(const struct sso_visit *v, yyjson_val *userinfo)
{
    return (struct sso_claims){yyjson_doc_get_root(v->token), userinfo,
                               userinfo == NULL && v->at.verifies && v->at.userinfo[0] != '\0'};
}

/* For the log. The address need not count, and some providers use it as the subject. */
static void note_person(struct sso_visit *v, yyjson_val *claims)
{
    char address[PROTO_ADDRESS_MAX + 1];
    const struct proto_str email = oidc_text(yyjson_obj_get(claims, "email"));
    const char *subject = yyjson_get_str(yyjson_obj_get(claims, "sub"));
    if (email.n > 0 && address_read(email, address) == NULL)
        admin_attempt_name(v->call, address);
    if (subject != NULL && strchr(subject, '@') == NULL && strlen(subject) <= OIDC_SUBJECT_MAX)
        v->call->attempt.subject = admin_copy(v->call->doc, proto_str_of(subject)).p;
}

static void use_claims(struct sso_visit *v, yyjson_val *userinfo)
{
    const struct sso_claims claims = claims_of(v, userinfo);
    v->otherwise = NULL;
    vault_identity_id(admin_call_vault(v->call), proto_str_of(v->section->client.issuer),
                      edge_json_str(yyjson_obj_get(claims.token, "sub")), &v->identity);
    sso_person_read(&v->section->rules, &claims, &v->person);
    sso_use(v);
}

static void use_token_alone(struct sso_visit *v)
{
    use_claims(v, NULL);
}

static void on_userinfo(struct sso_visit *v)
{
    yyjson_val *userinfo = yyjson_doc_get_root(v->answer), *token = yyjson_doc_get_root(v->token);
    v->otherwise = NULL;
    v->address_open = false;
    if (!proto_str_eq(edge_json_str(yyjson_obj_get(userinfo, "sub")),
                      edge_json_str(yyjson_obj_get(token, "sub")))) {
        sso_visit_fail(v, 403, "sso_refused", "the provider's UserInfo is of another person (sub)");
        return;
    }
    if (yyjson_obj_get(token, "email") == NULL)
        note_person(v, userinfo);
    use_claims(v, userinfo);
}

/* If UserInfo fails and a rule depends on it, so does the sign-in. Otherwise a missing claim could
 * demote the user, or stop the user's keys. */
static void ask_userinfo(struct sso_visit *v, struct proto_str access)
{
    static const char name[] = "Authorization: Bearer ";
    const struct sso_claims claims = claims_of(v, NULL);
    char *field = access.n > 0 ? malloc(sizeof name + access.n) : NULL;
    bool valid = field != NULL;
    for (uint32_t i = 0; i < access.n; i++)
        valid = valid && access.p[i] >= ' ' && access.p[i] <= '~';
    v->address_open = sso_address_is_open(&v->section->rules, &claims);
    v->otherwise = sso_claims_decide(&v->section->rules, &claims) ? use_token_alone : NULL;
    if (valid) {
        (void)snprintf(field, sizeof name + access.n, "%s%s", name, access.p);
        sso_visit_fetch(v, "UserInfo endpoint", v->at.userinfo, field, false, on_userinfo);
        explicit_bzero(field, sizeof name + access.n);
    } else {
        sso_visit_fail(v, 502, "sso_provider", "the provider gave no access token for UserInfo");
    }
    free(field);
}

static void on_tokens(struct sso_visit *v)
{
    yyjson_val *tokens = yyjson_doc_get_root(v->answer);
    v->token = oidc_token_claims(edge_json_str(yyjson_obj_get(tokens, "id_token")));
    const struct sso_claims claims = claims_of(v, NULL);
    const char *why = v->token == NULL ? "the provider gave no ID token, or an encrypted one"
                                       : oidc_token_check(&v->section->client, claims.token,
                                                          v->secrets.nonce, now_s());
    note_person(v, claims.token);
    if (why != NULL)
        sso_visit_fail(v, 403, "sso_refused", "%s", why);
    else if (v->at.userinfo[0] != '\0' && sso_claims_lack(&v->section->rules, &claims))
        ask_userinfo(v, edge_json_str(yyjson_obj_get(tokens, "access_token")));
    else
        use_token_alone(v);
}

static void redeem_code(struct sso_visit *v)
{
    char line[OIDC_MESSAGE_MAX];
    struct proto_text body = proto_text_over(v->body, sizeof v->body);
    struct proto_text field = proto_text_over(line, sizeof line);
    oidc_put_token_request(&body, &field, &v->section->client, &v->at, &v->secrets,
                           given(v->call, "code"));
    sso_visit_fetch(v, "token endpoint", v->at.token, field.n > 0 ? line : NULL, true, on_tokens);
    explicit_bzero(line, sizeof line);
}

/* The visit of the flow in the cookie. NULL: the call has failed. */
static struct sso_visit *resume(struct admin_call *c)
{
    struct sso_flow flow;
    struct oidc_secrets secrets;
    const char *text = admin_cookie_find(c, cookie), *state = given(c, "state");
    const bool open = sso_flow_open(&flow, admin_call_vault(c), now_s(),
                                    (struct proto_str){text, (uint32_t)strcspn(text, "; ")});
    if (open)
        sso_flow_secrets(&flow, &secrets);
    if (!open || state == NULL || strcmp(state, secrets.state) != 0) {
        admin_call_fail(c, 403, "sso_state",
                        "this sign-in began more than %d minutes ago, in another browser, or "
                        "before a newer one. Sign in again",
                        SSO_FLOW_S / 60);
        return NULL;
    }
    struct sso_visit *v = sso_visit_begin(c, flow.name);
    if (v != NULL) {
        v->flow = flow;
        v->secrets = secrets;
        admin_cookie_print(c, cookie, "", 0, c->other_cookie);
    }
    return v;
}

void sso_finish(struct admin_call *c)
{
    char error[SSO_QUOTE_MAX], detail[SSO_QUOTE_MAX];
    struct sso_visit *v = people_call_begin(c) ? resume(c) : NULL;
    if (v == NULL)
        return;
    const char *code = given(c, "code"), *issuer = given(c, "iss");
    sso_quote(given(c, "error_description"), detail);
    if (issuer != NULL && strcmp(issuer, v->section->client.issuer) != 0) /* RFC 9207 */
        sso_visit_fail(v, 403, "sso_refused", "the answer is from another issuer (iss)");
    else if (given(c, "error") != NULL)
        admin_call_fail(c, 403, "sso_denied", "the provider did not sign you in (%s)%s%s",
                        sso_quote(given(c, "error"), error), detail[0] != '\0' ? ": " : "", detail);
    else if (code == NULL || strlen(code) > OIDC_CODE_MAX)
        admin_call_fail_field(c, "code", ": expected a text of at most 8192 bytes");
    else
        sso_visit_discover(v, redeem_code);
}

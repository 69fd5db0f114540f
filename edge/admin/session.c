/* SPDX-License-Identifier: Apache-2.0
 * Who asks: a bearer token, or a browser's cookie. A browser sends its cookie with requests that other
 * sites start, too. So a cookie counts only if the browser says that our own page asks.
 */
#include "edge/admin/call.h"

#include "proto/admin/person.h"
#include "proto/base/str.h"
#include "proto/base/url.h"
#include "proto/secret/foreign.h"

#include <stdio.h>
#include <strings.h>

static const char session_cookie[] = "holdfast";

/* Under a path prefix, the host's other applications must not get the cookie. Browsers accept
 * __Host- only with the path "/". */
static const char *cookie_prefix(const struct admin_call *c)
{
    const struct edge_web_config *web = &c->port->config->web;
    if (!web->secure)
        return "";
    return *base_url_path(web->url) == '\0' ? "__Host-" : "__Secure-";
}

void admin_cookie_print(const struct admin_call *c, const char *name, const char *value,
                        unsigned life_s, char out[ADMIN_COOKIE_MAX])
{
    char life[24] = "";
    if (life_s != 0 || value[0] == '\0')
        (void)snprintf(life, sizeof life, "; Max-Age=%u", life_s);
    (void)snprintf(out, ADMIN_COOKIE_MAX, "%s%s=%s; Path=%s/; HttpOnly; SameSite=Strict%s%s",
                   cookie_prefix(c), name, value, base_url_path(c->port->config->web.url),
                   c->port->config->web.secure ? "; Secure" : "", life);
}

const char *admin_cookie_find(const struct admin_call *c, const char *name)
{
    char start[ADMIN_COOKIE_MAX];
    (void)snprintf(start, sizeof start, "%s%s=", cookie_prefix(c), name);
    for (const char *p = http_request_header(c->req, "cookie"); p != NULL; p = strchr(p, ';')) {
        p += strspn(p, "; ");
        if (base_starts_with(p, start))
            return p + strlen(start);
    }
    return "";
}

/* "": deletes it. */
static void set_cookie(struct admin_call *c, const char *secret)
{
    admin_cookie_print(c, session_cookie, secret, 0, c->cookie);
}

bool admin_origin_check(struct admin_call *c)
{
    const char *site = http_request_header(c->req, "sec-fetch-site");
    const char *origin = http_request_header(c->req, "origin"), *own = c->port->config->web.url;
    const struct proto_str own_origin = {own, (uint32_t)(base_url_path(own) - own)};
    if (site != NULL ? strcmp(site, "same-origin") == 0
                     : origin != NULL && proto_str_eq(proto_str_of(origin), own_origin))
        return true;
    return admin_call_fail(c, 403, "cross_site", "sessions work only from the pages of %s", own);
}

/* ---- for the log of refused sign-ins ---- */

void admin_attempt_name(struct admin_call *c, const char *address)
{
    if (admin_call_vault(c) != NULL)
        address_log_id(admin_call_vault(c), address, c->attempt.account);
}

/* The ledger takes the credential's hash in its place, so only the hash of that hash is logged. */
void admin_attempt_show(struct admin_call *c, const char *text)
{
    enum { PREFIX = sizeof "ad-hf-" - 1 };
    struct proto_text t = proto_text_over(c->attempt.credential, sizeof c->attempt.credential);
    struct proto_command_head sealed = c->command.head;
    proto_command_head_seal(&sealed);
    if (strlen(text) == PROTO_KEY_TEXT_LEN && base_starts_with(text + 2, "-hf-") &&
        strspn(text + PREFIX, "0123456789abcdefghijklmnopqrstuvwxyz") == PROTO_KEY_PUBLIC_LEN)
        proto_text_raw(&t, text + PREFIX, PROTO_KEY_PUBLIC_LEN);
    else
        proto_text_hex(&t, sealed.cred.b, sizeof c->attempt.credential / 2);
}

/* ---- credentials ---- */

/* The operator token is never passed on, so that nobody gets used to sending it here. */
static bool refuse_credential(struct admin_call *c, const char *text, const char *why)
{
    if (base_starts_with(text, "op-hf-"))
        why = "the operator token does not work here: use 'holdfastctl web' or an admin token";
    return admin_call_fail(c, 401, proto_code_name(PROTO_UNAUTHENTICATED), "%s", why);
}

static bool read_foreign_key(struct admin_call *c, const char *text)
{
    struct proto_hash token;
    struct foreign_key ours;
    proto_key_hash(proto_str_of(text), &token);
    if (!foreign_key_of(&c->port->config->foreign_secret, &token, &ours))
        return refuse_credential(c, text, "a key from LiteLLM's manual is never accepted");
    c->command.head.cred = ours.cred;
    admin_attempt_show(c, "");
    return true;
}

bool admin_session_read(const struct admin_call *c, struct proto_hash *cred)
{
    const char *text = admin_cookie_find(c, session_cookie);
    if (!base_starts_with(text, "wb-hf-"))
        return false;
    proto_key_hash((struct proto_str){text, (uint32_t)strcspn(text, "; ")}, cred);
    return true;
}

bool admin_credential_read(struct admin_call *c)
{
    const char *field = http_request_header(c->req, "authorization");
    const bool bearer = field != NULL && strncasecmp(field, "bearer ", 7) == 0;
    const char *text =
        bearer ? field + 7 + strspn(field + 7, " ") : admin_cookie_find(c, session_cookie);
    if (bearer && c->port->config->foreign_keys && foreign_is_key(proto_str_of(text)))
        return read_foreign_key(c, text);
    if (!(bearer ? base_starts_with(text, "ad-hf-") || base_starts_with(text, "sk-hf-")
                 : base_starts_with(text, "wb-hf-")))
        return refuse_credential(c, text, "sign in, or send 'Authorization: Bearer ad-hf-...'");
    proto_key_hash((struct proto_str){text, (uint32_t)strcspn(text, "; ")}, &c->command.head.cred);
    admin_attempt_show(c, bearer ? text : "");
    return bearer || admin_origin_check(c);
}

/* The session's secret is made here. Nobody can bring one along. */
void admin_session_make(struct admin_call *c, struct proto_hash *hash)
{
    char secret[PROTO_OPERATOR_TEXT_LEN + 1];
    admin_make_web_secret(secret, hash);
    set_cookie(c, secret);
    explicit_bzero(secret, sizeof secret);
}

void admin_session_submit(struct admin_call *c, struct proto_hash *hash)
{
    admin_session_make(c, hash);
    admin_call_submit(c, admin_call_decided);
}

void admin_session_start(struct admin_call *c)
{
    const char *token = yyjson_mut_get_str(yyjson_mut_obj_get(c->body, "token"));
    if (token != NULL && base_starts_with(token, "wb-hf-"))
        c->attempt.way = "link";
    if (!admin_origin_check(c))
        return;
    if (token == NULL ||
        !(base_starts_with(token, "ad-hf-") || base_starts_with(token, "wb-hf-"))) {
        refuse_credential(c, token != NULL ? token : "",
                          "this is no admin token and no sign-in link");
        return;
    }
    c->command.head.kind = PROTO_CMD_session_start;
    proto_key_hash(proto_str_of(token), &c->command.head.cred);
    admin_attempt_show(c, token);
    admin_session_submit(c, &c->command.body.session_start.secret);
}

static void on_ended(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->result->code == PROTO_OK || a->result->code == PROTO_UNAUTHENTICATED) /* ended before */
        admin_call_reply(c, 200);
    else
        admin_call_refused(c, a->result);
}

void admin_session_end(struct admin_call *c)
{
    if (!admin_credential_read(c))
        return;
    set_cookie(c, "");
    c->command.head.kind = PROTO_CMD_session_end;
    admin_call_submit(c, on_ended);
}

/* SPDX-License-Identifier: Apache-2.0
 * A call waits for at most one answer of the ledger at a time. It ends with exactly one reply(),
 * which frees it, even if the client has left.
 */
#include "edge/people/oauth.h"

#include "edge/base/sender.h"
#include "edge/dialect/identity.h"
#include "edge/people/grant.h"
#include "edge/serve/reply.h"
#include "proto/admin/admin.h"
#include "proto/base/clock.h"
#include "proto/http/request.h"
#include "proto/http/response.h"

#include <stdio.h>
#include <stdlib.h>

#define START_PATH "/oauth/device_authorization"
#define TOKEN_PATH "/oauth/token"
#define REVOKE_PATH "/oauth/revoke"
#define DEVICE_GRANT "urn:ietf:params:oauth:grant-type:device_code"

enum { POLL_INTERVAL_S = 2, LEDGER_WAIT_MS = 5000 };

struct call {
    struct edge_context *ctx;
    const struct edge_web_config *web;
    struct http_request *req;
    yyjson_mut_doc *doc;
    yyjson_mut_val *form, *out;
    uint8_t ip_bytes[PROTO_IP_MAX];
    struct proto_str ip;
    char key[PROTO_KEY_TEXT_LEN + 1]; /* The key that a poll waits for. */
    struct proto_hash cred;           /* The hash of the key that the ledger is asked about. */
};

/* Returns "" if the form lacks the parameter. */
static const char *parameter(const struct call *c, const char *name)
{
    const char *value = yyjson_mut_get_str(yyjson_mut_obj_get(c->form, name));
    return value != NULL ? value : "";
}

/* ---- answers ---- */

static void put(struct call *c, const char *name, const char *text)
{
    yyjson_mut_obj_add_strcpy(c->doc, c->out, name, text);
}

static void reply(struct call *c, int status)
{
    size_t n;
    char *text = yyjson_mut_val_write(c->out, 0, &n);
    if (text != NULL) {
        edge_reply_json(c->ctx, c->req, status, text, n);
        explicit_bzero(text, n);
    } else {
        http_abort(c->req);
    }
    free(text);
    yyjson_mut_doc_free(c->doc);
    explicit_bzero(c, sizeof *c);
    free(c);
}

static void fail(struct call *c, int status, const char *error, const char *description)
{
    put(c, "error", error);
    put(c, "error_description", description);
    reply(c, status);
}

static void fail_unavailable(struct call *c)
{
    fail(c, 503, "temporarily_unavailable", "The ledger is not available. Try again.");
}

/* A node's old data would not do, because the key may have been revoked a moment ago. */
static void ask_whose(struct call *c, const char *key, ledger_done *done)
{
    proto_key_hash(proto_str_of(key), &c->cred);
    const struct proto_query query = {.head = {.kind = PROTO_QUERY_whoami, .cred = c->cred}};
    if (ledger_client_query(c->ctx->ledger, &query, false, LEDGER_WAIT_MS, done, c) < 0)
        fail_unavailable(c);
}

/* ---- discovery ---- */

static void put_endpoint(struct call *c, const char *name, const char *path)
{
    char url[sizeof c->web->api_url + sizeof START_PATH];
    (void)snprintf(url, sizeof url, "%s%s", c->web->api_url, path);
    put(c, name, url);
}

static void put_list_of_one(struct call *c, const char *name, const char *item)
{
    yyjson_mut_arr_add_str(c->doc, yyjson_mut_obj_add_arr(c->doc, c->out, name), item);
}

static void serve_metadata(struct call *c)
{
    put(c, "issuer", c->web->api_url);
    put_endpoint(c, "device_authorization_endpoint", START_PATH);
    put_endpoint(c, "token_endpoint", TOKEN_PATH);
    put_endpoint(c, "revocation_endpoint", REVOKE_PATH);
    put_list_of_one(c, "grant_types_supported", DEVICE_GRANT);
    put_list_of_one(c, "token_endpoint_auth_methods_supported", "none");
    put_list_of_one(c, "revocation_endpoint_auth_methods_supported", "none");
    yyjson_mut_obj_add_arr(c->doc, c->out, "response_types_supported");
    reply(c, 200);
}

/* ---- the start ---- */

/* Both links have the ticket, and neither has the user code: a click alone must confirm nothing. */
static void serve_start(struct call *c)
{
    static const char page[] = "/#/terminal?ticket=";
    char sealed[GRANT_TEXT], code[GRANT_CODE_TEXT];
    char link[sizeof c->web->url + sizeof page + GRANT_TEXT];
    struct grant g;
    grant_start(&g, c->ip, parameter(c, "client_id"), parameter(c, "device_name"), base_wall_us());
    grant_seal(&g, &c->web->vault, GRANT_DEVICE_CODE, sealed);
    put(c, "device_code", sealed);
    grant_user_code(&g, &c->web->vault, code);
    put(c, "user_code", code);
    grant_seal(&g, &c->web->vault, GRANT_TICKET, sealed);
    (void)snprintf(link, sizeof link, "%s%s%s", c->web->url, page, sealed);
    put(c, "verification_uri", link);
    put(c, "verification_uri_complete", link);
    yyjson_mut_obj_add_int(c->doc, c->out, "expires_in", GRANT_LIFE_S);
    yyjson_mut_obj_add_int(c->doc, c->out, "interval", POLL_INTERVAL_S);
    reply(c, 200);
}

/* ---- a poll ---- */

/* The terminal learns who has confirmed, because that may be an onlooker (RFC 8628, section 5.5). */
static void give_key(struct call *c, const struct proto_identity *who)
{
    char address[VAULT_TEXT_MAX + 1];
    yyjson_mut_obj_add_str(c->doc, c->out, "access_token", c->key);
    put(c, "token_type", "Bearer");
    if (who->expires_us != 0)
        yyjson_mut_obj_add_int(c->doc, c->out, "expires_in",
                               (who->expires_us - base_wall_us()) / 1000000);
    if (vault_open(&c->web->vault, who->address, address))
        put(c, "email", address);
    yyjson_mut_obj_add_strn(c->doc, c->out, "org", who->org_name.p, who->org_name.n);
    reply(c, 200);
}

static void on_polled(void *arg, const struct ledger_answer *a)
{
    struct call *c = arg;
    struct proto_identity who;
    struct edge_error error;
    if (edge_identity_read(a, &who, &error))
        give_key(c, &who);
    else if (error.status != 401)
        fail_unavailable(c);
    else if (a->answer->code == PROTO_UNAUTHENTICATED)
        fail(c, 400, "authorization_pending", "Open the link, and type the code there.");
    else
        fail(c, 400, "access_denied", error.message);
}

static void serve_token(struct call *c)
{
    const char *type = parameter(c, "grant_type"), *code = parameter(c, "device_code");
    struct grant g;
    const enum grant_state state =
        grant_open(code, &c->web->vault, GRANT_DEVICE_CODE, base_wall_us(), &g);
    if (type[0] != '\0' && strcmp(type, DEVICE_GRANT) != 0) {
        fail(c, 400, "unsupported_grant_type", "The only grant_type is " DEVICE_GRANT ".");
    } else if (type[0] == '\0' || code[0] == '\0') {
        fail(c, 400, "invalid_request", "The form needs grant_type and device_code.");
    } else if (state == GRANT_INVALID) {
        fail(c, 400, "invalid_grant", "This installation has not issued this device_code.");
    } else if (state == GRANT_EXPIRED) {
        fail(c, 400, "expired_token", "This sign-in has expired. Start a new one.");
    } else {
        grant_key(&g, &c->web->vault, c->key);
        ask_whose(c, c->key, on_polled);
    }
}

/* ---- revocation ---- */

/* Revoking an invalid token succeeds (RFC 7009, section 2.2). */
static bool is_gone(unsigned code)
{
    return code == PROTO_UNAUTHENTICATED || code == PROTO_KEY_REVOKED;
}

static void fail_unsupported(struct call *c)
{
    fail(c, 400, "unsupported_token_type",
         "Only a personal key that expires can revoke itself, and only in an upgraded cluster. "
         "Revoke this one in the dashboard.");
}

static void on_revoked(void *arg, const struct ledger_answer *a)
{
    struct call *c = arg;
    const bool answered = a->outcome == LEDGER_ANSWERED && a->result != NULL;
    if (answered && (a->result->code == PROTO_OK || is_gone(a->result->code)))
        reply(c, 200);
    else if (answered && a->result->code == PROTO_FORBIDDEN)
        fail_unsupported(c);
    else
        fail_unavailable(c);
}

/* The query comes first, so that a stranger's token causes no command. */
static void on_revoker(void *arg, const struct ledger_answer *a)
{
    struct call *c = arg;
    struct proto_command command = {
        .head = {.kind = PROTO_CMD_key_revoke, .cred = c->cred, .ip = c->ip},
        .body.key_revoke.reason = proto_str_of("signed out")};
    ledger_new_id(&command.head.id);
    const bool answered = a->outcome == LEDGER_ANSWERED && a->answer != NULL;
    if (answered && is_gone(a->answer->code))
        reply(c, 200);
    else if (!answered || ledger_client_submit(c->ctx->ledger, &command, LEDGER_WAIT_MS, false,
                                               on_revoked, c) < 0)
        fail_unavailable(c);
}

static void serve_revoke(struct call *c)
{
    const char *token = parameter(c, "token");
    struct proto_str public_part;
    if (token[0] == '\0')
        fail(c, 400, "invalid_request", "The form needs token.");
    else if (!proto_key_public(proto_str_of(token), &public_part))
        fail_unsupported(c);
    else
        ask_whose(c, token, on_revoker);
}

/* ---- requests ---- */

static const struct route {
    const char *path, *method;
    void (*serve)(struct call *c);
} routes[] = {
    {"/.well-known/oauth-authorization-server", "GET", serve_metadata},
    {START_PATH, "POST", serve_start},
    {TOKEN_PATH, "POST", serve_token},
    {REVOKE_PATH, "POST", serve_revoke},
};

static const struct route *find_route(const struct edge_context *ctx,
                                      const struct http_request *req)
{
    if (!ctx->config->people.terminal_sign_in)
        return NULL;
    const char *path = http_request_path(req);
    for (size_t i = 0; i < sizeof routes / sizeof *routes; i++)
        if (strcmp(path, routes[i].path) == 0)
            return &routes[i];
    return NULL;
}

static bool read_form(struct call *c)
{
    char text[OAUTH_BODY_MAX + 1] = {0};
    const char *twice;
    size_t n;
    const char *body = http_request_body(c->req, &n);
    if (n > 0 && n <= OAUTH_BODY_MAX)
        memcpy(text, body, n);
    if (strlen(text) == n)
        c->form = admin_parameters(c->doc, text, &twice);
    explicit_bzero(text, sizeof text);
    return c->form != NULL;
}

bool oauth_admit(const struct edge_context *ctx, struct http_request *req)
{
    if (find_route(ctx, req) == NULL)
        return false;
    http_request_limit_body(req, OAUTH_BODY_MAX);
    return true;
}

static struct call *call_new(struct edge_context *ctx, struct http_request *req)
{
    struct call *c = malloc(sizeof *c);
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    if (c == NULL || doc == NULL) {
        yyjson_mut_doc_free(doc);
        free(c);
        return NULL;
    }
    *c = (struct call){
        .ctx = ctx, .web = &ctx->config->web, .req = req, .doc = doc, .out = yyjson_mut_obj(doc)};
    c->ip.p = (const char *)c->ip_bytes;
    c->ip.n = edge_sender(req, &ctx->config->trusted_proxies, c->ip_bytes);
    return c;
}

bool oauth_serve(struct edge_context *ctx, struct http_request *req)
{
    const struct route *route = find_route(ctx, req);
    if (route == NULL)
        return false;
    struct call *c = call_new(ctx, req);
    if (c == NULL) {
        http_abort(req);
    } else if (strcmp(http_request_method_name(req), route->method) != 0) {
        http_request_note_field(req, "allow", route->method);
        fail(c, 405, "invalid_request", "This path takes only the method in the header Allow.");
    } else if (!read_form(c)) {
        fail(c, 400, "invalid_request",
             "The body must be a URL-encoded form of short UTF-8 texts, with each name only once.");
    } else {
        route->serve(c);
    }
    return true;
}

/* SPDX-License-Identifier: Apache-2.0
 * holdfastctl --url: an operation of the table, by an edge's /admin/v1. The edge looks names up and
 * makes new keys.
 */
#include "tools/ctl/ctl.h"

#include "proto/base/typed.h"
#include "proto/base/url.h"
#include "tools/ctl/host/own_edge.h"
#include "tools/ctl/session_file.h"
#include "tools/ctl/terminal/answer.h"
#include "tools/request/request.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum { ANSWER_MAX = 8 << 20, TOKEN_FILE_MAX = 512, PARAMETER_MAX = 1024 };

struct remote {
    struct ctl *c;
    bool skips_checks;
    struct request request;
    struct request_message message;
    const char *path;
    bool has_prefix; /* the path of c->url stands before `path` */
    struct own_edge own;
    bool exports;            /* the edge writes the lines, and they are printed as they come */
    bool fits_document;      /* they are kept in `request` instead, and fitted to the terminal */
    yyjson_mut_val *filters; /* of --follow */
    char *cookie;            /* gets the answer's session; NULL: the request has a credential */
    bool by_session;         /* that credential is the stored session */
    bool is_public;          /* it needs neither */
    bool takes_edit_token;
};

/* ---- the request ---- */

static void add_parameter(struct request *request, const char *name, yyjson_mut_val *v)
{
    char text[PARAMETER_MAX];
    struct proto_text t = proto_text_over(text, sizeof text);
    const bool list = yyjson_mut_is_arr(v);
    proto_text_put(&t, name);
    for (size_t i = 0; i < (list ? yyjson_mut_arr_size(v) : 1); i++) {
        yyjson_mut_val *item = list ? yyjson_mut_arr_get(v, i) : v;
        proto_text_put(&t, i > 0 ? "," : "=");
        if (yyjson_mut_is_str(item))
            proto_text_put(&t, yyjson_mut_get_str(item));
        else if (yyjson_mut_is_bool(item))
            proto_text_put(&t, yyjson_mut_get_bool(item) ? "yes" : "no");
        else
            proto_text_int(&t, yyjson_mut_get_sint(item));
    }
    request_add_query(request, text);
}

/* false: there is none for this URL. */
static bool set_session(struct remote *r)
{
    char cookie[CTL_COOKIE_MAX];
    r->by_session = session_file_read(r->c->url, cookie);
    if (r->by_session)
        request_set_cookie(&r->request, cookie);
    explicit_bzero(cookie, sizeof cookie);
    return r->by_session;
}

/* A token that is given wins over the stored session. */
static int set_token(struct remote *r)
{
    const char *path = r->c->token_file, *variable = getenv("HOLDFAST_TOKEN");
    char why[BASE_TYPED_WHY];
    if ((r->by_session || (!path && !(variable && variable[0]))) && set_session(r))
        return CTL_OK;
    char *token =
        path ? base_typed_key_file(path, TOKEN_FILE_MAX, why) : base_typed_key(variable, why);
    if (!token)
        return ctl_fail(r->c, CTL_USAGE, "config", "%s: %s", path ? path : "$HOLDFAST_TOKEN", why);
    const bool fits = strncmp(token, "ad-hf-", 6) == 0 || strncmp(token, "sk-hf-", 6) == 0 ||
                      (r->takes_edit_token && strncmp(token, "sv-hf-", 6) == 0);
    request_set_token(&r->request, token);
    base_typed_free(token);
    if (!fits && r->takes_edit_token)
        return ctl_fail(r->c, CTL_USAGE, "config",
                        "this needs the token of edit.token, in --token-file or $HOLDFAST_TOKEN");
    return fits ? CTL_OK
                : ctl_fail(r->c, CTL_USAGE, "config",
                           "--url needs an admin token or a key, in --token-file or "
                           "$HOLDFAST_TOKEN; a member signs in with 'holdfastctl login'");
}

static size_t on_header(char *p, size_t one, size_t n, void *arg)
{
    static const char name[] = "set-cookie:";
    struct remote *r = arg;
    char line[2 * CTL_COOKIE_MAX], cookie[CTL_COOKIE_MAX];
    _Static_assert(CTL_COOKIE_MAX == 128, "the width in the format");
    (void)snprintf(line, sizeof line, "%.*s", (int)n, p);
    if (strncasecmp(line, name, sizeof name - 1) == 0 &&
        sscanf(line + sizeof name - 1, " %127[^; \r\n]", cookie) == 1 &&
        strstr(cookie, "holdfast=wb-hf-"))
        memcpy(r->cookie, cookie, strlen(cookie) + 1);
    return one * n;
}

/* An edge takes a cookie only with this field, which no page of another site can set. */
static const char same_origin[] = "sec-fetch-site: same-origin";

/* A proxy may serve the edge under the path of c->url. */
static void set_path(struct remote *r, const char *path)
{
    char whole[2 * PARAMETER_MAX];
    const char *prefix = base_url_path(r->c->url);
    const int n = (int)(session_file_base(r->c->url).n - (uint32_t)(prefix - r->c->url));
    (void)snprintf(whole, sizeof whole, "%.*s%s", n, prefix, path);
    request_set_path(&r->request, whole);
    r->path = path;
    r->has_prefix = n > 0;
}

static void drop_prefix(struct remote *r)
{
    request_set_path(&r->request, r->path);
    r->has_prefix = false;
}

/* The public name may not resolve on this machine, and the proxy may not run yet. */
static void go_to_own_edge(struct remote *r)
{
    struct own_port *web = &r->own.web;
    (void)request_set_url(&r->request, web->local_url);
    drop_prefix(r);
    r->request.connect_to = web->connect_to;
    r->request.is_direct = true;
    if (web->ca[0])
        request_trust(&r->request, web->ca, REQUEST_CAS_USUAL);
    else if (web->cert[0])
        request_trust(&r->request, web->cert, REQUEST_CAS_USUAL);
}

static int prepare(struct remote *r, const char *path)
{
    const char *authority = getenv("SSL_CERT_FILE");
    if (!request_set_url(&r->request, r->c->url))
        return ctl_fail(r->c, CTL_USAGE, "usage",
                        "--url: expected https://HOST, or http:// on loopback");
    set_path(r, path);
    r->request.connect_ms = (long)r->c->timeout_ms;
    r->request.idle_s = (long)r->c->timeout_ms / 1000;
    r->request.is_direct = strncmp(r->c->url, "https://", 8) != 0;
    if (authority && authority[0])
        request_trust(&r->request, authority, REQUEST_CAS_USUAL);
    if (r->c->url == r->c->conf.web_url && own_edge_find(&r->own, r->c->conf.path))
        go_to_own_edge(r);
    r->message.headers[0] = same_origin;
    if (r->is_public)
        return CTL_OK;
    if (!r->cookie)
        return set_token(r);
    r->request.on_header = on_header;
    r->request.arg = r;
    return CTL_OK;
}

/* ---- the answer ---- */

/* *answer is written on success only, and not for an export. lost: the code if no answer comes. */
static int perform(struct remote *r, yyjson_mut_val *parameters, const char *lost,
                   yyjson_mut_val **answer)
{
    struct ctl *c = r->c;
    request_clear_query(&r->request);
    JSON_KEYS (name, parameters)
        add_parameter(&r->request, yyjson_mut_get_str(name), JSON_VALUE(name));
    const enum request_outcome outcome = request_send(&r->request, &r->message);
    if (outcome != REQUEST_ANSWERED)
        return ctl_fail(c, CTL_UNAVAILABLE, lost, "%s: %s%s", c->url, r->request.cause,
                        outcome == REQUEST_UNTRUSTED ? ". $SSL_CERT_FILE can name its CA" : "");
    const long status = r->request.status;
    if (status == 200 && r->exports)
        return CTL_OK;
    yyjson_doc *doc =
        yyjson_read(base_buf_at(&r->request.response), base_buf_len(&r->request.response), 0);
    yyjson_mut_val *v = yyjson_val_mut_copy(c->doc, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    if (status == 200 && yyjson_mut_is_obj(v)) {
        *answer = v;
        return CTL_OK;
    }
    const char *code = yyjson_mut_get_str(yyjson_mut_ptr_get(v, "/error/code"));
    const char *message = yyjson_mut_get_str(yyjson_mut_ptr_get(v, "/error/message"));
    if (!code || !message)
        return ctl_fail(c, CTL_UNAVAILABLE, "protocol",
                        "%s: status %ld, and no answer of the admin API", c->url, status);
    if (r->has_prefix && strcmp(code, "unknown_path") == 0) { /* no proxy has removed it */
        drop_prefix(r);
        return perform(r, parameters, lost, answer);
    }
    if (r->by_session && strcmp(code, proto_code_name(PROTO_UNAUTHENTICATED)) == 0)
        message = "your session has ended: sign in again with 'holdfastctl login'";
    return ctl_fail(c,
                    status > 501 || strcmp(code, "busy") == 0 ? CTL_UNAVAILABLE
                    : strcmp(code, "invalid") == 0            ? CTL_USAGE
                                                              : CTL_REFUSED,
                    code, "%s", message);
}

/* The key returns the first answer, with its secret. The command id also protects a repeat after a
 * day, in another session, or at an edge that takes no key. */
static int change(struct remote *r, yyjson_mut_val *parameters, yyjson_mut_val *object)
{
    struct ctl *c = r->c;
    char field[64] = "x-holdfast-command-id: ", key[64] = "idempotency-key: ";
    if (proto_uuid_none(&c->command_id))
        ledger_new_id(&c->command_id);
    proto_uuid_print(&c->command_id, field + strlen(field));
    proto_uuid_print(&c->command_id, key + strlen(key));
    char *body = yyjson_mut_val_write(object, 0, NULL);
    if (!body)
        return ctl_fail(c, CTL_USAGE, "usage", "an option is not UTF-8");
    r->message = (struct request_message){
        .headers = {field, key, "content-type: application/json", same_origin}, .body = body};
    if (r->skips_checks)
        r->message.headers[4] = "x-holdfast-edge-checks: no";
    int rv = perform(r, parameters, "outcome_unknown", &c->out);
    r->message = (struct request_message){.headers = {same_origin}};
    if (rv == CTL_UNAVAILABLE)
        out_uuid(c, c->out, "command_id", &c->command_id);
    explicit_bzero(body, strlen(body)); /* it may have a password */
    free(body);
    return rv;
}

/* left: rows; 0: all. */
static int list(struct remote *r, const char *name, yyjson_mut_val *parameters, int64_t left)
{
    yyjson_mut_val *page = NULL, *row, *rows = yyjson_mut_obj_get(r->c->out, name);
    int rv;
    rows = rows ? rows : out_list(r->c, name);
    while ((rv = perform(r, parameters, "unavailable", &page)) == CTL_OK) {
        const uint64_t next = yyjson_mut_get_uint(yyjson_mut_obj_remove_key(page, "next"));
        /* The first page's other fields win: the period of a later one has a later "7d". */
        JSON_KEYS (key, page)
            if (!yyjson_mut_obj_get(r->c->out, admin_text(key).p))
                admin_put(r->c->doc, r->c->out, admin_text(key).p,
                          yyjson_mut_val_mut_copy(r->c->doc, JSON_VALUE(key)));
        while ((row = yyjson_mut_arr_remove_first(yyjson_mut_obj_get(page, name))) != NULL)
            if (yyjson_mut_arr_append(rows, row) && --left == 0)
                return CTL_OK;
        if (next == 0)
            break;
        yyjson_mut_obj_remove_key(parameters, "after");
        out_uint(r->c, parameters, "after", next);
    }
    return rv;
}

static int read_page(struct ctl *c, uint64_t after, yyjson_mut_val **page, void *ctx)
{
    struct remote *r = ctx;
    yyjson_mut_val *parameters = yyjson_mut_val_mut_copy(c->doc, r->filters);
    out_uint(c, parameters, "after", after);
    return perform(r, parameters, "unavailable", page);
}

static int follow(struct remote *r, const struct admin_operation *op, yyjson_mut_val *parameters,
                  const struct proto_query *query)
{
    r->filters = parameters;
    yyjson_mut_obj_remove_key(parameters, "after");
    if (proto_plain_word("today|yesterday", admin_text_of(parameters, "since")).n > 0)
        return ctl_fail(r->c, CTL_USAGE, "usage", "with --follow and --url, give --since a time");
    yyjson_mut_obj_remove_key(parameters, "since");
    if (query->usage.since_us > 0) /* a fixed time: "5m" would skip rows after an outage */
        out_time(r->c, parameters, "since", query->usage.since_us);
    return ctl_follow(r->c, op, query, read_page, r);
}

/* End it with close_remote, also after a failure. */
static int open_remote(struct remote *r, const char *path)
{
    if (!request_open(&r->request))
        return ctl_fail(r->c, CTL_USAGE, "config", "no memory");
    if (r->exports && !r->fits_document)
        r->request.output = stdout;
    r->request.response.limit = r->fits_document ? UINT32_MAX : ANSWER_MAX;
    return prepare(r, path);
}

static void close_remote(struct remote *r)
{
    yyjson_mut_doc_set_root(r->c->doc, r->c->out);
    request_close(&r->request);
}

int ctl_remote_post(struct ctl *c, const char *path, yyjson_mut_val *body,
                    char cookie[CTL_COOKIE_MAX])
{
    struct remote r = {.c = c, .cookie = cookie, .by_session = !cookie};
    int rv = open_remote(&r, path);
    if (rv == CTL_OK)
        rv = change(&r, yyjson_mut_obj(c->doc), body);
    close_remote(&r);
    return rv;
}

int ctl_remote_get(struct ctl *c, const char *path, yyjson_mut_val *parameters,
                   yyjson_mut_val **answer)
{
    struct remote r = {.c = c, .takes_edit_token = true};
    int rv = open_remote(&r, path);
    if (rv == CTL_OK)
        rv = perform(&r, parameters, "unavailable", answer);
    close_remote(&r);
    return rv;
}

int ctl_remote_change(struct ctl *c, const char *path, yyjson_mut_val *body)
{
    struct remote r = {.c = c, .takes_edit_token = true};
    int rv = open_remote(&r, path);
    if (rv == CTL_OK)
        rv = change(&r, NULL, body);
    close_remote(&r);
    return rv;
}

int ctl_remote_public(struct ctl *c, const char *path, uint64_t after, yyjson_mut_val **page)
{
    struct remote r = {.c = c, .is_public = true, .filters = yyjson_mut_obj(c->doc)};
    int rv = open_remote(&r, path);
    if (rv == CTL_OK)
        rv = read_page(c, after, page, &r);
    close_remote(&r);
    return rv;
}

static int run(struct remote r, const struct args *a, const char *path,
               const struct admin_operation *op, yyjson_mut_val *object,
               const struct proto_query *query)
{
    struct ctl *c = r.c;
    const int64_t limit = op->rows && query ? args_number(a, "limit") : 0;
    if (limit > 0 && c->format && !c->follow)
        return ctl_fail(c, CTL_USAGE, "usage", "with --url, CSV and NDJSON take no --limit");
    yyjson_mut_val *parameters = op->command ? yyjson_mut_obj(c->doc) : object;
    const bool names = op->org == ADMIN_ORG_NAMED || op->org == ADMIN_ORG_OR_GROUP;
    const char *org = names && args_given(a, "org") ? args_text(a, "org") : getenv("HOLDFAST_ORG");
    if (op->org == ADMIN_ORG_OR_GROUP && args_given(a, "group"))
        out_uuid(c, parameters, "org", &(struct proto_uuid){0});
    else if (org && org[0]) /* the token of another org is refused */
        out_text(c, parameters, "org", org);
    r.exports = (c->format && !c->follow) || op->author;
    r.fits_document = op->author && c->format == ADMIN_PLAIN && terminal_is_used(c);
    if (r.exports)
        out_text(c, parameters, "format", admin_format_name(c->format));
    int rv = open_remote(&r, path);
    if (rv == CTL_OK && op->command)
        rv = change(&r, parameters, object);
    else if (rv == CTL_OK && c->follow)
        rv = follow(&r, op, parameters, query);
    else if (rv == CTL_OK && op->rows)
        rv = list(&r, op->rows, parameters, limit);
    else if (rv == CTL_OK)
        rv = perform(&r, parameters, "unavailable", &c->out);
    if (rv == CTL_OK && r.fits_document)
        terminal_print_document(c, &r.request.response);
    c->printed |= rv == CTL_OK && op->author;
    if (rv == CTL_OK && admin_is_report(op))
        ctl_report_for_people(c, op);
    close_remote(&r);
    return rv;
}

int ctl_remote(struct ctl *c, const struct args *a, const char *path,
               const struct admin_operation *op, yyjson_mut_val *object,
               const struct proto_query *query)
{
    return run((struct remote){.c = c}, a, path, op, object, query);
}

int ctl_remote_unchecked(struct ctl *c, const char *path, const struct admin_operation *op,
                         yyjson_mut_val *object)
{
    return run((struct remote){.c = c, .skips_checks = true}, c->args, path, op, object, NULL);
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/admin/call.h"

#include "edge/base/sender.h"
#include "proto/admin/person.h"
#include "proto/base/format.h"
#include "proto/base/typed.h"
#include "proto/http/response.h"
#include "proto/text/printed.h"

#include <stdio.h>
#include <stdlib.h>

enum {
    LEDGER_WAIT_MS = 10000,
    BUSY_RETRIES = 2, /* of a query for which the usage store was too late */
};

static void begin_attempt(struct admin_call *c)
{
    static const char *const ways[][2] = {
        {"/admin/v1/sign-in/password", "password"}, {"/admin/v1/sign-in/link", "link"},
        {"/admin/v1/sign-up/", "sign_up"},          {"/admin/v1/sso/", "sso"},
        {"/admin/v1/invite/show", "invitation"},    {"/admin/v1/invite/accept", "invitation"},
        {"/admin/v1/session/start", "token"},       {"/admin/v1/terminal/confirm", "terminal"}};
    c->attempt.ip_n = (uint8_t)c->command.head.ip.n;
    memcpy(c->attempt.ip, c->ip, sizeof c->attempt.ip);
    for (size_t i = 0; i < sizeof ways / sizeof *ways; i++)
        if (strncmp(http_request_path(c->req), ways[i][0], strlen(ways[i][0])) == 0)
            c->attempt.way = ways[i][1];
}

/* Logs a refused sign-in. On other routes, only a credential that is sent and not accepted counts. */
static void fail_attempt(struct admin_call *c, int status, const char *code)
{
    if (c->attempt.way == NULL && status == 401)
        c->attempt.way = http_request_header(c->req, "authorization") != NULL ? "token"
                         : c->attempt.credential[0] != '\0'                   ? "session"
                                                                              : NULL;
    if (c->attempt.way != NULL)
        edge_sign_in_refused(&c->attempt,
                             code[0] != '\0' ? code : proto_code_name(PROTO_UNAUTHENTICATED));
}

struct admin_call *admin_call_new(struct edge_admin *port, struct http_request *req)
{
    struct admin_call *c = calloc(1, sizeof *c);
    yyjson_mut_doc *doc = yyjson_mut_doc_new(NULL);
    if (c == NULL || (c->out = yyjson_mut_obj(doc)) == NULL) {
        http_abort(req);
        yyjson_mut_doc_free(doc);
        free(c);
        return NULL;
    }
    TAILQ_INSERT_TAIL(&port->calls, c, link);
    c->port = port;
    c->req = req;
    c->doc = doc;
    c->cause.web_url = port->config->web.url;
    c->claim.memory = port->memory;
    c->command.head.ip.p = (const char *)c->ip;
    c->command.head.ip.n = edge_sender(req, &port->config->trusted_proxies, c->ip);
    begin_attempt(c);
    return c;
}

struct proto_str admin_call_seal_name(struct admin_call *c, struct proto_str name)
{
    struct admin_reader r = {.doc = c->doc, .head = &c->command.head, .vault = admin_call_vault(c)};
    return admin_seal_name(&r, "name", &name) ? name : proto_str_of("");
}

/* ---- answers ---- */

static void send_json(struct admin_call *c, int status)
{
    const struct http_header headers[] = {
        {"Content-Type", c->content_type ? c->content_type : "application/json"},
        {"Location", status == 201 ? c->location : NULL},
        {"Cache-Control", "no-store"},
        {"X-Content-Type-Options", "nosniff"},
        {"Cross-Origin-Resource-Policy", "same-origin"},
        {"WWW-Authenticate", status == 401 ? "Bearer" : NULL},
        {"Retry-After", c->retry_after[0] != '\0' ? c->retry_after : NULL},
        {"Idempotent-Replayed", c->is_replay ? "true" : NULL},
        {"Allow", status == 405 ? c->method : NULL},
        {"Set-Cookie", status == 200 && c->cookie[0] != '\0' ? c->cookie : NULL},
        {"Set-Cookie", status == 200 && c->other_cookie[0] != '\0' ? c->other_cookie : NULL}};
    size_t n;
    char *text = yyjson_mut_val_write(c->out, 0, &n);
    if (text != NULL) {
        text[n] = '\n'; /* in the place of the NUL */
        http_reply(c->req, status, headers, sizeof headers / sizeof *headers, text, n + 1);
    } else {
        http_abort(c->req);
    }
    free(text);
}

static void wipe_password(const struct admin_call *c)
{
    yyjson_mut_val *v = yyjson_mut_obj_get(c->body, "password");
    if (yyjson_mut_is_str(v))
        explicit_bzero((char *)yyjson_mut_get_str(v), yyjson_mut_get_len(v));
}

void admin_call_release(struct admin_call *c)
{
    if (c->release != NULL)
        c->release(c->own);
    c->release = NULL;
    c->own = NULL;
}

struct http_request *admin_call_hand_over(struct admin_call *c)
{
    struct http_request *req = c->req;
    TAILQ_REMOVE(&c->port->calls, c, link);
    admin_call_release(c);
    if (c->watcher != NULL)
        c->watcher->release(c);
    admin_task_close(&c->task);
    wipe_password(c);
    yyjson_mut_doc_free(c->doc);
    http_claim_close(&c->claim);
    explicit_bzero(c, sizeof *c);
    free(c);
    return req;
}

void admin_call_reply(struct admin_call *c, int status)
{
    if (c->watcher != NULL && c->watcher->takes_reply(c, status))
        return;
    if (!c->streaming)
        send_json(c, status);
    else if (status == 200)
        http_end(c->req, NULL, 0);
    else
        http_abort(c->req);
    (void)admin_call_hand_over(c);
}

static void write_error(struct admin_call *c, const char *code, const char *message,
                        const char *field)
{
    yyjson_mut_val *error = yyjson_mut_obj_add_obj(c->doc, c->out, "error");
    yyjson_mut_obj_add_str(c->doc, error, "code", code);
    yyjson_mut_obj_add_str(c->doc, error, "message", message);
    if (field != NULL)
        yyjson_mut_obj_add_str(c->doc, error, "field", field);
}

/* Returns a copy in which '?' replaces each byte that is not UTF-8. A message may quote a request,
 * and may have been cut inside a character. It could not be written as JSON then. */
static const char *as_utf8(struct admin_call *c, const char *message)
{
    char *copy = (char *)yyjson_mut_get_str(yyjson_mut_strcpy(c->doc, message));
    if (copy == NULL)
        return message;
    const size_t n = strlen(copy);
    for (size_t at = base_typed_utf8(copy, n); at < n; at += base_typed_utf8(copy + at, n - at))
        copy[at] = '?';
    return copy;
}

bool admin_call_fail_as(struct admin_call *c, int status, const char *code, const char *message,
                        const char *field)
{
    fail_attempt(c, status, code);
    message = as_utf8(c, message);
    c->out = yyjson_mut_obj(c->doc);
    if (c->write_error != NULL)
        c->write_error(c, status, message, field);
    else
        write_error(c, code, message, field);
    admin_call_reply(c, status);
    return false;
}

bool admin_call_fail(struct admin_call *c, int status, const char *code, const char *format, ...)
{
    char message[ADMIN_WHY_MAX];
    BASE_FORMAT(message, sizeof message, format);
    return admin_call_fail_as(c, status, code, message, NULL);
}

bool admin_call_fail_field(struct admin_call *c, const char *field, const char *why)
{
    char message[ADMIN_WHY_MAX];
    (void)snprintf(message, sizeof message, "%.*s%s", ADMIN_WHY_MAX / 2, field, why);
    return admin_call_fail_as(c, 400, "invalid", message, field);
}

void admin_call_busy(struct admin_call *c)
{
    admin_call_fail(c, 429, "busy", "too many requests at once (at most %d); nothing was changed",
                    c->cause.member ? ADMIN_MEMBER_CALLS_MAX : ADMIN_CALLS_MAX);
}

void admin_call_refused(struct admin_call *c, const struct proto_result *result)
{
    char why[ADMIN_WHY_MAX];
    /* The revoked key is the one that the command is about, not the caller's. */
    const int status = result->code == PROTO_KEY_REVOKED ? 409 : (int)proto_code_http(result->code);
    admin_refusal(&c->command, result, &c->cause, "", why);
    admin_call_fail_as(c, status, proto_code_name(result->code), why, NULL);
}

void admin_call_decided(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->result->code == PROTO_OK)
        admin_call_reply(c, 200);
    else
        admin_call_refused(c, a->result);
}

bool admin_answer_row(const struct ledger_answer *a, unsigned query, union admin_row *row)
{
    struct proto_str bytes;
    return proto_answer_row(a->answer, &bytes) && admin_row_get(query, bytes, row);
}

/* ---- the ledger ---- */

static bool is_abandoned(const struct admin_call *c)
{
    return http_request_is_gone(c->req) && (c->watcher == NULL || !c->watcher->has_steps(c));
}

static void unavailable(struct admin_call *c)
{
    if (c->task.takes_failures)
        c->then(c, &(struct ledger_answer){.outcome = LEDGER_UNAVAILABLE});
    else if (c->op != NULL && c->op->command == 0)
        admin_call_fail_as(c, 503, "unavailable", "the ledger is not available", NULL);
    else
        admin_call_fail_as(c, 503, "unavailable",
                           "the ledger is not available; nothing was changed", NULL);
}

/* If org_open was refused, the query says why. */
static void on_opened(void *arg, const struct ledger_answer *a)
{
    struct admin_call *c = arg;
    if (a->outcome == LEDGER_ANSWERED)
        admin_call_ask(c, c->then);
    else
        unavailable(c);
}

static void open_org(struct admin_call *c)
{
    struct proto_command open = {.head = c->command.head, .body.org_open.reason = {"", 0}};
    open.head.kind = PROTO_CMD_org_open;
    open.head.attempt.n = 0;
    ledger_new_id(&open.head.id);
    c->opened = true;
    if (ledger_client_submit(c->port->ledger, &open, LEDGER_WAIT_MS, false, on_opened, c) < 0)
        unavailable(c);
}

static void query_refused(struct admin_call *c, const struct proto_answer *answer)
{
    const unsigned code = answer->code;
    char why[ADMIN_WHY_MAX];
    c->cause.stop = answer->next;
    admin_query_refusal(&c->query, code, &c->cause, "", why);
    admin_call_fail_as(c, (int)proto_code_http(code), proto_code_name(code), why, NULL);
}

/* A route with a state of its own may keep all rows until it answers. A few rows always fit, so an org
 * whose calls have filled its share can still stop them. */
static bool has_room(struct admin_call *c, uint32_t rows)
{
    enum { ROW_BYTES = 1024, FEW_BYTES = 512 << 10 };
    struct proto_uuid org;
    const bool is_document = c->task.own != NULL && c->op->author != NULL;
    if (c->release == NULL && !is_document)
        return true;
    const size_t bytes = http_claim_bytes(&c->claim) + (size_t)rows * ROW_BYTES;
    memcpy(org.b, c->party.id, sizeof org.b);
    http_claim_assign(&c->claim, &org, 1);
    http_claim_set(&c->claim, bytes, 0);
    if (bytes <= FEW_BYTES || http_claim_fits(&c->claim, bytes))
        return true;
    c->claim.memory->refusals++;
    (void)snprintf(c->retry_after, sizeof c->retry_after, "1");
    return admin_call_fail_as(c, 503, "unavailable", HTTP_MEMORY_REFUSAL, NULL);
}

static void take_rows(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->outcome != LEDGER_ANSWERED || a->answer == NULL || is_abandoned(c)) {
        unavailable(c);
        return;
    }
    const unsigned code = a->answer->code;
    if (!has_room(c, a->answer->n))
        return;
    if (code == PROTO_OK || c->task.takes_failures || c->takes_refusals)
        c->then(c, a);
    else if (code == PROTO_ORG_NOT_OPEN && !c->opened)
        open_org(c);
    else
        query_refused(c, a->answer);
}

static void on_rows(void *arg, const struct ledger_answer *a);

/* Never from a node's old data: that could honour a session that has ended. */
static bool send_query(struct admin_call *c)
{
    struct ledger_client *ledger =
        proto_query_about_usage(c->query.head.kind) ? c->port->reports : c->port->ledger;
    c->turn = ADMIN_ASKS;
    return !is_abandoned(c) &&
           ledger_client_query(ledger, &c->query, false, LEDGER_WAIT_MS, on_rows, c) >= 0;
}

/* A node stores its latest calls before it answers, which can take longer than one query may wait.
 * A task that takes failures has its own retries. */
static bool retry_if_busy(struct admin_call *c, const struct ledger_answer *a)
{
    if (a->answer == NULL || a->answer->code != PROTO_USAGE_BUSY || c->task.takes_failures ||
        c->busy_retries == BUSY_RETRIES)
        return false;
    c->busy_retries++;
    return send_query(c);
}

/* The party's next query has its turn. After a time-out all its waiting queries fail, too. Else
 * their time-outs would add up. */
static void on_rows(void *arg, const struct ledger_answer *a)
{
    struct admin_call *c = arg;
    if (retry_if_busy(c, a))
        return;
    struct edge_admin *port = c->port;
    const struct admin_party party = c->party;
    const bool late = a->answer == NULL || a->answer->code == PROTO_USAGE_BUSY;
    c->turn = ADMIN_NO_QUERY;
    take_rows(c, a);
    while ((c = admin_share_next(port, &party)) != NULL) {
        if (late)
            take_rows(c, a);
        else if (send_query(c))
            break;
        else
            unavailable(c);
    }
}

void admin_call_ask(struct admin_call *c, admin_step *then)
{
    c->then = then;
    c->query.head.cred = c->command.head.cred;
    c->query.head.org = c->command.head.org;
    if (!admin_share_waits(c) && !send_query(c))
        unavailable(c);
}

static void on_result(void *arg, const struct ledger_answer *a)
{
    struct admin_call *c = arg;
    const bool is_decided = a->outcome == LEDGER_ANSWERED && a->result != NULL;
    if (is_decided && c->watcher != NULL && c->watcher->takes_result(c, a->result))
        return;
    if (is_decided)
        c->then(c, a);
    else if (a->outcome == LEDGER_UNKNOWN && !c->task.takes_failures)
        admin_call_fail(c, 504, "outcome_unknown",
                        "the ledger did not answer in time; command %s may have been done",
                        proto_uuid_string(&c->command.head.id).text);
    else
        unavailable(c);
}

void admin_call_submit(struct admin_call *c, admin_step *then)
{
    c->then = then;
    if (c->watcher != NULL)
        c->watcher->before_command(c);
    if (ledger_client_submit(c->port->ledger, &c->command, LEDGER_WAIT_MS, false, on_result, c) < 0)
        unavailable(c);
}

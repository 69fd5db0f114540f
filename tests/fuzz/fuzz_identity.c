/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes all sign-in methods and SCIM, from the request to a real state machine. Sockets and
 * password hashing are mocked. Each line of the input is one of these:
 *
 *   POST /path?query body   A request, with any method.
 *   <200 body               The identity provider's next response. An id_token that is an object
 *                           becomes a JWT. Status 0 means no response, and 1 an oversized response.
 *   +name value             Sets a header for all further requests. An empty value removes it.
 *   !2 code                 The ledger refuses the second request from now with this code. With an
 *                           unknown code, the ledger's answer is lost.
 *   #letters                Settings (identity_edge.h).
 *
 * The client keeps cookies. $name is replaced by the value of that name in an earlier response.
 *
 * - Each request gets exactly one response, which is valid JSON.
 * - No response header contains a line break.
 * - The ledger can decode each command.
 * - A session starts only after the ledger has accepted a command.
 *
 * FUZZ_TRACE=1 prints the responses.
 */
#include "edge/fetch/encode.h"
#include "edge/people/grant.h"
#include "edge/people/service.h"
#include "edge/people/ticket.h"
#include "proto/base/clock.h"
#include "proto/base/str.h"
#include "proto/http/response.h"
#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/identity_edge.h"
#include "tests/fuzz/wrap.h"

enum { LINES_MAX = 48, LINE_BYTES = 16384, NAMES_MAX = 16 };

/* Each string has its own allocation, so that AddressSanitizer detects a read past its end. */
struct table {
    char *name[NAMES_MAX], *value[NAMES_MAX];
    unsigned n;
};

struct http_request {
    char *method, *path, *query, *body;
    size_t body_n;
    unsigned responses;
};

static struct run {
    char *rest; /* The lines that have not been read. */
    struct table headers, cookies, values;
    struct machine machine;
    unsigned fault_in, fault_code;
    bool accepted; /* The ledger has accepted the last command of this request. */
    /* At most one of the next three operations is pending. */
    ledger_done *on_answer;
    fetch_progress *on_fetched;
    void (*on_proof)(void *arg, const struct proto_hash *proof);
    void *arg;
    struct ledger_answer answer;
    struct proto_result result;
    struct proto_answer rows;
    struct fetch_call *fetch;
    struct proto_hash proof;
} run;
static bool traces;

/* ---- texts ---- */

static char *copy_until(const char *text, const char *stops)
{
    return fuzz_string(text, strcspn(text, stops));
}

static unsigned table_find(const struct table *t, const char *name)
{
    unsigned i = 0;
    while (i < t->n && strcmp(t->name[i], name) != 0)
        i++;
    return i;
}

/* Stores the value up to its first character from `stops`. A full table ignores a new name. */
static void table_set(struct table *t, const char *name, const char *value, const char *stops)
{
    const unsigned i = table_find(t, name);
    if (i == NAMES_MAX)
        return;
    if (i == t->n)
        t->name[t->n++] = copy_until(name, "");
    free(t->value[i]);
    t->value[i] = copy_until(value, stops);
}

static void table_close(struct table *t)
{
    for (unsigned i = 0; i < t->n; i++) {
        free(t->name[i]);
        free(t->value[i]);
    }
}

/* Returns the next line, with each $name replaced. The caller frees the line. */
static char *next_line(void)
{
    static char line[LINE_BYTES];
    struct proto_text t = proto_text_over(line, sizeof line);
    char *parts = strsep(&run.rest, "\n");
    proto_text_put(&t, strsep(&parts, "$"));
    while (parts != NULL) {
        const char *part = strsep(&parts, "$");
        for (unsigned i = 0; i < run.values.n; i++) {
            if (base_starts_with(part, run.values.name[i])) {
                proto_text_put(&t, run.values.value[i]);
                part += strlen(run.values.name[i]);
                break;
            }
        }
        proto_text_put(&t, part);
    }
    if (traces)
        (void)fprintf(stderr, "%s\n", line);
    return fuzz_string(line, t.n);
}

/* ---- the client ---- */

WRAP(enum http_method, http_request_method, const struct http_request *req)
{
    static const char *const names[] = {"GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"};
    enum http_method method = HTTP_METHOD_GET;
    while (method < HTTP_METHOD_OTHER && strcmp(names[method], req->method) != 0)
        method++;
    return method;
}

WRAP(const char *, http_request_method_name, const struct http_request *req)
{
    return req->method;
}

WRAP(const char *, http_request_path, const struct http_request *req)
{
    return req->path;
}

WRAP(const char *, http_request_query, const struct http_request *req)
{
    return req->query;
}

WRAP(char *, http_request_body, struct http_request *req, size_t *len)
{
    *len = req->body_n;
    return req->body;
}

WRAP(const char *, http_request_header, const struct http_request *req, const char *name)
{
    const unsigned i = table_find(&run.headers, name);
    return i < run.headers.n && run.headers.value[i][0] != '\0' ? run.headers.value[i] : NULL;
}

WRAP(const char *, http_request_peer, const struct http_request *req)
{
    return "127.0.0.1";
}

WRAP(bool, http_request_is_gone, const struct http_request *req)
{
    return false;
}

WRAP(void, http_request_note_field, struct http_request *req, const char *name, const char *value)
{
}

static void keep_cookie(const char *header)
{
    char all[2 * ADMIN_COOKIE_MAX];
    struct proto_text t = proto_text_over(all, sizeof all);
    char *name = copy_until(header, "=");
    FUZZ_HOLDS(run.accepted || strstr(header, "holdfast=wb-hf-") == NULL);
    table_set(&run.cookies, name, header, ";");
    free(name);
    for (unsigned i = 0; i < run.cookies.n; i++) {
        proto_text_put(&t, i > 0 ? "; " : "");
        proto_text_put(&t, run.cookies.value[i]);
    }
    table_set(&run.headers, "cookie", all, "");
}

/* Saves the JSON fields of a response, and the parameters of its URLs, for use as $name. */
static void keep_values(const char *body)
{
    static const char *const marks[][2] = {{"state", "&state="},
                                           {"nonce", "&nonce="},
                                           {"ticket", "?ticket="},
                                           {"device_code", "\"device_code\":\""},
                                           {"user_code", "\"user_code\":\""},
                                           {"access_token", "\"access_token\":\""}};
    for (size_t i = 0; i < sizeof marks / sizeof *marks; i++) {
        const char *at = strstr(body, marks[i][1]);
        if (at != NULL)
            table_set(&run.values, marks[i][0], at + strlen(marks[i][1]), "&\"");
    }
}

WRAP(void, http_reply, struct http_request *req, int status, const struct http_header *headers,
     size_t count, const void *body, size_t len)
{
    char *text = fuzz_string(body, len);
    yyjson_doc *doc = yyjson_read(text, len, 0);
    if (traces)
        (void)fprintf(stderr, "    %d %.*s\n", status, (int)strcspn(text, "\n"), text);
    req->responses++;
    FUZZ_HOLDS(status >= 200 && status < 600);
    FUZZ_HOLDS(status == 303 || yyjson_is_obj(yyjson_doc_get_root(doc)));
    for (const struct http_header *h = headers; h < headers + count; h++) {
        FUZZ_HOLDS(h->value == NULL || strpbrk(h->value, "\r\n") == NULL);
        if (h->value != NULL && strcmp(h->name, "Set-Cookie") == 0)
            keep_cookie(h->value);
    }
    keep_values(text);
    yyjson_doc_free(doc);
    free(text);
}

/* An abort does not count as a response, so the check in serve() fails. */
WRAP(void, http_abort, struct http_request *req)
{
}

/* ---- the ledger, and passwords ---- */

/* Returns false if a '!' line replaces the ledger's answer to this request. */
static bool reaches_ledger(ledger_done *done, void *arg)
{
    FUZZ_HOLDS(run.on_answer == NULL);
    run.on_answer = done;
    run.arg = arg;
    run.answer = (struct ledger_answer){.detail = "", .result = &run.result, .answer = &run.rows};
    const bool is_due = run.fault_in == 1;
    if (run.fault_in > 0)
        run.fault_in--;
    if (is_due) {
        run.result = (struct proto_result){.code = (uint16_t)run.fault_code};
        run.rows = (struct proto_answer){.code = run.result.code, .r = proto_reader_over("", 0)};
        if (run.fault_code == PROTO_CODE_COUNT)
            run.answer = (struct ledger_answer){.outcome = LEDGER_UNKNOWN, .detail = ""};
        return false;
    }
    if (run.machine.core == NULL)
        machine_restore(&run.machine, &identity_checkpoint);
    run.machine.ids.now_us = base_wall_us();
    return true;
}

WRAP(int, ledger_client_submit, struct ledger_client *client, const struct proto_command *c,
     unsigned timeout_ms, bool urgent, ledger_done *done, void *arg)
{
    if (reaches_ledger(done, arg))
        run.result = machine_submit(&run.machine, c);
    run.accepted = run.result.code == PROTO_OK;
    return 0;
}

WRAP(int, ledger_client_query, struct ledger_client *client, const struct proto_query *q,
     bool stale, unsigned timeout_ms, ledger_done *done, void *arg)
{
    FUZZ_HOLDS(!stale);
    if (reaches_ledger(done, arg))
        run.rows = machine_ask(&run.machine, q);
    return 0;
}

WRAP(uint32_t, ledger_client_level, const struct ledger_client *client)
{
    return PROTO_LEVEL_LATEST;
}

static void plan_fault(const char *line)
{
    char *name;
    run.fault_in = (unsigned)strtoul(line, &name, 10);
    name += strspn(name, " ");
    run.fault_code = PROTO_OK + 1;
    while (run.fault_code < PROTO_CODE_COUNT && strcmp(proto_code_name(run.fault_code), name) != 0)
        run.fault_code++;
}

WRAP(int, people_prover_add, struct people_prover *p, const struct people_proof_order *order)
{
    if (identity_edge_has('b'))
        return -EBUSY;
    proto_sha256_of(order->password->text, order->password->n, &run.proof);
    run.on_proof = order->done;
    run.arg = order->arg;
    return 0;
}

/* ---- the identity provider ---- */

WRAP(int, fetch_whole, struct fetcher *f, const struct fetch_request *request, size_t most_bytes,
     fetch_progress *done, void *arg, struct fetch_call **out)
{
    FUZZ_HOLDS(base_starts_with(request->server->base_url, "https://"));
    FUZZ_HOLDS(strpbrk(request->server->base_url, " \r\n") == NULL);
    for (size_t i = 0; request->fields[i] != NULL; i++)
        FUZZ_HOLDS(strpbrk(request->fields[i], "\r\n") == NULL);
    *out = run.fetch = calloc(1, sizeof *run.fetch);
    FUZZ_HOLDS(run.fetch != NULL);
    run.on_fetched = done;
    run.arg = arg;
    return 0;
}

WRAP(void, fetch_free, struct fetch_call *call)
{
    if (call != NULL)
        base_buf_close(&call->in);
    free(call);
}

static void put_with_jwt(struct proto_text *t, const char *body)
{
    static const char name[] = "\"id_token\":";
    const char *claims = strstr(body, name);
    if (claims != NULL && claims[strlen(name)] == '{') {
        claims += strlen(name);
        yyjson_doc *doc = yyjson_read(claims, strlen(claims), YYJSON_READ_STOP_WHEN_DONE);
        const size_t n = yyjson_doc_get_read_size(doc);
        yyjson_doc_free(doc);
        proto_text_raw(t, body, (size_t)(claims - body));
        proto_text_put(t, "\"e30.");
        fetch_put_base64url(t, claims, n);
        proto_text_put(t, ".c2ln\"");
        body = claims + n;
    }
    proto_text_put(t, body);
}

static void read_response(struct fetch_call *call)
{
    static char text[2 * LINE_BYTES];
    struct proto_text t = proto_text_over(text, sizeof text);
    call->end = FETCH_UNKNOWN;
    if (run.rest == NULL || run.rest[0] != '<')
        return;
    run.rest++;
    char *line = next_line(), *body;
    call->status = (int)(strtoul(line, &body, 10) % 1000);
    call->too_large = call->status == 1;
    if (call->status > 1)
        call->end = FETCH_COMPLETE;
    put_with_jwt(&t, body);
    base_buf_init(&call->in, sizeof text);
    FUZZ_HOLDS(base_buf_add(&call->in, text, t.n) == 0);
    free(line);
}

/* ---- the input ---- */

/* Completes the edge's pending operation. Returns false if none is pending. */
static bool complete(void)
{
    struct run was = run;
    run.on_answer = NULL;
    run.on_fetched = NULL;
    run.on_proof = NULL;
    if (was.on_answer != NULL) {
        was.on_answer(was.arg, &was.answer);
    } else if (was.on_proof != NULL) {
        was.on_proof(was.arg, &was.proof);
    } else if (was.on_fetched != NULL) {
        read_response(was.fetch);
        was.on_fetched(was.arg, was.fetch);
    } else {
        return false;
    }
    return true;
}

/* Returns a copy of the next token of *line. The copy ends before any CR, because the real HTTP
 * server never passes a CR to a handler. */
static char *take(char **line, const char *separator)
{
    return copy_until(*line != NULL ? strsep(line, separator) : "", "\r");
}

static void serve(char *line)
{
    struct http_request req = {.method = take(&line, " ")};
    char *target = strsep(&line, " ");
    req.path = take(&target, "?");
    req.query = take(&target, "");
    req.body_n = line != NULL ? strlen(line) : 0;
    req.body = (char *)fuzz_copy(line, req.body_n);
    run.accepted = false;
    if (identity_edge_serve(&req)) {
        while (complete())
            continue;
        FUZZ_HOLDS(req.responses == 1);
    }
    free(req.method);
    free(req.path);
    free(req.query);
    free(req.body);
}

static void set_header(char *line)
{
    const char *name = strsep(&line, " ");
    table_set(&run.headers, name, line != NULL ? line : "", "\r");
}

/* Defines the $names that no response reveals: a sign-up ticket, which is sent by mail, an expired
 * sign-in ticket, and an expired device code. */
static void add_tickets(void)
{
    char text[PEOPLE_TICKET_TEXT];
    struct people_ticket ticket = {.address = "new@example.com"};
    const struct grant old = {.seed = {{1}}};
    ledger_new_id(&ticket.org);
    people_ticket_seal(&ticket, &identity_vault, text);
    table_set(&run.values, "sealed_sign_up", text, "");
    grant_seal(&old, &identity_vault, GRANT_TICKET, text);
    table_set(&run.values, "sealed_old_ticket", text, "");
    grant_seal(&old, &identity_vault, GRANT_DEVICE_CODE, text);
    table_set(&run.values, "sealed_old_code", text, "");
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    char *text = fuzz_string(data, n);
    traces = getenv("FUZZ_TRACE") != NULL;
    identity_edge_begin();
    run = (struct run){.rest = text};
    table_set(&run.headers, "content-type", "application/json", "");
    table_set(&run.headers, "sec-fetch-site", "same-origin", "");
    if (strstr(text, "$sealed") != NULL)
        add_tickets();
    for (unsigned i = 0; i < LINES_MAX && run.rest != NULL; i++) {
        char *line = next_line();
        if (line[0] == '+')
            set_header(line + 1);
        else if (line[0] == '!')
            plan_fault(line + 1);
        else if (line[0] == '#')
            identity_edge_configure(line + 1);
        else
            serve(line);
        free(line);
    }
    identity_edge_end();
    core_machine_free(run.machine.core);
    table_close(&run.headers);
    table_close(&run.cookies);
    table_close(&run.values);
    free(text);
    return 0;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/admin/repeat.h"

#include "edge/admin/stored_answer.h"
#include "proto/base/clock.h"
#include "proto/text/printed.h"

#include <stdlib.h>

enum {
    KEY_MAX = 255, /* Bytes of the header. */
    LOOK_EVERY_MS = 20,
    CUT_OFF_US = 3000000, /* An attempt that has made no step for this long is taken over. */
    WAIT_MS = 10000,      /* A repeat waits this long for another attempt. */
    /* Once a change is made, its client waits only this long for the answer to be stored. */
    STORE_MS = 2000,
};

static const char header[] = "Idempotency-Key";

enum phase {
    BEFORE,  /* The credential has not been accepted yet. */
    LOOKS,   /* The route has not run, so this attempt can still take over. */
    RUNS,    /* The route runs, or completes a draft. */
    FOLLOWS, /* The route has ended, and only another attempt can give the answer. */
    ENDS,    /* The next reply goes straight to the client. */
};

struct admin_repeat {
    enum phase phase;
    enum admin_repeat_mode mode;
    void (*run)(struct admin_call *c);
    void (*on_draft)(struct admin_call *c, const struct proto_result *result);
    struct proto_hash cred;
    struct stored_answer_keys keys;
    struct proto_attempt attempt;
    struct proto_uuid maker; /* The attempt from whose id a new secret is derived. */
    bool secret_ended;       /* As in the record when this attempt took over. */
    bool is_replay;          /* The answer comes from another attempt. */
    uint8_t seed[ADMIN_SEED_BYTES];
    uint8_t sealed[PROTO_REPEAT_ANSWER_MAX];
    int status; /* The route's own answer is in c->out with this status; 0: it has none. */
    uint64_t until_ms;
    uv_timer_t timer; /* Its `data` is NULL until the first wait. */
};

static const struct admin_watcher watcher;
static void look(struct admin_call *c);
static void release(struct admin_call *c);

/* ---- the header ---- */

/* holdfastctl sends both headers, so that its command id works wherever a key cannot. */
static bool has_command_id(const struct admin_call *c)
{
    return http_request_header(c->req, ADMIN_COMMAND_ID) != NULL;
}

static struct proto_str key_of(const struct admin_call *c)
{
    return proto_str_of(http_request_header(c->req, "idempotency-key"));
}

bool admin_repeat_read(struct admin_call *c, enum admin_repeat_mode mode)
{
    if (http_request_method(c->req) == HTTP_METHOD_GET ||
        http_request_header(c->req, "idempotency-key") == NULL)
        return true;
    if (key_of(c).n == 0 || key_of(c).n > KEY_MAX) {
        char why[ADMIN_EXPECTED_MAX];
        (void)snprintf(why, sizeof why, ": expected 1 to %d bytes", KEY_MAX);
        return admin_call_fail_field(c, header, why);
    }
    if (mode == ADMIN_REPEAT_REFUSED)
        return has_command_id(c) ||
               admin_call_fail(c, 400, "idempotency_key_unsupported",
                               "sign-ins, sessions and payments take no %s", header);
    if (admin_is_true(c->body, "dry_run"))
        return true;
    c->repeat = calloc(1, sizeof *c->repeat);
    if (c->repeat == NULL)
        return admin_call_fail(c, 503, "unavailable", "out of memory");
    c->repeat->mode = mode;
    c->watcher = &watcher;
    return true;
}

/* Returns NULL if the edge has no secret. Added edges have providers.key, but no vault. */
static const struct vault *installation_secret(const struct admin_call *c)
{
    if (c->port->config->has_secret)
        return &c->port->config->providers_key;
    return admin_call_vault(c);
}

static void go_without(struct admin_call *c, void (*run)(struct admin_call *c))
{
    release(c);
    if (has_command_id(c))
        run(c);
    else if (installation_secret(c) == NULL)
        admin_call_fail(c, 409, "no_providers_key",
                        "an %s needs providers_key in [edge]; nothing was changed", header);
    else
        admin_call_fail(c, 409, proto_code_name(PROTO_LEVEL_TOO_LOW),
                        "an %s works once the operator has run 'holdfastctl cluster upgrade'; "
                        "nothing was changed",
                        header);
}

void admin_repeat_begin(struct admin_call *c, void (*run)(struct admin_call *c),
                        void (*on_draft)(struct admin_call *c, const struct proto_result *result))
{
    struct admin_repeat *r = c->repeat;
    if (r == NULL) {
        run(c);
        return;
    }
    const struct vault *secret = installation_secret(c);
    if (secret == NULL || ledger_client_level(c->port->ledger) < PROTO_LEVEL_REPEATS) {
        go_without(c, run);
        return;
    }
    r->phase = LOOKS;
    r->run = run;
    r->on_draft = on_draft;
    r->cred = c->command.head.cred;
    r->until_ms = base_mono_ms() + WAIT_MS;
    const struct stored_answer_request request = {.cred = &r->cred,
                                                  .key = key_of(c),
                                                  .path = http_request_path(c->req),
                                                  .query = http_request_query(c->req),
                                                  .body = c->body};
    if (!stored_answer_derive(secret, &request, &r->keys)) {
        admin_call_fail(c, 503, "unavailable", "out of memory");
        return;
    }
    r->attempt = (struct proto_attempt){.key = r->keys.record, .digest = r->keys.digest};
    ledger_new_id(&r->attempt.id);
    r->maker = r->attempt.id;
    stored_answer_seed(&r->keys, &r->maker, r->seed);
    look(c);
}

const uint8_t *admin_repeat_seed(const struct admin_call *c)
{
    return c->repeat != NULL ? c->repeat->seed : NULL;
}

/* ---- the end of the call ---- */

static void free_repeat(struct admin_repeat *r)
{
    explicit_bzero(r, sizeof *r);
    free(r);
}

static void on_timer_closed(uv_handle_t *timer)
{
    free_repeat(timer->data);
}

static void release(struct admin_call *c)
{
    struct admin_repeat *r = c->repeat;
    c->repeat = NULL;
    c->watcher = NULL;
    if (r->timer.data == NULL) {
        free_repeat(r);
        return;
    }
    r->timer.data = r;
    uv_close((uv_handle_t *)&r->timer, on_timer_closed);
}

static void reply(struct admin_call *c, int status)
{
    struct admin_repeat *r = c->repeat;
    if (r->secret_ended)
        stored_answer_withhold_secrets(c->doc, c->out);
    if (r->is_replay && yyjson_mut_obj_get(c->out, "duplicate") != NULL)
        admin_put(c->doc, c->out, "duplicate", yyjson_mut_true(c->doc));
    c->is_replay = r->is_replay;
    r->phase = ENDS;
    admin_call_reply(c, status);
}

static void fail(struct admin_call *c, int status, const char *code, const char *message)
{
    c->repeat->phase = ENDS;
    admin_call_fail_as(c, status, code, message, NULL);
}

static void fail_unknown(struct admin_call *c)
{
    fail(c, 504, "outcome_unknown",
         "the outcome of the request with this Idempotency-Key is not known yet: send it again");
}

void admin_repeat_stop_all(struct edge_admin *port)
{
    struct admin_call *next;
    for (struct admin_call *c = TAILQ_FIRST(&port->calls); c != NULL; c = next) {
        next = TAILQ_NEXT(c, link);
        struct admin_repeat *r = c->repeat;
        if (r != NULL && r->timer.data != NULL && uv_is_active((uv_handle_t *)&r->timer))
            fail_unknown(c);
        else if (r != NULL)
            r->phase = ENDS;
    }
}

/* ---- the record ---- */

static void on_timer(uv_timer_t *timer)
{
    look(timer->data);
}

static void wait_for_other(struct admin_call *c)
{
    struct admin_repeat *r = c->repeat;
    if (base_mono_ms() >= r->until_ms || http_request_is_gone(c->req)) {
        fail_unknown(c);
        return;
    }
    if (r->timer.data == NULL)
        (void)uv_timer_init(c->port->loop, &r->timer);
    r->timer.data = c;
    (void)uv_timer_start(&r->timer, on_timer, LOOK_EVERY_MS, 0);
}

/* Puts the stored answer into c->out. Returns false if the call has failed. */
static bool open_answer(struct admin_call *c, const struct proto_repeat_row *row)
{
    struct admin_repeat *r = c->repeat;
    yyjson_mut_val *answer = stored_answer_open(&r->keys, row->answer, c->doc, &r->maker);
    if (answer == NULL) {
        fail(c, 409, "providers_unreadable",
             "the first request with this Idempotency-Key was carried out by an edge with another "
             "providers.key, so this edge cannot read its answer");
        return false;
    }
    c->out = answer;
    r->is_replay = true;
    r->secret_ended = row->secret_ended;
    return true;
}

static void complete_draft(struct admin_call *c, const struct proto_repeat_row *row)
{
    struct proto_result result = {.code = PROTO_OK};
    if (!open_answer(c, row))
        return;
    if (c->repeat->on_draft == NULL)
        admin_call_reply(c, 200);
    else if (proto_result_get(row->result.p, row->result.n, &result, NULL))
        c->repeat->on_draft(c, &result);
    else
        fail(c, 502, "protocol", "the ledger's answer cannot be read");
}

/* A route that runs again decides by what it reads. So it could undo what others have changed. */
static void take_over(struct admin_call *c, const struct proto_repeat_row *row)
{
    struct admin_repeat *r = c->repeat;
    r->phase = RUNS;
    r->attempt.steps = row->steps;
    if (row->answer.n > 0)
        complete_draft(c, row);
    else if (r->mode == ADMIN_REPEAT_GOES_ON && !row->interleaved)
        r->run(c);
    else
        admin_call_fail(c, 409, "request_incomplete",
                        "the first request with this Idempotency-Key was cut off, and may have "
                        "made only some of its changes. Finishing it could undo later changes, so "
                        "check the records, and send what is missing with a new key");
}

static void on_no_record(struct admin_call *c)
{
    struct admin_repeat *r = c->repeat;
    if (r->phase == LOOKS) {
        r->phase = RUNS;
        r->run(c);
    } else if (r->status != 0) {
        reply(c, r->status);
    } else {
        fail_unknown(c);
    }
}

static void on_record(struct admin_call *c, const struct proto_repeat_row *row)
{
    const struct admin_repeat *r = c->repeat;
    const bool is_other = memcmp(row->digest.b, r->keys.digest.b, sizeof row->digest.b) != 0;
    if (is_other && has_command_id(c)) {
        fail(c, 409, proto_code_name(PROTO_COMMAND_ID_REUSED),
             proto_code_text(PROTO_COMMAND_ID_REUSED));
    } else if (is_other) {
        fail(c, 409, "idempotency_key_reused",
             "this Idempotency-Key was used for a request with another path or other fields. Use a "
             "new one");
    } else if (row->status != 0) {
        if (open_answer(c, row))
            reply(c, row->status);
    } else if (row->idle_us < CUT_OFF_US) {
        wait_for_other(c);
    } else if (r->phase == LOOKS) {
        take_over(c, row);
    } else {
        fail_unknown(c);
    }
}

static void on_look(void *arg, const struct ledger_answer *a)
{
    struct admin_call *c = arg;
    struct admin_repeat *r = c->repeat;
    const bool is_answered = r->phase != ENDS && a->outcome == LEDGER_ANSWERED &&
                             a->answer != NULL && a->answer->code == PROTO_OK;
    union admin_row row;
    if (is_answered && a->answer->n == 0)
        on_no_record(c);
    else if (is_answered && admin_answer_row(a, PROTO_QUERY_repeat, &row))
        on_record(c, &row.repeat);
    else
        fail_unknown(c);
}

static void look(struct admin_call *c)
{
    char name[PROTO_HASH_TEXT];
    struct proto_attempt sealed = c->repeat->attempt;
    proto_attempt_seal(&sealed);
    const struct proto_query query = {
        .head = {.kind = PROTO_QUERY_repeat,
                 .cred = c->repeat->cred,
                 .name = proto_str_of(proto_hash_print(&sealed.key, name))}};
    if (ledger_client_query(c->port->ledger, &query, false, WAIT_MS, on_look, c) < 0)
        fail_unknown(c);
}

/* The route's state is freed at once, so that nothing else can end the call while it waits. */
static void leave_route(struct admin_call *c)
{
    admin_call_release(c);
    c->turn = ADMIN_NO_QUERY;
    c->repeat->phase = FOLLOWS;
    c->repeat->until_ms = base_mono_ms() + WAIT_MS;
}

/* ---- the steps ---- */

static bool has_steps(const struct admin_call *c)
{
    return c->repeat->attempt.steps > 0;
}

static void seal(struct admin_call *c, yyjson_mut_val *answer)
{
    struct admin_repeat *r = c->repeat;
    const size_t n = stored_answer_seal(&r->keys, &r->maker, c->doc, answer, r->sealed);
    r->attempt.answer = (struct proto_str){(const char *)r->sealed, (uint32_t)n};
}

void admin_repeat_draft(struct admin_call *c, yyjson_mut_val *draft)
{
    if (c->repeat != NULL && draft != NULL)
        seal(c, draft);
}

/* Names the attempt in the head of c->command. */
static void stamp(struct admin_call *c)
{
    struct admin_repeat *r = c->repeat;
    if (r->phase == BEFORE)
        return;
    c->command.head.attempt.n = 1;
    c->command.head.attempt.e[0] = r->attempt;
    r->attempt.answer = proto_str_of("");
}

static bool takes_result(struct admin_call *c, const struct proto_result *result)
{
    struct admin_repeat *r = c->repeat;
    if (r->phase != RUNS)
        return false;
    if (result->code == PROTO_OK)
        r->attempt.steps++;
    if (result->code != PROTO_IDEMPOTENT_REPEAT)
        return false;
    leave_route(c);
    look(c);
    return true;
}

/* If the answer to a change cannot be stored, a repeat completes the draft. But a request that
 * changed nothing must not succeed without a record, because its repeat could undo a later change. */
static void on_stored(void *arg, const struct ledger_answer *a)
{
    struct admin_call *c = arg;
    struct admin_repeat *r = c->repeat;
    const struct proto_result *result = a->outcome == LEDGER_ANSWERED ? a->result : NULL;
    if (result != NULL && result->code == PROTO_IDEMPOTENT_REPEAT) {
        look(c);
    } else if (r->attempt.steps > 0 || (result != NULL && result->code == PROTO_OK)) {
        reply(c, r->status);
    } else if (result != NULL) {
        r->phase = ENDS;
        admin_call_refused(c, result);
    } else {
        fail(c, 503, "unavailable", "the ledger is not available; nothing was changed");
    }
}

static void store(struct admin_call *c)
{
    struct admin_repeat *r = c->repeat;
    struct proto_command *command = &c->command;
    command->head.kind = PROTO_CMD_repeat_end;
    command->head.org = (struct proto_uuid){0};
    command->head.cred = r->cred;
    command->body.repeat_end.status = (uint16_t)r->status;
    ledger_new_id(&command->head.id);
    seal(c, c->out);
    stamp(c);
    const unsigned wait_ms = r->attempt.steps > 0 ? STORE_MS : WAIT_MS;
    if (ledger_client_submit(c->port->ledger, command, wait_ms, false, on_stored, c) < 0)
        on_stored(c, &(struct ledger_answer){.outcome = LEDGER_UNAVAILABLE});
}

static bool takes_reply(struct admin_call *c, int status)
{
    struct admin_repeat *r = c->repeat;
    const bool is_temporary = status == 429 || status >= 500;
    if (r->phase != RUNS || is_temporary)
        return false;
    /* The answer may point into the route's stack and state. */
    yyjson_mut_val *answer = yyjson_mut_val_mut_copy(c->doc, c->out);
    if (answer == NULL)
        return false;
    c->out = answer;
    r->status = status;
    leave_route(c);
    if (status == 200 || r->attempt.steps > 0)
        store(c);
    else
        look(c);
    return true;
}

static const struct admin_watcher watcher = {.has_steps = has_steps,
                                             .before_command = stamp,
                                             .takes_result = takes_result,
                                             .takes_reply = takes_reply,
                                             .release = release};

/* SPDX-License-Identifier: Apache-2.0
 * Refusals as clients see them: the status, the body in each shape, and the message.
 */
#include "edge/dialect/provider_error.h"
#include "edge/translate/failure.h"
#include "edge/dialect/openai.h"
#include "edge/stage/stage.h"
#include "proto/rules/budget.h"
#include "proto/message/private_budget.h"
#include "proto/wire/wire.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static char body[EDGE_ERROR_BODY];

/* In both shapes. `body` keeps OpenAI's. */
static void write_body(const struct edge_error *e)
{
    const char *why;
    size_t at;
    size_t (*const shapes[])(const struct edge_error *, char *, size_t) = {edge_anthropic_error,
                                                                           edge_openai_error};
    for (size_t i = 0; i < 2; i++) {
        size_t n = shapes[i](e, body, sizeof body);
        assert_int_equal(n, strlen(body));
        yyjson_doc *doc = edge_json_read(body, n, &why, &at);
        assert_non_null(doc);
        yyjson_val *error = yyjson_obj_get(yyjson_doc_get_root(doc), "error");
        assert_true(yyjson_is_str(yyjson_obj_get(error, "message")));
        assert_true(yyjson_is_str(yyjson_obj_get(error, "type")));
        yyjson_doc_free(doc);
    }
}

static struct proto_result refused(unsigned code, unsigned scope, unsigned window)
{
    struct proto_result r = {.code = (uint16_t)code, .shape = PROTO_SHAPE_refused};
    r.body.refused = (struct proto_refused){.budget = 3,
                                            .scope = (uint8_t)scope,
                                            .subject = 7,
                                            .window = (uint8_t)window,
                                            .spent = INT64_C(14990000001),
                                            .held = 5000000,
                                            .unconfirmed = 4000000,
                                            .limit = INT64_C(15000000000),
                                            .needed = 20000001,
                                            .reset_us = INT64_C(1764547200000000),
                                            .reset_room = INT64_C(15000000000),
                                            .status = 402};
    return r;
}

/* ---- every refusal of a call by the ledger ---- */

#define BUDGET "Agent 'support-bot' daily budget has $0.004999 of $15.00 left, too little for this call. "
#define BALANCE "The organisation's balance does not cover this call. "
#define LIMITED "Customer 'ann' is limited to "

static const struct refusal {
    unsigned ledger_code;
    int status;
    const char *type, *code, *anthropic; /* type there; code is details.error_code there */
    enum edge_ceiling ceiling;
    const char *should_retry; /* NULL: each client's own rule */
    unsigned retry_after_s;
    const char *message;
} refusals[] = {
    {PROTO_UNAUTHENTICATED, 401, "authentication_error", "invalid_api_key", "authentication_error",
     EDGE_CEILING_none, "false", 0, "The API key is not known."},
    {PROTO_KEY_REVOKED, 401, "authentication_error", "key_revoked", "authentication_error",
     EDGE_CEILING_none, "false", 0, "The key was revoked."},
    {PROTO_KEY_EXPIRED, 401, "authentication_error", "key_expired", "authentication_error",
     EDGE_CEILING_none, "false", 0, "The key has expired."},
    {PROTO_KEY_BLOCKED, 401, "authentication_error", "key_blocked", "authentication_error",
     EDGE_CEILING_none, "false", 0, "The key is blocked."},
    {PROTO_KEY_STOPPED, 401, "authentication_error", "key_stopped", "authentication_error",
     EDGE_CEILING_none, "false", 0,
     "This personal key is stopped: its member is a viewer, is in another team, or must sign in "
     "with SSO again. The My keys page of the dashboard says what to do."},
    {PROTO_INSUFFICIENT_CREDIT, 402, "insufficient_credit", "insufficient_credit", "billing_error",
     EDGE_CEILING_credit, "false", 0, BALANCE "Ask an administrator to top up."},
    {PROTO_CREDIT_IN_FLIGHT, 402, "credit_in_flight", "credit_in_flight", "billing_error",
     EDGE_CEILING_credit, "true", 1, BALANCE "Running calls hold part of it; try again shortly."},
    {PROTO_CREDIT_UNCONFIRMED, 402, "credit_unconfirmed", "credit_unconfirmed", "billing_error",
     EDGE_CEILING_credit, "false", 0,
     BALANCE "Calls whose cost is not confirmed hold part of it; ask an administrator to end "
             "their holds or to top up."},
    {PROTO_BUDGET_EXCEEDED, 402, "budget_exceeded", "budget_exceeded", "billing_error",
     EDGE_CEILING_budget, "false", 0,
     BUDGET "It resets on 2025-12-01 00:00 UTC, or an administrator can raise it."},
    {PROTO_BUDGET_IN_FLIGHT, 402, "budget_in_flight", "budget_in_flight", "billing_error",
     EDGE_CEILING_budget, "true", 1, BUDGET "Running calls hold $0.001; try again shortly."},
    {PROTO_BUDGET_UNCONFIRMED, 402, "budget_unconfirmed", "budget_unconfirmed", "billing_error",
     EDGE_CEILING_budget, "false", 0,
     BUDGET "Calls whose cost is not confirmed hold $0.004; ask an administrator to end their "
            "holds."},
    {PROTO_REQUEST_EXCEEDS_BUDGET, 402, "request_exceeds_budget", "request_exceeds_budget",
     "billing_error", EDGE_CEILING_budget, "false", 0,
     BUDGET "Its next reset may not be enough; an administrator can raise it."},
    {PROTO_LIMIT_REQUESTS, 429, "requests", "rate_limit_exceeded", "rate_limit_error",
     EDGE_CEILING_rate, "true", 12, LIMITED "1000 calls a minute. Try again in 12 s."},
    {PROTO_LIMIT_TOKENS, 429, "tokens", "rate_limit_exceeded", "rate_limit_error",
     EDGE_CEILING_rate, "true", 12,
     LIMITED "1000 tokens a minute. 10 are left, and this call needs about 300. Try again in 12 "
             "s."},
    {PROTO_LIMIT_PARALLEL, 429, "parallel", "rate_limit_exceeded", "rate_limit_error",
     EDGE_CEILING_rate, "true", 12, LIMITED "1000 calls at once. Try again in 12 s."},
    {PROTO_REQUEST_EXCEEDS_LIMIT, 429, "request_exceeds_rate_limit", "request_exceeds_rate_limit",
     "rate_limit_error", EDGE_CEILING_rate, "false", 0,
     LIMITED "1000 tokens a minute. 10 are left, and this call needs about 300. Send less, lower "
             "max_tokens, or ask an administrator to raise the limit."},
    {PROTO_PAUSED, 429, "paused", "paused", "rate_limit_error", EDGE_CEILING_none, "false", 0,
     "The organisation is paused: no call goes through until an administrator resumes it."},
    {PROTO_QUOTA_EXCEEDED, 429, "quota_exceeded", "quota_exceeded", "rate_limit_error",
     EDGE_CEILING_none, NULL, 1,
     "A limit is reached: at most 16 budgets can apply to one call, and an organisation can have "
     "100,000 open holds, which its keys must share above 50,000."},
    {PROTO_MODEL_NOT_ALLOWED, 403, "model_not_allowed", "model_not_allowed", "permission_error",
     EDGE_CEILING_none, NULL, 0, "The key may not use this model."},
    {PROTO_MODEL_UNPRICED, 400, "model_unpriced", "model_unpriced", "invalid_request_error",
     EDGE_CEILING_none, NULL, 0, "The model has no price and cannot be budgeted."},
    {PROTO_UNBOUNDED_REQUEST, 400, "unbounded_request", "unbounded_request",
     "invalid_request_error", EDGE_CEILING_none, NULL, 0,
     "The cost of the call has no upper bound."},
    {PROTO_IDEMPOTENT_REPEAT, 409, "idempotent_repeat", "idempotent_repeat", "conflict_error",
     EDGE_CEILING_none, "false", 0,
     "A call with this Idempotency-Key was made and settled; it is not made a second time."},
    {PROTO_NO_ROOM, 503, "ledger_disk_nearly_full", "ledger_disk_nearly_full", "overloaded_error",
     EDGE_CEILING_none, NULL, 5,
     "The ledger's disks are nearly full: nothing new is taken, what is open is settled."},
    {PROTO_TWO_LEDGERS, 503, "two_ledgers", "two_ledgers", "overloaded_error", EDGE_CEILING_none,
     NULL, 5,
     "The cluster that this ledger has replaced still works, so no money is held here until the "
     "operator stops one of the two."},
};

/* As the ledger answers, with figures that must not be told for credit. */
static struct proto_result result_of(const struct refusal *w)
{
    struct proto_result r = {.code = (uint16_t)w->ledger_code};
    if (w->ceiling == EDGE_CEILING_budget) {
        r = refused(w->ledger_code, PROTO_SCOPE_agent, PROTO_WINDOW_daily);
        r.body.refused.instance = proto_str_of("support-bot");
        r.body.refused.label = proto_str_of("all agents");
        if (w->ledger_code == PROTO_REQUEST_EXCEEDS_BUDGET)
            r.body.refused.needed += r.body.refused.limit;
    } else if (w->ceiling == EDGE_CEILING_credit) {
        r.shape = PROTO_SHAPE_short_of;
        r.body.short_of = (struct proto_short_of){.needed = 20000001,
                                                  .available = 777000000,
                                                  .promo = 777000000,
                                                  .held = 777000000,
                                                  .unconfirmed = 777000000};
    } else if (w->ceiling == EDGE_CEILING_rate) {
        r.shape = PROTO_SHAPE_limited;
        r.body.limited = (struct proto_limited){.scope = PROTO_SCOPE_customer,
                                                .instance = proto_str_of("ann"),
                                                .limit = 1000,
                                                .left = 10,
                                                .needed = 300,
                                                .wait_us = 11000001};
    } else if (w->ledger_code == PROTO_IDEMPOTENT_REPEAT) {
        r.shape = PROTO_SHAPE_repeated;
        r.body.repeated.settled = true;
    }
    return r;
}

static void same(const char *a, const char *b)
{
    if (a == NULL || b == NULL)
        assert_ptr_equal(a, b);
    else
        assert_string_equal(a, b);
}

static void has(const char *format, ...)
{
    char part[256];
    va_list ap;
    va_start(ap, format);
    vsnprintf(part, sizeof part, format, ap);
    va_end(ap);
    if (strstr(body, part) == NULL)
        fail_msg("%s is not in %s", part, body);
}

static void F17_F26_F52_every_refusal_in_every_shape(void **state)
{
    (void)state;
    for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++) {
        const struct refusal *w = &refusals[i];
        struct proto_result r = result_of(w);
        struct edge_error e;
        edge_error_of_result(&e, &r, 42);
        assert_int_equal(e.status, w->status);
        assert_int_equal(e.ceiling, w->ceiling);
        same(edge_error_should_retry(&e), w->should_retry);
        assert_int_equal(e.retry_after_s, w->retry_after_s);
        assert_string_equal(e.message, w->message);
        write_body(&e);
        has("{\"error\":{\"message\":\"%s\",\"type\":\"%s\",\"param\":null,\"code\":\"%s\"",
            w->message, w->type, w->code);
        has("\"ledger_index\":42}}");
        assert_null(strstr(body, "777")); /* the balance */
        assert_null(strstr(body, "1.554"));
        edge_anthropic_error(&e, body, sizeof body);
        has("{\"type\":\"error\",\"error\":{\"type\":\"%s\",\"message\":\"%s\",\"details\":{"
            "\"error_code\":"
            "\"%s\"}",
            w->anthropic, w->message, w->code);
        has("\"ledger_index\":42}}");
        assert_null(strstr(body, "777"));
    }
}

/* A new code with a status of money or rates must be added there, and to the table in the docs. */
static void F26_no_refusal_is_left_out(void **state)
{
    (void)state;
    for (unsigned code = 1; code < PROTO_CODE_COUNT; code++) {
        size_t i = 0, n = sizeof refusals / sizeof *refusals;
        unsigned http = proto_code_http(code);
        while (i < n && refusals[i].ledger_code != code)
            i++;
        const bool of_sign_in = code == PROTO_SIGN_IN_FAILED || code == PROTO_SIGN_IN_BLOCKED;
        if (i == n && !of_sign_in && (http == 401 || http == 402 || http == 429))
            fail_msg("%s is not in the table", proto_code_name(code));
    }
}

static void F52_the_docs_have_every_refusal(void **state)
{
    static char docs[65536];
    (void)state;
    FILE *f = fopen("docs/reference/errors.md", "r");
    assert_non_null(f);
    docs[fread(docs, 1, sizeof docs - 1, f)] = '\0';
    fclose(f);
    for (size_t i = 0; i < sizeof refusals / sizeof *refusals; i++) {
        const struct refusal *w = &refusals[i];
        char row[256];
        snprintf(row, sizeof row, "\n| `%s` | %d | `%s` | %s |", w->code, w->status, w->anthropic,
                 w->retry_after_s > 0 ? "yes" : "no");
        if (strstr(docs, row) == NULL)
            fail_msg("docs/reference/errors.md has no row that begins with %s", row + 1);
    }
}

static void F17_F52_budgets_are_named_as_their_owner_knows_them(void **state)
{
    (void)state;
    struct edge_error e;
    struct proto_result r = refused(PROTO_BUDGET_EXCEEDED, PROTO_SCOPE_team, PROTO_WINDOW_monthly);
    r.body.refused.label = proto_str_of("research");
    r.body.refused.spent = r.body.refused.limit; /* nothing is left: a smaller call does not help */
    r.body.refused.status = 429;
    edge_error_of_result(&e, &r, 42);
    assert_int_equal(e.status, 429);
    assert_string_equal(e.message, "Team 'research' monthly budget has $0.00 of $15.00 left, too "
                                   "little for this call. It resets on 2025-12-01 00:00 UTC, or an "
                                   "administrator can raise it.");
    edge_error_word_nm(&e, "", "Lower max_tokens");
    assert_string_equal(e.message, "Team 'research' monthly budget of $15.00 exceeded. $0.00 of it "
                                   "is left, and this call can cost up to $0.020001. Wait until "
                                   "2025-12-01 00:00 UTC, or ask an administrator to raise the "
                                   "limit.");
    write_body(&e);
    has("\"scope\":\"team\",\"budget\":3,\"label\":\"research\"");
    has("\"held\":\"0.005\",\"held_nanos\":5000000");
    has("\"left\":\"0.00\",\"left_nanos\":0,\"needed\":\"0.020000001\",");
    has("\"reset_at\":\"2025-12-01T00:00:00");

    r = refused(PROTO_BUDGET_EXCEEDED, PROTO_SCOPE_key, PROTO_WINDOW_absolute);
    r.body.refused.spent = r.body.refused.limit;
    r.body.refused.reset_us = r.body.refused.reset_room = 0;
    edge_error_of_result(&e, &r, 42);
    assert_string_equal(e.message, "Key 7 budget has $0.00 of $15.00 left, too little for this "
                                   "call. An administrator can raise it.");
    edge_error_word_nm(&e, "", "Lower max_tokens");
    assert_string_equal(e.message, "Key 7 budget of $15.00 exceeded. $0.00 of it is left, and this "
                                   "call can cost up to $0.020001. Ask an administrator to raise "
                                   "the limit.");
}

/* A hold that cannot grow has taken what the budget had left. */
static void a_cut_by_a_private_budget_does_not_tell_the_hold(void **state)
{
    (void)state;
    for (int is_private = 0; is_private <= 1; is_private++) {
        struct edge_error e;
        struct proto_result r =
            refused(PROTO_BUDGET_IN_FLIGHT, PROTO_SCOPE_user, PROTO_WINDOW_daily);
        r.body.refused.subject = is_private ? PROTO_SUBJECT_PRIVATE : 0;
        r.body.refused.held = INT64_C(7350000000) + r.body.refused.unconfirmed;
        edge_error_of_result(&e, &r, 42);
        edge_error_word_money(&e, "the rest of this call", false);
        write_body(&e);
        has("the rest of this call. Running calls hold ");
        assert_int_equal(strstr(body, "7.35") == NULL, is_private);
        assert_int_equal(strstr(body, "15.00") == NULL, is_private);
    }
}

static void a_refusal_names_the_room_for_growth_but_no_private_amount(void **state)
{
    static const struct {
        uint32_t subject;
        int64_t growth_room;
        const char *words;
    } cases[] = {{0, 630000000, " another $0.63 is kept free"},
                 {0, 0, " more is kept free"}, /* from a ledger below level 18 */
                 {PROTO_SUBJECT_PRIVATE, 630000000, " more is kept free"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct edge_error e;
        struct proto_result r =
            refused(PROTO_BUDGET_IN_FLIGHT, PROTO_SCOPE_user, PROTO_WINDOW_daily);
        r.body.refused.subject = cases[i].subject;
        r.body.refused.spent = INT64_C(13500000000);
        r.body.refused.held = 1260000000;
        r.body.refused.growth_room = cases[i].growth_room;
        edge_error_of_result(&e, &r, 42);
        assert_non_null(strstr(e.message, cases[i].words));
        edge_error_word_order(&e, "hold");
        assert_non_null(strstr(e.message, cases[i].words));
    }
}

static void F17_the_third_shape(void **state)
{
    (void)state;
    struct edge_error e;
    struct proto_result r = refused(PROTO_BUDGET_EXCEEDED, PROTO_SCOPE_key, PROTO_WINDOW_daily);
    edge_error_of_result(&e, &r, 42);
    edge_error_as_nm(&e, "support-bot", false);
    assert_int_equal(e.status, 429);
    assert_string_equal(edge_error_should_retry(&e), "false");
    write_body(&e);
    has("\"code\":\"NM_BUDGET_HARD_LIMIT\",\"agent\":\"support-bot\",\"spent\":14.990000001,"
        "\"limit\":15.00,\"period\":\"daily\",\"reset_at\":\"2025-12-01T00:00:00");
    has("\"type\":\"budget_exceeded\"");
    edge_error_as_nm(&e, "support-bot", true);
    write_body(&e);
    has("\"type\":\"NM_BUDGET_HARD_LIMIT\"");
    r.code = PROTO_BUDGET_IN_FLIGHT; /* it is no hard limit */
    edge_error_of_result(&e, &r, 42);
    edge_error_as_nm(&e, "", true);
    assert_int_equal(e.status, 402);
    assert_string_equal(e.code, "budget_in_flight");
}

static void F52_a_wait_is_a_minute_at_most(void **state)
{
    (void)state;
    struct edge_error e;
    struct proto_result r = {.code = PROTO_LIMIT_REQUESTS, .shape = PROTO_SHAPE_limited};
    r.body.limited.wait_us = INT64_MAX;
    edge_error_of_result(&e, &r, 9);
    assert_int_equal(e.retry_after_s, 60);
    /* a repeated command: the figures are gone, the first answer's index is cited */
    r = (struct proto_result){.code = PROTO_LIMIT_REQUESTS, .shape = PROTO_SHAPE_earlier};
    r.body.earlier.index = 7;
    edge_error_of_result(&e, &r, 9);
    assert_int_equal(e.retry_after_s, 1);
    assert_int_equal(e.ledger_index, 7);
}

static void F17_every_code_has_a_body(void **state)
{
    (void)state;
    for (unsigned code = 1; code < PROTO_CODE_COUNT; code++) {
        struct edge_error e;
        edge_error_of_code(&e, code);
        assert_int_equal(e.status, proto_code_http(code));
        write_body(&e);
        assert_true(e.message[0] >= 'A' && e.message[0] <= 'Z');
    }
}

static void F17_the_longest_names_fit(void **state)
{
    (void)state;
    char name[PROTO_NAME_MAX];
    memset(name, '"', sizeof name); /* doubles when it is escaped */
    struct edge_error e;
    struct proto_result r = refused(PROTO_BUDGET_EXCEEDED, PROTO_SCOPE_user, PROTO_WINDOW_weekly);
    r.body.refused.label = r.body.refused.instance = (struct proto_str){name, sizeof name};
    r.body.refused.spent = r.body.refused.held = r.body.refused.limit = INT64_MAX;
    edge_error_of_result(&e, &r, UINT64_MAX);
    write_body(&e);
    edge_error_set(&e, 400, "a", "b", "%0*d", 2 * EDGE_ERROR_MESSAGE, 0);
    write_body(&e);
    memset(e.message, 1, sizeof e.message - 1); /* six bytes each */
    write_body(&e);
}

static void F56_key_texts(void **state)
{
    (void)state;
    struct edge_error e;
    struct edge_request r = {0};
    const char *const bad[] = {NULL, "", "sk-hf-", "sk-hf-0000abcd1234", "op-hf-x", "sk-proj-1"};
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        assert_false(edge_key_parse(bad[i], &r, &e));
        assert_int_equal(e.status, 401);
        assert_string_equal(e.code, "invalid_api_key");
        write_body(&e);
        assert_null(strstr(body, "0000abcd1234"));
    }
    assert_true(
        edge_key_parse("sk-hf-0000wnnc9m53-mInCLlEZV6g9ZCjeNt4YZsCYAgJ9hK0QmolEfte2d0I", &r, &e));
    assert_string_equal(r.public_part, "0000wnnc9m53");
}

static void F3_refusals_of_the_http_layer_have_the_shape(void **state)
{
    (void)state;
    char out[1024];
    const char *why;
    size_t at;
    struct edge_error e;
    edge_error_of_http(&e, 413, "the \"body\" is too large");
    size_t n = edge_openai_error(&e, out, sizeof out);
    yyjson_doc *doc = edge_json_read(out, n, &why, &at);
    assert_non_null(doc);
    assert_true(
        yyjson_equals_str(yyjson_obj_get(yyjson_obj_get(yyjson_doc_get_root(doc), "error"), "code"),
                          "body_too_large"));
    yyjson_doc_free(doc);
    assert_int_equal(edge_openai_error(&e, out, 16), 0);
}

/* A name that is cut inside a character must not make the body invalid JSON. */
static void F17_a_message_is_whole_text_whatever_it_quotes(void **state)
{
    (void)state;
    struct edge_error e;
    char long_name[1001];
    static const char *const names[] = {"a\xc3\xa9", "a\xc3", "\xff/\x80", "\xe2\x82",
                                        "\xed\xa0\x80"};
    static const char *const shown[] = {"'a\xc3\xa9'", "'a?'", "'?/?'", "'\?\?'", "'\?\?\?'"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        edge_error_set(&e, 400, "t", "c", "The member '%s' appears twice.", names[i]);
        assert_non_null(strstr(e.message, shown[i]));
        write_body(&e);
    }
    for (size_t i = 0; i < 1000; i += 2)
        memcpy(long_name + i, "\xc3\xa9", 2);
    long_name[1000] = '\0';
    for (int n = 0; n < 4; n++) { /* the cut falls on either byte */
        edge_error_set(&e, 400, "t", "c", "%.*s%s", n, "abcd", long_name);
        assert_true(proto_utf8_clean(proto_str_of(e.message)));
    }
}

/* An error after five seconds is free under the strict ceiling only if it is one of these two kinds. */
static void an_error_event_is_classified_by_its_type_or_code(void **state)
{
    (void)state;
    static const struct {
        const char *event;
        int status;
        bool is_overload;
    } rows[] = {
        {"{\"error\":{\"type\":\"invalid_request_error\"}}", 400, false},
        {"{\"error\":{\"code\":408}}", 408, false},
        {"{\"error\":{\"code\":503,\"status\":\"UNAVAILABLE\"}}", 503, true},
        {"{\"error\":{\"code\":502,\"metadata\":{\"error_type\":\"provider_overloaded\"}}}", 502, true},
        {"{\"error\":{\"type\":\"overloaded_error\"}}", 502, true},
        {"{\"error\":{\"message\":\"rate_limit_exceeded, invalid_request_error\"}}", 502, false},
        {"{\"response\":{\"error\":{\"code\":\"invalid_prompt\"}}}", 400, false},
        {"{\"response\":{\"error\":{\"code\":\"rate_limit_exceeded\"}}}", 502, true},
        {"{\"response\":{\"error\":{\"code\":\"server_error\"}}}", 502, false},
        {"{\"event_type\":\"error\",\"error\":{\"code\":\"quota_exceeded\"}}", 502, true},
        {"{\"event_type\":\"error\",\"error\":{\"code\":\"api_error\"}}", 502, false},
        {"{\"event_type\":\"error\",\"error\":{\"code\":\"api_error\","
         "\"message\":\"It is experiencing high demand.\"}}", 502, true},
        {"not JSON", 502, false},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct proto_str event = proto_str_of(rows[i].event);
        assert_int_equal(failure_status(200, event), rows[i].status);
        assert_int_equal(edge_error_is_overload(200, event), rows[i].is_overload);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_error_event_is_classified_by_its_type_or_code),
        cmocka_unit_test(F17_F26_F52_every_refusal_in_every_shape),
        cmocka_unit_test(F26_no_refusal_is_left_out),
        cmocka_unit_test(F52_the_docs_have_every_refusal),
        cmocka_unit_test(F17_F52_budgets_are_named_as_their_owner_knows_them),
        cmocka_unit_test(F17_the_third_shape),
        cmocka_unit_test(a_cut_by_a_private_budget_does_not_tell_the_hold),
        cmocka_unit_test(a_refusal_names_the_room_for_growth_but_no_private_amount),
        cmocka_unit_test(F52_a_wait_is_a_minute_at_most),
        cmocka_unit_test(F17_every_code_has_a_body),
        cmocka_unit_test(F17_the_longest_names_fit),
        cmocka_unit_test(F56_key_texts),
        cmocka_unit_test(F3_refusals_of_the_http_layer_have_the_shape),
        cmocka_unit_test(F17_a_message_is_whole_text_whatever_it_quotes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

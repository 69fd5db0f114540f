/* SPDX-License-Identifier: Apache-2.0
 * Exchanges with a provider that misbehaves: the test itself writes the bytes of its answers to a
 * socket. The ledger shows how each exchange has ended.
 */
#include "edge_rig.h"
#include "raw_provider.h"

#include "proto/base/check.h"

#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include <cmocka.h>

#define DOLLAR INT64_C(1000000000)
#define HELLO "\"messages\":[{\"role\":\"user\",\"content\":\"hello there\"}]"
#define JSON "Content-Type: application/json\r\n"
#define USAGE_3_5 "{\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":5,\"total_tokens\":8}}"

static struct rig rig;
static struct raw_provider provider;

static void provide(const char *head, const void *body, size_t n, size_t repeat, bool stays)
{
    raw_provider_start(&provider, rig.dead_port, head, body, n, repeat, stays);
}

static void provide_text(const char *head, const char *body)
{
    provide(head, body, strlen(body), 1, false);
}

static void end_provider(void)
{
    raw_provider_end(&provider);
}

static int open_rig(void **state)
{
    (void)state;
    provider = (struct raw_provider){.fd = -1};
    rig_open(&rig, "settle_wait_ms = 2000\ndrain_timeout_ms = 300\n");
    return 0;
}

/* Two equal halves, so that a provider can send them one by one. JSON may write the slash as \/. */
#define KEY_HALF "kd83kXq0Zm1vLw7t"
#define KEY "sk-a/" KEY_HALF KEY_HALF

static int open_keyed_rig(void **state)
{
    (void)state;
    provider = (struct raw_provider){.fd = -1};
    /* A proxy, which nobody has configured for the edge, would read the key. */
    CHECK(setenv("http_proxy", "http://127.0.0.1:1", 1) == 0 &&
          setenv("HOLDFAST_TEST_KEY", KEY, 1) == 0);
    rig_open(&rig, "[provider dead]\napi_key_env = HOLDFAST_TEST_KEY\n");
    return 0;
}

static int close_rig(void **state)
{
    (void)state;
    rig_close(&rig); /* ends its connections, so the provider's thread is in accept again */
    raw_provider_end(&provider);
    return 0;
}

static struct reply ask(const char *rest)
{
    char body[1024];
    snprintf(body, sizeof body, "{\"model\":\"dead\"," HELLO "%s}", rest);
    return rig_chat(&rig, body);
}

static void *ask_and_forget(void *arg)
{
    struct reply r = ask(",\"max_tokens\":7");
    reply_free(&r);
    return arg;
}

/* printf '{"usage":{"prompt_tokens":3,"completion_tokens":5,"total_tokens":8}}' | gzip -9n */
static const unsigned char zipped[] = {
    0x1f, 0x8b, 0x08, 0x00, 0x00, 0x00, 0x00, 0x00, 0x02, 0x03, 0xab, 0x56, 0x2a, 0x2d, 0x4e,
    0x4c, 0x4f, 0x55, 0xb2, 0xaa, 0x56, 0x2a, 0x28, 0xca, 0xcf, 0x2d, 0x28, 0x89, 0x2f, 0xc9,
    0xcf, 0x4e, 0xcd, 0x2b, 0x56, 0xb2, 0x32, 0xd6, 0x51, 0x4a, 0x06, 0x0a, 0xe4, 0xa4, 0x96,
    0x64, 0xe6, 0xe7, 0xc1, 0x45, 0x4d, 0x75, 0x94, 0x4a, 0xf2, 0x4b, 0x12, 0x73, 0xe0, 0x02,
    0x16, 0xb5, 0xb5, 0x00, 0x36, 0xbc, 0x90, 0x4b, 0x44, 0x00, 0x00, 0x00,
};

static void F8_a_coded_answer_is_metered(void **state)
{
    (void)state;
    char head[256];
    snprintf(head, sizeof head,
             "HTTP/1.1 200 OK\r\n" JSON "Content-Encoding: gzip\r\nContent-Length: %zu\r\n\r\n",
             sizeof zipped);
    provide(head, zipped, sizeof zipped, 1, false);
    struct reply r = ask(",\"max_tokens\":7");
    assert_int_equal(r.status, 200);
    assert_string_equal(reply_field(&r, "x-holdfast-request-cost"), "0.000013");
    assert_string_equal(reply_field(&r, "content-encoding"), "");
    assert_string_equal(r.body, USAGE_3_5);
    reply_free(&r);
}

static void F32_only_named_fields_reach_the_provider(void **state)
{
    (void)state;
    provide_text("HTTP/1.1 200 OK\r\n" JSON "Connection: close\r\n\r\n", USAGE_3_5);
    const char *const fields[] = {"Cookie: session=1",        "X-Holdfast-User: u",
                                  "X-Api-Key: sk-other",      "Accept-Encoding: br",
                                  "Proxy-Authorization: abc", "OpenAI-Beta: x=1",
                                  "X-Forwarded-For: 1.2.3.4", NULL};
    struct reply r = rig_ask(&rig, "/v1/chat/completions", rig.key,
                             "{\"model\":\"dead\"," HELLO ",\"max_tokens\":7}", fields, 0);
    assert_int_equal(r.status, 200);
    reply_free(&r);
    static const char *const kept[] = {"authorization", "cookie:",     "x-holdfast",
                                       "x-api-key",     "x-forwarded", "accept-encoding: br",
                                       "sk-hf-"};
    for (size_t i = 0; i < sizeof kept / sizeof *kept; i++)
        assert_null(strcasestr(provider.request, kept[i]));
    assert_non_null(strcasestr(provider.request, "openai-beta: x=1"));
}

static void F28_a_stop_counts_what_a_whole_answer_brought(void **state)
{
    (void)state;
    static char part[4096];
    memset(part, 'a', sizeof part);
    provide("HTTP/1.1 200 OK\r\n" JSON "Content-Length: 100000000\r\n\r\n", part, sizeof part, 10,
            true);
    pthread_t client;
    CHECK(pthread_create(&client, NULL, ask_and_forget, NULL) == 0);
    while (atomic_load(&provider.requests) == 0)
        sched_yield();
    assert_int_equal(rig_drain(&rig), 0);
    pthread_join(client, NULL);
    assert_int_equal(test_ledger_org().open_holds, 0);
    assert_int_equal(test_ledger_last_settle().source, PROTO_COST_ESTIMATE);
    assert_true(rig_settled_units(PROTO_UNIT_output) >= 10 * (int64_t)sizeof part / 4);
}

static void F28_an_answer_past_its_bound_is_settled_by_its_size(void **state)
{
    (void)state;
    static char part[1 << 20];
    memset(part, 'a', sizeof part);
    provide("HTTP/1.1 200 OK\r\n" JSON "Connection: close\r\n\r\n", part, sizeof part, 70, false);
    struct reply r = ask(",\"max_tokens\":7");
    assert_int_equal(r.status, 502);
    assert_true(reply_has(&r, "provider_answer_too_large"));
    reply_free(&r);
    rig_wait_settled();
    assert_true(rig_settled_units(PROTO_UNIT_output) >= (60 << 20) / 4);
}

/* The client's queue has room for the longest answer and its head. */
static void F28_the_longest_answer_reaches_its_client(void **state)
{
    (void)state;
    static char part[1 << 20];
    memset(part, 'a', sizeof part);
    provide("HTTP/1.1 200 OK\r\n" JSON "Content-Length: 67108864\r\n\r\n", part, sizeof part, 64,
            false);
    struct reply r = ask(",\"max_tokens\":7");
    assert_int_equal(r.status, 200);
    assert_false(r.broken);
    assert_int_equal(r.body_len, 64 * sizeof part);
    reply_free(&r);
    rig_wait_settled();
}

/* English has more than four bytes a token, so an estimate of the output can exceed the bound that
 * the provider was told. The bound is charged then. */
static void F28_F60_a_guess_stays_within_the_bound_that_was_held(void **state)
{
    (void)state;
    static const struct {
        size_t repeat; /* of 8 bytes */
        const char *rest;
        int64_t least, most;
    } cases[] = {
        {100, ",\"max_tokens\":150,\"stream\":true", 150, 150},         /* 800 bytes */
        {120, ",\"max_tokens\":100,\"n\":2,\"stream\":true", 200, 200}, /* of both choices */
        {60, ",\"max_tokens\":9000,\"stream\":true", 480 + 300, 1500},  /* within */
        {4000, ",\"max_tokens\":150,\"stream\":true", 32000, 40000},    /* no bound was kept */
    };
    static const char event[] = "data: {\"choices\":[{\"delta\":{\"content\":\"12345678\"}}]}\n\n";
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        provide("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n"
                "Content-Length: 100000000\r\n\r\n",
                event, sizeof event - 1, cases[i].repeat, false);
        struct reply r = ask(cases[i].rest);
        assert_true(reply_has(&r, ": holdfast ended=provider_"));
        reply_free(&r);
        rig_wait_settled();
        assert_int_equal(test_ledger_last_settle().source, PROTO_COST_ESTIMATE);
        assert_in_range(rig_settled_units(PROTO_UNIT_output), cases[i].least, cases[i].most);
        end_provider();
    }
}

static void F28_an_event_past_its_bound_is_counted(void **state)
{
    (void)state;
    static char part[1 << 20];
    memset(part, 'a', sizeof part);
    provide("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n"
            "data: {\"choices\":[{\"delta\":{\"content\":\"",
            part, sizeof part, 6, false);
    struct reply r = ask(",\"max_tokens\":7,\"stream\":true");
    assert_int_equal(r.status, 200);
    assert_true(r.body_len > 6 * sizeof part);
    reply_free(&r);
    rig_wait_settled();
    assert_int_equal(test_ledger_last_settle().source, PROTO_COST_ESTIMATE);
    assert_true(rig_settled_units(PROTO_UNIT_output) >= 6 * (int64_t)sizeof part / 4);
}

static void F28_an_early_report_does_not_hide_what_followed(void **state)
{
    (void)state;
    provide_text(
        "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n"
        "Content-Length: 100000\r\n\r\n",
        "data: {\"choices\":[],\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":0}}\n\n"
        "data: {\"choices\":[{\"delta\":{\"content\":\"0123456789012345678901234567890123"
        "456789\"}}]}\n\n");
    struct reply r = ask(",\"max_tokens\":70,\"stream\":true");
    assert_true(reply_has(&r, ": holdfast ended=provider_"));
    reply_free(&r);
    rig_wait_settled();
    assert_int_equal(rig_settled_units(PROTO_UNIT_input), 3);
    assert_int_equal(rig_settled_units(PROTO_UNIT_output), 70); /* all that was held */
}

/* Some providers send a report with each event, and its first one has only zeros. */
static void F28_a_report_of_zeros_does_not_make_the_input_free(void **state)
{
    (void)state;
    provide_text("HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\n"
                 "Content-Length: 100000\r\n\r\n",
                 "data: {\"choices\":[],\"usage\":{\"prompt_tokens\":0,\"completion_tokens\":0,"
                 "\"total_tokens\":0}}\n\n");
    struct reply r = ask(",\"max_tokens\":70,\"stream\":true");
    assert_true(reply_has(&r, ": holdfast ended=provider_"));
    reply_free(&r);
    rig_wait_settled();
    assert_true(rig_settled_units(PROTO_UNIT_input) > (int64_t)strlen(HELLO));
}

static void F8_F60_absurd_usage_costs_the_org_a_dollar(void **state)
{
    (void)state;
    provide_text("HTTP/1.1 200 OK\r\n" JSON "Connection: close\r\n\r\n",
                 "{\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":99999999999999999999}}");
    int64_t before = test_ledger_org().available;
    struct reply r = ask(",\"max_tokens\":7");
    assert_int_equal(r.status, 200);
    reply_free(&r);
    rig_wait_settled();
    struct proto_org_row org = test_ledger_org();
    int64_t hold = before - org.available - PROTO_OVERRUN_LIMIT;
    assert_true(hold > 0 && hold < DOLLAR / 1000);
    assert_int_equal(org.usage, 2000 * DOLLAR + 3000);
    assert_int_equal(org.usage + org.writeoff + org.funding + org.available, 0);
}

static void F1_odd_answers_leave_nothing_held(void **state)
{
    (void)state;
    static const struct {
        const char *head, *body;
        int status;
    } cases[] = {
        {"HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:1/\r\nConnection: close\r\n\r\n", "",
         502},
        {"HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 200 OK\r\n" JSON
         "Connection: close\r\n\r\n",
         USAGE_3_5, 200},
        {"HTTP/1.1 200 OK\r\n" JSON "Transfer-Encoding: chunked\r\nTrailer: x\r\n\r\n",
         "2\r\n{}\r\n0\r\nx-holdfast-request-cost: 0\r\n\r\n", 200},
        {"HTTP/1.1 200 OK\r\n" JSON "Content-Encoding: zoo\r\nConnection: close\r\n\r\n", "{}",
         502},
        {"HTTP/1.1 101 Switching Protocols\r\nUpgrade: x\r\n\r\n", "hello", 502},
        {"HTTP/1.1 999 Odd\r\n" JSON "Connection: close\r\n\r\n", "{}", 502},
        {"HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n", "", 204},
        {"HTTP/1.0 200 OK\r\nContent-Type: text/html\r\n\r\n", "<html>", 200},
        {"no http at all", "", 502},
        {"HTTP/1.1 200 OK\r\nX: a\rInjected: 1\r\nX-Request-Id: a\x01"
         "b\r\n" JSON "Connection: close\r\n\r\n",
         USAGE_3_5, 200},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        provide_text(cases[i].head, cases[i].body);
        struct reply r = ask(",\"max_tokens\":7");
        if (r.status != cases[i].status)
            print_message("case %zu\n", i);
        assert_int_equal(r.status, cases[i].status);
        assert_string_equal(reply_field(&r, "injected"), "");
        reply_free(&r);
        rig_wait_settled();
        end_provider();
    }
}

static int64_t needed_nanos(const char *model)
{
    char body[256];
    snprintf(body, sizeof body, "{\"model\":\"%s\"," HELLO ",\"max_tokens\":90000000}", model);
    struct reply r = rig_chat(&rig, body);
    assert_int_equal(r.status, 402);
    const char *at = strstr(r.body, "\"needed_nanos\":");
    assert_non_null(at);
    int64_t n = strtoll(at + 15, NULL, 10);
    reply_free(&r);
    return n;
}

static void F1_F60_what_a_provider_adds_to_a_prompt_is_held_too(void **state)
{
    (void)state;
    assert_int_equal(needed_nanos("long") - needed_nanos("tiny"), 1000 * 1000);
}

/* An error with status 200 or in a stream is charged for the text and the usage that come with
 * it. */
static void F1_F28_an_error_in_an_answer_costs_what_it_shows(void **state)
{
    (void)state;
#define STREAM "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\n"
#define WHOLE "HTTP/1.1 200 OK\r\n" JSON "Connection: close\r\n\r\n"
#define ERROR_OBJECT "{\"error\":{\"code\":429,\"message\":\"overloaded\"}}"
#define TEXT_EVENT "data: {\"choices\":[{\"delta\":{\"content\":\"12345678\"}}]}\n\n"
    static const struct {
        const char *head, *body, *cost;
        bool stream;
        int source; /* -1: released */
        int64_t output;
    } cases[] = {
        {WHOLE, ERROR_OBJECT, "0", false, -1, 0},
        {WHOLE, "{\"error\":\"no\"}", "0", false, -1, 0},
        {WHOLE, "{\"error\":{},\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":5}}",
         "0.000013", false, PROTO_COST_USAGE, 5},
        {WHOLE, "{\"error\":null,\"choices\":[]}", NULL, false, PROTO_COST_ESTIMATE, 0},
        {WHOLE, "{\"error\":\"\"}", NULL, false, PROTO_COST_ESTIMATE, 0},
        {WHOLE, "{\"error\":{},\"choices\":[{\"message\":{\"content\":\"1234\"}}]}", NULL, false,
         PROTO_COST_ESTIMATE, 4},
        {STREAM, "data: " ERROR_OBJECT "\n\n", "0", true, -1, 0},
        {STREAM, "data: " ERROR_OBJECT "\n\ndata: [DONE]\n\n", "0", true, -1, 0},
        {STREAM, "event: error\ndata: {\"type\":\"error\",\"error\":{\"type\":\"api_error\"}}\n\n",
         "0", true, -1, 0},
        {STREAM, TEXT_EVENT "data: " ERROR_OBJECT "\n\n", NULL, true, PROTO_COST_ESTIMATE, 8},
        {STREAM,
         "data: {\"error\":{\"code\":502},\"choices\":[{\"delta\":{\"content\":\"\"},"
         "\"finish_reason\":\"error\"}]}\n\n",
         "0", true, -1, 0},
        {STREAM,
         TEXT_EVENT "data: " ERROR_OBJECT
                    "\n\ndata: {\"choices\":[],\"usage\":{\"prompt_tokens\":3,"
                    "\"completion_tokens\":2}}\n\ndata: [DONE]\n\n",
         NULL, true, PROTO_COST_USAGE, 2},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        unsigned released = test_ledger_count(PROTO_CMD_release);
        provide_text(cases[i].head, cases[i].body);
        struct reply r = ask(cases[i].stream ? ",\"stream\":true" : "");
        print_message("case %zu\n", i);
        assert_int_equal(r.status, 200);
        assert_true(reply_has(&r, cases[i].stream ? "holdfast cost=" : cases[i].body));
        if (cases[i].cost != NULL && !cases[i].stream)
            assert_string_equal(reply_field(&r, "x-holdfast-request-cost"), cases[i].cost);
        reply_free(&r);
        rig_wait_settled();
        assert_int_equal(test_ledger_count(PROTO_CMD_release) - released, cases[i].source < 0);
        if (cases[i].source >= 0) {
            assert_int_equal(test_ledger_last_settle().source, cases[i].source);
            assert_int_equal(rig_settled_units(PROTO_UNIT_output), cases[i].output);
        }
        end_provider();
    }
}

/* Groq generates text, then finds that it is no valid JSON, and bills it. */
static void F28_an_error_status_costs_what_it_shows(void **state)
{
    (void)state;
#define FAILED "HTTP/1.1 400 Bad Request\r\n" JSON "Connection: close\r\n\r\n"
    enum { UNSEEN = 1 << 20 };
    static const struct {
        const char *body;
        int64_t output; /* -1: released; UNSEEN: an estimate by the time that it took */
    } cases[] = {
        {"{\"error\":{\"message\":\"no\",\"type\":\"invalid_request_error\"}}", -1},
        {"no", -1},
        {"{\"error\":{\"failed_generation\":null}}", -1},
        {"{\"error\":{\"failed_generation\":\"\"}}", UNSEEN},
        {"{\"error\":{\"code\":\"json_validate_failed\",\"failed_generation\":\"12345678\"}}", 8},
        {"{\"error\":{},\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":5}}", 5},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        unsigned released = test_ledger_count(PROTO_CMD_release);
        provide_text(FAILED, cases[i].body);
        struct reply r = ask("");
        print_message("case %zu\n", i);
        assert_int_equal(r.status, 400);
        assert_true(reply_has(&r, cases[i].body));
        assert_int_equal(strcmp(reply_field(&r, "x-holdfast-request-cost"), "0") == 0,
                         cases[i].output < 0);
        reply_free(&r);
        rig_wait_settled();
        assert_int_equal(test_ledger_count(PROTO_CMD_release) - released, cases[i].output < 0);
        if (cases[i].output == UNSEEN)
            assert_true(rig_settled_units(PROTO_UNIT_output) > 0);
        else if (cases[i].output >= 0)
            assert_int_equal(rig_settled_units(PROTO_UNIT_output), cases[i].output);
        end_provider();
    }
}

static void F1_after_an_answer_past_its_bound_the_models_own_is_held(void **state)
{
    (void)state;
    test_ledger_budget(PROTO_SCOPE_key, rig.key_number, PROTO_WINDOW_daily, DOLLAR / 100, "ci");
    static const int statuses[] = {200, 200, 402}; /* 16,384 tokens cost more than a cent */
    static const char *const bodies[] = {
        USAGE_3_5, "{\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":500}}", USAGE_3_5};
    for (size_t i = 0; i < 3; i++) {
        provide_text(WHOLE, bodies[i]);
        struct reply r = ask(",\"max_tokens\":7");
        assert_int_equal(r.status, statuses[i]);
        reply_free(&r);
        rig_wait_settled();
        end_provider();
    }
}

static void F8_a_tier_that_is_not_told_is_the_dearer_one(void **state)
{
    (void)state;
    static const struct {
        const char *asked, *told;
        uint8_t class;
    } cases[] = {
        {"priority", "", PROTO_CLASS_priority},
        {"priority", "\"service_tier\":\"default\",", PROTO_CLASS_standard},
        {"flex", "", PROTO_CLASS_standard},
        {"flex", "\"service_tier\":\"flex\",", PROTO_CLASS_flex},
    };
    for (size_t i = 0; i < 2 * sizeof cases / sizeof *cases; i++) {
        char rest[64], body[256];
        bool reports = i % 2 == 0; /* else the cost is estimated */
        snprintf(rest, sizeof rest, ",\"service_tier\":\"%s\"", cases[i / 2].asked);
        snprintf(body, sizeof body, "{%s\"choices\":[]%s}", cases[i / 2].told,
                 reports ? ",\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":5}" : "");
        provide_text(WHOLE, body);
        struct reply r = ask(rest);
        assert_int_equal(r.status, 200);
        reply_free(&r);
        rig_wait_settled();
        assert_int_equal(test_ledger_last_settle().class, cases[i / 2].class);
        end_provider();
    }
}

static void F32_no_client_reads_the_providers_key(void **state)
{
    (void)state;
    static const struct {
        const char *head, *body, *code; /* code: of our error; NULL: the answer is passed on */
        size_t repeat;
        bool stream;
    } cases[] = {
        {FAILED, "{\"error\":{\"headers\":{\"authorization\":\"Bearer " KEY "\"}}}",
         "provider_answer_withheld", 1, false},
        {FAILED, "\"Bearer sk-a\\/" KEY_HALF KEY_HALF "\"", "provider_answer_withheld", 1, false},
        {FAILED "\"Bearer sk-a/", KEY_HALF, "provider_answer_withheld", 2, false},
        {FAILED "\"Bearer sk-a/", KEY_HALF, NULL, 1, false},
        {WHOLE "{\"usage\":{\"prompt_tokens\":3,\"completion_tokens\":5},\"key\":\"" KEY, "\"}",
         "provider_answer_withheld", 1, false},
        {"HTTP/1.1 400 Bad Request\r\nX-Request-Id: " KEY "\r\nConnection: close\r\n\r\n", "no",
         NULL, 1, false},
        {"HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nX-Request-Id: " KEY
         "\r\nConnection: close\r\n\r\n" TEXT_EVENT "data: {\"key\":\"",
         KEY_HALF, NULL, 2, true},
        {STREAM TEXT_EVENT "data: {\"key\":\"", KEY "\"}\n\n", NULL, 1, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        provide(cases[i].head, cases[i].body, strlen(cases[i].body), cases[i].repeat, false);
        struct reply r = ask(cases[i].stream ? ",\"stream\":true" : "");
        print_message("case %zu\n", i);
        assert_non_null(strstr(provider.request, KEY));
        assert_null(strstr(r.head, KEY_HALF KEY_HALF));
        assert_null(strstr(r.body, KEY_HALF KEY_HALF));
        if (cases[i].code != NULL) {
            assert_int_equal(r.status, 502);
            assert_true(reply_has(&r, cases[i].code));
        } else if (cases[i].stream) {
            assert_true(reply_has(&r, ": holdfast ended=provider_"));
        } else {
            assert_int_equal(r.status, 400);
        }
        reply_free(&r);
        rig_wait_settled();
        end_provider();
    }
}

/* The gateway's own key or account is wrong, which a client can neither mend nor should read. */
static void F32_a_refused_gateway_is_not_the_clients_fault(void **state)
{
    (void)state;
#define REFUSED "HTTP/1.1 403 Forbidden\r\n" JSON "Connection: close\r\n\r\n"
    static const struct {
        const char *body;
        int status;
    } cases[] = {
        {"{\"error\":{\"message\":\"Project `proj_1` does not have access to model `x`\"}}", 502},
        {"{\"error\":{\"message\":\"Your input was flagged for \\\"violence\\\"\",\"code\":403}}",
         403},
        {"{\"error\":{\"code\":\"unsupported_country_region_territory\"}}", 403},
        {"", 502},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        provide_text(REFUSED, cases[i].body);
        struct reply r = ask("");
        print_message("case %zu\n", i);
        assert_int_equal(r.status, cases[i].status);
        assert_true(reply_has(&r, r.status == 502 ? "provider_misconfigured" : cases[i].body));
        assert_false(reply_has(&r, "proj_1"));
        assert_string_equal(reply_field(&r, "x-holdfast-request-cost"), "0");
        reply_free(&r);
        rig_wait_settled();
        end_provider();
    }
}

#define RIG_TEST(f) cmocka_unit_test_setup_teardown(f, open_rig, close_rig)

/* The provider's costs are not trusted here, and it reports no tokens: its text is charged by an
 * estimate. */
static void F8_a_cost_without_tokens_is_no_usage(void **state)
{
    (void)state;
    static const char *const heads[] = {WHOLE, STREAM};
    static const char *const bodies[] = {
        "{\"choices\":[{\"message\":{\"content\":\"12345678\"}}],\"usage\":{\"cost\":0.01}}",
        TEXT_EVENT "data: {\"choices\":[],\"usage\":{\"cost\":0.01}}\n\ndata: [DONE]\n\n"};
    for (size_t i = 0; i < 2; i++) {
        provide_text(heads[i], bodies[i]);
        struct reply r = ask(i == 0 ? ",\"max_tokens\":7" : ",\"max_tokens\":7,\"stream\":true");
        assert_int_equal(r.status, 200);
        reply_free(&r);
        rig_wait_settled();
        assert_int_equal(test_ledger_last_settle().source, PROTO_COST_ESTIMATE);
        assert_int_equal(rig_settled_units(PROTO_UNIT_output), 7);
        assert_true(rig_settled_units(PROTO_UNIT_input) > 0);
        end_provider();
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F8_a_coded_answer_is_metered),
        RIG_TEST(F32_only_named_fields_reach_the_provider),
        RIG_TEST(F28_a_stop_counts_what_a_whole_answer_brought),
        RIG_TEST(F28_an_answer_past_its_bound_is_settled_by_its_size),
        RIG_TEST(F28_the_longest_answer_reaches_its_client),
        RIG_TEST(F28_F60_a_guess_stays_within_the_bound_that_was_held),
        RIG_TEST(F28_an_event_past_its_bound_is_counted),
        RIG_TEST(F28_an_early_report_does_not_hide_what_followed),
        RIG_TEST(F28_a_report_of_zeros_does_not_make_the_input_free),
        RIG_TEST(F8_F60_absurd_usage_costs_the_org_a_dollar),
        RIG_TEST(F1_odd_answers_leave_nothing_held),
        RIG_TEST(F1_F60_what_a_provider_adds_to_a_prompt_is_held_too),
        RIG_TEST(F1_F28_an_error_in_an_answer_costs_what_it_shows),
        RIG_TEST(F28_an_error_status_costs_what_it_shows),
        RIG_TEST(F1_after_an_answer_past_its_bound_the_models_own_is_held),
        RIG_TEST(F8_a_tier_that_is_not_told_is_the_dearer_one),
        cmocka_unit_test_setup_teardown(F32_no_client_reads_the_providers_key, open_keyed_rig,
                                        close_rig),
        RIG_TEST(F32_a_refused_gateway_is_not_the_clients_fault),
        RIG_TEST(F8_a_cost_without_tokens_is_no_usage),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

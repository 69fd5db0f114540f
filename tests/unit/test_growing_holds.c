/* SPDX-License-Identifier: Apache-2.0
 * Streams whose holds start small and grow (F53): a real worker, the real state machine as the
 * ledger, holdfast-mock as the provider.
 */
#include "edge_rig.h"

#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define DOLLAR INT64_C(1000000000)
#define HELLO "\"messages\":[{\"role\":\"user\",\"content\":\"hello there\"}]"
/* 1,500 tokens in 3 s or a little more */
#define LONG_STREAM                                                                                \
    HELLO ",\"max_tokens\":16000,\"stream\":true,"                                                 \
          "\"metadata\":{\"mock_tokens\":\"1500\",\"mock_interval_ms\":\"2\"}}"

static struct rig rig;

static int open_rig(void **state)
{
    (void)state;
    rig_open(&rig, "settle_wait_ms = 2000\ndrain_timeout_ms = 300\n");
    return 0;
}

static int close_rig(void **state)
{
    (void)state;
    rig_close(&rig);
    return 0;
}

static struct proto_reserve last_reserve(void)
{
    char customer[PROTO_NAME_MAX + 1], user[PROTO_NAME_MAX + 1];
    struct proto_reserve r;
    test_ledger_last_reserve(customer, user, &r);
    return r;
}

static void F53_a_stream_starts_small_and_grows(void **state)
{
    (void)state;
    struct reply r = rig_chat(&rig, "{\"model\":\"tiny\"," LONG_STREAM);
    assert_int_equal(r.status, 200);
    assert_true(reply_has(&r, "data: [DONE]\n\n: holdfast cost=0.003003 "));
    reply_free(&r);
    struct proto_reserve reserve = last_reserve();
    assert_int_equal(reserve.flags, PROTO_RESERVE_GROWS | PROTO_RESERVE_LEASED);
    assert_true(reserve.candidates.e[0].amount < 16000 * 2000 / 4);
    assert_true(test_ledger_count(PROTO_CMD_extend) > 0);
    assert_int_equal(test_ledger_last_settle().source, PROTO_COST_USAGE);
    assert_int_equal(test_ledger_org().held, 0);
}

/* 40 answers at once are 40 times as fast. */
static void F53_a_call_with_many_choices_does_not_enlarge_later_holds(void **state)
{
    (void)state;
    struct reply r = rig_chat(&rig, "{\"model\":\"tiny\"," HELLO ",\"max_tokens\":500,\"n\":40,"
                                    "\"metadata\":{\"mock_tokens\":\"500\"}}");
    assert_int_equal(r.status, 200);
    reply_free(&r);
    r = rig_chat(&rig, "{\"model\":\"tiny\"," HELLO ",\"max_tokens\":16000,\"stream\":true}");
    assert_int_equal(r.status, 200);
    reply_free(&r);
    assert_int_equal(last_reserve().flags, PROTO_RESERVE_GROWS | PROTO_RESERVE_LEASED);
}

/* Tools that the provider runs, and other models, may write more than the call's own bound. That says
 * nothing about calls without them, which may be another organisation's. */
static void F53_a_call_without_a_bound_does_not_enlarge_later_holds(void **state)
{
    (void)state;
    test_ledger_allow(true, true);
    struct reply r = rig_chat(&rig, "{\"model\":\"tiny\"," HELLO
                                    ",\"max_tokens\":10,\"web_search_options\":{},\"metadata\":{"
                                    "\"mock_tokens\":\"1500\",\"mock_ignore_max\":\"1\"}}");
    assert_int_equal(r.status, 200);
    reply_free(&r);
    assert_int_equal(rig_settled_units(PROTO_UNIT_output), 1500);
    r = rig_chat(&rig, "{\"model\":\"tiny\"," HELLO ",\"max_tokens\":10}");
    assert_int_equal(r.status, 200);
    reply_free(&r);
    assert_true(last_reserve().candidates.e[0].amount < 1000 * 2000);
}

static void F53_a_provider_that_bills_all_needs_a_whole_hold(void **state)
{
    (void)state;
    struct reply r =
        rig_chat(&rig, "{\"model\":\"greedy\"," HELLO ",\"max_tokens\":16000,\"stream\":true}");
    assert_int_equal(r.status, 200);
    reply_free(&r);
    assert_int_equal(last_reserve().flags, PROTO_RESERVE_LEASED);
    assert_true(last_reserve().candidates.e[0].amount >= 16000 * 2000);
}

/* The budget has room for the first hold, and for half of the stream. The thinking budget keeps the
 * edge from lowering the bound instead. */
static void F53_a_stream_at_its_ceiling_ends_as_the_api_does(void **state)
{
    (void)state;
    static const int64_t limit = 3000000;
    test_ledger_budget(PROTO_SCOPE_key, rig.key_number, PROTO_WINDOW_daily, limit, "ci");
    struct reply r =
        rig_chat(&rig, "{\"model\":\"tiny\",\"reasoning\":{\"max_tokens\":1600}," LONG_STREAM);
    assert_int_equal(r.status, 200);
    assert_false(r.broken);
    assert_true(reply_has(&r, "\n\ndata: {\"error\":"));
    assert_false(reply_has(&r, "[DONE]"));
    assert_true(reply_has(&r, "Key 'ci' daily budget"));
    reply_free(&r);
    rig_wait_settled();
    assert_int_equal(test_ledger_last_settle().source, PROTO_COST_ESTIMATE);
    assert_in_range(test_ledger_org().usage, 1, limit);
    assert_int_equal(rig_mock_stat(&rig, "in_flight"), 0);
}

static void *pause_when_reserved(void *arg)
{
    while (test_ledger_count(PROTO_CMD_reserve) == 0)
        sched_yield();
    test_ledger_pause(true);
    return arg;
}

static void F21_a_pause_ends_a_stream_at_its_next_extend(void **state)
{
    (void)state;
    pthread_t operator;
    assert_int_equal(pthread_create(&operator, NULL, pause_when_reserved, NULL), 0);
    struct reply r = rig_chat(&rig, "{\"model\":\"tiny\"," LONG_STREAM);
    pthread_join(operator, NULL);
    assert_false(r.broken);
    assert_true(reply_has(&r, ": holdfast ended=paused"));
    reply_free(&r);
    assert_int_equal(test_ledger_count(PROTO_CMD_extend), 1);
    rig_wait_settled();
}

static void F51_F53_without_a_ledger_a_stream_ends_within_its_hold(void **state)
{
    (void)state;
    test_ledger_set_mode(PROTO_CMD_extend, TEST_LEDGER_SILENT);
    struct reply r =
        rig_ask(&rig, "/v1/chat/completions", rig.key, "{\"model\":\"tiny\"," LONG_STREAM, NULL, 0);
    assert_true(reply_has(&r, ": holdfast ended=ledger_unavailable"));
    reply_free(&r);
    test_ledger_set_mode(PROTO_CMD_extend, TEST_LEDGER_WORKS);
    rig_wait_settled();
}

static void *stop_the_silence(void *arg)
{
    struct reply r = rig_chat(&rig, "{\"model\":\"tiny\"," HELLO
                                    ",\"metadata\":{\"mock_latency_ms\":\"1000\"}}");
    reply_free(&r);
    test_ledger_set_mode(PROTO_CMD_extend, TEST_LEDGER_WORKS);
    return arg;
}

static void F53_a_stream_outlives_a_leader(void **state)
{
    (void)state;
    pthread_t other;
    test_ledger_set_mode(PROTO_CMD_extend, TEST_LEDGER_DOWN);
    assert_int_equal(pthread_create(&other, NULL, stop_the_silence, NULL), 0);
    struct reply r =
        rig_chat(&rig, "{\"model\":\"tiny\"," HELLO ",\"max_tokens\":16000,\"stream\":true,"
                       "\"metadata\":{\"mock_tokens\":\"500\",\"mock_interval_ms\":\"10\"}}");
    pthread_join(other, NULL);
    assert_int_equal(r.status, 200);
    assert_true(reply_has(&r, "data: [DONE]\n\n: holdfast cost=0.001003 "));
    reply_free(&r);
}

static void *ask_for_a_short_one(void *arg)
{
    struct reply r =
        rig_chat(&rig, "{\"model\":\"tiny\"," HELLO ",\"stream\":true,"
                       "\"metadata\":{\"mock_tokens\":\"400\",\"mock_interval_ms\":\"5\"}}");
    *(bool *)arg = r.status == 200 && reply_has(&r, "data: [DONE]\n\n: holdfast cost=0.000803 ");
    reply_free(&r);
    return NULL;
}

static void F53_ten_streams_fit_a_small_budget(void **state)
{
    (void)state;
    enum { STREAMS = 10 };
    pthread_t clients[STREAMS];
    bool served[STREAMS];
    test_ledger_budget(PROTO_SCOPE_key, rig.key_number, PROTO_WINDOW_daily, DOLLAR / 20, "ci");
    for (int i = 0; i < STREAMS; i++)
        assert_int_equal(pthread_create(&clients[i], NULL, ask_for_a_short_one, &served[i]), 0);
    for (int i = 0; i < STREAMS; i++)
        pthread_join(clients[i], NULL);
    for (int i = 0; i < STREAMS; i++)
        assert_true(served[i]);
}

#define RIG_TEST(f) cmocka_unit_test_setup_teardown(f, open_rig, close_rig)

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F53_a_stream_starts_small_and_grows),
        RIG_TEST(F53_a_call_with_many_choices_does_not_enlarge_later_holds),
        RIG_TEST(F53_a_call_without_a_bound_does_not_enlarge_later_holds),
        RIG_TEST(F53_a_provider_that_bills_all_needs_a_whole_hold),
        RIG_TEST(F53_a_stream_at_its_ceiling_ends_as_the_api_does),
        RIG_TEST(F21_a_pause_ends_a_stream_at_its_next_extend),
        RIG_TEST(F51_F53_without_a_ledger_a_stream_ends_within_its_hold),
        RIG_TEST(F53_a_stream_outlives_a_leader),
        RIG_TEST(F53_ten_streams_fit_a_small_budget),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

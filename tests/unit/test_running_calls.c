/* SPDX-License-Identifier: Apache-2.0
 * Calls whose key is revoked while they run, and calls that go on without their client: a real
 * worker, the real state machine as the ledger, holdfast-mock as the provider.
 */
#include "edge_rig.h"

#include "proto/base/clock.h"

#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define HELLO                                                                                      \
    "{\"model\":\"greedy\",\"messages\":[{\"role\":\"user\",\"content\":\"hello there\"}],"        \
    "\"max_tokens\":50,"

static struct rig rig;

static int open_rig(void **state)
{
    (void)state;
    rig_open(&rig, "drain_timeout_ms = 300\n");
    return 0;
}

static int close_rig(void **state)
{
    (void)state;
    rig_close(&rig);
    return 0;
}

struct client {
    const char *key, *body;
    struct reply reply;
    uint64_t until_ms; /* when it was answered */
};

static void *ask(void *arg)
{
    struct client *c = arg;
    c->reply = rig_ask(&rig, "/v1/chat/completions", c->key, c->body, NULL, 0);
    c->until_ms = base_mono_ms();
    return NULL;
}

/* Its hold never grows, so nothing but the edge's own question ends it. The provider bills all, so
 * the edge reads on. The stream's report is the last one, and comes after its 14 tokens. */
static void F38_calls_of_a_revoked_key_end_within_ten_seconds(void **state)
{
    (void)state;
    char revoked[PROTO_KEY_TEXT_LEN + 1];
    uint32_t number = test_ledger_key("stolen", NULL, 0, revoked);
    struct client clients[] = {
        {.key = revoked,
         .body = HELLO "\"stream\":true,"
                       "\"metadata\":{\"mock_interval_ms\":\"1000\",\"mock_tokens\":\"14\"}}"},
        {.key = revoked, .body = HELLO "\"metadata\":{\"mock_latency_ms\":\"12000\"}}"},
        {.key = rig.key, .body = HELLO "\"metadata\":{\"mock_latency_ms\":\"12000\"}}"},
    };
    pthread_t threads[3];
    for (int i = 0; i < 3; i++)
        assert_int_equal(pthread_create(&threads[i], NULL, ask, &clients[i]), 0);
    while (test_ledger_count(PROTO_CMD_reserve) < 3)
        sched_yield();
    struct proto_command c = {.head.kind = PROTO_CMD_key_revoke};
    c.body.key_revoke.key = number;
    test_ledger_do(&c);
    uint64_t start_ms = base_mono_ms();
    for (int i = 0; i < 3; i++)
        pthread_join(threads[i], NULL);
    const struct reply *stream = &clients[0].reply, *whole = &clients[1].reply;
    assert_int_equal(stream->status, 200);
    assert_false(stream->broken);
    assert_true(reply_has(stream, "\"code\":\"key_revoked\"}}\n\n: holdfast ended=key_revoked "));
    assert_int_equal(whole->status, 401);
    assert_true(reply_has(whole, "\"code\":\"key_revoked\""));
    assert_true(clients[0].until_ms - start_ms < 10000 && clients[1].until_ms - start_ms < 10000);
    assert_int_equal(clients[2].reply.status, 200); /* another key's */
    rig_wait_settled();
    assert_int_equal(test_ledger_last_settle().source, PROTO_COST_USAGE);
    assert_int_equal(rig_settled_units(PROTO_UNIT_output), 14);
    for (int i = 0; i < 3; i++)
        reply_free(&clients[i].reply);
}

static void leave(const char *key, int calls)
{
    for (int i = 0; i < calls; i++) {
        struct reply r =
            rig_ask(&rig, "/v1/chat/completions", key,
                    HELLO "\"stream\":true,\"metadata\":{\"mock_hang_after\":\"2\"}}", NULL, 1);
        assert_int_equal(r.status, 200);
        reply_free(&r);
    }
}

static void wait_for_calls(long n)
{
    uint64_t until_ms = base_mono_ms() + RIG_WAIT_MS;
    while (rig_mock_stat(&rig, "in_flight") != n)
        assert_true(base_mono_ms() < until_ms);
}

/* This provider bills all of a stream, so it is read on when its client has left. */
static void F28_one_key_does_not_take_all_places_without_a_client(void **state)
{
    (void)state;
    char other[PROTO_KEY_TEXT_LEN + 1];
    test_ledger_key("other", NULL, 0, other);
    leave(rig.key, 510);
    wait_for_calls(500);
    leave(other, 5);
    wait_for_calls(505);
}

#define RIG_TEST(f) cmocka_unit_test_setup_teardown(f, open_rig, close_rig)

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F38_calls_of_a_revoked_key_end_within_ten_seconds),
        RIG_TEST(F28_one_key_does_not_take_all_places_without_a_client),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * Circuit breakers, and how targets share conversations. tests/e2e/targets.test.mjs has the rest.
 */
#include "edge/target/cause.h"
#include "edge/target/targets.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

enum { ANN = 1, BOB, CAT };

/* calls: 'x' fails, '.' succeeds. Returns whether the breaker is open afterwards. */
static bool play(struct edge_breaker *b, const char *calls, uint64_t now_ms)
{
    for (; *calls != '\0'; calls++) {
        edge_breaker_sent(b, now_ms);
        if (*calls == 'x')
            edge_breaker_failed(b, ANN, now_ms, now_ms, 0);
        else
            edge_breaker_succeeded(b, now_ms);
    }
    return edge_breaker_is_open(b);
}

static void F29_what_opens_a_breaker(void **state)
{
    (void)state;
    assert_true(play(&EDGE_BREAKER_CLOSED, "xxxxx", 1));
    assert_false(play(&EDGE_BREAKER_CLOSED, "xxxx.xxxx.x", 1));
    assert_true(play(&EDGE_BREAKER_CLOSED, "xxxx.xxxx.x........x", 1));
    assert_false(play(&EDGE_BREAKER_CLOSED, "xxxx.xxxx.x.........x", 1));
    assert_false(play(&EDGE_BREAKER_CLOSED, "xxxxxxxxxx.xxxx", 1));
}

static void F29_a_pause_doubles_after_each_failed_probe(void **state)
{
    static const uint64_t pauses_ms[] = {5000, 10000, 20000, 40000, 60000, 60000};
    struct edge_breaker b = EDGE_BREAKER_CLOSED;
    uint64_t now_ms = 100;
    (void)state;
    for (size_t i = 0; i < sizeof pauses_ms / sizeof *pauses_ms; i++) {
        assert_true(play(&b, "xxxxxxx", now_ms));
        assert_false(edge_breaker_succeeded(&b, now_ms - 1)); /* an older call */
        now_ms += pauses_ms[i];
        assert_true(edge_breaker_pauses(&b, ANN, now_ms - 1));
        assert_false(edge_breaker_pauses(&b, ANN, now_ms));
    }
    edge_breaker_sent(&b, now_ms);
    assert_true(edge_breaker_pauses(&b, ANN, now_ms)); /* one probe at a time */
    assert_false(play(&b, ".xxxx", now_ms));
    assert_true(edge_breaker_failed(&b, ANN, now_ms, now_ms, 42000));
    assert_true(edge_breaker_pauses(&b, ANN, now_ms + 41999));
    assert_false(edge_breaker_pauses(&b, ANN, now_ms + 42000));
}

static void F29_one_caller_cannot_pause_a_target_for_others(void **state)
{
    struct edge_breaker b = EDGE_BREAKER_CLOSED;
    (void)state;
    assert_true(play(&b, "xxxxx", 1));
    assert_false(edge_breaker_pauses(&b, CAT, 1));
    edge_breaker_failed(&b, BOB, 1, 1, 0);
    assert_true(edge_breaker_pauses(&b, CAT, 1));
    assert_true(play(&b, "x", 6000)); /* she takes the probe, and makes it fail */
    assert_false(edge_breaker_pauses(&b, CAT, 6000));
    edge_breaker_failed(&b, EDGE_BREAKER_EVERYBODY, 6000, 6000, 0);
    edge_breaker_sent(&b, 20000); /* she takes the next one, with a wrong request */
    assert_true(edge_breaker_pauses(&b, CAT, 20000));
    edge_breaker_answered(&b, ANN, 20000);
    assert_false(edge_breaker_pauses(&b, CAT, 20000));
}

static void F83_all_rest_only_as_long_as_two_callers_were_asked_to(void **state)
{
    struct edge_breaker b = EDGE_BREAKER_CLOSED;
    (void)state;
    edge_breaker_rest(&b, ANN, 50000);
    edge_breaker_rest(&b, ANN, 60000);
    assert_false(edge_breaker_rests(&b, CAT, 1));
    edge_breaker_rest(&b, BOB, 2000);
    assert_true(edge_breaker_rests(&b, CAT, 1999));
    assert_false(edge_breaker_rests(&b, CAT, 2000));
    assert_true(edge_breaker_rests(&b, ANN, 59999));
    assert_false(edge_breaker_rests(&b, ANN, 60000));
}

static void F83_a_rest_lasts_at_most_a_minute(void **state)
{
    (void)state;
    assert_int_equal(edge_retry_after_ms("1.5", NULL, 100), 1500);
    assert_int_equal(edge_retry_after_ms("1", "250", 100), 250);
    assert_int_equal(edge_retry_after_ms("Thu, 01 Jan 1970 00:02:00 GMT", NULL, 100), 20000);
    assert_int_equal(edge_retry_after_ms("1e999", NULL, 100), 60000);
    assert_int_equal(edge_retry_after_ms("soon", "-1", 100), 0);
    assert_int_equal(edge_retry_after_ms("nan", NULL, 100), 0);
}

static void F29_targets_share_by_weight(void **state)
{
    static const struct edge_provider providers[] = {
        {.name = "p1"}, {.name = "p2"}, {.name = "p3"}};
    static const struct edge_route routes[] = {{.provider = &providers[0], .weight = 1},
                                               {.provider = &providers[1], .weight = 3},
                                               {.provider = &providers[2], .weight = 6}};
    unsigned wins[3] = {0};
    (void)state;
    for (uint64_t conversation = 0; conversation < 100000; conversation++) {
        size_t best = 0;
        for (size_t i = 1; i < 3; i++)
            if (edge_route_lot(&routes[i], conversation) >
                edge_route_lot(&routes[best], conversation))
                best = i;
        wins[best]++;
    }
    assert_in_range(wins[0], 9500, 10500);
    assert_in_range(wins[1], 29500, 30500);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F29_what_opens_a_breaker),
        cmocka_unit_test(F29_a_pause_doubles_after_each_failed_probe),
        cmocka_unit_test(F29_one_caller_cannot_pause_a_target_for_others),
        cmocka_unit_test(F83_all_rest_only_as_long_as_two_callers_were_asked_to),
        cmocka_unit_test(F83_a_rest_lasts_at_most_a_minute),
        cmocka_unit_test(F29_targets_share_by_weight),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

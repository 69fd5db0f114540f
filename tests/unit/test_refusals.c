/* SPDX-License-Identifier: Apache-2.0
 * Which refusals an edge repeats by itself, and for how long (F24).
 */
#include "edge/mirror/refusals.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

static struct proto_result refusal(unsigned code, uint32_t needed, int64_t wait_us)
{
    struct proto_result r = {.code = (uint16_t)code, .shape = PROTO_SHAPE_limited};
    r.body.limited = (struct proto_limited){.scope = 8,
                                            .instance = proto_str_of("ci"),
                                            .limit = 1000,
                                            .needed = needed,
                                            .wait_us = wait_us};
    return r;
}

/* Limits that are not strict count the likely tokens. */
static struct proto_tokens sized(uint32_t likely)
{
    return (struct proto_tokens){.likely = likely, .most = 9999};
}

/* Whether a call of that size is refused without the ledger. */
static bool refused(struct edge_refusals *r, uint8_t whose, uint32_t tokens, uint64_t now_ms)
{
    const struct proto_hash of = {{whose}};
    struct edge_refusal out;
    return edge_refusals_find(r, &of, sized(tokens), now_ms, &out);
}

static void F24_a_refusal_is_repeated_for_a_second_at_most(void **state)
{
    const struct proto_hash a = {{1}}, b = {{1, 2}};
    struct edge_refusals *r = edge_refusals_new();
    struct edge_refusal out;
    struct proto_result limited = refusal(PROTO_LIMIT_REQUESTS, 1, 30000000);
    (void)state;
    assert_false(edge_refusals_any(r, 5000));
    edge_refusals_note(r, &a, &limited, 77, 5000);
    assert_true(edge_refusals_any(r, 5999));
    assert_true(edge_refusals_find(r, &a, sized(0), 5999, &out));
    assert_int_equal(out.result.body.limited.wait_us, 30000000 - 999000);
    assert_int_equal(out.index, 77);
    assert_true(proto_str_eq(out.result.body.limited.instance, proto_str_of("ci")));
    assert_false(edge_refusals_find(r, &b, sized(0), 5999, &out));
    assert_false(refused(r, 1, 0, 6000));
    limited.body.limited.wait_us = 200000; /* there is room sooner */
    edge_refusals_note(r, &a, &limited, 77, 7000);
    assert_true(refused(r, 1, 0, 7199));
    assert_false(refused(r, 1, 0, 7200));
    edge_refusals_free(r);
}

static void F24_one_call_at_a_time_asks_whether_there_is_room_again(void **state)
{
    const struct proto_hash a = {{1}};
    struct edge_refusals *r = edge_refusals_new();
    struct edge_refusal out;
    const struct proto_result limited = refusal(PROTO_LIMIT_REQUESTS, 1, 200000);
    (void)state;
    edge_refusals_note(r, &a, &limited, 77, 1000);
    assert_false(refused(r, 1, 0, 1200)); /* this one asks, */
    assert_true(edge_refusals_find(r, &a, sized(0), 1201, &out));
    assert_int_equal(out.result.body.limited.wait_us, 0);
    edge_refusals_end(r, &a, sized(0), false, 1203); /* ... and took the last place */
    assert_false(refused(r, 1, 0, 1204));
    assert_true(refused(r, 1, 0, 1205));
    edge_refusals_end(r, &a, sized(0), true, 1206); /* there is more room */
    assert_false(refused(r, 1, 0, 1207));
    assert_false(refused(r, 1, 0, 1207));
    edge_refusals_note(r, &a, &limited, 78, 2000);
    assert_false(refused(r, 1, 0, 2200)); /* the ledger does not answer */
    assert_true(refused(r, 1, 0, 3199));
    assert_false(refused(r, 1, 0, 3200));
    assert_false(refused(r, 1, 0, 3200));
    edge_refusals_note(r, &a, &limited, 79, 4000);
    assert_false(refused(r, 1, 0, 5200)); /* long ago: it says nothing about now */
    assert_false(refused(r, 1, 0, 5200));
    edge_refusals_free(r);
}

static void F24_smaller_calls_and_calls_at_once_ask_the_ledger(void **state)
{
    const struct proto_hash a = {{1}}, b = {{2}}, c = {{3}};
    struct edge_refusals *r = edge_refusals_new();
    const struct proto_result tokens = refusal(PROTO_LIMIT_TOKENS, 500, 30000000);
    const struct proto_result parallel = refusal(PROTO_LIMIT_PARALLEL, 1, 0);
    const struct proto_result never = refusal(PROTO_REQUEST_EXCEEDS_LIMIT, 5000, 0);
    (void)state;
    edge_refusals_note(r, &a, &tokens, 77, 0);
    edge_refusals_note(r, &b, &parallel, 77, 0);
    edge_refusals_note(r, &c, &never, 77, 0);
    assert_true(refused(r, 1, 500, 1));
    assert_false(refused(r, 1, 499, 1));
    assert_false(refused(r, 1, 1001, 1)); /* can never fit: another refusal */
    edge_refusals_end(r, &a, sized(499), true, 2);
    assert_true(refused(r, 1, 500, 3)); /* a smaller call says nothing about this one */
    assert_false(refused(r, 2, 1, 1));
    assert_true(refused(r, 3, 5000, 999));
    assert_false(refused(r, 3, 4999, 999));
    edge_refusals_free(r);
}

static void F24_a_strict_limit_refuses_calls_that_can_need_as_many_tokens(void **state)
{
    const struct proto_hash a = {{1}};
    struct edge_refusals *r = edge_refusals_new();
    struct edge_refusal out;
    struct proto_result tokens = refusal(PROTO_LIMIT_TOKENS, 500, 30000000);
    (void)state;
    tokens.body.limited.strict = true;
    edge_refusals_note(r, &a, &tokens, 77, 0);
    assert_true(edge_refusals_find(r, &a, (struct proto_tokens){50, 600, 0, 0, false}, 1, &out));
    assert_int_equal(out.result.body.limited.needed, 600);
    assert_false(edge_refusals_find(r, &a, (struct proto_tokens){100, 499, 0, 0, false}, 1, &out));
    edge_refusals_free(r);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F24_a_refusal_is_repeated_for_a_second_at_most),
        cmocka_unit_test(F24_one_call_at_a_time_asks_whether_there_is_room_again),
        cmocka_unit_test(F24_a_strict_limit_refuses_calls_that_can_need_as_many_tokens),
        cmocka_unit_test(F24_smaller_calls_and_calls_at_once_ask_the_ledger),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

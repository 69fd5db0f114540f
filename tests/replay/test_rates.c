/* SPDX-License-Identifier: Apache-2.0
 * replay's own count of calls (--rates): a log with one call too many does not pass.
 */
#include "tools/replay/rates.h"

#include "proto/rules/budget.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
// cmocka needs these before it
#include <cmocka.h>

#define SECOND INT64_C(1000000)
#define START (INT64_C(1790000000) * SECOND)

static const struct proto_uuid acme = {{7}};
static struct replay_rates rates;
static int64_t now_us;

static void result(const struct proto_command *c, uint8_t flags)
{
    struct proto_result r = {.code = PROTO_OK, .flags = flags};
    if (c->head.kind == PROTO_CMD_reserve) {
        r.shape = PROTO_SHAPE_reserved;
        r.body.reserved = (struct proto_reserved){.org = acme, .team = 1, .key = 2};
    }
    replay_rates_result(&rates, 1, now_us, c, &r);
}

static void limit(unsigned scope, uint32_t subject, const char *selector, uint32_t rpm)
{
    struct proto_command c = {.head = {.kind = PROTO_CMD_limit_put, .org = acme}};
    c.body.limit_put = (struct proto_limit_put){.scope = (uint8_t)scope,
                                                .subject = subject,
                                                .selector = proto_str_of(selector),
                                                .rpm = rpm};
    result(&c, 0);
}

static void calls(unsigned n, const char *customer, uint8_t flags)
{
    struct proto_command c = {.head = {.kind = PROTO_CMD_reserve}};
    c.body.reserve.customer = proto_str_of(customer);
    while (n-- > 0)
        result(&c, flags);
}

static int begin(void **state)
{
    (void)state;
    rates = (struct replay_rates){0};
    now_us = START;
    return 0;
}

static int end(void **state)
{
    (void)state;
    replay_rates_close(&rates);
    return 0;
}

static void F24_one_call_too_many_in_60_seconds_is_found(void **state)
{
    (void)state;
    limit(PROTO_SCOPE_key, 2, "", 3);
    calls(2, "", 0);
    now_us += 30 * SECOND;
    calls(1, "", 0);
    now_us += 30 * SECOND + 1;
    calls(2, "", 0);
    assert_false(rates.passed);
    assert_int_equal(rates.most, 3);
    now_us += 29 * SECOND;
    calls(1, "", 0);
    assert_true(rates.passed);
}

static void F24_calls_that_were_made_again_count_once(void **state)
{
    (void)state;
    limit(PROTO_SCOPE_team, 1, "", 1);
    calls(1, "", 0);
    calls(1, "", PROTO_FLAG_REPLACES);
    calls(1, "", PROTO_FLAG_DUPLICATE);
    assert_false(rates.passed);
    calls(1, "", 0);
    assert_true(rates.passed);
}

static void F23_each_customer_is_counted_alone(void **state)
{
    (void)state;
    limit(PROTO_SCOPE_customer, 0, "*", 20);
    limit(PROTO_SCOPE_customer, 0, "big", 40);
    calls(40, "big", 0);
    calls(20, "ann", 0);
    calls(20, "bob", 0);
    calls(20, "*", 0);
    calls(100, "", 0);
    assert_false(rates.passed);
    calls(1, "bob", 0);
    assert_true(rates.passed);
    assert_int_equal(rates.most, 21);
}

static void F23_the_operators_limit_is_compared_too(void **state)
{
    (void)state;
    struct proto_command c = {.head = {.kind = PROTO_CMD_org_set, .org = acme}};
    c.body.org_set.max_rpm = 2;
    result(&c, 0);
    limit(PROTO_SCOPE_org, 0, "", 5);
    calls(2, "", 0);
    assert_false(rates.passed);
    now_us -= 3600 * SECOND; /* an operator has set the time back */
    calls(1, "", 0);
    assert_true(rates.passed);
}

static void F122_calls_without_any_limit_do_not_count_against_a_later_one(void **state)
{
    (void)state;
    limit(PROTO_SCOPE_customer, 0, "big", 0);
    calls(10, "big", 0);
    limit(PROTO_SCOPE_customer, 0, "big", 2);
    calls(2, "big", 0);
    assert_false(rates.passed);
    calls(1, "big", 0);
    assert_true(rates.passed);
}

static void F122_an_inherited_value_is_compared_and_follows_the_default(void **state)
{
    (void)state;
    struct proto_command c = {.head = {.kind = PROTO_CMD_limit_put, .org = acme}};
    c.body.limit_put =
        (struct proto_limit_put){.scope = PROTO_SCOPE_customer,
                                 .selector = proto_str_of("ann"),
                                 .tpm = 1000,
                                 .given = 1U << offsetof(struct proto_limit_put_nth, tpm)};
    limit(PROTO_SCOPE_customer, 0, "*", 1);
    result(&c, 0);
    limit(PROTO_SCOPE_customer, 0, "*", 2);
    calls(2, "ann", 0);
    assert_false(rates.passed);
    calls(1, "ann", 0);
    assert_true(rates.passed);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, begin, end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(F24_one_call_too_many_in_60_seconds_is_found),
        TEST(F24_calls_that_were_made_again_count_once),
        TEST(F23_each_customer_is_counted_alone),
        TEST(F23_the_operators_limit_is_compared_too),
        TEST(F122_calls_without_any_limit_do_not_count_against_a_later_one),
        TEST(F122_an_inherited_value_is_compared_and_follows_the_default),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * The method of forecasts at its bounds (F70). tests/e2e/forecast.test.mjs has the usual cases.
 */
#include "proto/rules/budget.h"
#include "proto/rules/forecast.h"
#include "proto/rules/money.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define DOLLAR PROTO_NANOS_PER_DOLLAR
#define DAY_US INT64_C(86400000000)
#define START_US (20000 * DAY_US)

/* In a month of 30 days. */
static struct proto_forecast after(int64_t us, int64_t spent, int64_t limit)
{
    return proto_forecast_of(&(struct proto_spending){.spent = spent,
                                                      .limit = limit,
                                                      .since_us = START_US,
                                                      .now_us = START_US + us,
                                                      .end_us = START_US + 30 * DAY_US,
                                                      .window = PROTO_WINDOW_monthly});
}

static void F70_the_example_of_the_manual(void **state)
{
    (void)state;
    const struct proto_forecast f = after(24 * DAY_US, 456 * DOLLAR / 10, 55 * DOLLAR);
    assert_int_equal(f.outlook, PROTO_OUTLOOK_at_risk);
    assert_int_equal(f.amount, 57 * DOLLAR);
    assert_int_equal((f.runs_out_us - START_US) / (DAY_US / 24), 28 * 24 + 22);
}

static void F70_each_outlook_begins_at_its_bound(void **state)
{
    (void)state;
    assert_int_equal(after(3 * DAY_US - 1, 49, 100).outlook, PROTO_OUTLOOK_too_early);
    assert_int_equal(after(3 * DAY_US, 49, 100).amount, 490);
    assert_int_equal(after(3 * DAY_US - 1, 99, 100).outlook, PROTO_OUTLOOK_too_early);
    assert_int_equal(after(3 * DAY_US - 1, 99, 100).amount, 0);
    assert_int_equal(after(DAY_US, 100, 100).amount, 0);
    assert_int_equal(after(15 * DAY_US, 50, 100).outlook, PROTO_OUTLOOK_on_track);
    assert_int_equal(after(15 * DAY_US, 50, 99).outlook, PROTO_OUTLOOK_at_risk);
    assert_int_equal(after(0, 100, 100).outlook, PROTO_OUTLOOK_used_up);
    assert_int_equal(after(15 * DAY_US, 0, 0).outlook, 0);
}

static void F70_no_amount_overflows_or_falls_below_what_is_spent(void **state)
{
    (void)state;
    const struct proto_forecast huge = after(3 * DAY_US, INT64_MAX / 4, INT64_MAX / 2);
    assert_in_range(huge.amount, INT64_MAX - DOLLAR, INT64_MAX - 1);
    assert_in_range(huge.runs_out_us, START_US + 6 * DAY_US, START_US + 6 * DAY_US + 60000000);
    assert_int_equal(after(3 * DAY_US, INT64_MAX, INT64_MAX).amount, INT64_MAX - 1);
    assert_int_equal(after(30 * DAY_US - 1, DOLLAR + 7, 2 * DOLLAR).amount, DOLLAR + 7);
}

static void F70_an_early_forecast_of_old_logs_has_the_real_pace_and_is_never_on_track(void **state)
{
    (void)state;
    const int64_t minute_us = DAY_US / 1440;
    struct proto_spending s = {.spent = 78 * DOLLAR,
                               .limit = 100 * DOLLAR,
                               .since_us = START_US,
                               .now_us = START_US + 10 * minute_us,
                               .end_us = START_US + DAY_US,
                               .window = PROTO_WINDOW_daily,
                               .guesses = true};
    assert_int_equal(proto_forecast_of(&s).runs_out_us, s.now_us + 3 * minute_us);
    s.end_us = s.now_us + minute_us;
    assert_int_equal(proto_forecast_of(&s).outlook, PROTO_OUTLOOK_too_early);
    s.now_us = START_US;
    assert_int_equal(proto_forecast_of(&s).outlook, PROTO_OUTLOOK_at_risk);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F70_the_example_of_the_manual),
        cmocka_unit_test(F70_each_outlook_begins_at_its_bound),
        cmocka_unit_test(F70_no_amount_overflows_or_falls_below_what_is_spent),
        cmocka_unit_test(F70_an_early_forecast_of_old_logs_has_the_real_pace_and_is_never_on_track),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * When a provider counts as failing for an alert, and when a disk will soon be full.
 */
#include "ledger/node/disk_space.h"
#include "proto/status/health.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#define SECOND_US INT64_C(1000000)
#define HOUR_MS UINT64_C(3600000)

static void only_five_minutes_of_mostly_failing_calls_are_an_outage(void **state)
{
    enum { NOW_S = 1000 };
    static const struct {
        enum proto_outage_state verdict;
        uint32_t calls, failures, recent_calls, recent_failures;
        int64_t since_s, failed_s, served_s;
    } cases[] = {
        {PROTO_OUTAGE_FAILING, 100, 100, 20, 20, 700, 999, 0},
        {PROTO_OUTAGE_FAILING, 100, 51, 20, 11, 700, 998, 999}, /* The latest call was served. */
        {PROTO_OUTAGE_UNKNOWN, 100, 100, 20, 20, 701, 999, 0},  /* It is too early. */
        {PROTO_OUTAGE_UNKNOWN, 100, 50, 20, 10, 100, 999, 998}, /* Half are not most. */
        {PROTO_OUTAGE_UNKNOWN, 100, 100, 0, 0, 700, 760, 0},    /* It was one burst. */
        {PROTO_OUTAGE_UNKNOWN, 0, 0, 0, 0, 0, 500, 0},          /* Silence is no recovery. */
        {PROTO_OUTAGE_UNKNOWN, 2, 2, 1, 1, 700, 999, 999},      /* Both failures are isolated. */
        {PROTO_OUTAGE_UNKNOWN, 1, 1, 0, 0, 800, 800, 800},      /* A failure is no recovery. */
        {PROTO_OUTAGE_FAILING, 2, 2, 1, 1, 700, 999, 0},        /* The key was rejected twice. */
        {PROTO_OUTAGE_UNKNOWN, 0, 0, 0, 0, 0, 0, 0},
        {PROTO_OUTAGE_HEALTHY, 100, 82, 20, 2, 100, 950, 999},
        {PROTO_OUTAGE_HEALTHY, 100, 99, 0, 0, 100, 900, 901},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct proto_provider_report r = {.calls = cases[i].calls,
                                                .failures = cases[i].failures,
                                                .recent_calls = cases[i].recent_calls,
                                                .recent_failures = cases[i].recent_failures,
                                                .since_us = cases[i].since_s * SECOND_US,
                                                .failed_us = cases[i].failed_s * SECOND_US,
                                                .served_us = cases[i].served_s * SECOND_US};
        if (proto_health_verdict(&r, NOW_S * SECOND_US) != cases[i].verdict)
            fail_msg("case %zu", i);
    }
}

static bool fills(struct disk_space *d, unsigned hour, uint64_t free_bytes)
{
    static const struct node_config config = {.disk_free_bytes = 100};
    disk_space_measured(d, &config, free_bytes, 100000);
    disk_space_foresee(d, &config, hour * HOUR_MS);
    return d->fills;
}

static void a_disk_fills_by_its_pace_or_by_what_is_left(void **state)
{
    struct disk_space d = {0};
    (void)state;
    assert_false(fills(&d, 1, 10000));
    assert_false(fills(&d, 7, 9500));
    assert_true(fills(&d, 13, 8500));
    assert_false(fills(&d, 14, 50000));
    assert_false(fills(&d, 19, 50000));
    assert_true(fills(&d, 20, 199));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_five_minutes_of_mostly_failing_calls_are_an_outage),
        cmocka_unit_test(a_disk_fills_by_its_pace_or_by_what_is_left),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/bench/load.h"

#include "tests/bench/stalls.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#define SECOND UINT64_C(1000000000)

/* While a server hangs for a second, calls become due. They begin late, but their latency counts
 * from when they were due. */
static void open_loop_counts_from_the_scheduled_time(void **state)
{
    (void)state;
    struct bench_options o = {.threads = 1, .rate = 100, .seconds = 10, .warmup = 0};
    struct load_schedule s;
    uint64_t due;
    load_schedule_init(&s, &o, SECOND, 0);
    assert_true(load_schedule_take(&s, SECOND, &due));
    assert_int_equal(due, SECOND);
    assert_false(load_schedule_take(&s, SECOND + SECOND / 200, &due));
    assert_int_equal(load_schedule_wait(&s, SECOND), SECOND / 100);
    unsigned late = 0;
    while (load_schedule_take(&s, 2 * SECOND, &due)) {
        late++;
        assert_int_equal(due, SECOND + late * SECOND / 100);
    }
    assert_int_equal(late, 100);
}

static void open_loop_offers_the_rate_over_all_threads(void **state)
{
    (void)state;
    struct bench_options o = {.threads = 4, .rate = 1000, .seconds = 3, .warmup = 2};
    unsigned taken = 0, measured = 0;
    for (unsigned thread = 0; thread < 4; thread++) {
        struct load_schedule s;
        uint64_t due;
        load_schedule_init(&s, &o, SECOND, thread);
        for (uint64_t now = SECOND; now < 7 * SECOND; now += SECOND / 2000)
            while (load_schedule_take(&s, now, &due)) {
                taken++;
                measured += due >= s.measure_ns;
            }
        assert_int_equal(load_schedule_wait(&s, 7 * SECOND), UINT64_MAX);
    }
    assert_in_range(taken, 4996, 5000);
    assert_in_range(measured, 2996, 3000);
}

static void closed_loop_is_always_due_until_the_end(void **state)
{
    (void)state;
    struct bench_options o = {.threads = 1, .seconds = 1};
    struct load_schedule s;
    uint64_t due;
    load_schedule_init(&s, &o, SECOND, 0);
    assert_true(load_schedule_take(&s, SECOND + 5, &due));
    assert_int_equal(due, SECOND + 5);
    assert_int_equal(load_schedule_wait(&s, SECOND + 6), 0);
    assert_false(load_schedule_take(&s, 2 * SECOND, &due));
}

static int descending(const void *a, const void *b)
{
    return *(const int *)b - *(const int *)a;
}

static void zipf_draws_the_nth_key_an_nth_as_often(void **state)
{
    (void)state;
    enum { KEYS = 100, FIRST = 200000, DRAWS = 1037476 /* FIRST * (1 + 1/2 + ... + 1/KEYS) */ };
    struct load_random random = {{0x9e3779b97f4a7c15, 0xbf58476d1ce4e5b9}};
    int drawn[KEYS] = {0};
    for (int i = 0; i < DRAWS; i++)
        drawn[load_random_zipf(&random, KEYS)]++;
    qsort(drawn, KEYS, sizeof *drawn, descending);
    for (int rank = 1; rank <= KEYS; rank++)
        assert_in_range(drawn[rank - 1] * rank, FIRST / 100 * 95, FIRST / 100 * 105);
    assert_int_equal(load_random_zipf(&random, 1), 0);
}

static void waiting_for_a_busy_core_is_no_stall(void **state)
{
    (void)state;
    const uint64_t ms = SECOND / 1000, due = SECOND + STALLS_TICK_NS;
    const struct stalls_clocks before = {.now_ns = SECOND, .queued_ns = 100 * ms};
    struct stalls s = {0};
    stalls_add_tick(&s, before, (struct stalls_clocks){due + ms, 100 * ms});
    stalls_add_tick(&s, before, (struct stalls_clocks){due + 40 * ms, 140 * ms});
    assert_int_equal(s.count, 0);
    stalls_add_tick(&s, before, (struct stalls_clocks){due + 17 * ms, 100 * ms});
    stalls_add_tick(&s, before, (struct stalls_clocks){due + 45 * ms, 140 * ms});
    assert_int_equal(s.count, 2);
    assert_int_equal(s.total_ns, 22 * ms);
    assert_int_equal(s.longest_ns, 17 * ms);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(open_loop_counts_from_the_scheduled_time),
        cmocka_unit_test(open_loop_offers_the_rate_over_all_threads),
        cmocka_unit_test(closed_loop_is_always_due_until_the_end),
        cmocka_unit_test(zipf_draws_the_nth_key_an_nth_as_often),
        cmocka_unit_test(waiting_for_a_busy_core_is_no_stall),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

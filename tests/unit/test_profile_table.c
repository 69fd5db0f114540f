/* SPDX-License-Identifier: Apache-2.0
 * The table of profiles that workers share, its bytes in a file, and a provider's default tier.
 */
#include "edge/cost/profile_format.h"
#include "proto/wire/hash.h"

#include <pthread.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

enum { ROUTE = 7, OTHER_ROUTE = 8, WORKERS = 4, ANSWERS = 200 };
#define HOUR_MS INT64_C(3600000)

static const struct edge_profile_clock noon = {.wall_us = INT64_C(1800000000000000),
                                               .loop_ms = 5000};
static const struct edge_profile_answer answer = {.whose = {.org = 1, .caller = 2},
                                                  .speed = EDGE_SPEED_PRIORITY,
                                                  .tokens = 3000,
                                                  .hidden = 2000,
                                                  .text_bytes = 4000,
                                                  .ms = 10000,
                                                  .text_ms = 4000,
                                                  .silent_ms = 6000};

#define OF(table, owner) (&(const struct edge_profiles){table, 0, owner})

static void learn(const struct edge_profiles *p, const char *model, unsigned times)
{
    while (times-- > 0) {
        edge_profile_learn(edge_profiles_lock(p, model), &answer);
        edge_profiles_unlock(p);
    }
}

static uint32_t reports(struct edge_profile_table *t, uint64_t owner, const char *model)
{
    return edge_profiles_read(OF(t, owner), model)->reports;
}

static struct base_buf encoded(struct edge_profile_table *t, struct edge_profile_clock now)
{
    struct base_buf bytes;
    base_buf_init(&bytes, PROFILE_FORMAT_BYTES_MAX);
    assert_int_equal(edge_profile_encode(t, now, &bytes), 0);
    return bytes;
}

static void pass_on(struct edge_profile_table *from, struct edge_profile_table *to,
                    struct edge_profile_clock now)
{
    struct base_buf bytes = encoded(from, noon);
    assert_int_equal(edge_profile_decode(to, bytes.base, bytes.end, now), EDGE_PROFILES_READ);
    base_buf_close(&bytes);
}

static void *work(void *profiles)
{
    for (unsigned i = 0; i < ANSWERS; i++) {
        char model[16];
        (void)snprintf(model, sizeof model, "m%u", i % 10);
        learn(profiles, model, 1);
        (void)edge_profile_pace(edge_profiles_read(profiles, model), answer.whose);
    }
    return NULL;
}

static void workers_share_what_they_learn_while_the_table_is_saved(void **state)
{
    (void)state;
    struct edge_profile_table *t = edge_profile_table_new(WORKERS);
    pthread_t threads[WORKERS];
    struct edge_profiles workers[WORKERS];
    for (unsigned i = 0; i < WORKERS; i++) {
        workers[i] = (struct edge_profiles){t, i, ROUTE};
        assert_int_equal(pthread_create(&threads[i], NULL, work, &workers[i]), 0);
    }
    pass_on(t, t, noon);
    for (unsigned i = 0; i < WORKERS; i++)
        pthread_join(threads[i], NULL);
    assert_int_equal(reports(t, ROUTE, "m3"), WORKERS * ANSWERS / 10);
    assert_int_equal(reports(t, ROUTE, ""), 0);
    assert_int_equal(reports(t, OTHER_ROUTE, "m3"), 0);
    edge_profile_table_release(t);
}

static void one_route_cannot_fill_the_table_and_a_full_table_keeps_its_rows(void **state)
{
    (void)state;
    struct edge_profile_table *t = edge_profile_table_new(1);
    char model[PROTO_NAME_MAX + 1];
    for (unsigned i = 0; i < PROFILE_MODELS + 5; i++) {
        (void)snprintf(model, sizeof model, "%0*u", PROTO_NAME_MAX, i);
        learn(OF(t, ROUTE), model, 1);
    }
    assert_int_equal(reports(t, ROUTE, model), 5);
    assert_int_equal(reports(t, ROUTE, ""), 5);
    for (uint64_t owner = 100; owner < 100 + PROFILE_TABLE_ROWS; owner++)
        learn(OF(t, owner), "", 1);
    assert_int_equal(reports(t, 100, ""), 1);
    assert_int_equal(reports(t, 99 + PROFILE_TABLE_ROWS, ""), 0);
    pass_on(t, t, noon);
    edge_profile_table_release(t);
}

static void a_profile_comes_back_whole_after_a_reboot(void **state)
{
    (void)state;
    const struct edge_profile_clock later = {noon.wall_us + 60000000, .loop_ms = 100};
    struct edge_profile_table *before = edge_profile_table_new(1);
    struct edge_profile_table *after = edge_profile_table_new(1);
    learn(OF(before, ROUTE), "m", 2 * PROFILE_SPAN + 5);
    struct edge_profile *p = edge_profiles_lock(OF(before, ROUTE), "m");
    p->had_priority = p->host_named = p->host_cancelled = true;
    edge_habits_overran(&p->habits, 2, 500, noon.loop_ms);
    edge_default_tier_saw_priority(&p->default_tier, noon.loop_ms);
    edge_default_tier_saw_standard(&p->default_tier, noon.loop_ms);
    struct edge_profile expected = *p;
    edge_profiles_unlock(OF(before, ROUTE));

    pass_on(before, after, later);
    const uint64_t shift_ms = 60000 + noon.loop_ms - later.loop_ms;
    expected.habits.excess_until_ms -= shift_ms;
    expected.default_tier.until_ms -= shift_ms;
    expected.default_tier.standard_from_ms -= shift_ms;
    const struct edge_profile *got = edge_profiles_read(OF(after, ROUTE), "m");
    struct base_buf bytes = encoded(after, later), first = encoded(before, noon);
    assert_int_equal(bytes.end, first.end);
    assert_memory_equal(bytes.base, first.base, first.end);
    assert_int_equal(edge_profile_pace(got, answer.whose), 300);
    assert_int_equal(edge_profile_usual(got), edge_profile_usual(&expected));
    assert_int_equal(edge_profile_unseen(got, 1000, 100),
                     edge_profile_unseen(&expected, 1000, 100));
    assert_int_equal(got->habits.excess_until_ms, expected.habits.excess_until_ms);
    assert_int_equal(got->default_tier.until_ms, expected.default_tier.until_ms);
    assert_int_equal(got->default_tier.standard_from_ms, expected.default_tier.standard_from_ms);
    assert_true(got->hides && got->had_priority && got->host_named && got->host_cancelled);
    base_buf_close(&bytes);
    base_buf_close(&first);
    edge_profile_table_release(before);
    edge_profile_table_release(after);
}

static void a_saved_row_replaces_only_an_older_unchanged_one_and_expires(void **state)
{
    (void)state;
    struct edge_profile_table *old = edge_profile_table_new(1), *next = edge_profile_table_new(1);
    struct edge_profile_clock late = noon;
    late.wall_us += INT64_C(1000) * HOUR_MS * 24 * PROFILE_FORMAT_DAYS;
    learn(OF(old, ROUTE), "a", 3);
    learn(OF(old, ROUTE), "b", 3);
    pass_on(old, next, late);
    assert_int_equal(reports(next, ROUTE, "a"), 0);
    pass_on(old, next, noon);
    learn(OF(old, ROUTE), "a", 1);
    learn(OF(old, ROUTE), "b", 1);
    learn(OF(next, ROUTE), "b", 10);
    pass_on(old, next, noon);
    assert_int_equal(reports(next, ROUTE, "a"), 4);
    assert_int_equal(reports(next, ROUTE, "b"), 13);
    edge_profile_table_release(old);
    edge_profile_table_release(next);
}

/* Gives the first n bytes a valid sum, and decodes them. */
static enum edge_profile_decoding decode_signed(struct edge_profile_table *t, char *bytes, size_t n)
{
    struct proto_hash sum;
    proto_sha256_of(bytes, n - sizeof sum.b, &sum);
    memcpy(bytes + n - sizeof sum.b, sum.b, sizeof sum.b);
    return edge_profile_decode(t, bytes, n, noon);
}

static void damaged_bytes_teach_nothing_and_wild_numbers_are_limited(void **state)
{
    (void)state;
    enum { FORMAT_AT = 8, FIGURES_AT = 16 + 8 + 8 + 1 + 8 };
    struct edge_profile_table *from = edge_profile_table_new(1), *to = edge_profile_table_new(1);
    learn(OF(from, ROUTE), "m", 3);
    struct base_buf b = encoded(from, noon);
    for (size_t i = 0; i < b.end; i++) {
        assert_int_equal(edge_profile_decode(to, b.base, i, noon), EDGE_PROFILES_DAMAGED);
        b.base[i] ^= 2;
        assert_int_equal(edge_profile_decode(to, b.base, b.end, noon), EDGE_PROFILES_DAMAGED);
        b.base[i] ^= 2;
    }
    b.base[FORMAT_AT]++;
    assert_int_equal(decode_signed(to, b.base, b.end), EDGE_PROFILES_NEWER);
    b.base[FORMAT_AT]--;
    assert_int_equal(decode_signed(to, b.base, b.end - 1), EDGE_PROFILES_DAMAGED);
    assert_int_equal(reports(to, ROUTE, "m"), 0);

    memset(b.base + FIGURES_AT, 0xff, b.end - FIGURES_AT);
    assert_int_equal(decode_signed(to, b.base, b.end), EDGE_PROFILES_READ);
    const struct edge_profile *p = edge_profiles_read(OF(to, ROUTE), "m");
    assert_in_range(edge_profile_pace(p, answer.whose), 1, 1000000000);
    assert_in_range(edge_profile_tokens(p, 4000, 4000), 1, 4000);
    assert_int_equal(edge_habits_allowance(&p->habits, 2, noon.loop_ms + HOUR_MS), 0);
    base_buf_close(&b);
    edge_profile_table_release(from);
    edge_profile_table_release(to);
}

static void only_a_long_run_of_standard_answers_ends_the_priority_default(void **state)
{
    (void)state;
    struct edge_default_tier tier = {0};
    assert_false(edge_default_tier_is_priority(&tier, 1));
    edge_default_tier_saw_priority(&tier, 1);
    for (unsigned i = 0; i < 10U * EDGE_TIER_RUN; i++)
        edge_default_tier_saw_standard(&tier, 2);
    assert_true(edge_default_tier_is_priority(&tier, 2 * HOUR_MS));
    edge_default_tier_saw_priority(&tier, 3);
    for (uint64_t hour = 1; hour <= EDGE_TIER_RUN; hour++) {
        assert_true(edge_default_tier_is_priority(&tier, hour * HOUR_MS));
        edge_default_tier_saw_standard(&tier, hour * HOUR_MS);
    }
    assert_false(edge_default_tier_is_priority(&tier, EDGE_TIER_RUN * HOUR_MS));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(workers_share_what_they_learn_while_the_table_is_saved),
        cmocka_unit_test(one_route_cannot_fill_the_table_and_a_full_table_keeps_its_rows),
        cmocka_unit_test(a_profile_comes_back_whole_after_a_reboot),
        cmocka_unit_test(a_saved_row_replaces_only_an_older_unchanged_one_and_expires),
        cmocka_unit_test(damaged_bytes_teach_nothing_and_wild_numbers_are_limited),
        cmocka_unit_test(only_a_long_run_of_standard_answers_ends_the_priority_default),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * The usage store in time zones: across both changes of summer time, and after a change of the zone.
 * Every sum is compared with the single calls.
 */
#include "ledger/usage/page.h"
#include "ledger/usage/spool.h"
#include "proto/admin/time/zone_data.h"
#include "proto/args/args.h"
#include "proto/base/file.h"
#include "proto/message/period.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "store_tmp.h"

enum { CALLS_MAX = 4000 };

static const struct proto_uuid org = {{1}};
static const struct proto_command reserve = {.head.kind = PROTO_CMD_reserve},
                                  settle = {.head.kind = PROTO_CMD_settle};
static struct usage_store *store;
static struct usage_reports reports;
static struct usage_notes notes;
static struct usage_zone zone;
static struct core_call call;
static struct proto_usage_row row[PROTO_ANSWER_ROWS];
static int64_t times_us[CALLS_MAX]; /* call i costs i + 1 */
static unsigned calls;

static int set_up(void **state)
{
    struct store_why why;
    const int rv = store_tmp_setup(state);
    call = (struct core_call){.org = &org, .hold = &org, .key = 1};
    notes = (struct usage_notes){0};
    calls = 0;
    usage_zone_set(&zone, (struct proto_str){0}, 0);
    store = usage_store_new(store_tmp_root, INT64_MAX, &why);
    return store ? rv : -1;
}

static int tear_down(void **state)
{
    usage_store_free(store);
    usage_reports_close(&reports);
    base_buf_close(&notes.facts);
    return store_tmp_teardown(state);
}

static int64_t at(const char *text)
{
    int64_t time_us;
    assert_true(args_date_parse(text, &time_us));
    return time_us;
}

static void set_zone(const char *name)
{
    const int n = zone_data_read(name, 0x60000000, zone.offsets);
    assert_true(n > 0);
    zone.n = (uint32_t)n;
    call.zoned = true;
}

static struct proto_span window_at(unsigned window, int64_t time_us)
{
    return proto_zone_window((struct proto_str){zone.offsets, zone.n}, window, 1, time_us);
}

static void make_calls(int64_t since_us, int64_t until_us, int64_t minutes_apart)
{
    for (call.time_us = since_us; call.time_us < until_us;
         call.time_us += minutes_apart * USAGE_MINUTE_US) {
        const struct proto_span day = window_at(PROTO_WINDOW_daily, call.time_us);
        call.offset_minutes =
            (int16_t)proto_zone_minutes((struct proto_str){zone.offsets, zone.n}, call.time_us);
        call.day_start_us = day.start_us;
        call.day_end_us = day.end_us;
        assert_true(calls < CALLS_MAX);
        times_us[calls++] = call.time_us;
        call.reserve_index = call.index + 1;
        for (unsigned end = 0; end < 2; end++) {
            call.index++;
            call.event = end ? PROTO_EVENT_SETTLED : PROTO_EVENT_OPENED;
            call.command = end ? &settle : &reserve;
            call.cost = end ? calls : 0;
            usage_note(&notes, &call);
        }
    }
}

/* Stores what was noted. Only now_us says how old it is. */
static void commit(int64_t now_us)
{
    usage_store_begin(store, now_us);
    usage_store_take(store, &(struct usage_span){.last = {call.index, now_us}},
                     (struct proto_str){notes.facts.base, (uint32_t)notes.facts.end});
    assert_true(usage_store_commit(store));
}

/* Returns the number of rows. */
static uint32_t ask(struct proto_span period, uint8_t step, uint32_t of)
{
    const struct proto_query q = {
        .head = {.kind = PROTO_QUERY_usage, .org = org, .of = of},
        .usage = {.since_us = period.start_us, .until_us = period.end_us, .step = step}};
    struct usage_page page = {0};
    usage_page_read(&page, store, &reports, &q, &zone);
    assert_true(page.code == PROTO_OK && page.next == 0);
    struct proto_reader rows = proto_reader_over(page.n ? page.rows.base : "", page.rows.end);
    for (uint32_t i = 0; i < page.n; i++) {
        struct proto_str bytes;
        assert_true(proto_get_bin(&rows, &bytes, USAGE_ROW_MAX));
        struct proto_reader r = proto_reader_over(bytes.p, bytes.n);
        assert_true(proto_usage_row_get(&r, &row[i]));
    }
    base_buf_close(&page.rows);
    return page.n;
}

static int64_t cost_of(struct proto_span period)
{
    int64_t sum = 0;
    for (unsigned i = 0; i < calls; i++)
        sum += times_us[i] >= period.start_us && times_us[i] < period.end_us ? i + 1 : 0;
    return sum;
}

/* The period that the store tells. Its sum must be that of the single calls, in every step. */
static struct proto_span told(struct proto_span asked)
{
    assert_int_equal(ask(asked, 0, PROTO_USAGE_PERIOD), PROTO_USAGE_PERIOD_ROWS);
    const struct proto_span period = {row[0].time_us, row[1].time_us};
    const bool is_short = asked.end_us - asked.start_us < 4 * USAGE_DAY_US;
    for (unsigned step = 0; step <= PROTO_STEP_DAY; step += is_short ? 1 : PROTO_STEP_DAY) {
        int64_t sum = 0;
        for (uint32_t i = ask(asked, (uint8_t)step, 0); i > 0; i--)
            sum += row[i - 1].spent;
        assert_int_equal(sum, cost_of(period));
    }
    return period;
}

static void is_exact(struct proto_span asked)
{
    const struct proto_span period = told(asked);
    assert_memory_equal(&period, &asked, sizeof asked);
}

/* One row for each day, at its start, with its calls. */
static void has_days(struct proto_span asked, uint32_t days)
{
    assert_int_equal(ask(asked, PROTO_STEP_DAY, 0), days);
    for (uint32_t i = 0; i < days; i++) {
        const struct proto_span day = window_at(PROTO_WINDOW_daily, row[i].time_us);
        assert_int_equal(row[i].time_us, day.start_us);
        assert_int_equal(row[i].spent, cost_of(day));
    }
}

/* Each month has one row, with the sum of a report about that month alone. */
static void has_months(uint32_t months)
{
    for (uint32_t i = 0; i < months; i++) {
        assert_int_equal(ask((struct proto_span){0}, PROTO_STEP_MONTH, 0), months);
        const struct proto_usage_row sum = row[i];
        const struct proto_span month = window_at(PROTO_WINDOW_monthly, sum.time_us);
        assert_int_equal(sum.time_us, month.start_us);
        assert_int_equal(sum.spent, cost_of(told(month)));
    }
}

static int64_t format(void)
{
    return usage_db_number(&store->db, USAGE_SQL(&store->db, "SELECT format FROM position", {0}));
}

static void a_day_of_23_or_25_hours_is_one_row_for_ever(void **state)
{
    static const struct {
        const char *zone, *noon;
        int64_t minutes;
    } days[] = {{"Europe/Amsterdam", "2024-03-31T12:00:00+02:00", 1380},
                {"Europe/Amsterdam", "2024-10-27T12:00:00+01:00", 1500},
                {"America/Santiago", "2024-04-06T12:00:00-03:00", 1500}, /* at midnight */
                {"America/Santiago", "2024-09-08T12:00:00-03:00", 1380},
                {"America/Havana", "2024-11-03T12:00:00-05:00", 1500}, /* two midnights */
                {"Pacific/Chatham", "2024-09-29T12:00:00+13:45", 1380},
                {"Australia/Lord_Howe", "2024-04-07T12:00:00+10:30", 1470},
                {"Australia/Lord_Howe", "2024-10-06T12:00:00+11:00", 1410},
                {"Asia/Kathmandu", "2024-10-31T12:00:00+05:45", 1440}};
    for (size_t i = 0; i < sizeof days / sizeof *days; i++) {
        assert_int_equal(i == 0 ? 0 : tear_down(state) | set_up(state), 0);
        set_zone(days[i].zone);
        const struct proto_span day = window_at(PROTO_WINDOW_daily, at(days[i].noon));
        const struct proto_span all = {day.start_us - USAGE_DAY_US, day.end_us + USAGE_DAY_US};
        assert_int_equal(day.end_us - day.start_us, days[i].minutes * USAGE_MINUTE_US);
        make_calls(all.start_us, all.end_us, 23);
        for (int64_t hours = 0; hours < 3000; hours = 7 * hours + 5) { /* minutes, then hours go */
            commit(day.end_us + hours * USAGE_HOUR_US);
            has_days(all, 3);
            is_exact(day);
            is_exact(window_at(PROTO_WINDOW_monthly, day.start_us));
            (void)told((struct proto_span){day.start_us + 100 * USAGE_MINUTE_US, day.end_us - 1});
        }
    }
}

static void after_a_change_of_zone_sums_are_exact_or_tell_their_period(void **state)
{
    const int64_t change_us = at("2024-12-10T10:00:00Z"), now_us = at("2024-12-10T12:00:00Z");
    (void)state;
    make_calls(at("2024-08-28"), change_us, 53);
    commit(change_us);
    assert_int_equal(format(), USAGE_FORMAT);
    set_zone("Europe/Amsterdam");
    make_calls(change_us, now_us, 7);
    commit(now_us);
    assert_int_equal(format(), USAGE_FORMAT); /* whole hours and 24 of them */
    const struct proto_span november = window_at(PROTO_WINDOW_monthly, at("2024-11-15"));
    has_days((struct proto_span){at("2024-10-20T00:00:00+02:00"), 0}, 52);
    is_exact(november);
    /* The hours of September are gone. It is the month of UTC, and October begins where it ends. */
    const struct proto_span september = told(window_at(PROTO_WINDOW_monthly, at("2024-09-15")));
    const struct proto_span october = told(window_at(PROTO_WINDOW_monthly, at("2024-10-15")));
    assert_true(september.start_us == at("2024-09-01") && september.end_us == at("2024-10-01"));
    assert_true(october.start_us == september.end_us && october.end_us == november.start_us);
    has_months(5);

    set_zone("Asia/Kathmandu");
    make_calls(now_us, now_us + 8 * USAGE_HOUR_US, 7);
    commit(call.time_us);
    assert_int_equal(format(), USAGE_FORMAT_ZONES);
    is_exact(window_at(PROTO_WINDOW_daily, call.time_us));
    assert_int_equal(ask(window_at(PROTO_WINDOW_daily, now_us), PROTO_STEP_DAY, 0), 1);
    for (int64_t days = 0; days < 100; days += 33) {
        commit(call.time_us + days * USAGE_DAY_US);
        for (int64_t minutes = 0; minutes < 3000; minutes += 97) {
            const int64_t since_us = call.time_us - minutes * USAGE_MINUTE_US;
            (void)told((struct proto_span){since_us, since_us + minutes * USAGE_MINUTE_US / 2 + 1});
        }
    }
}

/* An older node reads only files without a number. */
static void only_a_file_with_such_days_has_the_later_format(void **state)
{
    static const char *const files[] = {"0000000000000000-0000000000000002.facts",
                                        "0000000000000002-0000000000000004.facts"};
    struct usage_spool spool;
    (void)state;
    usage_spool_init(&spool, &(struct usage_spool_config){store_tmp_root, INT64_MAX, 0}, store->at);
    for (int64_t i = 0; i < 2; i++) {
        make_calls(at("2024-11-15") + i, at("2024-11-15") + i + 1, 1);
        (void)usage_spool_hand(&spool, &notes, (struct usage_mark){call.index, call.time_us});
        usage_spool_write(&spool);
        char *file = base_file_read(store_tmp_path(files[i]), 4096, NULL);
        assert_non_null(file);
        assert_int_equal(strncmp(file, "HFFACTS\n", 8) == 0, i);
        free(file);
        set_zone("Asia/Kolkata");
    }
    assert_false(usage_spool_drain(&spool, store));
    usage_spool_close(&spool);
    usage_store_free(store);
    store = usage_store_new(store_tmp_root, INT64_MAX, &(struct store_why){0});
    assert_non_null(store);
    is_exact(window_at(PROTO_WINDOW_monthly, at("2024-11-15")));
    assert_int_equal(ask((struct proto_span){0}, PROTO_STEP_DAY, 0), 2);
    assert_int_equal(row[0].time_us, at("2024-11-15T00:00:00+05:30"));
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)
    const struct CMUnitTest tests[] = {
        TEST(a_day_of_23_or_25_hours_is_one_row_for_ever),
        TEST(after_a_change_of_zone_sums_are_exact_or_tell_their_period),
        TEST(only_a_file_with_such_days_has_the_later_format),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

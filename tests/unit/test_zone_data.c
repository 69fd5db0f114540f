/* SPDX-License-Identifier: Apache-2.0
 * Windows in every zone of the system, against libc's own reading of the same files.
 * HOLDFAST_SEED=N takes other times, and HOLDFAST_ROUNDS=N more of them for each zone.
 */
#include "proto/admin/time/tzif.h"
#include "proto/admin/time/zone_data.h"
#include "proto/base/file.h"

#include <errno.h>
#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include <cmocka.h>

enum { US = 1000000, DAY_S = 86400, FROM_S = 1609459200 /* 2021 */, YEARS = 55 };

static char bytes[PROTO_OFFSETS_MAX];
static uint64_t seed;

static uint64_t setting(const char *name, uint64_t preset)
{
    const char *text = getenv(name);
    return text ? strtoull(text, NULL, 10) : preset;
}

static int64_t any(int64_t below)
{
    seed = seed * 6364136223846793005u + 1442695040888963407u;
    return (int64_t)((seed >> 16) % (uint64_t)below);
}

static struct tm clock_at(int64_t time_s)
{
    struct tm tm;
    assert_non_null(localtime_r(&(time_t){time_s}, &tm));
    return tm;
}

/* By libc: a number that rises from one window to the next. */
static int64_t window_number(unsigned window, unsigned billing_day, int64_t time_s)
{
    const struct tm tm = clock_at(time_s);
    const int64_t day = (time_s + tm.tm_gmtoff) / DAY_S;
    if (window == PROTO_WINDOW_monthly)
        return tm.tm_year * 12 + tm.tm_mon - (tm.tm_mday < (int)billing_day);
    return window == PROTO_WINDOW_daily ? day : day - (tm.tm_wday + 6) % 7;
}

static void check_time(const char *name, struct proto_str list, int64_t time_s)
{
    if (proto_zone_minutes(list, time_s * US) * 60L != clock_at(time_s).tm_gmtoff)
        fail_msg("%s: another offset at %lld", name, (long long)time_s);
    for (unsigned window = PROTO_WINDOW_daily; window <= PROTO_WINDOW_monthly; window++) {
        const unsigned day = 1 + (unsigned)any(28);
        const struct proto_span w = proto_zone_window(list, window, day, time_s * US);
        const int64_t start_s = w.start_us / US, end_s = w.end_us / US;
        const int64_t number = window_number(window, day, time_s);
        if (time_s < start_s || time_s >= end_s || window_number(window, day, start_s) != number ||
            window_number(window, day, start_s - 1) >= number ||
            window_number(window, day, end_s - 1) != number ||
            window_number(window, day, end_s) <= number)
            fail_msg("%s: window %u at %lld", name, window, (long long)time_s);
    }
}

static void check_zone(const char *name, const char *path, uint64_t rounds)
{
    const int n = zone_data_read(name, FROM_S, bytes);
    const struct proto_str list = {bytes, (uint32_t)n};
    if (n <= 0 || !proto_zone_valid(list))
        fail_msg("%s: cannot be read (%d)", name, n);
    const int64_t entries = n / PROTO_ZONE_ENTRY, first_s = FROM_S + 40 * DAY_S;
    const int64_t last_s = entries == PROTO_ZONE_ENTRIES
                               ? proto_zone_get(list, PROTO_ZONE_ENTRIES - 1).from_s - 40L * DAY_S
                               : FROM_S + YEARS * 365L * DAY_S;
    assert_true(last_s > FROM_S + 40 * 365L * DAY_S);
    assert_int_equal(setenv("TZ", path, 1), 0);
    tzset();
    for (uint32_t i = 1; i < entries; i++) { /* every change, to the second */
        const int64_t change_s = proto_zone_get(list, i).from_s;
        if (change_s > first_s && change_s < last_s) {
            check_time(name, list, change_s - 1);
            check_time(name, list, change_s);
            check_time(name, list, change_s - DAY_S + any(2L * DAY_S));
        }
    }
    for (uint64_t i = 0; i < rounds; i++)
        check_time(name, list, first_s + any(last_s - first_s));
}

static size_t check_all_zones(void)
{
    char pattern[512];
    glob_t all;
    size_t zones = 0;
    seed = setting("HOLDFAST_SEED", 1);
    (void)snprintf(pattern, sizeof pattern, "%s/[A-Z]*{,/*,/*/*}", zone_data_folder());
    assert_int_equal(glob(pattern, GLOB_BRACE | GLOB_MARK, NULL, &all), 0);
    for (size_t i = 0; i < all.gl_pathc; i++) {
        const char *path = all.gl_pathv[i];
        if (path[strlen(path) - 1] == '/')
            continue;
        check_zone(path + strlen(zone_data_folder()) + 1, path, setting("HOLDFAST_ROUNDS", 20));
        zones++;
    }
    globfree(&all);
    return zones;
}

static void windows_of_every_zone_are_those_of_libc(void **state)
{
    (void)state;
    assert_true(check_all_zones() > 400);
}

/* A file without transitions: two headers, each with one type, and the rule. */
static struct proto_str file_of(const char *rule, char file[256])
{
    static const char block[51] = {'T', 'Z', 'i', 'f', '3', [39] = 1, [43] = 1};
    char *p = mempcpy(mempcpy(file, block, sizeof block), block, sizeof block);
    return (struct proto_str){file, (uint32_t)(p - file + sprintf(p, "\n%s\n", rule))};
}

static void rules_that_no_zone_has_today_are_read_like_libc(void **state)
{
    static const char *const rules[] = {"<+0330>-3:30<+0430>,J79/24,J263/24", "AAA3BBB,59/0,300/-1",
                                        "AAA-10BBB-10:30,M10.1.0/26,M2.5.6/-2:30:00"};
    struct tzif_change changes[PROTO_ZONE_ENTRIES];
    char file[256];
    (void)state;
    for (size_t k = 0; k < sizeof rules / sizeof *rules; k++) {
        assert_int_equal(tzif_changes(file_of(rules[k], file), FROM_S, changes, PROTO_ZONE_ENTRIES),
                         PROTO_ZONE_ENTRIES);
        assert_int_equal(setenv("TZ", rules[k], 1), 0);
        tzset();
        for (size_t i = 1; i < PROTO_ZONE_ENTRIES; i++) {
            assert_int_equal(clock_at(changes[i].time_s - 1).tm_gmtoff, changes[i - 1].east_s);
            assert_int_equal(clock_at(changes[i].time_s).tm_gmtoff, changes[i].east_s);
        }
    }
    /* RFC 8536, 3.3.1: summer time all year */
    assert_int_equal(tzif_changes(file_of("EST5EDT,0/0,J365/25", file), FROM_S, changes, 8), 1);
    assert_int_equal(changes[0].east_s, -4 * 3600);
    assert_int_equal(tzif_changes(file_of("CET-1CEST,M13.5.0,M10.5.0", file), FROM_S, changes, 8),
                     0);
}

static void a_damaged_file_gives_no_disorder(void **state)
{
    struct tzif_change changes[PROTO_ZONE_ENTRIES];
    char path[512];
    size_t n;
    (void)state;
    (void)snprintf(path, sizeof path, "%s/Europe/Amsterdam", zone_data_folder());
    char *file = base_file_read(path, 65536, &n);
    assert_non_null(file);
    for (uint32_t cut = 0; cut < n; cut++)
        assert_int_equal(tzif_changes((struct proto_str){file, cut}, FROM_S, changes, 8), 0);
    for (size_t at = 0; at < n; at++) {
        const char before = file[at];
        file[at] = (char)any(256);
        const unsigned count = tzif_changes((struct proto_str){file, (uint32_t)n}, FROM_S, changes,
                                            PROTO_ZONE_ENTRIES);
        for (unsigned i = 1; i < count; i++)
            assert_true(changes[i].time_s > changes[i - 1].time_s);
        file[at] = before;
    }
    free(file);
}

static void a_wrong_name_gets_a_suggestion_and_reads_no_other_file(void **state)
{
    static const char *const meant[][2] = {
        {"europe/amsterdam", "Europe/Amsterdam"}, {"Amsterdam", "Europe/Amsterdam"},
        {"Europe/Amsterdm", "Europe/Amsterdam"},  {"new york", "America/New_York"},
        {"Europe/Istambul", "Istanbul"},          {"Pacific/Sydney", "Australia/Sydney"}};
    static const char *const none[] = {"",          "../zoneinfo/UTC", "/etc/localtime", "Europe/",
                                       "localtime", "Europe/../UTC",   "right/UTC",      "Europe",
                                       "CEST",      "tzdata.zi"};
    char name[PROTO_ZONE_NAME_MAX + 1];
    (void)state;
    for (size_t i = 0; i < sizeof meant / sizeof *meant; i++) {
        assert_int_equal(zone_data_read(meant[i][0], FROM_S, bytes), -ENOENT);
        assert_true(zone_data_suggest(meant[i][0], name));
        assert_non_null(strstr(name, meant[i][1]));
    }
    for (size_t i = 0; i < sizeof none / sizeof *none; i++)
        assert_int_equal(zone_data_read(none[i], FROM_S, bytes), -ENOENT);
    assert_false(zone_data_suggest("CEST", name));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(windows_of_every_zone_are_those_of_libc),
        cmocka_unit_test(rules_that_no_zone_has_today_are_read_like_libc),
        cmocka_unit_test(a_damaged_file_gives_no_disorder),
        cmocka_unit_test(a_wrong_name_gets_a_suggestion_and_reads_no_other_file),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

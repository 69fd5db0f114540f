/* SPDX-License-Identifier: Apache-2.0
 * The counters of budgets: their windows, what a change of the rule leaves, and raises.
 */
#include "core_rig.h"
#include "ledger/core/record.h"
#include "proto/rules/window.h"

static void F13_counters_reset_and_a_hold_stays_in_its_window(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_hourly, USD(5), HARD);
    tick(g, HOUR - CORE_HOLD_GRACE_US - SECOND); /* a second before the hour */
    struct proto_uuid hold = reserve(g, 100, USD(5), PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_IN_FLIGHT);
    tick(g, SECOND);
    struct proto_uuid next = reserve(g, 100, USD(5), PROTO_OK);
    assert_int_equal(settle(g, hold, USD(4)), PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.spent, 0); /* the 4 were spent in the hour before */
    assert_int_equal(extend(g, 100, next, 1, MINUTE), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(release(g, next), PROTO_OK);
    reserve(g, 100, USD(5), PROTO_OK);
}

static void F12_a_lowered_limit_refuses_until_it_fits(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(10), HARD);
    struct proto_uuid hold = reserve(g, 100, USD(8), PROTO_OK);
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(5), HARD);
    c.body.budget_put.budget = number;
    assert_int_equal(apply(g, &c), PROTO_OK);
    reserve(g, 100, USD(1), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(extend(g, 100, hold, 1, MINUTE), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(settle(g, hold, USD(2)), PROTO_OK);
    reserve(g, 100, USD(3), PROTO_OK); /* the counter stayed */
    reserve(g, 100, 1, PROTO_BUDGET_IN_FLIGHT);
}

static void set_window(struct rig *g, uint32_t number, unsigned window, int64_t limit)
{
    struct proto_command c = budget_command(g, PROTO_SCOPE_org, 0, "", window, limit, HARD);
    c.body.budget_put.budget = number;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(g->r.body.created.number, number);
}

static void F12_another_window_keeps_what_is_spent_and_held(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(10), HARD);
    settle(g, reserve(g, 100, USD(3), PROTO_OK), USD(3));
    struct proto_uuid hold = reserve(g, 100, USD(5), PROTO_OK);
    set_window(g, number, PROTO_WINDOW_weekly, USD(10));
    reserve(g, 100, USD(3), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.spent, USD(3));
    assert_int_equal(g->r.body.refused.held, USD(5));
    assert_int_equal(g->r.body.refused.reset_us, START_US + 4 * DAY); /* a Monday */
    assert_int_equal(extend(g, 100, hold, USD(3), MINUTE), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(settle(g, hold, USD(4)), PROTO_OK);
    set_window(g, number, PROTO_WINDOW_hourly, USD(10));
    set_window(g, number, PROTO_WINDOW_absolute, USD(10));
    reserve(g, 100, USD(4), PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.spent, USD(7));
    tick(g, 60 * DAY); /* nobody calls for two months */
    reserve(g, 100, USD(4), PROTO_BUDGET_EXCEEDED);
    set_window(g, number, PROTO_WINDOW_daily, USD(10));
    reserve(g, 100, USD(4), PROTO_BUDGET_EXCEEDED);
    tick(g, DAY);
    reserve(g, 100, USD(10), PROTO_OK);
}

/* The counter of the hour from which the budget goes on is not that of the day's first hour. */
static void F12_another_window_does_not_find_older_counters(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_hourly, USD(10), HARD);
    settle(g, reserve(g, 100, USD(9), PROTO_OK), USD(9));
    tick(g, 2 * HOUR);
    settle(g, reserve(g, 100, USD(2), PROTO_OK), USD(2));
    set_window(g, number, PROTO_WINDOW_daily, USD(10));
    reserve(g, 100, USD(9), PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.spent, USD(2));
    tick(g, DAY);
    reserve(g, 100, USD(10), PROTO_OK);
}

static void F12_each_name_keeps_its_counter_in_another_window(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = budget(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_daily, USD(2), HARD);
    assert_int_equal(reserve_for(g, "alice", USD(2)), PROTO_OK);
    assert_int_equal(reserve_for(g, "bob", USD(1)), PROTO_OK);
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_monthly, USD(2), HARD);
    c.body.budget_put.budget = number;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(reserve_for(g, "alice", 1), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(reserve_for(g, "bob", USD(1)), PROTO_OK);
    assert_int_equal(reserve_for(g, "bob", 1), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(reserve_for(g, "cy", USD(2)), PROTO_OK);
}

static void set_billing_day(struct rig *g, uint8_t day)
{
    struct proto_command c = command(g, PROTO_CMD_org_set);
    c.body.org_set =
        (struct proto_org_set){.name = S("acme"), .billing_day = day, .allow_unpriced = true};
    assert_int_equal(apply(g, &c), PROTO_OK);
}

static void F12_another_billing_day_keeps_what_is_spent(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_monthly, USD(10), HARD);
    tick(g, 9 * DAY); /* the 10th */
    settle(g, reserve(g, 100, USD(8), PROTO_OK), USD(8));
    set_billing_day(g, 10);
    reserve(g, 100, USD(3), PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.reset_us, START_US + 40 * DAY);
    set_billing_day(g, 20);
    reserve(g, 100, USD(3), PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.reset_us, START_US + 19 * DAY);
    tick(g, 10 * DAY);
    reserve(g, 100, USD(10), PROTO_OK);
}

static void set_utc_offset(struct rig *g, int64_t hours, unsigned expect)
{
    struct proto_command c = command(g, PROTO_CMD_org_set);
    c.body.org_set = (struct proto_org_set){
        .name = S("acme"), .billing_day = 1, .allow_unpriced = true, .utc_offset = hours};
    assert_int_equal(apply(g, &c), expect);
}

static void F13_days_begin_at_the_orgs_own_hour(void **state)
{
    struct rig *g = *state;
    const int64_t hour = DAY / 24;
    int64_t midnight = START_US;
    money(g);
    budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(10), HARD);
    set_utc_offset(g, 15, PROTO_MALFORMED);
    set_utc_offset(g, -13, PROTO_MALFORMED);
    g->clock_us = midnight + 12 * hour;
    settle(g, reserve(g, 100, USD(8), PROTO_OK), USD(8));
    set_utc_offset(g, 10, PROTO_OK); /* what was spent since midnight UTC stays spent */
    reserve(g, 100, USD(3), PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.reset_us, midnight + 14 * hour);
    g->clock_us = midnight + 14 * hour;
    settle(g, reserve(g, 100, USD(10), PROTO_OK), USD(10));
    set_utc_offset(g, -5, PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_EXCEEDED);
    set_utc_offset(g, 10, PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.reset_us, midnight + 38 * hour);
    g->clock_us = midnight + 38 * hour;
    reserve(g, 100, USD(10), PROTO_OK);
}

static void F13_a_limit_is_raised_until_its_window_ends(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(10), HARD);
    g->clock_us = START_US + DAY - MINUTE / 2;
    assert_int_equal(raise_by(g, number, "", USD(5)), PROTO_OK);
    assert_int_equal(raise_by(g, number, "", USD(5)), PROTO_OK); /* not twice as much */
    assert_int_equal(raise_by(g, number, "", -1), PROTO_AMOUNT_INVALID);
    assert_int_equal(raise_by(g, number, "ann", USD(5)), PROTO_MALFORMED);
    assert_int_equal(raise_by(g, 9, "", USD(5)), PROTO_BUDGET_UNKNOWN);
    struct proto_uuid hold = reserve(g, 100, USD(12), PROTO_OK);
    reserve(g, 100, USD(4), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.limit, USD(15));
    g->clock_us = START_US + DAY;
    reserve(g, 100, USD(11), PROTO_REQUEST_EXCEEDS_BUDGET);
    /* A call that began under the raise may end under it. */
    assert_int_equal(extend(g, 100, hold, USD(3), MINUTE), PROTO_OK);
    assert_int_equal(extend(g, 100, hold, 1, MINUTE), PROTO_BUDGET_IN_FLIGHT);
}

static void F13_F15_one_name_is_raised(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = budget(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_daily, USD(2), HARD);
    assert_int_equal(raise_by(g, number, "", USD(1)), PROTO_MALFORMED);
    assert_int_equal(raise_by(g, number, "ann", USD(1)), PROTO_OK);
    assert_int_equal(reserve_for(g, "bob", USD(3)), PROTO_REQUEST_EXCEEDS_BUDGET);
    struct proto_command c = reserve_command(g, 100, USD(3));
    c.body.reserve.customer = S("ann");
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(release(g, c.head.id), PROTO_OK); /* the raise stays */
    assert_int_equal(reserve_for(g, "ann", USD(3)), PROTO_OK);
    assert_int_equal(raise_by(g, number, "ann", 0), PROTO_OK);
    assert_int_equal(reserve_for(g, "ann", USD(1)), PROTO_BUDGET_IN_FLIGHT);
}

static void F12_another_subject_and_a_deleted_budget_count_no_more(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(10), HARD);
    struct proto_uuid hold = reserve(g, 100, USD(8), PROTO_OK);
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_daily, USD(10), HARD);
    c.body.budget_put.budget = number;
    assert_int_equal(apply(g, &c), PROTO_OK);
    reserve(g, 100, USD(10), PROTO_OK);
    assert_int_equal(settle(g, hold, USD(8)), PROTO_OK); /* counted in the old generation */
    reserve(g, 100, 1, PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.spent, 0);
    struct proto_command d = command(g, PROTO_CMD_budget_delete);
    d.body.budget_delete = (struct proto_budget_delete){number, S("")};
    assert_int_equal(apply(g, &d), PROTO_OK);
    reserve(g, 100, USD(100), PROTO_OK);
    d.head.id = uuid_at(g, g->clock_us);
    assert_int_equal(apply(g, &d), PROTO_BUDGET_UNKNOWN);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F13_counters_reset_and_a_hold_stays_in_its_window),
        RIG_TEST(F12_a_lowered_limit_refuses_until_it_fits),
        RIG_TEST(F12_another_window_keeps_what_is_spent_and_held),
        RIG_TEST(F12_another_window_does_not_find_older_counters),
        RIG_TEST(F12_each_name_keeps_its_counter_in_another_window),
        RIG_TEST(F12_another_billing_day_keeps_what_is_spent),
        RIG_TEST(F13_days_begin_at_the_orgs_own_hour),
        RIG_TEST(F13_a_limit_is_raised_until_its_window_ends),
        RIG_TEST(F13_F15_one_name_is_raised),
        RIG_TEST(F12_another_subject_and_a_deleted_budget_count_no_more),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * Alerts and the outbox, case by case (F19, F20). The shadow model (tests/sim) tries combinations.
 */
#include "core_rig.h"
#include "ledger/core/duty.h"
#include "ledger/core/outbox.h"

enum { KEY = 100, COURIER = 500, CODE = 900 };

static const struct proto_uuid no_org;

/* ---- asking ---- */
static uint8_t answer_bytes[PROTO_ANSWER_MAX];

static struct proto_answer ask(struct rig *g, unsigned kind, struct proto_uuid org,
                               struct proto_hash cred, uint32_t after)
{
    uint8_t bytes[PROTO_QUERY_MAX];
    struct proto_query q = {
        .head = {.kind = (uint8_t)kind, .org = org, .cred = cred, .after = after}};
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    struct proto_writer out = proto_writer_over(answer_bytes, sizeof answer_bytes);
    struct proto_answer a;
    assert_true(proto_query_put(&w, &q));
    assert_true(proto_query_seal(bytes, w.n, NULL));
    assert_int_equal(core_machine_query(g->m, bytes, w.n, g->clock_us, &out), 0);
    assert_true(proto_answer_get(answer_bytes, out.n, &a, NULL));
    return a;
}

static struct proto_item_row next_item(struct proto_answer *a)
{
    struct proto_str row;
    struct proto_item_row v;
    assert_true(proto_answer_row(a, &row));
    struct proto_reader r = proto_reader_over(row.p, row.n);
    assert_true(proto_item_row_get(&r, &v));
    return v;
}

static struct proto_alert_row next_alert(struct proto_answer *a)
{
    struct proto_str row;
    struct proto_alert_row v;
    assert_true(proto_answer_row(a, &row));
    struct proto_reader r = proto_reader_over(row.p, row.n);
    assert_true(proto_alert_row_get(&r, &v));
    return v;
}

/* What the courier is told to deliver now. */
static uint32_t due(struct rig *g)
{
    return ask(g, PROTO_QUERY_outbox, no_org, secret(COURIER), 0).n;
}

/* ---- commands ---- */
static unsigned channel(struct rig *g, unsigned kind)
{
    struct proto_command c = command(g, PROTO_CMD_channel_put);
    c.body.channel_put = (struct proto_channel_put){
        .kind = (uint8_t)kind, .label = S("ops"), .hint = S("h"), .sealed = S("sealed")};
    if (kind == PROTO_CHANNEL_email)
        c.body.channel_put.code = secret(CODE);
    return apply(g, &c);
}

static unsigned on_channel(struct rig *g, unsigned kind, uint32_t number)
{
    struct proto_command c = command(g, kind);
    if (kind == PROTO_CMD_channel_delete)
        c.body.channel_delete = (struct proto_channel_delete){number, S("")};
    else
        c.body.channel_test.channel = number;
    return apply(g, &c);
}

static struct proto_command by_courier(struct rig *g, unsigned kind)
{
    struct proto_command c = command(g, kind);
    c.head.org = no_org;
    c.head.cred = secret(COURIER);
    return c;
}

static unsigned lease(struct rig *g, uint64_t holder, struct proto_uuid cluster, int64_t ttl_us)
{
    struct proto_command c = by_courier(g, PROTO_CMD_outbox_lease);
    c.body.outbox_lease =
        (struct proto_outbox_lease){.cluster = cluster, .holder = holder, .ttl_us = ttl_us};
    return apply(g, &c);
}

static unsigned report(struct rig *g, uint64_t holder, uint32_t item, unsigned outcome)
{
    struct proto_command c = by_courier(g, PROTO_CMD_outbox_report);
    c.body.outbox_report.holder = holder;
    c.body.outbox_report.reports.n = 1;
    c.body.outbox_report.reports.e[0] = (struct proto_report){item, (uint8_t)outcome, S("503")};
    return apply(g, &c);
}

static unsigned retry(struct rig *g, uint32_t item, uint32_t of_channel)
{
    struct proto_command c = command(g, PROTO_CMD_outbox_retry);
    c.body.outbox_retry = (struct proto_outbox_retry){item, of_channel};
    return apply(g, &c);
}

static int setup(void **state)
{
    int rv = rig_setup(state);
    struct rig *g = *state;
    struct proto_command c = command(g, PROTO_CMD_service_make);
    c.head.org = no_org;
    c.body.service_make =
        (struct proto_service_make){S("courier"), PROTO_SERVICE_MAIL, secret(COURIER)};
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(pay(g, PROTO_CMD_deposit, USD(100), ""), PROTO_OK);
    assert_int_equal(lease(g, 7, uuid_of(0xcc), MINUTE), PROTO_OK);
    return rv;
}

/* ---- thresholds ---- */
static struct proto_command alerting(struct rig *g, unsigned scope, const char *selector,
                                     int64_t limit, const char *alerts)
{
    struct proto_command c = budget_command(g, scope, scope == PROTO_SCOPE_team, selector,
                                            PROTO_WINDOW_daily, limit, PROTO_MODE_hard_block);
    c.body.budget_put.alerts = S(alerts);
    return c;
}

static void spend(struct rig *g, int64_t amount)
{
    assert_int_equal(settle(g, reserve(g, KEY, amount, PROTO_OK), amount), PROTO_OK);
}

/* The latest alert. Checks how many there are. */
static struct proto_alert_row told(struct rig *g, uint32_t alerts)
{
    struct proto_answer a = ask(g, PROTO_QUERY_alerts, g->org, secret(OPERATOR), 0);
    assert_int_equal(a.n, alerts);
    return next_alert(&a);
}

static void F19_each_threshold_is_told_once_with_the_step_that_reaches_it(void **state)
{
    struct rig *g = *state;
    assert_int_equal(channel(g, PROTO_CHANNEL_slack), PROTO_OK);
    assert_int_equal(channel(g, PROTO_CHANNEL_email), PROTO_OK); /* gets a code, and no alert */
    struct proto_command c = alerting(g, PROTO_SCOPE_team, "", USD(10), "\x32\x50\x64");
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(due(g), 1);
    spend(g, USD(5) - 1);
    told(g, 1);
    struct proto_uuid hold = reserve(g, KEY, USD(5), PROTO_OK); /* held money does not count */
    told(g, 1);
    assert_int_equal(settle(g, hold, 1), PROTO_OK);
    struct proto_alert_row a = told(g, 2);
    assert_int_equal(a.kind, PROTO_ALERT_budget);
    assert_int_equal(a.percent, 50);
    assert_int_equal(a.budget, 1);
    assert_int_equal(a.spent, USD(5));
    assert_int_equal(a.limit, USD(10));
    assert_int_equal(a.reset_us, START_US + DAY);
    assert_true(proto_str_eq(a.name, S("core")) && proto_str_eq(a.label, S("cap")));
    assert_int_equal(due(g), 2);
    spend(g, USD(1));
    told(g, 2);
    spend(g, USD(4)); /* 80 and 100 % in one step: the highest */
    assert_int_equal(told(g, 3).percent, 100);
    reserve(g, KEY, 1, PROTO_BUDGET_EXCEEDED);
    told(g, 3);
    tick(g, DAY);
    spend(g, USD(5));
    a = told(g, 4);
    assert_int_equal(a.percent, 50);
    assert_int_equal(a.reset_us, START_US + 2 * DAY);
}

static void F19_a_threshold_is_told_again_only_after_the_level_fell(void **state)
{
    struct rig *g = *state;
    struct proto_command c = alerting(g, PROTO_SCOPE_org, "", USD(100), "\x50");
    assert_int_equal(apply(g, &c), PROTO_OK);
    spend(g, USD(80));
    told(g, 1);
    static const struct {
        int dollars;
        uint32_t alerts;
    } limits[] = {{105, 1}, {100, 1}, {110, 1}, {100, 2}}; /* 76 %, 80 %, 72 %, 80 % */
    for (unsigned i = 0; i < 4; i++) {
        c.head.id = uuid_at(g, g->clock_us);
        c.body.budget_put.budget = 1;
        c.body.budget_put.limit = USD(limits[i].dollars);
        assert_int_equal(apply(g, &c), PROTO_OK);
        reserve(g, KEY, 1, PROTO_OK); /* a changed limit counts from the next call on */
        told(g, limits[i].alerts);
    }
}

static void F19_after_a_raise_a_threshold_is_told_at_the_higher_amount(void **state)
{
    struct rig *g = *state;
    struct proto_command c = alerting(g, PROTO_SCOPE_org, "", USD(10), "\x50");
    assert_int_equal(apply(g, &c), PROTO_OK);
    spend(g, USD(8));
    told(g, 1);
    c = command(g, PROTO_CMD_budget_raise);
    c.body.budget_raise = (struct proto_budget_raise){1, S(""), USD(10), S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    spend(g, USD(8) - 1);
    told(g, 1);
    spend(g, 1);
    struct proto_alert_row a = told(g, 2);
    assert_int_equal(a.percent, 80);
    assert_int_equal(a.spent, USD(16));
    assert_int_equal(a.limit, USD(20));
}

static void F19_the_first_refusal_near_the_ceiling_counts_as_100_percent(void **state)
{
    struct rig *g = *state;
    struct proto_command c = alerting(g, PROTO_SCOPE_org, "", USD(10), "\x64");
    assert_int_equal(apply(g, &c), PROTO_OK);
    spend(g, USD(8));
    reserve(g, KEY, USD(3), PROTO_BUDGET_EXCEEDED);
    assert_int_equal(ask(g, PROTO_QUERY_alerts, g->org, secret(OPERATOR), 0).n, 0);
    spend(g, USD(1));
    c = reserve_command(g, KEY, USD(2));
    uint8_t refusal[PROTO_RESULT_MAX], bytes[PROTO_COMMAND_MAX];
    struct proto_writer early = proto_writer_over(refusal, sizeof refusal);
    struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
    assert_true(proto_command_put(&w, &c) && proto_command_seal(bytes, w.n, NULL));
    assert_int_equal(core_machine_trial(g->m, bytes, w.n, g->clock_us, true, &early), 0);
    assert_int_equal(early.n, 0); /* it must enter the log, or nobody is told */
    assert_int_equal(apply(g, &c), PROTO_BUDGET_EXCEEDED);
    struct proto_alert_row a = told(g, 1);
    assert_int_equal(a.percent, 100);
    assert_true(a.refused);
    assert_int_equal(a.spent, USD(9));
    reserve(g, KEY, USD(2), PROTO_BUDGET_EXCEEDED);
    spend(g, USD(1));
    told(g, 1);
}

static void F19_each_name_and_the_soft_limit_have_their_alerts(void **state)
{
    struct rig *g = *state;
    struct proto_command c = alerting(g, PROTO_SCOPE_customer, "*", USD(10), "");
    c.body.budget_put.soft_limit = USD(7);
    assert_int_equal(apply(g, &c), PROTO_OK);
    for (unsigned i = 0; i < 3; i++) {
        c = reserve_command(g, KEY, USD(7));
        c.body.reserve.customer = i == 1 ? S("globex") : S("initech");
        assert_int_equal(apply(g, &c), i < 2 ? PROTO_OK : PROTO_BUDGET_EXCEEDED);
        if (i < 2)
            assert_int_equal(settle(g, c.head.id, USD(7)), PROTO_OK);
    }
    struct proto_alert_row a = told(g, 2);
    assert_int_equal(a.percent, 70);
    assert_true(proto_str_eq(a.name, S("globex")));
}

static void F19_a_low_balance_is_told_once_until_it_was_a_tenth_above_its_line(void **state)
{
    struct rig *g = *state;
    struct proto_command c = command(g, PROTO_CMD_org_set);
    c.body.org_set =
        (struct proto_org_set){.name = S(""),
                               .low_balance = USD(50),
                               .given = 1u << offsetof(struct proto_org_set_nth, low_balance)};
    assert_int_equal(apply(g, &c), PROTO_OK); /* there are 100 */
    struct proto_uuid hold = reserve(g, KEY, USD(60), PROTO_OK);
    assert_int_equal(ask(g, PROTO_QUERY_alerts, g->org, secret(OPERATOR), 0).n, 0);
    assert_int_equal(settle(g, hold, USD(51)), PROTO_OK);
    struct proto_alert_row a = told(g, 1);
    assert_int_equal(a.kind, PROTO_ALERT_low_balance);
    assert_int_equal(a.spent, USD(49));
    assert_int_equal(a.limit, USD(50));
    assert_int_equal(pay(g, PROTO_CMD_deposit, USD(5), ""), PROTO_OK);
    spend(g, USD(10));
    told(g, 1);
    assert_int_equal(pay(g, PROTO_CMD_grant, USD(11), ""), PROTO_OK); /* 55 */
    spend(g, USD(6));
    assert_int_equal(told(g, 2).spent, USD(49));
    hold = reserve(g, KEY, USD(40), PROTO_OK);
    assert_int_equal(pay(g, PROTO_CMD_deposit, USD(10), ""), PROTO_OK);
    tick(g, MINUTE); /* nobody says how the call ended */
    told(g, 2);
    tick(g, DAY);
    assert_int_equal(told(g, 3).spent, USD(19));
}

/* Thousands of customers may reach a threshold on one morning. */
static void F19_a_day_has_a_thousand_alerts_and_the_last_one_says_so(void **state)
{
    struct rig *g = *state;
    struct proto_command c = alerting(g, PROTO_SCOPE_customer, "*", USD(1), "\x64");
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(pay(g, PROTO_CMD_deposit, USD(2000), ""), PROTO_OK);
    for (unsigned i = 1; i <= 1002; i++) {
        char name[16];
        snprintf(name, sizeof name, "customer %u", i);
        if (i == 1002)
            tick(g, DAY);
        c = reserve_command(g, KEY, USD(1));
        c.body.reserve.customer = S(name);
        assert_int_equal(apply(g, &c), PROTO_OK);
        assert_int_equal(settle(g, c.head.id, USD(1)), PROTO_OK);
        struct proto_answer a = ask(g, PROTO_QUERY_alerts, g->org, secret(OPERATOR), 0);
        struct proto_alert_row latest = next_alert(&a);
        assert_int_equal(latest.alert, i <= 1000 ? i : i - 1);
        assert_int_equal(latest.last, i == 1000 || i == 1001);
    }
}

/* ---- the outbox ---- */
static void F20_an_item_is_tried_by_the_table_and_then_dead(void **state)
{
    static const int pauses[] = {10, 30, 120, 600, 1800};
    struct rig *g = *state;
    assert_int_equal(channel(g, PROTO_CHANNEL_slack), PROTO_OK);
    assert_int_equal(due(g), 0);
    assert_int_equal(on_channel(g, PROTO_CMD_channel_test, 1), PROTO_OK);
    for (int i = 0; i < 30; i++) {
        struct proto_answer a = ask(g, PROTO_QUERY_outbox, no_org, secret(COURIER), 0);
        assert_int_equal(a.n, 1);
        struct proto_item_row row = next_item(&a);
        assert_int_equal(row.item, 1);
        assert_int_equal(row.attempts, i);
        assert_int_equal(row.kind, PROTO_ALERT_test);
        assert_true(proto_str_eq(row.sealed, S("sealed")));
        assert_true(proto_str_eq(row.org_name, S("acme")));
        assert_int_equal(report(g, 7, 1, PROTO_OUTCOME_FAILED), PROTO_OK);
        assert_int_equal(due(g), 0);
        int64_t pause_us = (i < 5 ? pauses[i] : 3600) * SECOND;
        tick(g, pause_us - 1);
        assert_int_equal(due(g), 0);
        tick(g, 1);
    }
    assert_int_equal(due(g), 0);
    struct proto_answer a = ask(g, PROTO_QUERY_items, g->org, secret(OPERATOR), 0);
    struct proto_item_row row = next_item(&a);
    assert_true(row.dead);
    assert_true(proto_str_eq(row.note, S("503")));
    assert_int_equal(row.sealed.n, 0);
    assert_int_equal(retry(g, 0, 2), PROTO_OK);
    assert_int_equal(g->r.body.created.number, 0);
    assert_int_equal(retry(g, 0, 1), PROTO_OK);
    assert_int_equal(g->r.body.created.number, 1);
    assert_int_equal(due(g), 1);
    assert_int_equal(report(g, 7, 1, PROTO_OUTCOME_DONE), PROTO_OK);
    assert_int_equal(report(g, 7, 1, PROTO_OUTCOME_DONE), PROTO_OK); /* nothing happens */
    assert_int_equal(ask(g, PROTO_QUERY_items, g->org, secret(OPERATOR), 0).n, 0);
    assert_int_equal(retry(g, 1, 0), PROTO_NOT_FOUND);
}

static void F20_one_courier_at_a_time(void **state)
{
    struct rig *g = *state;
    assert_int_equal(lease(g, 8, uuid_of(0xcc), MINUTE), PROTO_OUTBOX_LEASED);
    assert_int_equal(g->r.body.leased.holder, 7);
    assert_int_equal(report(g, 8, 1, PROTO_OUTCOME_DONE), PROTO_OUTBOX_LEASED);
    g->clock_us += MINUTE;
    assert_int_equal(lease(g, 8, uuid_of(0xcc), MINUTE), PROTO_OK);
    assert_int_equal(lease(g, 7, uuid_of(0xcc), MINUTE), PROTO_OUTBOX_LEASED);
    assert_int_equal(lease(g, 8, uuid_of(0xcc), 0), PROTO_OK); /* gives it back */
    assert_int_equal(lease(g, 7, uuid_of(0xcc), MINUTE), PROTO_OK);
}

/* Its cluster has another UUID than the one that wrote the outbox. */
static void F20_a_restored_outbox_stands_still(void **state)
{
    struct rig *g = *state;
    assert_int_equal(lease(g, 7, uuid_of(0xcd), MINUTE), PROTO_OUTBOX_STOPPED);
    struct proto_command c = command(g, PROTO_CMD_outbox_resume);
    c.head.org = no_org;
    c.body.outbox_resume.cluster = uuid_of(0xcd);
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(report(g, 7, 1, PROTO_OUTCOME_DONE), PROTO_OUTBOX_LEASED);
    assert_int_equal(lease(g, 9, uuid_of(0xcd), MINUTE), PROTO_OK);
    assert_int_equal(lease(g, 9, uuid_of(0xcc), MINUTE), PROTO_OUTBOX_STOPPED);
}

static void F20_an_address_gets_nothing_but_its_code_until_it_is_confirmed(void **state)
{
    struct rig *g = *state;
    struct proto_command c = command(g, PROTO_CMD_channel_confirm);
    assert_int_equal(channel(g, PROTO_CHANNEL_email), PROTO_OK);
    assert_int_equal(on_channel(g, PROTO_CMD_channel_test, 1), PROTO_OK);
    struct proto_answer a = ask(g, PROTO_QUERY_outbox, no_org, secret(COURIER), 0);
    assert_int_equal(a.n, 2);
    assert_int_equal(next_item(&a).kind, PROTO_ALERT_confirm);
    assert_int_equal(next_item(&a).kind, PROTO_ALERT_confirm);
    c.body.channel_confirm = (struct proto_channel_confirm){1, secret(CODE + 1)};
    assert_int_equal(apply(g, &c), PROTO_FORBIDDEN);
    c.head.id = uuid_at(g, g->clock_us);
    c.body.channel_confirm.code = secret(CODE);
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(on_channel(g, PROTO_CMD_channel_test, 1), PROTO_OK);
    a = ask(g, PROTO_QUERY_alerts, g->org, secret(OPERATOR), 0);
    assert_int_equal(next_alert(&a).kind, PROTO_ALERT_test); /* the latest first */
}

static void F20_channels_are_limited_and_take_their_items_with_them(void **state)
{
    struct rig *g = *state;
    for (int i = 0; i < 20; i++)
        assert_int_equal(channel(g, PROTO_CHANNEL_webhook), PROTO_OK);
    assert_int_equal(channel(g, PROTO_CHANNEL_webhook), PROTO_QUOTA_EXCEEDED);
    for (uint32_t i = 1; i <= 20; i++)
        assert_int_equal(on_channel(g, PROTO_CMD_channel_test, i), PROTO_OK);
    assert_int_equal(due(g), 20);
    for (uint32_t i = 2; i <= 20; i += 2)
        assert_int_equal(on_channel(g, PROTO_CMD_channel_delete, i), PROTO_OK);
    assert_int_equal(due(g), 10);
    assert_int_equal(ask(g, PROTO_QUERY_channels, g->org, secret(OPERATOR), 0).n, 10);
    assert_int_equal(on_channel(g, PROTO_CMD_channel_test, 2), PROTO_NOT_FOUND);
    assert_int_equal(channel(g, PROTO_CHANNEL_webhook), PROTO_OK);
    assert_int_equal(g->r.body.created.number, 21);
    assert_int_equal(on_channel(g, PROTO_CMD_channel_delete, 1), PROTO_OK);
    assert_int_equal(ask(g, PROTO_QUERY_channels, g->org, secret(OPERATOR), 0).n, 10);
}

static void F20_every_channel_gets_its_oldest_items_however_many_wait_for_others(void **state)
{
    enum { ORGS = 3, CHANNELS = 20, EACH = 40 };
    struct rig *g = *state;
    static unsigned rows[ORGS * CHANNELS];
    uint32_t after = 0;
    for (unsigned org = 2; org < 2 + ORGS; org++) {
        assert_int_equal(org_create(g, uuid_of((uint8_t)org), 0), PROTO_OK);
        g->org = uuid_of((uint8_t)org);
        for (uint32_t i = 1; i <= CHANNELS; i++) {
            const unsigned kind = i % 2 == 0 ? PROTO_CHANNEL_webhook : PROTO_CHANNEL_slack;
            assert_int_equal(channel(g, kind), PROTO_OK);
            for (int k = 0; k < EACH; k++)
                assert_int_equal(on_channel(g, PROTO_CMD_channel_test, i), PROTO_OK);
        }
    }
    do {
        struct proto_answer a = ask(g, PROTO_QUERY_outbox, no_org, secret(COURIER), after);
        for (uint32_t i = 0; i < a.n; i++) {
            const uint32_t item = next_item(&a).item - 1;
            assert_int_equal(item % EACH, rows[item / EACH]++);
        }
        after = (uint32_t)a.next;
    } while (after != 0);
    for (unsigned i = 0; i < ORGS * CHANNELS; i++)
        assert_int_equal(rows[i], i % 2 == 1 ? EACH : CORE_DUE_PER_CHANNEL);
}

static unsigned courier_after(struct rig *g, int64_t us)
{
    return core_machine_courier(g->m, g->clock_us + us).state;
}

static void F20_a_courier_is_missed_only_when_no_other_can_come(void **state)
{
    struct rig *g = *state;
    struct proto_command c = command(g, PROTO_CMD_feature_level);
    c.head.org = no_org;
    c.body.feature_level.level = PROTO_LEVEL_CREDIT;
    assert_int_equal(courier_after(g, 0), PROTO_COURIER_ok); /* at the first level, too */
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(channel(g, PROTO_CHANNEL_slack), PROTO_OK);
    assert_int_equal(lease(g, 7, uuid_of(0xcc), MINUTE), PROTO_OK);
    assert_int_equal(courier_after(g, 59 * SECOND), PROTO_COURIER_ok);
    assert_int_equal(courier_after(g, 2 * MINUTE), PROTO_COURIER_changing);
    assert_int_equal(courier_after(g, 3 * MINUTE), PROTO_COURIER_gone);

    g->clock_us += HOUR; /* without a leader */
    g->term++;
    assert_int_equal(channel(g, PROTO_CHANNEL_email), PROTO_OK);
    assert_int_equal(courier_after(g, 9 * SECOND), PROTO_COURIER_changing);
    assert_int_equal(core_machine_courier(g->m, g->clock_us).unserved, 0);
    assert_int_equal(core_machine_courier(g->m, g->clock_us + MINUTE).unserved, 2);

    assert_int_equal(lease(g, 8, uuid_of(0xcc), MINUTE), PROTO_OK);
    assert_int_equal(lease(g, 8, uuid_of(0xcc), 0), PROTO_OK); /* it stops */
    assert_int_equal(courier_after(g, MINUTE), PROTO_COURIER_changing);
    assert_int_equal(courier_after(g, 2 * MINUTE), PROTO_COURIER_gone);
}

static struct proto_duty_row duty(struct rig *g, uint32_t holder)
{
    struct proto_answer a = ask(g, PROTO_QUERY_duty, no_org, secret(COURIER), holder);
    struct proto_str row;
    struct proto_duty_row v;
    assert_true(proto_answer_row(&a, &row));
    struct proto_reader r = proto_reader_over(row.p, row.n);
    assert_true(proto_duty_row_get(&r, &v));
    return v;
}

static void F20_an_idle_courier_stays_on_duty_while_it_is_heard(void **state)
{
    struct rig *g = *state;
    g->clock_us += 5 * MINUTE;
    assert_int_equal(courier_after(g, 0), PROTO_COURIER_gone);
    core_machine_await_courier(g->m, g->clock_us);
    assert_int_equal(courier_after(g, 0), PROTO_COURIER_changing);
    assert_true(duty(g, 7).own && !duty(g, 7).take_lease);
    assert_false(duty(g, 8).own || duty(g, 8).take_lease);
    assert_int_equal(courier_after(g, 29 * SECOND), PROTO_COURIER_ok);
    g->clock_us += 30 * SECOND;
    assert_true(duty(g, 8).take_lease);
    g->clock_us += CORE_DUTY_IDLE_S * SECOND;
    assert_true(duty(g, 7).take_lease);

    /* A heartbeat changes no result. So an older courier, which never asks, gets the lease. */
    assert_int_equal(lease(g, 8, uuid_of(0xcc), MINUTE), PROTO_OK);
    assert_int_equal(channel(g, PROTO_CHANNEL_slack), PROTO_OK);
    assert_false(duty(g, 8).take_lease);
    assert_int_equal(on_channel(g, PROTO_CMD_channel_test, 1), PROTO_OK);
    assert_true(duty(g, 8).take_lease);
    assert_false(duty(g, 7).own || duty(g, 7).take_lease);
    assert_int_equal(lease(g, 8, uuid_of(0xcc), 0), PROTO_OK); /* it stops */
    assert_true(duty(g, 7).take_lease);
}

static void F36_a_service_does_nothing_else(void **state)
{
    struct rig *g = *state;
    assert_int_equal(ask(g, PROTO_QUERY_outbox, no_org, secret(KEY), 0).code, PROTO_FORBIDDEN);
    assert_int_equal(ask(g, PROTO_QUERY_orgs, g->org, secret(COURIER), 0).code, PROTO_FORBIDDEN);
    assert_int_equal(ask(g, PROTO_QUERY_items, g->org, secret(KEY), 0).code, PROTO_FORBIDDEN);
    assert_int_equal(ask(g, PROTO_QUERY_channels, g->org, secret(COURIER), 0).code,
                     PROTO_FORBIDDEN);
    reserve(g, COURIER, 1, PROTO_FORBIDDEN);
    struct proto_command c = command(g, PROTO_CMD_service_revoke);
    c.head.org = no_org;
    c.body.service_revoke = (struct proto_service_revoke){1, S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(lease(g, 7, uuid_of(0xcc), MINUTE), PROTO_UNAUTHENTICATED);
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, rig_teardown)
    const struct CMUnitTest tests[] = {
        TEST(F19_each_threshold_is_told_once_with_the_step_that_reaches_it),
        TEST(F19_a_threshold_is_told_again_only_after_the_level_fell),
        TEST(F19_after_a_raise_a_threshold_is_told_at_the_higher_amount),
        TEST(F19_the_first_refusal_near_the_ceiling_counts_as_100_percent),
        TEST(F19_each_name_and_the_soft_limit_have_their_alerts),
        TEST(F19_a_low_balance_is_told_once_until_it_was_a_tenth_above_its_line),
        TEST(F19_a_day_has_a_thousand_alerts_and_the_last_one_says_so),
        TEST(F20_an_item_is_tried_by_the_table_and_then_dead),
        TEST(F20_one_courier_at_a_time),
        TEST(F20_a_restored_outbox_stands_still),
        TEST(F20_an_address_gets_nothing_but_its_code_until_it_is_confirmed),
        TEST(F20_channels_are_limited_and_take_their_items_with_them),
        TEST(F20_every_channel_gets_its_oldest_items_however_many_wait_for_others),
        TEST(F20_a_courier_is_missed_only_when_no_other_can_come),
        TEST(F20_an_idle_courier_stays_on_duty_while_it_is_heard),
        TEST(F36_a_service_does_nothing_else),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

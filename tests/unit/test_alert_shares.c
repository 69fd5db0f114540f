/* SPDX-License-Identifier: Apache-2.0
 * A flood of one sort of alerts leaves room for the others, and what is dropped is a health warning
 * (ledger/core/alert_share.h).
 */
#include "core_rig.h"
#include "ledger/attention/org_lines.h"
#include "ledger/core/alert.h"
#include "ledger/core/outbox.h"
#include "ledger/core/refusal_mail.h"

enum { KEY = 100, HOLDER = 7 };

static const struct core_org *org(struct rig *g)
{
    return core_org_get(g->m, &g->org);
}

static void raise_to(struct rig *g, uint32_t level)
{
    while (core_machine_level(g->m) < level)
        raise_level(g, core_machine_level(g->m) + 1);
}

/* The budget alerts as soon as a call costs a dollar. */
static void add_budget(struct rig *g, unsigned scope, uint32_t subject, const char *selector)
{
    struct proto_command c = budget_command(g, scope, subject, selector, PROTO_WINDOW_absolute,
                                            USD(1), PROTO_MODE_alert_only);
    c.body.budget_put.alerts = S("\x50");
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* Returns the channel's number. */
static uint32_t add_channel(struct rig *g, uint8_t kind)
{
    struct proto_command c = command(g, PROTO_CMD_channel_put);
    c.body.channel_put = (struct proto_channel_put){
        .kind = kind, .label = S("ops"), .hint = S("h"), .sealed = S("s")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    return g->r.body.created.number;
}

static void add_channels(struct rig *g, unsigned n)
{
    for (unsigned i = 0; i < n; i++)
        (void)add_channel(g, PROTO_CHANNEL_webhook);
}

/* Makes calls for new customers. Returns the number of new alerts. */
static uint32_t flood(struct rig *g, unsigned customers)
{
    static unsigned serial;
    const uint32_t before = org(g)->alerts;
    for (unsigned i = 0; i < customers; i++) {
        char name[32];
        (void)snprintf(name, sizeof name, "customer %u", serial++);
        struct proto_command c = reserve_command(g, KEY, USD(1));
        c.body.reserve.customer = S(name);
        assert_int_equal(apply(g, &c), PROTO_OK);
        assert_int_equal(settle(g, c.head.id, USD(1)), PROTO_OK);
    }
    return org(g)->alerts - before;
}

/* Reports a failing provider and a lost node. Returns the number of new alerts. */
static uint32_t report_outages(struct rig *g)
{
    const uint32_t before = org(g)->alerts;
    struct proto_command c = command(g, PROTO_CMD_outbox_lease);
    struct proto_outbox_lease *v = &c.body.outbox_lease;
    c.head.org = (struct proto_uuid){{0}};
    *v = (struct proto_outbox_lease){.cluster = uuid_of(0xcc), .holder = HOLDER, .names_org = true};
    v->outages.n = v->troubles.n = 1;
    v->outages.e[0] = (struct proto_outage){.provider = S("p"), .state = PROTO_OUTAGE_FAILING};
    v->troubles.e[0] = (struct proto_trouble){.kind = S("node"), .subject = S("3")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    return org(g)->alerts - before;
}

/* Returns the text of the last warning about drops, or "". */
static const char *warning(struct rig *g)
{
    static char text[PROTO_ATTENTION_TEXT_MAX + 1];
    struct attention_list list = {0};
    const struct org_viewer admin = {.rights = proto_role_rights(PROTO_ROLE_admin)};
    (void)org_lines_add(&list, g->m, &g->org, admin, g->clock_us);
    text[0] = '\0';
    for (unsigned i = 0; i < list.n; i++)
        if (attention_row(&list, i).kind == ATTENTION_dropped_alerts)
            attention_copy_text(text, sizeof text, attention_row(&list, i).text);
    attention_close(&list);
    return text;
}

static int setup(void **state)
{
    const int rv = rig_setup(state);
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_ALERT_SHARES - 1);
    assert_int_equal(pay(g, PROTO_CMD_deposit, USD(10000), ""), PROTO_OK);
    add_budget(g, PROTO_SCOPE_customer, 0, "*");
    return rv;
}

static void F117_below_the_level_all_alerts_share_one_limit(void **state)
{
    struct rig *g = *state;
    assert_int_equal(flood(g, 1050), CORE_ALERTS_MAX);
    add_budget(g, PROTO_SCOPE_org, 0, "");
    assert_int_equal(flood(g, 1), 0);
    assert_string_equal(warning(g), "");
}

static void F117_customers_leave_the_daily_limits_of_other_alerts_alone(void **state)
{
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_ALERT_SHARES);
    assert_int_equal(flood(g, 1050), CORE_ALERTS_MAX);
    assert_true(core_alert_get(g->m, &g->org, CORE_ALERTS_MAX)->last);
    assert_false(core_alert_has_room_for_mail(g->m, &g->org, org(g), PROTO_SCOPE_customer));
    assert_true(core_alert_has_room_for_mail(g->m, &g->org, org(g), PROTO_SCOPE_org));
    assert_true(core_alert_has_room_for_mail(g->m, &g->org, org(g), PROTO_SCOPE_member));

    add_budget(g, PROTO_SCOPE_org, 0, "");
    add_budget(g, PROTO_SCOPE_team, 1, "");
    add_budget(g, PROTO_SCOPE_key, 1, "");
    assert_int_equal(flood(g, 1), 3);
    assert_false(core_alert_get(g->m, &g->org, org(g)->alerts)->last);
    assert_int_equal(report_outages(g), 2);
}

static void add_keys(struct rig *g, unsigned live)
{
    for (unsigned i = org(g)->live_keys; i < live; i++) {
        char public[16];
        (void)snprintf(public, sizeof public, "%08x", i);
        key_create(g, 0, public, 1000 + i);
    }
}

static void F123_beyond_the_daily_limit_webhooks_get_three_alerts_for_each_key(void **state)
{
    enum { KEYS = 400, MORE = KEYS * CORE_WEBHOOK_ALERTS_PER_KEY - CORE_ALERTS_MAX };
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_ALERT_BATCHES);
    add_keys(g, KEYS);
    add_channel(g, PROTO_CHANNEL_slack);
    assert_int_equal(flood(g, CORE_ALERTS_MAX + 1), CORE_ALERTS_MAX);

    add_channels(g, 1);
    assert_int_equal(flood(g, MORE + 1), MORE);
    assert_int_equal(org(g)->items, CORE_ALERTS_MAX + MORE); /* Slack has got no more. */
    assert_non_null(strstr(warning(g), ": 2 about customer budgets"));
}

/* ---- refusals ---- */

/* Returns the number of messages that wait for the channel. */
static uint32_t waiting_for(struct rig *g, uint32_t channel)
{
    static struct core_outbox_ref refs[CORE_ITEMS_MAX];
    const uint32_t all = core_outbox_list(g->m, &g->org, 0, refs, CORE_ITEMS_MAX);
    uint32_t n = 0;
    for (uint32_t i = 0; i < all; i++) {
        const struct core_outbox_item *item =
            core_get_numbered(g->m, CORE_TABLE_item, &g->org, refs[i].number);
        if (item->channel == channel)
            n++;
    }
    return n;
}

/* Turns on the alerts about refusals, and gives each subject of the scope a limit of two dollars. */
static void add_ceiling(struct rig *g, unsigned scope)
{
    struct proto_command c = command(g, PROTO_CMD_org_set);
    c.body.org_set.refusal_mail = true;
    c.body.org_set.given = 1u << offsetof(struct proto_org_set_nth, refusal_mail);
    assert_int_equal(apply(g, &c), PROTO_OK);
    c = budget_command(g, scope, 0, "*", PROTO_WINDOW_absolute, USD(2), PROTO_MODE_hard_block);
    assert_int_equal(apply(g, &c), PROTO_OK);
}

static void refuse(struct rig *g, uint32_t secret_n, const char *customer)
{
    struct proto_command c = reserve_command(g, secret_n, USD(3));
    c.body.reserve.customer = S(customer);
    assert_int_equal(apply(g, &c), PROTO_REQUEST_EXCEEDS_BUDGET);
}

/* Each of the keys that add_keys has made gets a refusal. */
static void refuse_keys(struct rig *g, unsigned first, unsigned n)
{
    for (unsigned i = first; i < first + n; i++)
        refuse(g, 1000 + i, "");
}

static void refuse_names(struct rig *g, unsigned n)
{
    for (unsigned i = 0; i < n; i++) {
        char name[32];
        (void)snprintf(name, sizeof name, "refused %u", i);
        refuse(g, KEY, name);
    }
}

static void F123_a_webhook_hears_once_of_each_key_that_is_refused(void **state)
{
    enum { KEYS = CORE_ALERTS_MAX + 100 };
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_REFUSAL_ALERT);
    const uint32_t first = org(g)->live_keys;
    add_keys(g, first + KEYS);
    add_ceiling(g, PROTO_SCOPE_key);
    const uint32_t slack = add_channel(g, PROTO_CHANNEL_slack);
    const uint32_t webhook = add_channel(g, PROTO_CHANNEL_webhook);
    for (unsigned round = 0; round < 2; round++) {
        refuse_keys(g, first, KEYS);
        assert_int_equal(waiting_for(g, webhook), KEYS);
        assert_int_equal(waiting_for(g, slack), CORE_REFUSAL_MAILS_OF_PROGRAMS);
    }

    /* People hear of further refusals on the next day. The webhook does not get these twice. */
    tick(g, DAY);
    refuse_keys(g, first, KEYS);
    assert_int_equal(waiting_for(g, webhook), KEYS);
    assert_int_equal(waiting_for(g, slack), 2 * CORE_REFUSAL_MAILS_OF_PROGRAMS);
    assert_string_equal(warning(g), "");
}

static void F123_a_webhook_hears_of_refusals_after_a_flood_of_other_alerts(void **state)
{
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_REFUSAL_ALERT);
    assert_int_equal(flood(g, CORE_ALERTS_MAX), CORE_ALERTS_MAX);
    add_ceiling(g, PROTO_SCOPE_customer);
    const uint32_t slack = add_channel(g, PROTO_CHANNEL_slack);
    refuse_names(g, 3);
    assert_int_equal(org(g)->alerts, CORE_ALERTS_MAX);

    const uint32_t webhook = add_channel(g, PROTO_CHANNEL_webhook);
    refuse_names(g, 3);
    assert_int_equal(waiting_for(g, webhook), 3);
    assert_int_equal(waiting_for(g, slack), 0);
}

static void F123_refusals_of_invented_names_are_bounded_and_leave_room_for_thresholds(void **state)
{
    enum { MOST = CORE_REFUSAL_MAILS_OF_BUDGET + CORE_ALERTS_MAX };
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_REFUSAL_ALERT);
    add_ceiling(g, PROTO_SCOPE_customer);
    const uint32_t webhook = add_channel(g, PROTO_CHANNEL_webhook);
    refuse_names(g, MOST);
    assert_int_equal(waiting_for(g, webhook), MOST);
    assert_string_equal(warning(g), "");
    refuse_names(g, MOST + 5);
    assert_int_equal(waiting_for(g, webhook), MOST);
    assert_non_null(strstr(warning(g), ": 1 about customer budgets"));
    assert_int_equal(flood(g, 1), 1);

    tick(g, DAY);
    refuse_names(g, MOST + 5);
    assert_int_equal(waiting_for(g, webhook), MOST + 1 + 5);
}

static void F123_below_the_level_a_webhook_hears_of_no_refusal(void **state)
{
    struct rig *g = *state;
    add_ceiling(g, PROTO_SCOPE_customer);
    add_channels(g, 1);
    refuse_names(g, 2 * CORE_REFUSAL_MAILS_OF_BUDGET);
    assert_int_equal(org(g)->alerts, 0);
}

/* ---- drops ---- */

static void F117_the_warning_about_drops_ends_a_day_after_the_last_one(void **state)
{
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_ALERT_SHARES);
    assert_int_equal(flood(g, CORE_ALERTS_MAX), CORE_ALERTS_MAX);
    assert_string_equal(warning(g), "");
    assert_int_equal(flood(g, 50), 0);
    tick(g, DAY - SECOND);
    assert_string_equal(warning(g), "Alerts were dropped because the daily limit was reached: 50 "
                                    "about customer budgets.");
    tick(g, SECOND);
    assert_string_equal(warning(g), "");
    assert_int_equal(flood(g, CORE_ALERTS_MAX + 1), CORE_ALERTS_MAX);
    assert_non_null(strstr(warning(g), ": 1 about"));
}

static void fill_outbox(struct rig *g)
{
    add_channels(g, CORE_CHANNELS_MAX);
    assert_int_equal(flood(g, CORE_ALERTS_MAX), CORE_ALERTS_MAX);
    assert_int_equal(org(g)->items, CORE_ITEMS_MAX);
    tick(g, DAY);
}

static void F117_an_outbox_that_customers_have_filled_takes_other_alerts(void **state)
{
    struct rig *g = *state;
    raise_to(g, PROTO_LEVEL_ALERT_SHARES);
    fill_outbox(g);
    add_budget(g, PROTO_SCOPE_org, 0, "");
    assert_int_equal(flood(g, 1), 2);
    assert_int_equal(report_outages(g), 2);
    assert_int_equal(org(g)->items, CORE_ITEMS_MAX + 3 * CORE_CHANNELS_MAX);
    assert_string_equal(warning(g), "Alerts were dropped because the outbox was full: 20 about "
                                    "customer budgets.");

    /* The first page has the alerts of the first channel, although 1,000 older ones wait for it. */
    struct core_outbox_ref due[PROTO_ANSWER_ROWS];
    const uint32_t n = core_outbox_due(g->m, 0, due, PROTO_ANSWER_ROWS);
    unsigned newest = 0;
    for (uint32_t i = 0; i < n && i < CORE_DUE_PER_CHANNEL + 3; i++)
        newest += due[i].number > CORE_ITEMS_MAX;
    assert_int_equal(newest, 3);

    for (uint32_t channel = 1; channel <= CORE_CHANNELS_MAX; channel++) {
        struct proto_command c = command(g, PROTO_CMD_channel_delete);
        c.body.channel_delete = (struct proto_channel_delete){channel, S("")};
        assert_int_equal(apply(g, &c), PROTO_OK);
    }
    assert_int_equal(org(g)->items, 0);
    for (unsigned share = 0; share < CORE_SHARES; share++)
        assert_int_equal(core_shares_get(g->m, &g->org)->items[share], 0);
}

static void F117_a_share_gets_only_its_reserve_in_an_outbox_that_was_full_before(void **state)
{
    struct rig *g = *state;
    fill_outbox(g);
    raise_to(g, PROTO_LEVEL_ALERT_SHARES);
    assert_int_equal(flood(g, 200), 200);
    assert_int_equal(org(g)->items, CORE_ITEMS_MAX + CORE_SHARE_ITEMS);
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, rig_teardown)
    const struct CMUnitTest tests[] = {
        TEST(F117_below_the_level_all_alerts_share_one_limit),
        TEST(F117_customers_leave_the_daily_limits_of_other_alerts_alone),
        TEST(F123_beyond_the_daily_limit_webhooks_get_three_alerts_for_each_key),
        TEST(F123_a_webhook_hears_once_of_each_key_that_is_refused),
        TEST(F123_a_webhook_hears_of_refusals_after_a_flood_of_other_alerts),
        TEST(F123_refusals_of_invented_names_are_bounded_and_leave_room_for_thresholds),
        TEST(F123_below_the_level_a_webhook_hears_of_no_refusal),
        TEST(F117_the_warning_about_drops_ends_a_day_after_the_last_one),
        TEST(F117_an_outbox_that_customers_have_filled_takes_other_alerts),
        TEST(F117_a_share_gets_only_its_reserve_in_an_outbox_that_was_full_before),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * Budgets that count for each name, and how many names and holds there can be.
 */
#include "core_rig.h"
#include "ledger/core/state.h"
#include "proto/rules/window.h"

static void F15_one_rule_one_counter_for_each(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_daily, USD(2), HARD);
    assert_int_equal(reserve_for(g, "alice", USD(2)), PROTO_OK);
    assert_int_equal(reserve_for(g, "alice", 1), PROTO_BUDGET_IN_FLIGHT);
    assert_true(proto_str_eq(g->r.body.refused.instance, S("alice")));
    assert_int_equal(reserve_for(g, "bob", USD(2)), PROTO_OK);
    assert_int_equal(reserve_for(g, "", USD(100)),
                     PROTO_OK); /* no customer: the budget does not apply */
    tick(g, DAY);
    assert_int_equal(reserve_for(g, "alice", USD(2)), PROTO_OK);
}

/* ---- limits, reached by writing large counts into the store below ---- */
static struct map below;

static struct proto_uuid hold_for(struct rig *g, const char *customer, int64_t amount)
{
    struct proto_command c = reserve_command(g, 100, amount);
    c.body.reserve.customer = S(customer);
    assert_int_equal(apply(g, &c), PROTO_OK);
    return c.head.id;
}

static void allow_new_names(struct rig *g, uint32_t names)
{
    struct proto_command c = command(g, PROTO_CMD_org_set);
    c.body.org_set = (struct proto_org_set){.name = S("acme"),
                                            .billing_day = 1,
                                            .allow_unpriced = true,
                                            .allow_provider_cost = true,
                                            .new_names = names};
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* Made-up names must not take the counters of real customers. */
static void F15_a_flood_of_new_names_shares_one_counter(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_daily, USD(2), HARD);
    assert_int_equal(settle(g, hold_for(g, "alice", USD(1)), USD(1)), PROTO_OK);
    tick(g, DAY);
    allow_new_names(g, 1);
    assert_int_equal(settle(g, hold_for(g, "stranger 1", USD(1)), USD(1)), PROTO_OK);
    struct proto_uuid open = hold_for(g, "stranger 2", USD(1));
    assert_int_equal(reserve_for(g, "stranger 3", USD(1)), PROTO_OK);
    assert_int_equal(reserve_for(g, "stranger 4", 1), PROTO_BUDGET_IN_FLIGHT);
    assert_true(g->r.body.refused.shared);
    assert_int_equal(g->r.body.refused.instance.n, 0); /* it is not the caller's sum */
    assert_int_equal(g->r.body.refused.held, USD(2));
    assert_int_equal(reserve_for(g, "stranger 1", USD(1)), PROTO_OK);
    assert_int_equal(reserve_for(g, "alice", USD(2)), PROTO_OK); /* a known name has its own */
    assert_int_equal(reserve_for(g, "alice", 1), PROTO_BUDGET_IN_FLIGHT);
    assert_false(g->r.body.refused.shared);
    assert_int_equal(release(g, open), PROTO_OK);
    assert_int_equal(reserve_for(g, "stranger 4", USD(1)), PROTO_OK);
    tick(g, DAY); /* new names are counted by the day */
    assert_int_equal(reserve_for(g, "stranger 4", USD(2)), PROTO_OK);
}

/* Names are free to make up, and so are calls that the provider refuses. */
static void F15_a_name_that_was_charged_nothing_is_forgotten(void **state)
{
    struct rig *g = *state;
    money(g);
    allow_new_names(g, 2);
    budget(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_daily, USD(2), HARD);
    budget(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_monthly, USD(9), HARD);
    for (int i = 0; i < 5; i++) {
        char name[8] = {'n', (char)('0' + i)};
        assert_int_equal(release(g, hold_for(g, name, USD(1))), PROTO_OK);
        assert_int_equal(settle(g, hold_for(g, name, USD(1)), 0), PROTO_OK);
    }
    rig_restart(g, &below);
    for (size_t b = 0; b < MAP_BUCKETS; b++)
        for (struct map_entry *e = below.bucket[b]; e; e = e->next)
            assert_false(e->value &&
                         (e->key[0] == CORE_TABLE_name || e->key[0] == CORE_TABLE_counter));
    struct proto_uuid first = hold_for(g, "alice", USD(1)), second = hold_for(g, "alice", USD(1));
    assert_int_equal(release(g, first), PROTO_OK);
    assert_int_equal(settle(g, second, USD(1)), PROTO_OK);
    assert_int_equal(reserve_for(g, "alice", USD(1) + 1), PROTO_BUDGET_EXCEEDED);
    map_clear(&below);
}

/* No call slips by because the counter did not exist yet. */
static void F15_the_first_calls_of_a_customer_fit_together(void **state)
{
    struct rig *g = *state;
    struct core_outcome out;
    struct proto_str commands[100];
    static uint8_t bytes[100][512];
    unsigned served = 0;
    money(g);
    budget(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_daily, USD(1), HARD);
    for (int i = 0; i < 100; i++) {
        struct proto_writer w = proto_writer_over(bytes[i], sizeof bytes[i]);
        struct proto_command c = reserve_command(g, 100, USD(1) / 37);
        c.body.reserve.customer = S("new");
        assert_true(proto_command_put(&w, &c) && proto_command_seal(bytes[i], w.n, NULL));
        commands[i] = (struct proto_str){(const char *)bytes[i], (uint32_t)w.n};
    }
    rig_entry(g, commands, 100, &out);
    for (uint32_t i = 0; i < out.n; i++) {
        struct proto_result r;
        assert_true(
            proto_result_get(out.results + out.items[i].offset, out.items[i].length, &r, NULL));
        served += r.code == PROTO_OK;
    }
    assert_int_equal(served, 37);
}

static void pretend_open_holds(struct rig *g, uint32_t n)
{
    struct core_org *o = (void *)rig_stored(&below, CORE_TABLE_org)->value;
    o->open_holds = n;
    g->m->group.open_holds = n;
}

static void F12_open_holds_are_capped(void **state)
{
    struct rig *g = *state;
    rig_restart(g, &below);
    pretend_open_holds(g, CORE_OPEN_HOLDS_MAX - 1);
    reserve(g, 100, 0, PROTO_OK);
    reserve(g, 100, 0, PROTO_QUOTA_EXCEEDED);
    map_clear(&below);
}

static unsigned take_places(struct rig *g, uint32_t secret_n, struct proto_uuid *last)
{
    struct proto_command c = reserve_command(g, secret_n, 0);
    unsigned n = 0;
    for (; apply(g, &c) == PROTO_OK; n++) {
        *last = c.head.id;
        c = reserve_command(g, secret_n, 0);
    }
    assert_int_equal(g->r.code, PROTO_QUOTA_EXCEEDED);
    return n;
}

static void F12_one_key_does_not_take_all_places(void **state)
{
    struct rig *g = *state;
    struct proto_uuid hold;
    assert_int_equal(key_create(g, 1, "0000key2", 101), 2);
    rig_restart(g, &below);
    pretend_open_holds(g, CORE_OPEN_HOLDS_MAX - 10);
    assert_int_equal(take_places(g, 100, &hold), 5);
    assert_int_equal(take_places(g, 101, &hold), 3);
    assert_int_equal(take_places(g, 100, &hold), 0);
    assert_int_equal(release(g, hold), PROTO_OK);
    assert_int_equal(take_places(g, 101, &hold), 1);
    map_clear(&below);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F15_one_rule_one_counter_for_each),
        RIG_TEST(F15_a_flood_of_new_names_shares_one_counter),
        RIG_TEST(F15_the_first_calls_of_a_customer_fit_together),
        RIG_TEST(F15_a_name_that_was_charged_nothing_is_forgotten),
        RIG_TEST(F12_open_holds_are_capped),
        RIG_TEST(F12_one_key_does_not_take_all_places),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * How much a reserve holds beyond its need (ledger/core/larger_hold.h).
 */
#include "tests/unit/child_rig.h"

/* The steps between these two amounts are two cents each. The root's $10 leave 50 cents for them. */
#define NEEDED CENTS(8)
#define WANTED CENTS(40)

static struct proto_uuid last_hold;

/* Returns the amount of the new hold. */
static int64_t hold_wanting(struct rig *g, uint32_t key)
{
    struct proto_command c = reserve_command(g, key, NEEDED);
    c.body.reserve.candidates.e[0].model = S(""); /* A direct hold needs no version of the rules. */
    c.body.reserve.candidates.e[0].wanted = WANTED;
    ACCEPTED(apply(g, &c));
    last_hold = c.head.id;
    return g->r.body.reserved.amount;
}

/* The tightest ceiling of the key has $10 left. */
static void assert_holds_share_a_twentieth(struct rig *g, uint32_t key)
{
    assert_int_equal(hold_wanting(g, key), WANTED);
    assert_int_equal(hold_wanting(g, key), CENTS(10));
    assert_int_equal(hold_wanting(g, key), NEEDED);
}

static void open_holds_share_a_twentieth_of_a_budget(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ALL_WANTED);
    assert_holds_share_a_twentieth(g, ROOT);
    for (int i = 0; i < 117; i++)
        assert_int_equal(hold_wanting(g, ROOT), NEEDED);
    assert_room(g, ROOT, CENTS(6));
}

static void open_holds_share_a_twentieth_of_the_balance(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ALL_WANTED);
    ACCEPTED(pay(g, PROTO_CMD_refund, USD(990), ""));
    assert_holds_share_a_twentieth(g, OLD_KEY);
}

static void open_holds_share_a_twentieth_of_a_parent_key(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ALL_WANTED);
    const uint32_t parent = cut(g, ROOT, USD(4));
    assert_int_equal(hold_wanting(g, cut(g, parent, USD(10))), CENTS(20));
    assert_int_equal(hold_wanting(g, cut(g, parent, USD(10))), NEEDED);
}

static void open_holds_share_a_twentieth_of_a_throttling_soft_limit(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ALL_WANTED);
    struct proto_command c = budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(500),
                                            PROTO_MODE_throttle);
    c.body.budget_put.soft_limit = USD(10);
    c.body.budget_put.rpm = 1;
    ACCEPTED(apply(g, &c));
    assert_holds_share_a_twentieth(g, OLD_KEY);
}

static void a_lone_caller_gets_its_larger_hold_each_time(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ALL_WANTED);
    reserve(g, OLD_KEY, USD(40),
            PROTO_OK); /* It is small in the balance, and in no budget of ROOT. */
    for (int i = 0; i < 100; i++) {
        assert_int_equal(hold_wanting(g, ROOT), WANTED);
        ACCEPTED(settle(g, last_hold, CENTS(1)));
    }
}

static void an_unconfirmed_hold_counts_as_spent(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ALL_WANTED);
    ACCEPTED(pay(g, PROTO_CMD_refund, USD(990), ""));
    const uint32_t child = cut(g, ROOT, USD(10));
    reserve(g, child, USD(4), PROTO_OK);
    tick(g, MINUTE);
    assert_int_equal(hold_wanting(g, child), CENTS(30));
}

static void level_19_judges_each_hold_alone(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ALL_WANTED - 1);
    for (int i = 0; i < 6; i++)
        assert_int_equal(hold_wanting(g, ROOT), WANTED);
    assert_int_equal(hold_wanting(g, ROOT), CENTS(38));
    raise_level(g, PROTO_LEVEL_ALL_WANTED);
    assert_int_equal(hold_wanting(g, ROOT), NEEDED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHILD_TEST(open_holds_share_a_twentieth_of_a_budget),
        CHILD_TEST(open_holds_share_a_twentieth_of_the_balance),
        CHILD_TEST(open_holds_share_a_twentieth_of_a_parent_key),
        CHILD_TEST(open_holds_share_a_twentieth_of_a_throttling_soft_limit),
        CHILD_TEST(a_lone_caller_gets_its_larger_hold_each_time),
        CHILD_TEST(an_unconfirmed_hold_counts_as_spent),
        CHILD_TEST(level_19_judges_each_hold_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * Child keys, paid tools and budgets of providers in the state machine.
 */
#include "tests/unit/child_rig.h"

static void F74_a_call_counts_in_every_ancestor(void **state)
{
    struct rig *g = *state;
    const uint32_t parent = cut(g, ROOT, USD(5)), child = cut(g, parent, USD(9));
    reserve(g, child, USD(6), PROTO_REQUEST_EXCEEDS_BUDGET);
    assert_int_equal(g->r.body.refused.child, 1);
    for (int i = 0; i < 500; i++)
        reserve(g, child, CENTS(1), PROTO_OK);
    assert_int_equal(g->r.body.reserved.left, CENTS(1));
    for (int i = 0; i < 500; i++)
        reserve(g, parent, CENTS(1), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(row_of(g, parent).refused, 501);
    assert_room(g, ROOT, USD(5));
    assert_room(g, cut(g, ROOT, USD(99)), USD(5));
}

static void F74_a_revoke_ends_the_tree_and_its_running_call_is_charged(void **state)
{
    struct rig *g = *state;
    const uint32_t parent = cut(g, ROOT, USD(5)), child = cut(g, parent, USD(5));
    const struct proto_uuid hold = reserve(g, child, USD(1), PROTO_OK);
    ACCEPTED(extend(g, child, hold, USD(4), MINUTE));
    assert_int_equal(extend(g, child, hold, 1, MINUTE), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(revoke_child(g, child, parent), PROTO_KEY_UNKNOWN);
    ACCEPTED(revoke_child(g, ROOT, parent));
    assert_int_equal(extend(g, child, hold, 0, MINUTE), PROTO_KEY_REVOKED);
    assert_int_equal(extend(g, ROOT, hold, 0, MINUTE), PROTO_KEY_REVOKED);
    assert_false(cut(g, child, 1));
    assert_int_equal(ask(g, OPERATOR, (struct proto_query_head){.kind = PROTO_QUERY_holds}).n, 1);
    tick(g, 3 * DAY);
    ACCEPTED(settle(g, hold, USD(2)));
    assert_int_equal(ACCOUNT(g, CORE_USAGE), USD(2));
    reserve(g, parent, 1, PROTO_UNAUTHENTICATED);
}

static void F74_an_overrun_counts_above_the_budget(void **state)
{
    struct rig *g = *state;
    const uint32_t child = cut(g, ROOT, USD(1));
    ACCEPTED(settle(g, reserve(g, child, USD(1), PROTO_OK), CENTS(104)));
    assert_int_equal(g->r.body.settled.written_off, 0);
    assert_int_equal(row_of(g, child).spent, CENTS(104));
    assert_room(g, child, 0);
}

static void F74_a_correction_lowers_only_the_roots_budget(void **state)
{
    struct rig *g = *state;
    budget(g, PROTO_SCOPE_key, ROOT_NUMBER, "", PROTO_WINDOW_absolute, USD(10), HARD);
    const uint32_t child = cut(g, ROOT, USD(5));
    const struct proto_uuid hold = reserve(g, child, USD(2), PROTO_OK);
    tick(g, MINUTE);
    reserve(g, child, USD(4), PROTO_BUDGET_UNCONFIRMED);
    tick(g, DAY);
    ACCEPTED(settle(g, hold, CENTS(50)));
    assert_room(g, ROOT, CENTS(950));
    assert_room(g, child, USD(3));
}

static void F74_a_descendant_cannot_change_names_models_or_end(void **state)
{
    struct rig *g = *state;
    struct proto_command c = cut_command(g, ROOT, USD(5));
    struct proto_child_create *v = &c.body.child_create;
    v->customer = S("ann");
    v->ttl_us = HOUR;
    v->models.e[v->models.n++].model = S("model-a");
    c = cut_command(g, apply_cut(g, &c), USD(5));
    v->customer = S("bob");
    v->models.e[v->models.n++].model = S("model-b");
    v->models.e[v->models.n++].model = S("model-a");
    const uint32_t child = apply_cut(g, &c);

    c = reserve_command(g, child, 1);
    c.body.reserve.candidates.e[0].model = S("model-b");
    assert_int_equal(apply(g, &c), PROTO_MODEL_NOT_ALLOWED);
    struct proto_reader r =
        first_row(ask(g, child, (struct proto_query_head){.kind = PROTO_QUERY_whoami}));
    struct proto_identity who;
    assert_true(proto_identity_get(&r, &who));
    assert_int_equal(proto_lists_refuse(who.lists, S("model-a"), S("")), 0);
    assert_int_equal(proto_lists_refuse(who.lists, S("model-b"), S("")), PROTO_LIST_key);

    c = command(g, PROTO_CMD_customer_block);
    c.body.customer_block.name = S("ann");
    ACCEPTED(apply(g, &c));
    c = reserve_command(g, child, 1);
    c.body.reserve.customer = S("eve");
    assert_int_equal(apply(g, &c), PROTO_CUSTOMER_BLOCKED);
    tick(g, HOUR);
    reserve(g, child, 1, PROTO_KEY_EXPIRED);
}

static void F74_children_share_the_limits_and_the_block_of_their_root(void **state)
{
    struct rig *g = *state;
    struct proto_command c = command(g, PROTO_CMD_limit_put);
    c.body.limit_put =
        (struct proto_limit_put){.scope = PROTO_SCOPE_key, .subject = ROOT_NUMBER, .parallel = 1};
    ACCEPTED(apply(g, &c));
    const uint32_t child = cut(g, ROOT, USD(5));
    const struct proto_uuid hold = reserve(g, child, 1, PROTO_OK);
    reserve(g, cut(g, ROOT, USD(5)), 1, PROTO_LIMIT_PARALLEL);
    ACCEPTED(release(g, hold));
    set_key(g, (struct proto_key_set){
                   .key = ROOT_NUMBER, .given = KEY_FIELD(blocked), .blocked = true});
    reserve(g, child, 1, PROTO_KEY_BLOCKED);
    assert_false(cut(g, child, 1));
    set_key(g, (struct proto_key_set){.key = ROOT_NUMBER, .given = KEY_FIELD(blocked)});
    reserve(g, child, 1, PROTO_OK);
}

static void assert_bound(struct rig *g, uint32_t parent, enum proto_child_bound bound)
{
    assert_false(cut(g, parent, 1));
    assert_int_equal(g->r.code, PROTO_QUOTA_EXCEEDED);
    assert_int_equal(g->r.body.child_quota.bound, bound);
}

static void F74_a_tree_has_bounds(void **state)
{
    struct rig *g = *state;
    const uint32_t top = cut(g, ROOT, USD(1));
    uint32_t deepest = top;
    for (int depth = 2; depth <= 8; depth++)
        deepest = cut(g, deepest, USD(1));
    assert_bound(g, deepest, PROTO_CHILD_BOUND_DEPTH);
    for (int n = 7; n < 1000; n++)
        assert_true(cut(g, top, 1));
    assert_bound(g, top + 1, PROTO_CHILD_BOUND_DESCENDANTS);
    for (uint32_t n = 1; n <= 1000; n++)
        reserve(g, top + n, 1, PROTO_OK);
    reserve(g, top, 1, PROTO_QUOTA_EXCEEDED);

    set_key(g, (struct proto_key_set){
                   .key = ROOT_NUMBER, .given = KEY_FIELD(children), .children = 1002});
    assert_bound(g, cut(g, ROOT, 1), PROTO_CHILD_BOUND_ROOT_CUTS);
    tick(g, DAY);
    assert_true(cut(g, ROOT, 1));

    struct proto_query_head q = {.kind = PROTO_QUERY_children, .of = ROOT_NUMBER};
    uint32_t listed = 0;
    do {
        const struct proto_answer page = ask(g, OPERATOR, q);
        listed += page.n;
        q.after = page.next;
    } while (q.after != 0);
    assert_int_equal(listed, 1003);
}

static void F74_siblings_have_their_own_idempotency_keys(void **state)
{
    struct rig *g = *state;
    const uint32_t first = cut(g, ROOT, USD(1)), second = cut(g, ROOT, USD(1));
    const uint32_t senders[] = {ROOT, first, second, second};
    for (int i = 0; i < 4; i++) {
        struct proto_command c = reserve_command(g, senders[i], 1);
        c.body.reserve.idempotency = secret(7);
        assert_int_equal(apply(g, &c), i < 3 ? PROTO_OK : PROTO_IDEMPOTENT_REPEAT);
    }
}

static struct proto_command tool_command(struct rig *g, uint32_t key, const char *model)
{
    struct proto_command c = reserve_command(g, key, USD(2));
    c.body.reserve.flags = PROTO_RESERVE_TOOL;
    c.body.reserve.candidates.e[0].model = S(model);
    return c;
}

static void F77_a_tool_costs_at_most_its_hold(void **state)
{
    struct rig *g = *state;
    const uint32_t child = cut(g, ROOT, USD(5));
    struct proto_command c = tool_command(g, child, "tool:search");
    ACCEPTED(apply(g, &c));
    ACCEPTED(settle(g, c.head.id, USD(3)));
    ACCEPTED(settle(g, c.head.id, USD(1)));
    assert_int_equal(g->r.body.settled.cost, USD(2));
    c = tool_command(g, child, "tool:never.settles");
    ACCEPTED(apply(g, &c));
    tick(g, MINUTE);
    tick(g, DAY);
    assert_int_equal(row_of(g, child).spent, USD(4));
    c = tool_command(g, child, "model-a");
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
}

static void F74_the_level_before_and_its_keys_have_no_children_or_tools(void **state)
{
    struct rig *g = *state;
    money(g);
    raise_level(g, PROTO_LEVEL_CHILDREN - 1);
    const unsigned codes[] = {PROTO_MALFORMED, PROTO_FORBIDDEN, PROTO_OK};
    for (int step = 0; step < 3; step++) {
        if (step == 1)
            raise_level(g, PROTO_LEVEL_CHILDREN);
        if (step == 2)
            set_key(g,
                    (struct proto_key_set){.key = 1, .given = KEY_FIELD(children), .children = 1});
        struct proto_command c = cut_command(g, OLD_KEY, 1);
        assert_int_equal(apply(g, &c), codes[step]);
        c = tool_command(g, OLD_KEY, "tool:search");
        assert_int_equal(apply(g, &c), codes[step]);
    }
}

static unsigned reserve_at(struct rig *g, uint32_t key, const char *provider, bool reroutes)
{
    struct proto_command c = reserve_command(g, key, USD(1));
    c.body.reserve.candidates.e[0].provider = S(provider);
    c.body.reserve.reroutes = reroutes;
    return apply(g, &c);
}

static void F78_a_full_provider_refuses_a_call_only_if_it_is_the_last(void **state)
{
    struct rig *g = *state;
    const uint32_t child = cut(g, ROOT, USD(5));
    budget(g, PROTO_SCOPE_provider, 0, "azure", PROTO_WINDOW_daily, USD(1), HARD);
    ACCEPTED(reserve_at(g, child, "azure", true));
    assert_int_equal(reserve_at(g, child, "azure", true), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.scope, PROTO_SCOPE_provider);
    ACCEPTED(reserve_at(g, child, "openai", false));
    assert_int_equal(row_of(g, child).refused, 0);
    assert_int_equal(reserve_at(g, child, "azure", false), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(row_of(g, child).refused, 1);
}

static void F78_a_providers_throttle_counts_calls_that_fail_over_to_it(void **state)
{
    struct rig *g = *state;
    struct proto_command c = command(g, PROTO_CMD_budget_put);
    c.body.budget_put = (struct proto_budget_put){.scope = PROTO_SCOPE_provider,
                                                  .selector = S("azure"),
                                                  .window = PROTO_WINDOW_daily,
                                                  .mode = PROTO_MODE_throttle,
                                                  .limit = USD(10),
                                                  .soft_limit = 1,
                                                  .rpm = 1};
    ACCEPTED(apply(g, &c));
    static const unsigned answers[] = {PROTO_OK, PROTO_LIMIT_REQUESTS};
    for (size_t i = 0; i < sizeof answers / sizeof *answers; i++) {
        const struct proto_uuid failed = reserve(g, ROOT, USD(1), PROTO_OK);
        ACCEPTED(release(g, failed));
        c = reserve_command(g, ROOT, USD(1));
        c.body.reserve.candidates.e[0].provider = S("azure");
        c.body.reserve.replaces = failed;
        assert_int_equal(apply(g, &c), answers[i]);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        CHILD_TEST(F74_a_call_counts_in_every_ancestor),
        CHILD_TEST(F74_a_revoke_ends_the_tree_and_its_running_call_is_charged),
        CHILD_TEST(F74_an_overrun_counts_above_the_budget),
        CHILD_TEST(F74_a_correction_lowers_only_the_roots_budget),
        CHILD_TEST(F74_a_descendant_cannot_change_names_models_or_end),
        CHILD_TEST(F74_children_share_the_limits_and_the_block_of_their_root),
        CHILD_TEST(F74_a_tree_has_bounds),
        CHILD_TEST(F74_siblings_have_their_own_idempotency_keys),
        CHILD_TEST(F77_a_tool_costs_at_most_its_hold),
        RIG_TEST(F74_the_level_before_and_its_keys_have_no_children_or_tools),
        CHILD_TEST(F78_a_full_provider_refuses_a_call_only_if_it_is_the_last),
        CHILD_TEST(F78_a_providers_throttle_counts_calls_that_fail_over_to_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

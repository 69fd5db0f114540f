/* SPDX-License-Identifier: Apache-2.0
 * What budgets do above their soft and hard limits (F16).
 */
#include "core_rig.h"
#include "ledger/core/record.h"
#include "proto/rules/window.h"

/* ---- modes (F16) ---- */
static struct proto_command mode_command(struct rig *g, unsigned scope, unsigned mode, int64_t soft,
                                         int64_t limit)
{
    struct proto_command c = budget_command(g, scope, scope == PROTO_SCOPE_org ? 0 : 1, "",
                                            PROTO_WINDOW_daily, limit, mode);
    c.body.budget_put.soft_limit = soft;
    if (mode == DOWN)
        c.body.budget_put.downgrade_to = S("model-b");
    if (mode == PROTO_MODE_throttle)
        c.body.budget_put.rpm = 2;
    return c;
}

static uint32_t mode_budget(struct rig *g, unsigned scope, unsigned mode, int64_t soft,
                            int64_t limit)
{
    struct proto_command c = mode_command(g, scope, mode, soft, limit);
    assert_int_equal(apply(g, &c), PROTO_OK);
    return g->r.body.created.number;
}

static uint32_t rules_version(struct rig *g)
{
    struct proto_command c = reserve_command(g, 100, 0);
    c.body.reserve.rules_version = UINT32_MAX;
    assert_int_equal(apply(g, &c), PROTO_STALE_CONFIG);
    return g->r.body.versions.rules;
}

/* Calls model-a, or the cheaper models if an edge may send them. Returns which one runs. */
static uint32_t call(struct rig *g, int64_t a, int64_t b, int64_t other, unsigned expect)
{
    struct proto_command c = reserve_command(g, 100, a);
    c.body.reserve.rules_version = rules_version(g);
    c.body.reserve.candidates.n = 3;
    c.body.reserve.candidates.e[1] =
        (struct proto_candidate){.model = S("model-x"), .amount = other};
    c.body.reserve.candidates.e[2] =
        (struct proto_candidate){.model = S("openai/model-b"), .amount = b, .alias = S("model-b")};
    unsigned code = apply(g, &c);
    if (code != expect)
        fail_msg("%s, expected %s", proto_code_name(code), proto_code_name(expect));
    if (code == PROTO_OK)
        assert_int_equal(g->r.body.reserved.amount,
                         c.body.reserve.candidates.e[g->r.body.reserved.candidate].amount);
    return code == PROTO_OK ? g->r.body.reserved.candidate : 0;
}

static void F16_what_modes_do_above_their_limits(void **state)
{
    struct rig *g = *state;
    money(g);
    mode_budget(g, PROTO_SCOPE_org, PROTO_MODE_alert_only, USD(1), USD(2));
    reserve(g, 100, USD(5), PROTO_OK);
    uint32_t hard = mode_budget(g, PROTO_SCOPE_key, HARD, USD(1), USD(3));
    reserve(g, 100, USD(2), PROTO_OK);
    reserve(g, 100, USD(2), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.budget, hard);
    tick(g, DAY);
    mode_budget(g, PROTO_SCOPE_key, PROTO_MODE_throttle, USD(1), USD(2));
    reserve(g, 100, USD(1), PROTO_OK);
    reserve(g, 100, USD(1), PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_IN_FLIGHT);
}

static void F16_throttle_slows_calls_down_above_the_soft_limit(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t slow = mode_budget(g, PROTO_SCOPE_org, PROTO_MODE_throttle, USD(1), PROTO_NO_LIMIT);
    struct proto_uuid first = reserve(g, 100, USD(1), PROTO_OK); /* not above it */
    reserve(g, 100, 1, PROTO_OK);
    tick(g, SECOND);
    reserve(g, 100, 1, PROTO_OK);
    reserve(g, 100, 1, PROTO_LIMIT_REQUESTS);
    assert_int_equal(g->r.body.limited.budget, slow);
    assert_int_equal(g->r.body.limited.limit, 2);
    assert_int_equal(g->r.body.limited.wait_us, 60 * SECOND);
    assert_int_equal(release(g, first), PROTO_OK);
    reserve(g, 100, USD(1) - 2, PROTO_OK); /* up to the soft limit calls are not counted */
    reserve(g, 100, 1, PROTO_LIMIT_REQUESTS);
    tick(g, 60 * SECOND);
    reserve(g, 100, USD(900), PROTO_OK); /* there is no hard limit */
    reserve(g, 100, 1, PROTO_LIMIT_REQUESTS);
}

static void F16_a_call_that_costs_nothing_is_always_allowed(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t hard = mode_budget(g, PROTO_SCOPE_org, HARD, 0, USD(5));
    mode_budget(g, PROTO_SCOPE_org, PROTO_MODE_throttle, USD(1), PROTO_NO_LIMIT);
    settle(g, reserve(g, 100, USD(5), PROTO_OK), USD(5));
    struct proto_command c = mode_command(g, PROTO_SCOPE_org, HARD, 0, USD(2));
    c.body.budget_put.budget = hard; /* below what is spent */
    assert_int_equal(apply(g, &c), PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_EXCEEDED);
    for (int i = 0; i < 5; i++)
        reserve(g, 100, 0, PROTO_OK);
}

static void F16_auto_downgrade_begins_at_the_soft_limit(void **state)
{
    struct rig *g = *state;
    money(g);
    mode_budget(g, PROTO_SCOPE_org, DOWN, USD(8), USD(10));
    assert_int_equal(call(g, USD(7), USD(1), 0, PROTO_OK), 0);
    assert_int_equal(call(g, USD(1), USD(1), 0, PROTO_OK), 0); /* 7 + 1: not above it */
    assert_int_equal(call(g, 2, 1, 0, PROTO_OK), 2); /* model-x costs less; no rule names it */
    assert_int_equal(call(g, USD(1), USD(3), 0, PROTO_OK), 0); /* model-b does not fit */
    assert_int_equal(call(g, USD(1), USD(1) - 1, 0, PROTO_OK), 2);
    (void)call(g, 1, 1, 0, PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.held, USD(10));
}

static void F16_a_refused_call_runs_on_the_cheaper_model(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t hard = mode_budget(g, PROTO_SCOPE_key, HARD, 0, USD(2));
    (void)call(g, USD(3), USD(1), 0, PROTO_REQUEST_EXCEEDS_BUDGET); /* no rule names a model */
    uint32_t org = mode_budget(g, PROTO_SCOPE_org, DOWN, 0, USD(9000));
    assert_int_equal(call(g, USD(3), USD(1), 0, PROTO_OK), 2);      /* whatever has refused */
    (void)call(g, USD(4), USD(2), 0, PROTO_REQUEST_EXCEEDS_BUDGET); /* it does not clear all */
    assert_int_equal(g->r.body.refused.budget, hard);
    assert_int_equal(g->r.body.refused.needed, USD(4)); /* the refusal is about model-a */
    struct proto_command c = command(g, PROTO_CMD_budget_delete);
    c.body.budget_delete = (struct proto_budget_delete){hard, S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    int64_t balance = ACCOUNT(g, CORE_AVAILABLE) + ACCOUNT(g, CORE_PROMO);
    assert_int_equal(call(g, balance + 1, balance, 0, PROTO_OK), 2); /* credit, too */
    c = command(g, PROTO_CMD_budget_delete);
    c.body.budget_delete = (struct proto_budget_delete){org, S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(team_create(g, "others"), 2);
    c = mode_command(g, PROTO_SCOPE_team, DOWN, 0, USD(9000));
    c.body.budget_put.subject = 2;
    assert_int_equal(apply(g, &c), PROTO_OK);
    (void)call(g, USD(1), 0, 0, PROTO_CREDIT_IN_FLIGHT); /* another team's rule */
}

static void F16_the_rules_version_rises_with_new_names_only(void **state)
{
    struct rig *g = *state;
    money(g);
    assert_int_equal(rules_version(g), 0);
    uint32_t hard = mode_budget(g, PROTO_SCOPE_org, HARD, USD(8), USD(10));
    assert_int_equal(rules_version(g), 0);
    reserve(g, 100, 1, PROTO_OK);
    uint32_t down = mode_budget(g, PROTO_SCOPE_org, DOWN, USD(8), USD(10));
    assert_int_equal(rules_version(g), 1);
    reserve(g, 100, 1, PROTO_STALE_CONFIG);
    assert_true(proto_uuid_eq(&g->r.body.versions.org, &g->org));
    struct proto_command c = mode_command(g, PROTO_SCOPE_org, DOWN, USD(2), USD(5));
    c.body.budget_put.budget = hard; /* the second one with this name */
    assert_int_equal(apply(g, &c), PROTO_OK);
    c = mode_command(g, PROTO_SCOPE_org, HARD, 0, USD(5));
    c.body.budget_put.budget = down;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(rules_version(g), 1);
    c = mode_command(g, PROTO_SCOPE_org, DOWN, 0, USD(5));
    c.body.budget_put.budget = hard;
    c.body.budget_put.downgrade_to = S("model-c");
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(rules_version(g), 2);
    static const char *const names[] = {"d", "e", "f"};
    for (int i = 0; i < 3; i++) {
        c = mode_command(g, PROTO_SCOPE_org, DOWN, 0, USD(5));
        c.body.budget_put.downgrade_to = S(names[i]);
        assert_int_equal(apply(g, &c), i < 2 ? PROTO_OK : PROTO_QUOTA_EXCEEDED);
    }
    c = command(g, PROTO_CMD_budget_delete);
    c.body.budget_delete = (struct proto_budget_delete){hard, S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(rules_version(g), 5);
}

static void F13_F16_a_raise_lifts_the_soft_limit(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t number = mode_budget(g, PROTO_SCOPE_org, DOWN, USD(8), USD(10));
    assert_int_equal(call(g, USD(8), USD(1), 0, PROTO_OK), 0);
    assert_int_equal(call(g, USD(1), 1, 0, PROTO_OK), 2);
    assert_int_equal(raise_by(g, number, "", USD(2)), PROTO_OK);
    assert_int_equal(call(g, USD(1), 1, 0, PROTO_OK), 0);
    assert_int_equal(call(g, USD(1), 1, 0, PROTO_OK), 2);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F16_what_modes_do_above_their_limits),
        RIG_TEST(F16_throttle_slows_calls_down_above_the_soft_limit),
        RIG_TEST(F16_a_call_that_costs_nothing_is_always_allowed),
        RIG_TEST(F16_auto_downgrade_begins_at_the_soft_limit),
        RIG_TEST(F16_a_refused_call_runs_on_the_cheaper_model),
        RIG_TEST(F16_the_rules_version_rises_with_new_names_only),
        RIG_TEST(F13_F16_a_raise_lifts_the_soft_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

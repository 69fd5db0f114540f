/* SPDX-License-Identifier: Apache-2.0
 * Feature levels where the simulators do not get: at the quotas, and in the bytes of the store.
 */
#include "core_rig.h"
#include "ledger/core/record.h"

static struct map below;

static void revoke_key(struct rig *g, uint32_t key)
{
    struct proto_command c = command(g, PROTO_CMD_key_revoke);
    c.body.key_revoke = (struct proto_key_revoke){.key = key, .reason = S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* Makes keys that have a budget each, and revokes them. */
static void use_up_keys(struct rig *g, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++) {
        char public[16];
        (void)snprintf(public, sizeof public, "0000r%u", (unsigned)i);
        struct proto_command c = key_command(g, 1, public, 1000 + i);
        c.body.key_create.window = PROTO_WINDOW_daily;
        c.body.key_create.budget = USD(1);
        assert_int_equal(apply(g, &c), PROTO_OK);
        revoke_key(g, g->r.body.created.number);
    }
}

/* number 0: a new budget. */
static unsigned put_budget(struct rig *g, uint32_t number, uint32_t key)
{
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_key, key, "", PROTO_WINDOW_daily, USD(1), HARD);
    c.body.budget_put.budget = number;
    return apply(g, &c);
}

static unsigned put_limit(struct rig *g, uint32_t key)
{
    struct proto_command c = command(g, PROTO_CMD_limit_put);
    c.body.limit_put = (struct proto_limit_put){
        .scope = PROTO_SCOPE_key, .subject = key, .selector = S(""), .rpm = 1};
    return apply(g, &c);
}

static void F14_the_raise_frees_the_budgets_of_revoked_keys(void **state)
{
    struct rig *g = *state;
    use_up_keys(g, CORE_OLD_BUDGETS_MAX);
    assert_int_equal(put_budget(g, 0, 1), PROTO_QUOTA_EXCEEDED);
    raise_level(g, 2);
    assert_int_equal(put_budget(g, 0, 1), PROTO_OK);
    for (uint32_t i = 1; i < CORE_OLD_BUDGETS_MAX; i++) { /* the whole quota is free, and no more */
        char name[16];
        (void)snprintf(name, sizeof name, "c%u", (unsigned)i);
        budget(g, PROTO_SCOPE_customer, 0, name, PROTO_WINDOW_daily, USD(1), HARD);
    }
    assert_int_equal(put_budget(g, 0, 1), PROTO_QUOTA_EXCEEDED);

    /* Key 2 is revoked. Its budgets, 1 and a new one, neither take a place nor give one. */
    assert_int_equal(put_budget(g, 0, 2), PROTO_OK);
    assert_int_equal(put_budget(g, 1, 2), PROTO_OK);
    assert_int_equal(put_budget(g, 1, 1), PROTO_QUOTA_EXCEEDED);
    struct proto_command c = command(g, PROTO_CMD_budget_delete);
    c.body.budget_delete = (struct proto_budget_delete){.budget = 1, .reason = S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(put_budget(g, 0, 1), PROTO_QUOTA_EXCEEDED);
}

static unsigned start_run(struct rig *g, uint32_t n, const char *label, int64_t life_us)
{
    char public[16];
    (void)snprintf(public, sizeof public, "0000r%u", (unsigned)n);
    struct proto_command c = key_command(g, 1, public, 10000 + n);
    c.body.key_create.label = S(label);
    c.body.key_create.expires_us = g->clock_us + life_us;
    c.body.key_create.window = PROTO_WINDOW_absolute;
    c.body.key_create.budget = USD(1);
    return apply(g, &c);
}

static void F14_a_killed_run_frees_its_place_when_its_key_has_expired(void **state)
{
    static const char label[] = "run-7f3a91c2e05b";
    struct rig *g = *state;
    money(g);
    raise_level(g, PROTO_LEVEL_RUNS - 1);
    assert_int_equal(start_run(g, 0, "run-nightly-eval", HOUR), PROTO_OK);
    assert_int_equal(start_run(g, 1, label, HOUR), PROTO_OK);
    for (uint32_t i = 2; i < CORE_OLD_BUDGETS_MAX; i++)
        assert_int_equal(start_run(g, i, label, DAY), PROTO_OK);
    tick(g, HOUR);
    assert_int_equal(start_run(g, CORE_OLD_BUDGETS_MAX, label, 2 * DAY), PROTO_QUOTA_EXCEEDED);
    raise_level(g, PROTO_LEVEL_RUNS);
    assert_int_equal(start_run(g, CORE_OLD_BUDGETS_MAX, label, 2 * DAY), PROTO_OK);
    assert_int_equal(put_budget(g, 0, 1), PROTO_QUOTA_EXCEEDED);
    tick(g, DAY);
    assert_int_equal(put_budget(g, 0, 1), PROTO_OK);
    reserve(g, 10000, USD(1), PROTO_KEY_EXPIRED);
    reserve(g, 10000 + CORE_OLD_BUDGETS_MAX - 1, USD(1), PROTO_KEY_REVOKED);
    reserve(g, 10000 + CORE_OLD_BUDGETS_MAX, USD(2), PROTO_REQUEST_EXCEEDS_BUDGET);
}

/* The org counts the budgets of a scope in 16 bits, and does not look into a scope with 0. */
static void F14_many_revoked_keys_leave_a_budget_in_force(void **state)
{
    struct rig *g = *state;
    money(g);
    raise_level(g, 2);
    assert_int_equal(put_budget(g, 0, 1), PROTO_OK);
    use_up_keys(g, UINT16_MAX); /* with that of key 1, 65,536 budgets */
    reserve(g, 100, USD(2), PROTO_REQUEST_EXCEEDS_BUDGET);
    for (uint32_t key = 2; key <= 3; key++) {
        assert_int_equal(put_budget(g, 0, key), PROTO_OK);
        reserve(g, 100, USD(2), PROTO_REQUEST_EXCEEDS_BUDGET);
    }
}

static void F24_the_raise_frees_the_limits_of_revoked_keys(void **state)
{
    struct rig *g = *state;
    assert_int_equal(key_create(g, 1, "0000key2", 101), 2);
    assert_int_equal(key_create(g, 1, "0000key3", 102), 3);
    assert_int_equal(key_create(g, 1, "0000key4", 103), 4);
    assert_int_equal(put_limit(g, 2), PROTO_OK);
    revoke_key(g, 2);
    revoke_key(g, 4);
    rig_restart(g, &below);
    const uint32_t full = CORE_LIMITS_MAX;
    memcpy(rig_stored(&below, CORE_TABLE_org)->value + offsetof(struct core_org, live_limits),
           &full, sizeof full);
    assert_int_equal(put_limit(g, 3), PROTO_QUOTA_EXCEEDED);
    raise_level(g, 2);
    assert_int_equal(put_limit(g, 3), PROTO_OK);
    assert_int_equal(put_limit(g, 4), PROTO_OK);
    struct proto_command c = command(g, PROTO_CMD_limit_delete);
    c.body.limit_delete = (struct proto_limit_delete){
        .scope = PROTO_SCOPE_key, .subject = 2, .selector = S(""), .reason = S("")};
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(put_limit(g, 1), PROTO_QUOTA_EXCEEDED);
    revoke_key(g, 3);
    assert_int_equal(put_limit(g, 1), PROTO_OK);
    map_clear(&below);
}

static size_t stored_org_bytes(struct rig *g)
{
    rig_restart(g, &below);
    return rig_stored(&below, CORE_TABLE_org)->vlen;
}

static void F44_an_org_is_stored_in_the_size_of_its_level(void **state)
{
    struct rig *g = *state;
    money(g);
    assert_int_equal(stored_org_bytes(g), 552);
    money(g);
    assert_int_equal(stored_org_bytes(g), 552);
    raise_level(g, 2);
    assert_int_equal(release(g, reserve(g, 100, USD(1), PROTO_OK)), PROTO_OK);
    assert_int_equal(stored_org_bytes(g), 552); /* calls do not bring an org over */
    money(g);
    assert_int_equal(stored_org_bytes(g), 560);
    assert_int_equal(ACCOUNT(g, CORE_AVAILABLE), USD(3000));
    map_clear(&below);
}

static unsigned reserve_with_suffix(struct rig *g)
{
    struct proto_command c = reserve_command(g, 100, USD(2));
    c.body.reserve.candidates.e[0].alias = S("lab/model:nitro");
    return apply(g, &c);
}

static void F110_a_budget_binds_routing_suffixes_only_from_their_level(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_ROUTING - 1);
    money(g);
    budget(g, PROTO_SCOPE_model, 0, "lab/model", PROTO_WINDOW_daily, USD(1), HARD);
    assert_int_equal(reserve_with_suffix(g), PROTO_OK);
    raise_level(g, PROTO_LEVEL_ROUTING);
    assert_int_equal(reserve_with_suffix(g), PROTO_REQUEST_EXCEEDS_BUDGET);
}

static void F110_a_subject_without_vendor_binds_routing_suffixes_only_from_its_level(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_SCOPE_ROUTING - 1);
    money(g);
    budget(g, PROTO_SCOPE_model, 0, "model", PROTO_WINDOW_daily, USD(1), HARD);
    assert_int_equal(reserve_with_suffix(g), PROTO_OK);
    raise_level(g, PROTO_LEVEL_SCOPE_ROUTING);
    assert_int_equal(reserve_with_suffix(g), PROTO_REQUEST_EXCEEDS_BUDGET);
    struct proto_command c = reserve_command(g, 100, USD(2));
    c.body.reserve.candidates.e[0].alias = S("lab/model");
    assert_int_equal(apply(g, &c), PROTO_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F14_the_raise_frees_the_budgets_of_revoked_keys),
        RIG_TEST(F14_a_killed_run_frees_its_place_when_its_key_has_expired),
        RIG_TEST(F14_many_revoked_keys_leave_a_budget_in_force),
        RIG_TEST(F24_the_raise_frees_the_limits_of_revoked_keys),
        RIG_TEST(F44_an_org_is_stored_in_the_size_of_its_level),
        RIG_TEST(F110_a_subject_without_vendor_binds_routing_suffixes_only_from_its_level),
        RIG_TEST(F110_a_budget_binds_routing_suffixes_only_from_their_level),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

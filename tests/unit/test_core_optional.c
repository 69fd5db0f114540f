/* SPDX-License-Identifier: Apache-2.0
 * The optional part of a hold: its size (ledger/core/larger_hold.h) and its life (optional.h).
 */
#include "ledger/core/billing/billing.h"
#include "proto/message/ceiling.h"
#include "tests/unit/child_rig.h"

#define NEEDED CENTS(40)
#define WANTED USD(2)
#define ORG_FIELD(name) (1u << offsetof(struct proto_org_set_nth, name))

static int setup(void **state)
{
    if (child_setup(state))
        return -1;
    raise_level(*state, PROTO_LEVEL_OPTIONAL);
    ACCEPTED(import_prices(*state, 1, 1, true, "model-a"));
    return 0;
}

static struct proto_command wish(struct rig *g, uint32_t key, int64_t wanted,
                                 enum proto_share share)
{
    struct proto_command c = reserve_command(g, key, NEEDED);
    c.body.reserve.rules_version = core_org_get(g->m, &g->org)->rules_version;
    c.body.reserve.price_version = 1;
    c.body.reserve.candidates.e[0].wanted = wanted;
    c.body.reserve.share = (uint8_t)share;
    return c;
}

/* Returns the amount of the new hold. */
static int64_t granted(struct rig *g, uint32_t key, int64_t wanted, enum proto_share share)
{
    const struct proto_command c = wish(g, key, wanted, share);
    ACCEPTED(apply(g, &c));
    return g->r.body.reserved.amount;
}

/* Returns a hold that has got all of WANTED. */
static struct proto_uuid whole_hold(struct rig *g, uint32_t key)
{
    const struct proto_command c = wish(g, key, WANTED, PROTO_SHARE_OPTIONAL);
    ACCEPTED(apply(g, &c));
    assert_int_equal(g->r.body.reserved.without_fee, WANTED);
    return c.head.id;
}

static void assert_just_below(int64_t amount, int64_t most)
{
    assert_true(amount <= most && amount > most - most / 32);
}

static void set_org(struct rig *g, struct proto_org_set settings)
{
    struct proto_command c = command(g, PROTO_CMD_org_set);
    c.body.org_set = settings;
    ACCEPTED(apply(g, &c));
}

static void set_ceiling(struct rig *g, enum proto_ceiling ceiling)
{
    const uint32_t given = ORG_FIELD(ceiling) | ORG_FIELD(allow_unpriced);
    set_org(g, (struct proto_org_set){.ceiling = (uint8_t)ceiling, .given = given});
}

static void leave_in_balance(struct rig *g, int64_t amount)
{
    ACCEPTED(pay(g, PROTO_CMD_refund, ACCOUNT(g, CORE_AVAILABLE) - amount, ""));
}

/* ---- its size ---- */
/* The tightest ceiling of the key has $10 left. */
static void assert_holds_share_a_quarter(struct rig *g, uint32_t key)
{
    assert_int_equal(granted(g, key, USD(1), PROTO_SHARE_OPTIONAL), USD(1));
    assert_just_below(granted(g, key, WANTED, PROTO_SHARE_OPTIONAL), CENTS(150));
    assert_int_equal(granted(g, key, WANTED, PROTO_SHARE_OPTIONAL), NEEDED);
}

static void holds_share_a_quarter_of_a_budget(void **state)
{
    struct rig *g = *state;
    assert_holds_share_a_quarter(g, ROOT);
    for (int i = 3; i < 20; i++)
        assert_int_equal(granted(g, ROOT, WANTED, PROTO_SHARE_OPTIONAL), NEEDED);
}

static void holds_share_a_quarter_of_the_balance(void **state)
{
    leave_in_balance(*state, USD(10));
    assert_holds_share_a_quarter(*state, OLD_KEY);
}

static void holds_share_a_quarter_of_a_credit_line(void **state)
{
    struct rig *g = *state;
    leave_in_balance(g, 0);
    set_org(g, (struct proto_org_set){.credit_line = USD(10), .given = ORG_FIELD(credit_line)});
    assert_holds_share_a_quarter(g, OLD_KEY);
}

static void holds_share_a_quarter_of_a_parent_key(void **state)
{
    struct rig *g = *state;
    const uint32_t child = cut(g, cut(g, ROOT, USD(4)), USD(10));
    assert_just_below(granted(g, child, WANTED, PROTO_SHARE_OPTIONAL), USD(1));
}

static void a_hold_gets_the_same_step_whatever_it_wants(void **state)
{
    struct rig *g = *state;
    const int64_t wanted[] = {CENTS(160), USD(25), INT64_MAX};
    spend(g, ROOT, USD(5));
    for (size_t i = 0; i < sizeof wanted / sizeof *wanted; i++) {
        const struct proto_command c = wish(g, ROOT, wanted[i], PROTO_SHARE_OPTIONAL);
        ACCEPTED(apply(g, &c));
        assert_int_equal(g->r.body.reserved.amount, INT64_C(37) << 25); /* $1.24 */
        ACCEPTED(settle(g, c.head.id, CENTS(1))); /* The next hold does not show this. */
    }
}

static void the_quarter_includes_the_fee(void **state)
{
    struct rig *g = *state;
    set_org(g, (struct proto_org_set){.fee_ppm = 500000, .given = ORG_FIELD(fee_ppm)});
    assert_just_below(granted(g, ROOT, WANTED, PROTO_SHARE_OWN_LIMIT), CENTS(250));
    assert_just_below(g->r.body.reserved.without_fee, CENTS(250) * 2 / 3);
}

static void an_own_limit_is_kept_within_a_quarter_of_the_free_money(void **state)
{
    struct rig *g = *state;
    assert_int_equal(granted(g, ROOT, WANTED, PROTO_SHARE_OWN_LIMIT), WANTED);
    assert_int_equal(granted(g, ROOT, WANTED + 1, PROTO_SHARE_OWN_LIMIT), INT64_C(59) << 23);
    const int64_t quarter = (USD(8) - (INT64_C(59) << 23)) / 4;
    assert_int_equal(granted(g, ROOT, quarter, PROTO_SHARE_OWN_LIMIT), quarter);
}

static void a_strict_token_limit_allows_only_an_own_limit(void **state)
{
    struct rig *g = *state;
    struct proto_command c = command(g, PROTO_CMD_limit_put);
    c.body.limit_put = (struct proto_limit_put){
        .scope = PROTO_SCOPE_key, .subject = ROOT_NUMBER, .tpm = 1000, .strict = true};
    ACCEPTED(apply(g, &c));
    assert_int_equal(granted(g, ROOT, WANTED, PROTO_SHARE_OPTIONAL), NEEDED);
    assert_int_equal(granted(g, ROOT, WANTED, PROTO_SHARE_OWN_LIMIT), WANTED);
}

static void a_budget_that_only_alerts_limits_no_hold(void **state)
{
    struct rig *g = *state;
    budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, CENTS(1), PROTO_MODE_alert_only);
    whole_hold(g, ROOT);
}

static void an_unknown_share_is_malformed(void **state)
{
    struct rig *g = *state;
    struct proto_command c = wish(g, ROOT, WANTED, PROTO_SHARE_OWN_LIMIT);
    c.body.reserve.share++;
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
}

/* ---- while the hold is open ---- */
static void optional_parts_throttle_no_call(void **state)
{
    struct rig *g = *state;
    struct proto_command c = budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(500),
                                            PROTO_MODE_throttle);
    c.body.budget_put.soft_limit = 5 * NEEDED;
    c.body.budget_put.rpm = 1;
    ACCEPTED(apply(g, &c));
    for (int i = 0; i < 6; i++) /* The sixth call is the first one above the soft limit. */
        whole_hold(g, OLD_KEY);
    c = wish(g, OLD_KEY, WANTED, PROTO_SHARE_OPTIONAL);
    assert_int_equal(proto_code_http(apply(g, &c)), 429);
}

static void optional_parts_cause_no_topup(void **state)
{
    struct rig *g = *state;
    leave_in_balance(g, USD(10));
    core_billing_change(g->m, &g->org)->card = 1;
    struct proto_command c = command(g, PROTO_CMD_topup_set);
    c.body.topup_set =
        (struct proto_topup_set){.threshold = CENTS(950), .amount = USD(20), .cap = USD(100)};
    ACCEPTED(apply(g, &c));
    whole_hold(g, OLD_KEY);
    assert_int_equal(core_org_get(g->m, &g->org)->topup_payment, 0);
    granted(g, OLD_KEY, NEEDED, PROTO_SHARE_OPTIONAL);
    assert_int_not_equal(core_org_get(g->m, &g->org)->topup_payment, 0);
}

static void a_shrink_takes_from_the_optional_part_first(void **state)
{
    struct rig *g = *state;
    const int64_t to[] = {USD(1), CENTS(10)};
    for (size_t i = 0; i < 2; i++) {
        const struct proto_uuid hold = whole_hold(g, OLD_KEY);
        struct proto_command c = command(g, PROTO_CMD_extend);
        c.head.cred = secret(OLD_KEY);
        c.body.extend = (struct proto_extend){
            .hold = hold, .token = secret(4000), .shrink_from = WANTED, .shrink_to = to[i]};
        ACCEPTED(apply(g, &c));
    }
    assert_int_equal(ACCOUNT(g, CORE_HELD), CENTS(110));
    tick(g, MINUTE);
    assert_int_equal(ACCOUNT(g, CORE_HELD), NEEDED + CENTS(10));
}

/* ---- unconfirmed ---- */
static void an_unconfirmed_hold_frees_its_optional_part(void **state)
{
    struct rig *g = *state;
    ACCEPTED(pay(g, PROTO_CMD_grant, USD(1), ""));
    const uint32_t child = cut(g, ROOT, USD(9));
    const struct proto_command c = wish(g, child, WANTED, PROTO_SHARE_OPTIONAL);
    ACCEPTED(apply(g, &c));
    tick(g, MINUTE);
    assert_int_equal(ACCOUNT(g, CORE_HELD), NEEDED);
    assert_int_equal(ACCOUNT(g, CORE_PROMO), USD(1) - NEEDED);
    assert_room(g, ROOT, USD(10) - NEEDED);
    assert_room(g, child, USD(9) - NEEDED);

    ACCEPTED(apply(g, &c));
    assert_int_equal(g->r.body.reserved.amount, WANTED);
    assert_int_equal(g->r.body.reserved.without_fee, WANTED);
    tick(g, DAY);
    assert_int_equal(ACCOUNT(g, CORE_USAGE), NEEDED);
}

static void small_shares_and_strict_reserves_keep_the_whole_hold(void **state)
{
    struct rig *g = *state;
    assert_int_equal(granted(g, OLD_KEY, WANTED, PROTO_SHARE_SMALL), WANTED);
    set_ceiling(g, PROTO_CEILING_strict);
    whole_hold(g, OLD_KEY);
    set_ceiling(g, PROTO_CEILING_standard);
    tick(g, MINUTE);
    assert_int_equal(ACCOUNT(g, CORE_HELD), 2 * WANTED);
    assert_int_equal(core_org_get(g->m, &g->org)->optional, 0);
}

static void the_budget_of_a_fallback_holds_and_frees_the_optional_part(void **state)
{
    struct rig *g = *state;
    budget(g, PROTO_SCOPE_model, 0, "model-b", PROTO_WINDOW_daily, USD(4), HARD);
    char bytes[64];
    struct proto_writer list = proto_writer_over(bytes, sizeof bytes);
    proto_candidate_put(&list,
                        &(struct proto_candidate){.model = S("model-b"), .amount = CENTS(10)});
    struct proto_command c = wish(g, OLD_KEY, WANTED, PROTO_SHARE_OPTIONAL);
    c.body.reserve.others = core_str(bytes, list.n);
    c.body.reserve.others_amount = CENTS(10);
    ACCEPTED(apply(g, &c));
    const int64_t optional = g->r.body.reserved.amount - NEEDED;
    assert_just_below(NEEDED + optional, NEEDED + CENTS(90));

    c = reserve_command(g, OLD_KEY, USD(4));
    c.body.reserve.candidates.e[0].model = S("model-b");
    assert_int_equal(apply(g, &c), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.held, CENTS(10) + optional);
    tick(g, MINUTE);
    c.head.id = uuid_at(g, g->clock_us);
    assert_int_equal(apply(g, &c), PROTO_BUDGET_UNCONFIRMED);
    assert_int_equal(g->r.body.refused.held, CENTS(10));
}

/* ---- a late report ---- */
/* Returns a hold of a child of ROOT that is unconfirmed, or assumed. The org allows no overrun, and
 * has a fee of 10%. Both keys have $10 for longer than that. */
static struct proto_uuid late_hold(struct rig *g, bool is_assumed, uint32_t *child)
{
    set_org(g, (struct proto_org_set){.fee_ppm = 100000,
                                      .unconfirmed_s = 3600,
                                      .given = ORG_FIELD(fee_ppm) | ORG_FIELD(overrun_limit) |
                                               ORG_FIELD(unconfirmed_s)});
    *child = cut(g, ROOT, USD(10));
    const struct proto_uuid hold = whole_hold(g, *child);
    tick(g, MINUTE);
    if (is_assumed)
        tick(g, HOUR);
    assert_int_equal(ACCOUNT(g, CORE_USAGE), is_assumed ? NEEDED : 0);
    set_org(g, (struct proto_org_set){.given = ORG_FIELD(fee_ppm)});
    return hold;
}

static void assert_late_report_is_charged(struct rig *g, bool is_assumed)
{
    uint32_t child;
    ACCEPTED(settle(g, late_hold(g, is_assumed, &child), WANTED));
    assert_int_equal(g->r.flags, PROTO_FLAG_LATE);
    assert_int_equal(g->r.body.settled.cost, WANTED);
    assert_int_equal(g->r.body.settled.fee, CENTS(20));
    assert_int_equal(g->r.body.settled.written_off, 0);
    assert_int_equal(ACCOUNT(g, CORE_AVAILABLE), USD(1000) - CENTS(220));
    assert_int_equal(core_org_get(g->m, &g->org)->overrun_today, 0);
    assert_int_equal(row_of(g, child).spent, CENTS(220));
    assert_room(g, ROOT, USD(10) - CENTS(220));
}

static void a_late_report_is_charged_in_full(void **state)
{
    assert_late_report_is_charged(*state, false);
}

static void a_late_report_raises_an_assumed_charge(void **state)
{
    assert_late_report_is_charged(*state, true);
}

static void assert_balance_is_emptied(struct rig *g, bool is_assumed)
{
    uint32_t child;
    const struct proto_uuid hold = late_hold(g, is_assumed, &child);
    leave_in_balance(g, USD(1));
    ACCEPTED(settle(g, hold, WANTED));
    const struct proto_settled s = g->r.body.settled;
    assert_int_equal(s.available, 0);
    assert_int_equal(s.cost, WANTED);
    assert_int_equal(s.cost - s.written_off + s.fee, CENTS(144));
}

static void a_late_report_takes_at_most_the_balance(void **state)
{
    assert_balance_is_emptied(*state, false);
}

static void an_assumed_charge_rises_by_at_most_the_balance(void **state)
{
    assert_balance_is_emptied(*state, true);
}

static void a_late_report_above_the_whole_hold_is_an_overrun(void **state)
{
    struct rig *g = *state;
    uint32_t child;
    ACCEPTED(settle(g, late_hold(g, false, &child), USD(3)));
    assert_true(g->r.flags & PROTO_FLAG_OVERRUN);
    assert_int_equal(g->r.body.settled.written_off, USD(3) - CENTS(220));
}

static void the_operator_can_charge_up_to_the_whole_hold(void **state)
{
    struct rig *g = *state;
    uint32_t child;
    const struct proto_uuid hold = late_hold(g, false, &child);
    for (int64_t above = 1; above >= 0; above--) {
        struct proto_command c = command(g, PROTO_CMD_hold_end);
        c.body.hold_end = (struct proto_hold_end){hold, CENTS(220) + above, S("the bill")};
        assert_int_equal(apply(g, &c), above ? PROTO_ADJUST_EXCEEDS_CHARGE : PROTO_OK);
    }
    assert_int_equal(ACCOUNT(g, CORE_USAGE), WANTED);
}

/* A captured edge lets 20 holds expire, and then reports the most for each. */
static void assert_retakes_end_at_twice_the_budget(struct rig *g, bool is_assumed)
{
    set_org(g, (struct proto_org_set){.given = ORG_FIELD(overrun_limit)});
    struct proto_uuid hold[20];
    for (size_t i = 0; i < 20; i++) {
        struct proto_command c = wish(g, ROOT, WANTED, PROTO_SHARE_OPTIONAL);
        c.body.reserve.candidates.e[0].amount = (int64_t)i; /* The first one needs nothing. */
        ACCEPTED(apply(g, &c));
        assert_int_equal(g->r.body.reserved.amount, i == 0 ? 0 : WANTED);
        hold[i] = c.head.id;
        tick(g, MINUTE);
    }
    if (is_assumed)
        tick(g, DAY);
    for (size_t i = 1; i < 20; i++)
        ACCEPTED(settle(g, hold[i], WANTED));
    assert_int_equal(ACCOUNT(g, CORE_AVAILABLE), USD(1000) - USD(20));
}

static void late_reports_take_at_most_twice_a_budget(void **state)
{
    assert_retakes_end_at_twice_the_budget(*state, false);
}

static void assumed_charges_rise_to_at_most_twice_a_budget(void **state)
{
    assert_retakes_end_at_twice_the_budget(*state, true);
}

static void a_revoked_key_retakes_nothing(void **state)
{
    struct rig *g = *state;
    uint32_t child;
    const struct proto_uuid hold = late_hold(g, true, &child);
    struct proto_command c = command(g, PROTO_CMD_key_revoke);
    c.body.key_revoke.key = ROOT_NUMBER;
    ACCEPTED(apply(g, &c));
    ACCEPTED(settle(g, hold, WANTED));
    assert_int_equal(g->r.body.settled.written_off, WANTED - NEEDED);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup, rig_teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(holds_share_a_quarter_of_a_budget),
        TEST(holds_share_a_quarter_of_the_balance),
        TEST(holds_share_a_quarter_of_a_credit_line),
        TEST(holds_share_a_quarter_of_a_parent_key),
        TEST(a_hold_gets_the_same_step_whatever_it_wants),
        TEST(the_quarter_includes_the_fee),
        TEST(an_own_limit_is_kept_within_a_quarter_of_the_free_money),
        TEST(a_strict_token_limit_allows_only_an_own_limit),
        TEST(a_budget_that_only_alerts_limits_no_hold),
        TEST(an_unknown_share_is_malformed),
        TEST(optional_parts_throttle_no_call),
        TEST(optional_parts_cause_no_topup),
        TEST(a_shrink_takes_from_the_optional_part_first),
        TEST(an_unconfirmed_hold_frees_its_optional_part),
        TEST(small_shares_and_strict_reserves_keep_the_whole_hold),
        TEST(the_budget_of_a_fallback_holds_and_frees_the_optional_part),
        TEST(a_late_report_is_charged_in_full),
        TEST(a_late_report_raises_an_assumed_charge),
        TEST(a_late_report_takes_at_most_the_balance),
        TEST(an_assumed_charge_rises_by_at_most_the_balance),
        TEST(a_late_report_above_the_whole_hold_is_an_overrun),
        TEST(the_operator_can_charge_up_to_the_whole_hold),
        TEST(late_reports_take_at_most_twice_a_budget),
        TEST(assumed_charges_rise_to_at_most_twice_a_budget),
        TEST(a_revoked_key_retakes_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

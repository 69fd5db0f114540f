/* SPDX-License-Identifier: Apache-2.0
 * Budgets in the core: scopes, parents, and what a refusal names.
 */
#include "core_rig.h"
#include "ledger/core/record.h"
#include "proto/rules/window.h"

static void F12_the_tightest_budget_refuses_and_is_named(void **state)
{
    struct rig *g = *state;
    money(g);
    uint32_t org = budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_monthly, USD(10), HARD);
    uint32_t team = budget(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_monthly, USD(6), HARD);
    uint32_t key = budget(g, PROTO_SCOPE_key, 1, "", PROTO_WINDOW_monthly, USD(6), HARD);
    assert_int_equal(org + team + key, 6);
    struct proto_uuid hold = reserve(g, 100, USD(4), PROTO_OK);
    reserve(g, 100, USD(3), PROTO_BUDGET_IN_FLIGHT);
    const struct proto_refused *r = &g->r.body.refused;
    assert_int_equal(g->r.shape, PROTO_SHAPE_refused);
    assert_int_equal(r->budget, key); /* the team's has the same headroom, and a wider scope */
    assert_int_equal(r->scope, PROTO_SCOPE_key);
    assert_true(proto_str_eq(r->instance, S("ci"))); /* the key's label */
    assert_int_equal(r->held, USD(4));
    assert_int_equal(r->spent, 0);
    assert_int_equal(r->limit, USD(6));
    assert_int_equal(r->needed, USD(3));
    assert_int_equal(r->status, 402);
    assert_int_equal(r->reset_us, START_US + 31 * DAY);
    assert_true(proto_str_eq(r->label, S("cap")));
    assert_int_equal(settle(g, hold, USD(2)), PROTO_OK);
    reserve(g, 100, USD(4), PROTO_OK);
    assert_int_equal(ACCOUNT(g, CORE_HELD), USD(4));
}

static void F52_a_refusal_says_what_to_do(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_key, 1, "", PROTO_WINDOW_daily, USD(5), HARD);
    reserve(g, 100, USD(5) + 1, PROTO_REQUEST_EXCEEDS_BUDGET);
    struct proto_uuid hold = reserve(g, 100, USD(3), PROTO_OK);
    reserve(g, 100, USD(3), PROTO_BUDGET_IN_FLIGHT);
    settle(g, hold, USD(3));
    reserve(g, 100, USD(3), PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.spent, USD(3));
    reserve(g, 100, USD(2), PROTO_OK);
}

/* Else a key finds out the organisation's balance with calls that cost nothing. */
static void F52_a_key_learns_of_the_balance_only_within_its_budgets(void **state)
{
    struct rig *g = *state;
    assert_int_equal(pay(g, PROTO_CMD_deposit, USD(3), ""), PROTO_OK);
    budget(g, PROTO_SCOPE_key, 1, "", PROTO_WINDOW_daily, USD(2), HARD);
    reserve(g, 100, USD(3), PROTO_REQUEST_EXCEEDS_BUDGET);
    reserve(g, 100, USD(3) + 1, PROTO_REQUEST_EXCEEDS_BUDGET);
    struct proto_uuid hold = reserve(g, 100, USD(1), PROTO_OK);
    assert_int_equal(extend(g, 100, hold, USD(2), MINUTE), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(extend(g, 100, hold, USD(2) + 1, MINUTE), PROTO_REQUEST_EXCEEDS_BUDGET);
    assert_int_equal(pay(g, PROTO_CMD_refund, USD(2), ""), PROTO_OK);
    assert_int_equal(extend(g, 100, hold, USD(1), MINUTE), PROTO_CREDIT_IN_FLIGHT);
}

static void F12_name_scopes(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_customer, 0, "alice", PROTO_WINDOW_daily, USD(1), HARD);
    budget(g, PROTO_SCOPE_model, 0, "model-a", PROTO_WINDOW_daily, USD(3), HARD);
    budget(g, PROTO_SCOPE_env, 0, "prod", PROTO_WINDOW_daily, USD(2), HARD);
    struct proto_command c = reserve_command(g, 100, USD(2));
    c.body.reserve.customer = S("alice");
    assert_int_equal(apply(g, &c), PROTO_REQUEST_EXCEEDS_BUDGET);
    assert_int_equal(g->r.body.refused.scope, PROTO_SCOPE_customer);
    assert_true(proto_str_eq(g->r.body.refused.instance, S("alice")));
    c = reserve_command(g, 100, USD(2));
    c.body.reserve.customer = S("bob");
    c.body.reserve.env = S("prod");
    assert_int_equal(apply(g, &c), PROTO_OK);
    c = reserve_command(g, 100, USD(1));
    c.body.reserve.env = S("prod");
    assert_int_equal(apply(g, &c), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.scope, PROTO_SCOPE_env);
    reserve(g, 100, USD(1), PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.scope, PROTO_SCOPE_model);
}

static unsigned reserve_as(struct rig *g, const char *alias, int64_t amount)
{
    struct proto_command c = reserve_command(g, 100, amount);
    c.body.reserve.candidates.e[0].alias = S(alias);
    return apply(g, &c);
}

static void F12_a_model_counts_under_both_its_names(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_model, 0, "*", PROTO_WINDOW_daily, USD(9), HARD);
    uint32_t model = budget(g, PROTO_SCOPE_model, 0, "model-a", PROTO_WINDOW_daily, USD(5), HARD);
    uint32_t fast = budget(g, PROTO_SCOPE_model, 0, "fast", PROTO_WINDOW_daily, USD(2), HARD);
    assert_int_equal(reserve_as(g, "fast", USD(2)), PROTO_OK);
    assert_int_equal(reserve_as(g, "fast", 1), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.budget, fast);
    assert_true(proto_str_eq(g->r.body.refused.instance, S("fast")));
    assert_int_equal(reserve_as(g, "model-a", USD(1)), PROTO_OK); /* one name: counted once */
    assert_int_equal(reserve_as(g, "", USD(2)), PROTO_OK);
    assert_int_equal(reserve_as(g, "slow", 1), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.budget, model);
    assert_int_equal(g->r.body.refused.held, USD(5));
}

static void F12_a_model_with_a_blank_counts_once(void **state)
{
    struct rig *g = *state;
    struct proto_command level = command(g, PROTO_CMD_feature_level);
    level.head.org = (struct proto_uuid){{0}};
    level.body.feature_level.level = PROTO_LEVEL_BLANKS;
    assert_int_equal(apply(g, &level), PROTO_OK);
    money(g);
    budget(g, PROTO_SCOPE_model, 0, "model-a", PROTO_WINDOW_daily, USD(2), HARD);
    for (unsigned i = 0; i < 2; i++) {
        struct proto_command c = reserve_command(g, 100, USD(1));
        struct proto_candidate *e = c.body.reserve.candidates.e;
        e->alias = S(i == 0 ? "" : "model-a");
        e->model = S("model-a ");
        e->price = S("model-a");
        assert_int_equal(apply(g, &c), PROTO_OK);
    }
    reserve(g, 100, 1, PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.held, USD(2));
}

static void F14_a_child_never_exceeds_its_parent_unless_overridden(void **state)
{
    struct rig *g = *state;
    uint32_t org = budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_monthly, USD(100), HARD);
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_monthly, USD(101), HARD);
    assert_int_equal(apply(g, &c), PROTO_LIMIT_EXCEEDS_PARENT);
    assert_int_equal(g->r.body.parent.budget, org);
    assert_int_equal(g->r.body.parent.limit, USD(100));
    c = budget_command(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_absolute, USD(101), HARD);
    assert_int_equal(apply(g, &c), PROTO_OK); /* its window is longer than the parent's */
    c = budget_command(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_daily, USD(101), HARD);
    assert_int_equal(apply(g, &c), PROTO_LIMIT_EXCEEDS_PARENT);
    c.head.id = uuid_at(g, g->clock_us);
    c.body.budget_put.override = true;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(g->r.flags, PROTO_FLAG_OVERRIDE);
    uint32_t team = budget(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_weekly, USD(50), HARD);
    c = budget_command(g, PROTO_SCOPE_key, 1, "", PROTO_WINDOW_weekly, USD(51), HARD);
    assert_int_equal(apply(g, &c), PROTO_LIMIT_EXCEEDS_PARENT);
    assert_int_equal(g->r.body.parent.budget, team);
    budget(g, PROTO_SCOPE_key, 1, "", PROTO_WINDOW_weekly, USD(40), HARD);
    c = budget_command(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_weekly, USD(30), HARD);
    c.body.budget_put.budget = team;
    assert_int_equal(apply(g, &c),
                     PROTO_LIMIT_EXCEEDS_PARENT); /* the limit would be below its child's */
    c.head.id = uuid_at(g, g->clock_us);
    c.body.budget_put.limit = USD(40);
    assert_int_equal(apply(g, &c), PROTO_OK);
}

/* ---- the limit index, compared with a search through all budgets ---- */
enum { MANY_PUTS = 3000, MANY_MAX = 2000, MANY_KEYS = 12, MANY_TEAMS = 4 };

struct known {
    bool live;
    unsigned scope, subject, window, mode;
    int64_t limit;
};

struct many {
    struct known b[MANY_MAX];
    uint32_t n;
    unsigned team_of[MANY_KEYS + 2]; /* by the number of the key */
};

static bool falls_under(const struct many *k, const struct known *parent, const struct known *child)
{
    if (parent->mode == PROTO_MODE_alert_only ||
        proto_window_rank(parent->window) < proto_window_rank(child->window))
        return false;
    if (parent->scope == PROTO_SCOPE_org)
        return child->scope != PROTO_SCOPE_org;
    return parent->scope == PROTO_SCOPE_team && child->scope == PROTO_SCOPE_key &&
           k->team_of[child->subject] == parent->subject;
}

/* The lowest number of a budget that contradicts the one with `number`; 0: none. */
static uint32_t contradicts(const struct many *k, uint32_t number, const struct known *b)
{
    const struct known *old = number <= k->n ? &k->b[number] : NULL;
    bool same =
        old && old->scope == b->scope && old->subject == b->subject && old->window == b->window;
    bool narrowed = !same || b->limit < old->limit || old->mode == PROTO_MODE_alert_only;
    for (uint32_t i = 1; i <= k->n; i++) {
        const struct known *o = &k->b[i];
        if (!o->live || i == number)
            continue;
        if (o->limit < b->limit && falls_under(k, o, b))
            return i;
        if (narrowed && o->limit > b->limit && falls_under(k, b, o))
            return i;
    }
    return 0;
}

static unsigned alike(const struct many *k, const struct known *b)
{
    unsigned n = 0;
    for (uint32_t i = 1; i <= k->n; i++)
        n += k->b[i].live && k->b[i].scope == b->scope && k->b[i].subject == b->subject;
    return n;
}

static uint64_t many_random = 3;

static unsigned below_of(unsigned n)
{
    many_random = many_random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
    return (unsigned)(many_random >> 33) % n;
}

/* The budget of a model has its name as the selector; here the subject says which. */
static struct known any_budget(void)
{
    static const unsigned scopes[] = {PROTO_SCOPE_org,   PROTO_SCOPE_team,  PROTO_SCOPE_key,
                                      PROTO_SCOPE_model, PROTO_SCOPE_model, PROTO_SCOPE_model};
    struct known b = {.live = true,
                      .scope = scopes[below_of(6)],
                      .window = 1 + below_of(PROTO_WINDOW_LAST),
                      .mode = below_of(4) ? PROTO_MODE_hard_block : PROTO_MODE_alert_only};
    b.limit = USD(1 + below_of(50));
    if (b.scope == PROTO_SCOPE_team)
        b.subject = 1 + below_of(MANY_TEAMS);
    else if (b.scope == PROTO_SCOPE_key)
        b.subject = 1 + below_of(MANY_KEYS);
    else if (b.scope == PROTO_SCOPE_model)
        b.subject = 1 + below_of(400);
    return b;
}

static void put_and_compare(struct rig *g, struct many *k)
{
    struct known b = any_budget();
    uint32_t number = k->n > 0 && below_of(4) == 0 ? 1 + below_of(k->n) : k->n + 1;
    char name[16] = "";
    if (number <= k->n && !k->b[number].live)
        return;
    if (alike(k, &b) >= 8)
        return;
    if (b.scope == PROTO_SCOPE_model)
        (void)snprintf(name, sizeof name, "m%u", b.subject);
    struct proto_command c = budget_command(
        g, b.scope, b.scope == PROTO_SCOPE_model ? 0 : b.subject, name, b.window, b.limit, b.mode);
    c.body.budget_put.budget = number <= k->n ? number : 0;
    uint32_t way = contradicts(k, number, &b);
    c.body.budget_put.override = below_of(3) == 0;
    bool refused = way != 0 && !c.body.budget_put.override;
    assert_int_equal(apply(g, &c), refused ? PROTO_LIMIT_EXCEEDS_PARENT : PROTO_OK);
    if (refused) {
        assert_int_equal(g->r.body.parent.budget, way);
        assert_int_equal(g->r.body.parent.limit, k->b[way].limit);
        return;
    }
    assert_int_equal(g->r.flags, way ? PROTO_FLAG_OVERRIDE : 0);
    assert_int_equal(g->r.body.created.number, number);
    k->n = number > k->n ? number : k->n;
    k->b[number] = b;
}

static void F14_of_many_budgets_the_first_in_the_way_is_named(void **state)
{
    struct rig *g = *state;
    static struct many k;
    for (unsigned t = 2; t <= MANY_TEAMS; t++)
        assert_int_equal(team_create(g, "one more"), t);
    k.team_of[1] = 1; /* the rig's key */
    for (unsigned i = 2; i <= MANY_KEYS; i++) {
        char public[16];
        (void)snprintf(public, sizeof public, "0000many%u", i);
        k.team_of[i] = i % (MANY_TEAMS + 1);
        assert_int_equal(key_create(g, k.team_of[i], public, 1000 + i), i);
    }
    for (unsigned i = 0; i < MANY_PUTS; i++) {
        put_and_compare(g, &k);
        uint32_t gone = k.n > 0 ? 1 + below_of(k.n) : 0;
        if (i % 3 != 0 || !k.b[gone].live)
            continue;
        struct proto_command c = command(g, PROTO_CMD_budget_delete);
        c.body.budget_delete.budget = gone;
        c.body.budget_delete.reason = S("enough");
        assert_int_equal(apply(g, &c), PROTO_OK);
        k.b[gone].live = false;
    }
    assert_true(k.n > 16 * 16); /* three levels */
}

/* They apply to nothing any more, and would keep the org from setting a smaller limit. */
static void F38_a_teams_budgets_end_with_it(void **state)
{
    struct rig *g = *state;
    uint32_t team = team_create(g, "lab");
    uint32_t one = budget(g, PROTO_SCOPE_team, team, "", PROTO_WINDOW_monthly, USD(20), HARD);
    budget(g, PROTO_SCOPE_team, team, "", PROTO_WINDOW_daily, USD(2), HARD);
    uint32_t other = budget(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_daily, USD(1), HARD);
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_monthly, USD(10), HARD);
    assert_int_equal(apply(g, &c), PROTO_LIMIT_EXCEEDS_PARENT);
    assert_int_equal(g->r.body.parent.budget, one);
    struct proto_command d = command(g, PROTO_CMD_team_delete);
    d.body.team_delete.team = team;
    assert_int_equal(apply(g, &d), PROTO_OK);
    c.head.id = uuid_at(g, g->clock_us);
    assert_int_equal(apply(g, &c), PROTO_OK);
    struct proto_command e = command(g, PROTO_CMD_budget_delete);
    e.body.budget_delete.budget = one;
    assert_int_equal(apply(g, &e), PROTO_BUDGET_UNKNOWN);
    e.head.id = uuid_at(g, g->clock_us);
    e.body.budget_delete.budget = other;
    assert_int_equal(apply(g, &e), PROTO_OK);
}

static void F12_overrun_is_counted_beyond_the_limit(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(10), HARD);
    struct proto_uuid hold = reserve(g, 100, USD(10), PROTO_OK);
    assert_int_equal(settle(g, hold, USD(12)), PROTO_OK);
    reserve(g, 100, 1, PROTO_BUDGET_EXCEEDED);
    assert_int_equal(g->r.body.refused.spent, USD(12));
    assert_int_equal(g->r.body.refused.held, 0);
}

static void F62_unconfirmed_money_stays_in_its_budgets(void **state)
{
    struct rig *g = *state;
    money(g);
    budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, USD(10), HARD);
    struct proto_uuid hold = reserve(g, 100, USD(10), PROTO_OK);
    tick(g, HOUR);
    reserve(g, 100, USD(1), PROTO_BUDGET_UNCONFIRMED);
    assert_int_equal(g->r.body.refused.unconfirmed, USD(10));
    assert_int_equal(settle(g, hold, USD(7)), PROTO_OK);
    reserve(g, 100, USD(3), PROTO_OK);
    reserve(g, 100, USD(1), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.spent, USD(7));
    assert_int_equal(g->r.body.refused.held, USD(3));
}

static void F12_malformed_rules_and_caps(void **state)
{
    struct rig *g = *state;
    struct proto_command c = budget_command(g, 99, 0, "", PROTO_WINDOW_daily, 1, HARD);
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
    c = budget_command(g, PROTO_SCOPE_org, 0, "x", PROTO_WINDOW_daily, 1, HARD);
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
    c = budget_command(g, PROTO_SCOPE_team, 0, "", PROTO_WINDOW_daily, 1, HARD);
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
    c = budget_command(g, PROTO_SCOPE_org, 0, "", 9, 1, HARD);
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
    c = budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, 1, 9);
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
    c = budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, -1, HARD);
    assert_int_equal(apply(g, &c), PROTO_AMOUNT_INVALID);
    c = budget_command(g, PROTO_SCOPE_team, 7, "", PROTO_WINDOW_daily, 1, HARD);
    assert_int_equal(apply(g, &c), PROTO_TEAM_UNKNOWN);
    c = budget_command(g, PROTO_SCOPE_key, 7, "", PROTO_WINDOW_daily, 1, HARD);
    assert_int_equal(apply(g, &c), PROTO_KEY_UNKNOWN);
    c.body.budget_put.budget = 5;
    c.head.id = uuid_at(g, g->clock_us);
    assert_int_equal(apply(g, &c), PROTO_BUDGET_UNKNOWN);
    for (int i = 0; i < 8; i++)
        budget(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, 100, HARD);
    c = budget_command(g, PROTO_SCOPE_org, 0, "", PROTO_WINDOW_daily, 100, HARD);
    assert_int_equal(apply(g, &c), PROTO_QUOTA_EXCEEDED);
    for (int i = 0; i < 8; i++)
        budget(g, PROTO_SCOPE_key, 1, "", PROTO_WINDOW_daily, 100, HARD);
    reserve(g, 100, 0, PROTO_OK); /* 16 counters are allowed */
    budget(g, PROTO_SCOPE_team, 1, "", PROTO_WINDOW_daily, 100, HARD);
    reserve(g, 100, 0, PROTO_QUOTA_EXCEEDED);
}

/* ---- defaults for each name. The rig's key is in team 1 ---- */
static struct proto_command each_customer(struct rig *g, uint32_t team, int64_t limit, bool marked)
{
    struct proto_command c =
        budget_command(g, PROTO_SCOPE_customer, 0, "*", PROTO_WINDOW_daily, limit, HARD);
    c.body.budget_put.team = team;
    c.body.budget_put.replaceable = marked;
    return c;
}

static uint32_t put_each_customer(struct rig *g, uint32_t team, int64_t limit, bool marked)
{
    const struct proto_command c = each_customer(g, team, limit, marked);
    assert_int_equal(apply(g, &c), PROTO_OK);
    return g->r.body.created.number;
}

static unsigned delete_budget(struct rig *g, uint32_t number)
{
    struct proto_command c = command(g, PROTO_CMD_budget_delete);
    c.body.budget_delete.budget = number;
    return apply(g, &c);
}

static void assert_refused_by(struct rig *g, const char *customer, int64_t amount, uint32_t number)
{
    assert_int_not_equal(reserve_for(g, customer, amount), PROTO_OK);
    assert_int_equal(g->r.body.refused.budget, number);
}

static void F115_the_narrowest_budget_replaces_the_defaults_which_do_not_count(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPLACEABLE);
    money(g);
    const uint32_t of_org = put_each_customer(g, 0, USD(1), true);
    put_each_customer(g, team_create(g, "other"), USD(9), true);
    assert_refused_by(g, "vip", USD(2), of_org);
    const uint32_t of_team = put_each_customer(g, 1, USD(2), true);
    const uint32_t own =
        budget(g, PROTO_SCOPE_customer, 0, "vip", PROTO_WINDOW_monthly, USD(5), HARD);
    assert_refused_by(g, "ann", USD(3), of_team);
    assert_int_equal(reserve_for(g, "vip", USD(5)), PROTO_OK);
    assert_refused_by(g, "vip", 1, own);
    assert_int_equal(delete_budget(g, own), PROTO_OK);
    assert_int_equal(reserve_for(g, "vip", USD(2)), PROTO_OK);
    assert_int_equal(delete_budget(g, of_team), PROTO_OK);
    assert_int_equal(reserve_for(g, "vip", USD(1)), PROTO_OK);
    assert_refused_by(g, "vip", 1, of_org);
}

static void F115_a_budget_of_another_scope_replaces_no_default(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPLACEABLE);
    money(g);
    const uint32_t of_org = put_each_customer(g, 0, USD(1), true);
    budget(g, PROTO_SCOPE_key, 1, "", PROTO_WINDOW_daily, USD(5), HARD);
    assert_refused_by(g, "ann", USD(2), of_org);
}

static void F115_a_running_call_may_grow_once_its_budget_is_a_default(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPLACEABLE);
    money(g);
    const uint32_t each = put_each_customer(g, 0, USD(1), false);
    const uint32_t own = budget(g, PROTO_SCOPE_customer, 0, "vip", PROTO_WINDOW_daily, USD(5), HARD);
    struct proto_command c = reserve_command(g, 100, USD(1));
    c.body.reserve.customer = S("vip");
    const struct proto_uuid hold = c.head.id;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(extend(g, 100, hold, USD(1), MINUTE), PROTO_BUDGET_IN_FLIGHT);
    c = each_customer(g, 0, USD(1), true);
    c.body.budget_put.budget = each;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(extend(g, 100, hold, USD(4), MINUTE), PROTO_OK);
    assert_int_equal(extend(g, 100, hold, 1, MINUTE), PROTO_BUDGET_IN_FLIGHT);
    assert_int_equal(g->r.body.refused.budget, own);
}

static void F115_a_teams_budgets_for_each_name_need_their_level_and_end_with_it(void **state)
{
    struct rig *g = *state;
    raise_level(g, PROTO_LEVEL_REPLACEABLE - 1);
    const uint32_t team = team_create(g, "chat");
    struct proto_command c = each_customer(g, team, USD(1), false);
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
    c = each_customer(g, 0, USD(1), true);
    assert_int_equal(apply(g, &c), PROTO_MALFORMED);
    raise_level(g, PROTO_LEVEL_REPLACEABLE);
    const uint32_t of_team = put_each_customer(g, team, USD(1), true);
    const uint32_t of_org = put_each_customer(g, 0, USD(1), true);
    c = command(g, PROTO_CMD_team_delete);
    c.body.team_delete.team = team;
    assert_int_equal(apply(g, &c), PROTO_OK);
    assert_int_equal(delete_budget(g, of_team), PROTO_BUDGET_UNKNOWN);
    assert_int_equal(delete_budget(g, of_org), PROTO_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        RIG_TEST(F12_the_tightest_budget_refuses_and_is_named),
        RIG_TEST(F52_a_refusal_says_what_to_do),
        RIG_TEST(F52_a_key_learns_of_the_balance_only_within_its_budgets),
        RIG_TEST(F12_name_scopes),
        RIG_TEST(F14_a_child_never_exceeds_its_parent_unless_overridden),
        RIG_TEST(F14_of_many_budgets_the_first_in_the_way_is_named),
        RIG_TEST(F38_a_teams_budgets_end_with_it),
        RIG_TEST(F12_a_model_counts_under_both_its_names),
        RIG_TEST(F12_a_model_with_a_blank_counts_once),
        RIG_TEST(F12_overrun_is_counted_beyond_the_limit),
        RIG_TEST(F62_unconfirmed_money_stays_in_its_budgets),
        RIG_TEST(F12_malformed_rules_and_caps),
        RIG_TEST(F115_the_narrowest_budget_replaces_the_defaults_which_do_not_count),
        RIG_TEST(F115_a_budget_of_another_scope_replaces_no_default),
        RIG_TEST(F115_a_running_call_may_grow_once_its_budget_is_a_default),
        RIG_TEST(F115_a_teams_budgets_for_each_name_need_their_level_and_end_with_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

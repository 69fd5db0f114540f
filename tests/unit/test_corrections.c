/* SPDX-License-Identifier: Apache-2.0
 * The advice on a provider's bill is true (F94). Each seed draws a month with its own mix of service
 * tiers, long contexts, regions, searches, aliases, broken streams and other keys, and one fault.
 * Each command is then carried out, and the same calls are charged and judged again.
 * HOLDFAST_BILL_SEEDS sets the number of months.
 */
#include "tools/ctl/reconcile/judge.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

enum { SEEDS = 40, FIRST = 20500, LAST = FIRST + JUDGE_DAYS - 1, CALLS = 12, MODELS = 3 };
enum { ONE = PROTO_FACTOR_ONE, UNITS = PROTO_UNIT_cache_write + 1, LONG = 272000, PERCENT = 100 };
enum { SEARCH_NANOS = 10000000, IN_US_PPM = 1100000, TOKENS_PRICED = 1000000000 };

enum fault { NONE, DISCOUNT, ONE_PRICE, ONE_MODEL, FREE_TOKENS, ROTATION, FAULTS };
enum trait { FLEX, PRIORITY, LONG_CONTEXT, IN_US, SEARCH, ALIAS, BROKEN, MIDNIGHT, TRAITS };

static const char *const names[MODELS] = {"gpt-a", "gpt-b", "gpt-c"};
static const char *const aliases[MODELS] = {"alias-a", "alias-b", "alias-c"};

struct call {
    int day;
    unsigned model, class;
    bool is[TRAITS];
    int64_t tokens[UNITS], searches;
};

static struct world {
    uint64_t random;
    enum fault fault;
    int since; /* The fault begins on this day. */
    unsigned models, unit, other_keys;
    bool has_one_row; /* All calls are priced as the last model, as with `price_model`. */
    int64_t percent[TRAITS], change_ppm, list_ppm; /* The provider bills its list times list_ppm. */
    struct call calls[JUDGE_DAYS * CALLS];
    struct prices list;
    struct correction_settings settings;
    struct tally_ids ours, accepted;
    struct base_buf rows, charges;
    struct judge_verdict verdict;
} w;

static int64_t below(int64_t n)
{
    w.random = w.random * 6364136223846793005u + 1442695040888963407u;
    return (int64_t)(w.random >> 33) % n;
}

/* ---- the month ---- */

static void add_prices(struct prices *to, const char *name, unsigned model)
{
    static const int64_t nanos[MODELS][UNITS] = {
        {2000, 8000, 200, 2500}, {1000, 6000, 500, 1250}, {5000, 25000, 500, 6250}};
    static const int64_t of_class[] = {PERCENT, 200, 50};
    struct proto_price row = {.model = proto_str_of(name)};
    for (unsigned class = 0; class <= PROTO_CLASS_flex; class ++) {
        for (unsigned unit = 0; unit < UNITS; unit++) {
            const int64_t price = nanos[model][unit] * TOKENS_PRICED * of_class[class] / PERCENT;
            const int64_t when_long = unit == PROTO_UNIT_output ? price * 3 / 2 : price * 2;
            row.points.e[row.points.n++] =
                (struct proto_point){(uint8_t)class, (uint8_t)unit, 0, price};
            row.points.e[row.points.n++] =
                (struct proto_point){(uint8_t)class, (uint8_t)unit, LONG, when_long};
        }
    }
    assert_int_equal(prices_put(to, &row), 0);
}

static struct call draw_call(unsigned i)
{
    struct call c = {.day = FIRST + (int)(i / CALLS), .model = i % w.models};
    for (enum trait trait = 0; trait < TRAITS; trait++)
        c.is[trait] = below(PERCENT) < w.percent[trait];
    const int64_t size = c.is[BROKEN] || c.is[MIDNIGHT] ? 5000 : 80000;
    for (unsigned unit = 0; unit < UNITS; unit++)
        c.tokens[unit] = size / 10 + below(size);
    if (c.is[LONG_CONTEXT] && !c.is[BROKEN])
        c.tokens[PROTO_UNIT_input] += LONG;
    if (c.is[PRIORITY])
        c.class = PROTO_CLASS_priority;
    if (c.is[FLEX])
        c.class = PROTO_CLASS_flex;
    if (c.is[SEARCH])
        c.searches = 1 + below(20);
    return c;
}

static int64_t input_of(const struct call *c)
{
    return c->tokens[PROTO_UNIT_input] + c->tokens[PROTO_UNIT_cache_read] +
           c->tokens[PROTO_UNIT_cache_write];
}

static int64_t cost_of(const struct prices *p, const char *name, const struct call *c,
                       unsigned unit)
{
    const struct proto_price *row = prices_find(p, proto_str_of(name));
    const int64_t price = proto_price_of(row->points.e, row->points.n, c->class, unit, input_of(c));
    return tally_scale(tally_scale(c->tokens[unit], price, TOKENS_PRICED),
                       c->is[IN_US] ? IN_US_PPM : ONE, ONE);
}

static void add_row(struct bill_row row, const char *key, const char *name)
{
    (void)snprintf(row.key, sizeof row.key, "%s", key);
    (void)snprintf(row.model, sizeof row.model, "%s", name);
    assert_int_equal(base_buf_add(&w.rows, &row, sizeof row), 0);
}

/* The usage names the tier and the region, but not the context, as at OpenAI. */
static void bill(const struct call *c)
{
    static const char *const tiers[] = {"default", "priority", "flex-tier"};
    const enum fault fault = c->day >= w.since ? w.fault : NONE;
    const bool is_free = fault == FREE_TOKENS && c->model == 0 && c->tokens[0] % 2 == 0;
    const char *key = fault == ROTATION ? "new" : "ours";
    const int64_t ppm = tally_scale(w.list_ppm, fault == DISCOUNT ? w.change_ppm : ONE, ONE);
    struct bill_row usage = {c->day * BILL_DAY_US, .has_tokens = true};
    struct bill_row cost = {c->day * BILL_DAY_US, .has_cost = true};
    bill_set_terms(&usage, is_free ? "incentivized-tier" : tiers[c->class], "", "",
                   c->is[IN_US] ? "us" : "global");
    for (unsigned unit = 0; unit < UNITS; unit++) {
        usage.tokens[unit] = c->tokens[unit];
        cost.cost_unit = unit;
        cost.cost = tally_scale(cost_of(&w.list, names[c->model], c, unit), ppm, ONE);
        if (c->model == 0 && (fault == ONE_MODEL || (fault == ONE_PRICE && unit == w.unit)))
            cost.cost = tally_scale(cost.cost, w.change_ppm, ONE);
        if (!is_free)
            add_row(cost, key, names[c->model]);
    }
    cost.cost_unit = PROTO_UNIT_request;
    cost.cost = tally_scale(c->searches * SEARCH_NANOS, ppm, ONE);
    add_row(cost, key, "web search tool calls");
    if (tally_until(&w.ours, key) != 0)
        add_row(usage, "", names[c->model]);
}

/* A broken stream is charged for twice its output. */
static void charge(struct call c)
{
    const char *name = c.is[ALIAS] ? aliases[c.model] : names[c.model];
    if (w.has_one_row)
        name = names[MODELS - 1];
    struct tally_charge sum = {.day = c.day, .first = c.day, .last = c.day + c.is[MIDNIGHT]};
    sum.exact = !c.is[BROKEN];
    if (c.is[BROKEN])
        c.tokens[PROTO_UNIT_output] *= 2;
    (void)snprintf(sum.model, sizeof sum.model, "%s", name);
    for (unsigned unit = 0; unit < UNITS; unit++) {
        sum.tokens[tally_kind_of(unit)] += c.tokens[unit];
        sum.cost += cost_of(&w.settings.catalogue, name, &c, unit);
    }
    sum.cost = tally_scale(sum.cost + c.searches * SEARCH_NANOS, w.settings.factor_ppm, ONE);
    assert_int_equal(base_buf_add(&w.charges, &sum, sizeof sum), 0);
}

static int end_month(void **state)
{
    (void)state;
    base_buf_close(&w.rows);
    base_buf_close(&w.charges);
    judge_close(&w.verdict);
    prices_close(&w.list);
    prices_close(&w.settings.catalogue);
    w = (struct world){0};
    return 0;
}

static void begin_month(unsigned seed, enum fault fault)
{
    static const int64_t changes[] = {800000, 875000, 500000, 930000, 1100000, 2000000};
    (void)end_month(NULL);
    w.random = (uint64_t)seed * FAULTS + fault;
    w.fault = fault;
    w.since = FIRST + (int)below(JUDGE_DAYS - 5);
    w.models = 1 + (unsigned)below(MODELS);
    w.unit = (unsigned)below(UNITS);
    w.change_ppm = fault == ONE_PRICE ? 2000000 : changes[below(sizeof changes / sizeof *changes)];
    w.list_ppm = w.settings.factor_ppm = below(4) == 0 ? 800000 : ONE;
    w.ours = (struct tally_ids){{{"ours", TALLY_FOR_EVER}}, 1};
    w.other_keys = below(3) == 0 ? (unsigned)below(70) : 0;
    for (enum trait trait = 0; trait < TRAITS; trait++)
        if (below(3) == 0)
            w.percent[trait] = 1 + below(trait >= BROKEN ? 10 : PERCENT);
    if (below(4) == 0)
        w.percent[ALIAS] = PERCENT;
    /* Only calls with the usual prices can show which price differs. */
    if ((fault == ONE_PRICE || fault == ONE_MODEL) && seed % 2 == 0)
        w.percent[FLEX] = w.percent[PRIORITY] = w.percent[LONG_CONTEXT] = w.percent[IN_US] = 0;
    for (unsigned model = 0; model < MODELS; model++) {
        add_prices(&w.list, names[model], model);
        add_prices(&w.settings.catalogue, names[model], model);
        add_prices(&w.settings.catalogue, aliases[model], model);
    }
    for (unsigned i = 0; i < JUDGE_DAYS * CALLS; i++)
        w.calls[i] = draw_call(i);
}

/* ---- the advice ---- */

static void judge_from(int first)
{
    base_buf_clear(&w.rows);
    base_buf_clear(&w.charges);
    for (unsigned i = 0; i < JUDGE_DAYS * CALLS; i++) {
        bill(&w.calls[i]);
        charge(w.calls[i]);
    }
    for (unsigned i = 0; i < w.other_keys * JUDGE_DAYS; i++) {
        char key[16];
        (void)snprintf(key, sizeof key, "key_%u", i / JUDGE_DAYS);
        add_row((struct bill_row){(FIRST + i % JUDGE_DAYS) * BILL_DAY_US, .has_cost = true,
                                  .cost = (1 + i * 7919 % 2000) * (JUDGE_NANOS / PERCENT)},
                key, names[0]);
    }
    const struct tally_input in = {(void *)w.rows.base,
                                   (void *)w.charges.base,
                                   w.rows.end / sizeof(struct bill_row),
                                   w.charges.end / sizeof(struct tally_charge),
                                   &w.ours,
                                   .accepted = &w.accepted};
    judge_close(&w.verdict);
    w.verdict = (struct judge_verdict){.first = first, .last = LAST};
    assert_true(judge_bill(&w.verdict, &in, &w.settings, "openai"));
}

/* Carries out the finding's command. Returns false if it has none. */
static bool follow(const struct judge_finding *f)
{
    const struct correction_days days = judge_days_of(&w.verdict, f, 0);
    struct prices_edit edit;
    if (f->cause == DAILY_ROTATED) {
        memcpy(w.ours.e[w.ours.n].text, f->subject, sizeof f->subject);
        w.ours.e[w.ours.n++].until = TALLY_FOR_EVER;
        return true;
    }
    if (f->cause == DAILY_PRICE_FACTOR) {
        const int64_t ppm = correction_factor(&w.settings, days, w.settings.factor_ppm);
        if (ppm != 0)
            w.settings.factor_ppm = ppm;
        return ppm != 0;
    }
    if (f->cause != DAILY_WRONG_PRICE ||
        !correction_prices(&w.settings, days, days, f->subject, &edit))
        return false;
    assert_int_equal(prices_set(&w.settings.catalogue, &edit), 0);
    return true;
}

/* Uncertain calls can leave a doubt. Then there is no factor, or one within a percent. */
static bool has_true_factor(void)
{
    const int64_t ppm = w.settings.factor_ppm,
                  true_ppm = tally_scale(w.list_ppm, w.change_ppm, ONE);
    if (w.percent[BROKEN] == 0 && w.percent[MIDNIGHT] == 0)
        return ppm == true_ppm;
    return ppm == w.list_ppm || llabs(ppm - true_ppm) <= true_ppm / PERCENT;
}

/* Returns the number of months in which a command was given. */
static unsigned check_months(enum fault fault)
{
    const char *more = getenv("HOLDFAST_BILL_SEEDS");
    const unsigned seeds = more ? (unsigned)strtoul(more, NULL, 10) : SEEDS;
    unsigned advised = 0, wrong = 0;
    for (unsigned seed = 1; seed <= seeds; seed++) {
        unsigned open = 0, commands = 0;
        bool blames_key = false;
        begin_month(seed, fault);
        judge_from(FIRST);
        TALLY_EACH (judge_finding, f, w.verdict.findings) {
            if (f->status != JUDGE_OPEN || f->cause == DAILY_OTHER_KEY)
                continue;
            open++;
            commands += follow(f);
            blames_key |= f->cause == DAILY_KEY_ELSEWHERE;
        }
        bool ok = !blames_key && (fault != NONE || open == 0);
        if (fault == DISCOUNT)
            ok = ok && open <= 1 && has_true_factor();
        else if (fault != ONE_MODEL || w.models > 1)
            ok = ok && w.settings.factor_ppm == w.list_ppm;
        if (commands > 0) {
            w.accepted = (struct tally_ids){{{TALLY_OTHER_KEYS, TALLY_FOR_EVER}}, 1};
            judge_from(w.since);
            ok = ok && w.verdict.state == DAILY_BILL_AGREES;
            advised++;
        }
        if (!ok) {
            print_error("seed %u: %u findings, %u commands, the factor %g\n", seed, open, commands,
                        (double)w.settings.factor_ppm / ONE);
            wrong++;
        }
    }
    print_message("%u of %u months have a command, and %u are wrong\n", advised, seeds, wrong);
    assert_int_equal(wrong, 0);
    return advised;
}

static void F94_an_honest_bill_has_no_finding(void **state)
{
    (void)state;
    assert_int_equal(check_months(NONE), 0);
}

static void F94_a_discount_gets_just_the_true_factor(void **state)
{
    (void)state;
    assert_true(check_months(DISCOUNT) >= SEEDS * 9 / 10);
}

static void F94_an_advised_price_makes_the_calls_agree(void **state)
{
    (void)state;
    assert_true(check_months(ONE_PRICE) >= SEEDS / 8);
    assert_true(check_months(ONE_MODEL) >= SEEDS / 8);
}

static void F94_free_tokens_get_no_command(void **state)
{
    (void)state;
    assert_int_equal(check_months(FREE_TOKENS), 0);
}

/* A lower price or factor would fit these calls, but charge too little for a standard one. */
static void F94_a_tier_that_the_catalogue_lacks_gets_no_command(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS / 4; seed++) {
        begin_month(seed, NONE);
        for (unsigned i = 0; i < JUDGE_DAYS * CALLS; i++)
            if (w.calls[i].model == 0 || seed % 2 == 0)
                w.calls[i].class = PROTO_CLASS_flex;
        for (unsigned i = 0; i < 2 * MODELS; i++) {
            const char *name = i < MODELS ? names[i] : aliases[i - MODELS];
            struct proto_price row = *prices_find(&w.settings.catalogue, proto_str_of(name));
            row.model = proto_str_of(name);
            row.points.n = 2 * UNITS; /* These are the standard prices. */
            assert_int_equal(prices_put(&w.settings.catalogue, &row), 0);
        }
        judge_from(FIRST);
        assert_int_equal(w.verdict.state, DAILY_BILL_DIFFERS);
        TALLY_EACH (judge_finding, f, w.verdict.findings)
            assert_false(follow(f));
    }
}

static void F94_models_that_share_a_row_get_no_average_price(void **state)
{
    (void)state;
    begin_month(1, NONE);
    w.has_one_row = true;
    for (unsigned i = 0; i < JUDGE_DAYS * CALLS; i++) {
        struct call plain = {.day = w.calls[i].day, .model = i % MODELS};
        memcpy(plain.tokens, (int64_t[UNITS]){50000, 50000}, sizeof plain.tokens);
        w.calls[i] = plain;
    }
    judge_from(FIRST);
    assert_int_equal(w.verdict.state, DAILY_BILL_DIFFERS);
    TALLY_EACH (judge_finding, f, w.verdict.findings)
        assert_false(follow(f));
}

static void F94_the_rotated_key_is_found_among_others(void **state)
{
    (void)state;
    assert_true(check_months(ROTATION) >= SEEDS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F94_an_honest_bill_has_no_finding),
        cmocka_unit_test(F94_a_discount_gets_just_the_true_factor),
        cmocka_unit_test(F94_an_advised_price_makes_the_calls_agree),
        cmocka_unit_test(F94_free_tokens_get_no_command),
        cmocka_unit_test(F94_a_tier_that_the_catalogue_lacks_gets_no_command),
        cmocka_unit_test(F94_models_that_share_a_row_get_no_average_price),
        cmocka_unit_test(F94_the_rotated_key_is_found_among_others),
    };
    return cmocka_run_group_tests(tests, NULL, end_month);
}

/* SPDX-License-Identifier: Apache-2.0
 * The judgement of a provider's bill (F91), on drawn months. A provider with prices of its own bills
 * exact calls, broken streams, calls that were assumed, searches, and batches across midnight.
 * tests/e2e/bill.test.mjs has the cases with the shipped programs.
 */
#include "tools/ctl/reconcile/judge.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define DOLLAR PROTO_NANOS_PER_DOLLAR

enum { SEEDS = 25, FIRST = 20500, LAST = FIRST + JUDGE_DAYS - 1, FAULTY = FIRST + 12, CALLS = 24 };
enum { MODELS = 2, SEARCH_NANOS = 10000000 };

static const char *const names[MODELS] = {"gpt-a", "gpt-b"};
static const int64_t nanos[MODELS][TALLY_KINDS] = {{2000, 200, 8000}, {1000, 500, 6000}};
static const enum proto_unit units[TALLY_KINDS] = {PROTO_UNIT_input, PROTO_UNIT_cache_read,
                                                   PROTO_UNIT_output};

/* What the provider does from the day FAULTY on. */
struct fault {
    int percent[MODELS][TALLY_KINDS]; /* of our prices; 0 stands for 100 */
    const char *key;                  /* It bills our calls to this key; NULL: to ours. */
    bool only_batches, no_batches;
};

static struct world {
    uint64_t random;
    struct fault fault;
    struct base_buf rows, charges;
    struct correction_settings settings;
    struct tally_ids accepted;
    struct tally_input in;
    struct judge_verdict verdict;
    struct daily_bill earlier;
} w;

static int64_t below(int64_t n)
{
    w.random = w.random * 6364136223846793005u + 1442695040888963407u;
    return (int64_t)(w.random >> 33) % n;
}

static void add_cost(int day, const char *key, const char *name, enum proto_unit unit, int64_t cost)
{
    struct bill_row row = {day * BILL_DAY_US, .has_cost = true, .cost = cost, .cost_unit = unit};
    (void)snprintf(row.key, sizeof row.key, "%s", key);
    (void)snprintf(row.model, sizeof row.model, "%s", name);
    assert_int_equal(base_buf_add(&w.rows, &row, sizeof row), 0);
}

static const char *key_on(int day)
{
    return day >= FAULTY && w.fault.key ? w.fault.key : "ours";
}

static void bill(int day, const char *key, unsigned model, const int64_t tokens[TALLY_KINDS],
                 bool is_batch)
{
    struct bill_row row = {day * BILL_DAY_US, .has_tokens = true};
    (void)snprintf(row.model, sizeof row.model, "%s-2026-08-06", names[model]);
    row.class = is_batch ? PROTO_CLASS_batch : PROTO_CLASS_standard;
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++) {
        int64_t cost = tokens[kind] * nanos[model][kind] / (is_batch ? 2 : 1);
        if (day >= FAULTY && w.fault.percent[model][kind] != 0)
            cost = cost * w.fault.percent[model][kind] / 100;
        row.tokens[units[kind]] = tokens[kind];
        add_cost(day, key, row.model, units[kind], cost);
    }
    if (strcmp(key, "ours") == 0)
        assert_int_equal(base_buf_add(&w.rows, &row, sizeof row), 0);
}

/* A usual call costs about $4, and the uncertain ones a tenth of that. */
static void call(int day, unsigned model)
{
    enum { STREAM, ASSUMED, BATCH, MIDNIGHT, SEARCH, WAYS = 12 };
    int64_t way = w.fault.only_batches ? BATCH : below(WAYS);
    if (way == BATCH && w.fault.no_batches)
        way = MIDNIGHT;
    const int64_t size = way < SEARCH && !w.fault.only_batches ? 4000 : 80000;
    const int64_t used[TALLY_KINDS] = {8 * size + below(size), below(4 * size),
                                       4 * size + below(size)};
    struct tally_charge c = {.day = day, .first = day, .last = day, .exact = way > ASSUMED};
    (void)snprintf(c.model, sizeof c.model, "openai/%s", names[model]);
    memcpy(c.tokens, used, sizeof used);
    if (!c.exact) {
        c.tokens[TALLY_INPUT] += c.tokens[TALLY_CACHED] + below(size);
        c.tokens[TALLY_CACHED] = 0;
        c.tokens[TALLY_OUTPUT] += below(4 * size);
    }
    for (unsigned kind = 0; kind < TALLY_KINDS; kind++)
        c.cost += c.tokens[kind] * nanos[model][kind] / (way == BATCH ? 2 : 1);
    if (way == ASSUMED) {
        memset(c.tokens, 0, sizeof c.tokens);
        c.blind = c.cost;
    } else if (way == BATCH || way == MIDNIGHT) {
        c.last++;
    } else if (way == SEARCH) {
        c.cost += SEARCH_NANOS;
        add_cost(day, key_on(day), "web search", PROTO_UNIT_request, SEARCH_NANOS);
    }
    assert_int_equal(base_buf_add(&w.charges, &c, sizeof c), 0);
    const int billed = day + (int)below(c.last - day + 1);
    bill(billed, key_on(billed), model, used, way == BATCH);
}

static int end_month(void **state)
{
    (void)state;
    base_buf_close(&w.rows);
    base_buf_close(&w.charges);
    judge_close(&w.verdict);
    prices_close(&w.settings.catalogue);
    w = (struct world){0};
    return 0;
}

static void begin_month(unsigned seed, struct fault fault)
{
    (void)end_month(NULL);
    w.random = seed;
    w.fault = fault;
    for (unsigned model = 0; model < MODELS; model++) {
        char name[PROTO_NAME_MAX];
        (void)snprintf(name, sizeof name, "openai/%s", names[model]);
        struct proto_price row = {.model = proto_str_of(name)};
        for (unsigned class = 0; class <= PROTO_CLASS_batch; class += PROTO_CLASS_batch)
            for (unsigned i = 0; i < TALLY_KINDS; i++) {
                const unsigned kind = (TALLY_KINDS - i) % TALLY_KINDS; /* in the order of units */
                row.points.e[row.points.n++] =
                    (struct proto_point){(uint8_t)class, (uint8_t)units[kind], 0,
                                         nanos[model][kind] * DOLLAR / (class ? 2 : 1)};
            }
        assert_int_equal(prices_put(&w.settings.catalogue, &row), 0);
    }
    for (int day = FIRST - 1; day <= LAST + 1; day++)
        for (unsigned i = 0; i < CALLS; i++)
            call(day, i % MODELS);
}

/* Returns the open findings, as "cause subject" in their order. */
static const char *judged(void)
{
    static const struct tally_ids ours = {{{"ours", TALLY_FOR_EVER}}, 1};
    static char room[1024];
    struct proto_text text = proto_text_over(room, sizeof room);
    w.in = (struct tally_input){(void *)w.rows.base,
                                (void *)w.charges.base,
                                w.rows.end / sizeof(struct bill_row),
                                w.charges.end / sizeof(struct tally_charge),
                                &ours,
                                &w.accepted,
                                w.in.detailed};
    judge_close(&w.verdict);
    w.verdict = (struct judge_verdict){.first = FIRST, .last = LAST, .earlier = w.earlier};
    assert_true(judge_bill(&w.verdict, &w.in, &w.settings, "openai"));
    TALLY_EACH (judge_finding, f, w.verdict.findings)
        if (f->status == JUDGE_OPEN)
            proto_text_printf(&text, "%s %s;", daily_cause_name(f->cause), f->subject);
    return room;
}

static const struct judge_finding *first_open(void)
{
    TALLY_EACH (judge_finding, f, w.verdict.findings)
        if (f->status == JUDGE_OPEN)
            return f;
    abort();
}

static void accept_first(int until)
{
    (void)snprintf(w.accepted.e[0].text, sizeof w.accepted.e[0].text, "%s", first_open()->id);
    w.accepted.e[0].until = until;
    w.accepted.n = 1;
}

/* The next run knows this one's first finding, and no longer has any single call. */
static void publish_and_prune(void)
{
    w.earlier = (struct daily_bill){.agrees_through = w.verdict.agrees_through, .n_findings = 1};
    w.earlier.findings[0].cause = first_open()->cause;
    memcpy(w.earlier.findings[0].id, first_open()->id + strlen("openai-"), DAILY_BILL_ID);
    w.in.detailed = LAST + 1;
}

static const int64_t forty_dollars[TALLY_KINDS] = {8000000, 0, 3000000};

static void F91_estimates_and_midnight_give_no_finding(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        begin_month(seed, (struct fault){.only_batches = seed % 5 == 0});
        assert_string_equal(judged(), "");
        assert_int_equal(w.verdict.state, DAILY_BILL_AGREES);
        assert_int_equal(w.verdict.agrees_through, LAST);
    }
}

static void F91_outside_use_is_told_by_its_key_and_blames_no_price(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        begin_month(seed, (struct fault){0});
        bill(FAULTY, "other", 0, forty_dollars, false);
        assert_string_equal(judged(), "other_key other;");
        assert_int_equal(first_open()->amount, 40 * DOLLAR);
        assert_int_equal(w.verdict.agrees_through, FAULTY - 1);
        accept_first(FAULTY + 1);
        bill(FAULTY, "ours", 0, forty_dollars, seed % 2 == 0);
        assert_string_equal(judged(), "elsewhere ;");
        bill(FAULTY + 1, "other", 0, forty_dollars, false);
        assert_string_equal(judged(), "elsewhere ;other_key other;");
    }
}

static void F91_a_wrong_price_is_found_with_its_kind_of_token(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        struct prices_edit e;
        begin_month(seed, (struct fault){.percent[1][TALLY_OUTPUT] = 200});
        assert_string_equal(judged(), "price gpt-b;");
        /* With one tier, the bill shows the price, although the mix of tokens hardly changes. */
        begin_month(seed, (struct fault){.percent[1][TALLY_OUTPUT] = 200, .no_batches = true});
        assert_string_equal(judged(), "price gpt-b;");
        const struct correction_days days = judge_days_of(&w.verdict, first_open(), 0);
        assert_true(correction_prices(&w.settings, days, days, "gpt-b", &e));
        assert_string_equal(e.model.p, "openai/gpt-b");
        assert_int_equal(e.price[PROTO_UNIT_input], -1);
        assert_int_equal(e.price[PROTO_UNIT_output], 2 * nanos[1][TALLY_OUTPUT] * DOLLAR);
    }
}

static void F91_opposite_errors_are_two_findings_and_a_discount_is_one(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        begin_month(seed, (struct fault){.percent = {{120, 120, 120}, {70, 70, 70}}});
        const char *found = judged();
        assert_true(strcmp(found, "price gpt-a;price gpt-b;") == 0 ||
                    strcmp(found, "price gpt-b;price gpt-a;") == 0);
        begin_month(seed, (struct fault){.percent = {{80, 80, 80}, {80, 80, 80}}});
        assert_string_equal(judged(), "factor ;");
        const struct correction_days days = judge_days_of(&w.verdict, first_open(), 0);
        assert_int_equal(correction_factor(&w.settings, days, PROTO_FACTOR_ONE), 800000);
        accept_first(TALLY_FOR_EVER);
        assert_string_equal(judged(), "");
        bill(LAST, "ours", 0, forty_dollars, false);
        assert_string_equal(judged(), "elsewhere ;");
    }
}

static void F91_a_key_that_has_what_ours_lacks_seems_rotated(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        begin_month(seed, (struct fault){.key = "new"});
        assert_string_equal(judged(), "rotated new;");
    }
}

static void F91_items_and_sums_have_no_cause(void **state)
{
    (void)state;
    for (unsigned seed = 1; seed <= SEEDS; seed++) {
        begin_month(seed, (struct fault){0});
        add_cost(FAULTY, seed % 2 ? "" : "ours", "storage", PROTO_UNIT_request, 40 * DOLLAR);
        assert_string_equal(judged(), "unexplained ;");
        begin_month(seed, (struct fault){0});
        w.in.detailed = FAULTY + 1;
        assert_string_equal(judged(), "");
        bill(FAULTY, "ours", 0, forty_dollars, false);
        assert_string_equal(judged(), "unexplained ;");
    }
}

static void F91_what_no_day_shows_is_found_in_the_sum(void **state)
{
    (void)state;
    begin_month(1, (struct fault){.only_batches = true});
    for (int day = FIRST; day <= LAST; day++)
        bill(day, "ours", 0, (int64_t[]){0, 0, 500000}, false);
    assert_string_equal(judged(), "elsewhere ;");
    accept_first(LAST + 1);
    assert_string_equal(judged(), "");
    assert_int_equal(w.verdict.state, DAILY_BILL_TOLERATED);

    (void)end_month(NULL);
    add_cost(FIRST, "a", "storage", PROTO_UNIT_request, DOLLAR * 6 / 10);
    assert_string_equal(judged(), "");
    assert_int_equal(w.verdict.state, DAILY_BILL_TOLERATED);
    add_cost(LAST, "b", "storage", PROTO_UNIT_request, DOLLAR * 5 / 10);
    assert_string_equal(judged(), "other_key a;");
}

static void F91_a_model_under_another_name_is_no_outside_use(void **state)
{
    (void)state;
    begin_month(1, (struct fault){0});
    TALLY_EACH (tally_charge, c, w.charges)
        if (strcmp(c->model, "openai/gpt-b") == 0)
            (void)snprintf(c->model, sizeof c->model, "house-model");
    assert_string_equal(judged(), "");
}

static void F91_an_alias_with_its_own_service_tier_is_no_outside_use(void **state)
{
    (void)state;
    begin_month(1, (struct fault){0});
    struct tally_charge c = {"openai/alias", FAULTY, FAULTY, FAULTY, true, .cost = 20 * DOLLAR};
    memcpy(c.tokens, forty_dollars, sizeof c.tokens);
    assert_int_equal(base_buf_add(&w.charges, &c, sizeof c), 0);
    bill(FAULTY, "ours", 0, forty_dollars, true);
    assert_string_equal(judged(), "");
    bill(FAULTY, "ours", 0, forty_dollars, false);
    assert_string_equal(judged(), "elsewhere ;");
}

static void F94_a_model_without_reported_tokens_is_compared_in_dollars(void **state)
{
    (void)state;
    begin_month(1, (struct fault){0});
    struct tally_charge c = {"image", FAULTY, FAULTY, FAULTY, true, 20 * DOLLAR, {9, 0, 9}, 0};
    assert_int_equal(base_buf_add(&w.charges, &c, sizeof c), 0);
    add_cost(FAULTY, "ours", "image", PROTO_UNIT_output, 20 * DOLLAR);
    assert_string_equal(judged(), "");
    add_cost(FAULTY, "ours", "image", PROTO_UNIT_output, 20 * DOLLAR);
    assert_string_equal(judged(), "unexplained ;");
}

static void F91_a_large_expected_key_hides_no_difference_of_ours(void **state)
{
    (void)state;
    begin_month(1, (struct fault){0});
    add_cost(FAULTY, "research", "gpt-a", PROTO_UNIT_output, 100000 * DOLLAR);
    assert_string_equal(judged(), "other_key research;");
    accept_first(TALLY_FOR_EVER);
    bill(FAULTY, "ours", 0, forty_dollars, false);
    assert_string_equal(judged(), "elsewhere ;");
}

static void F91_a_finding_keeps_its_id_when_its_calls_are_pruned(void **state)
{
    static const struct {
        struct fault fault;
        const char *found;
    } cases[] = {{{.percent[1][TALLY_OUTPUT] = 200}, "price gpt-b;"},
                 {{.percent = {{80, 80, 80}, {80, 80, 80}}}, "factor ;"},
                 {{.key = "new"}, "rotated new;"},
                 {{.key = NULL}, "elsewhere ;"}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        begin_month(1, cases[i].fault);
        if (strcmp(cases[i].found, "elsewhere ;") == 0)
            bill(FAULTY, "ours", 0, forty_dollars, false);
        assert_string_equal(judged(), cases[i].found);
        publish_and_prune();
        assert_string_equal(judged(), cases[i].found);
        accept_first(TALLY_FOR_EVER);
        w.earlier = (struct daily_bill){0};
        assert_string_equal(judged(), "");
    }

    /* A day that had agreed is no part of the earlier finding. */
    begin_month(1, cases[0].fault);
    (void)judged();
    publish_and_prune();
    add_cost(FIRST, "ours", "storage", PROTO_UNIT_request, 40 * DOLLAR);
    assert_string_equal(judged(), "unexplained ;price gpt-b;");
}

static void F91_line_items_name_their_model_and_kind(void **state)
{
    static const struct {
        const char *item, *name;
        enum proto_unit unit;
    } cases[] = {
        {"gpt-a-2026-08-06, input_tokens", "gpt-a-2026-08-06", PROTO_UNIT_input},
        {"gpt-a, cached input", "gpt-a", PROTO_UNIT_cache_read},
        {"gpt-a, cache writes - 12hr", "gpt-a", PROTO_UNIT_cache_write_1h},
        {"priority | gpt-a, output, long context", "gpt-a", PROTO_UNIT_output},
        {"gpt-a audio, input", "gpt-a", PROTO_UNIT_input},
        {"text-embedding-a", "text-embedding-a", PROTO_UNIT_input},
        {"web search tool calls | gpt-a", "web search tool calls | gpt-a", PROTO_UNIT_request},
        {"gpt-a, training", "gpt-a, training", PROTO_UNIT_request}};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char page[256];
        struct bill b = {0};
        size_t n;
        (void)snprintf(page, sizeof page,
                       "{\"data\":[{\"start_time\":1798675200,\"end_time\":1798761600,"
                       "\"results\":[{\"amount\":{\"value\":0E-6176},\"line_item\":\"%s\"}]}]}",
                       cases[i].item);
        assert_true(bill_read_json(&b, "costs", page));
        assert_string_equal(bill_rows(&b, &n)->model, cases[i].name);
        assert_int_equal(bill_rows(&b, &n)->cost_unit, cases[i].unit);
        bill_close(&b);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F91_estimates_and_midnight_give_no_finding),
        cmocka_unit_test(F91_outside_use_is_told_by_its_key_and_blames_no_price),
        cmocka_unit_test(F91_a_wrong_price_is_found_with_its_kind_of_token),
        cmocka_unit_test(F91_opposite_errors_are_two_findings_and_a_discount_is_one),
        cmocka_unit_test(F91_a_key_that_has_what_ours_lacks_seems_rotated),
        cmocka_unit_test(F91_items_and_sums_have_no_cause),
        cmocka_unit_test(F91_what_no_day_shows_is_found_in_the_sum),
        cmocka_unit_test(F91_a_model_under_another_name_is_no_outside_use),
        cmocka_unit_test(F91_an_alias_with_its_own_service_tier_is_no_outside_use),
        cmocka_unit_test(F94_a_model_without_reported_tokens_is_compared_in_dollars),
        cmocka_unit_test(F91_a_large_expected_key_hides_no_difference_of_ours),
        cmocka_unit_test(F91_a_finding_keeps_its_id_when_its_calls_are_pruned),
        cmocka_unit_test(F91_line_items_name_their_model_and_kind),
    };
    return cmocka_run_group_tests(tests, NULL, end_month);
}

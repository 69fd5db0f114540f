/* SPDX-License-Identifier: Apache-2.0
 * F30, F8: price catalogues are read completely and exactly. Whole catalogues and their cases come
 * from both sets of test data. Costs are compared in whole nano-dollars, rounded up.
 */
#include "data_sets.h"
#include "edge/dialect/json.h"
#include "edge/dialect/usage.h"
#include "proto/prices/edit.h"
#include "proto/prices/import.h"
#include "proto/rules/money.h"
#include "tests/unit/genai_match.h"

#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

/* The usage cases were priced before this time, and none of these prices has changed since. */
#define CASES_AT "2026-08-01T12:00:00Z"

#define GENAI "prices/genai_prices_data.json"

static const char *litellm_map(void **state)
{
    return data_is_sample(state) ? "prices/litellm_map.json"
                                 : "prices/litellm_model_prices_2026-03-09.json";
}

/* Why the name has no row; NULL: it is not among the skips. */
static const char *skip_reason(const struct prices *p, struct proto_str name)
{
    for (uint32_t i = 0; i < p->n_skips; i++)
        if (proto_str_eq(proto_str_of(p->skips[i].name), name))
            return p->skips[i].reason;
    return NULL;
}

static void load(struct prices *p, void **state, const char *name, const char *at)
{
    char error[PRICES_ERROR_MAX];
    if (prices_load(p, data_path(state, name), at, error) != 0)
        fail_msg("%s", error);
}

static struct prices from_text(const char *text, const char *at)
{
    struct prices p;
    char error[PRICES_ERROR_MAX] = "";
    int rv = prices_open(&p, text, strlen(text), at, error);
    if (rv)
        print_message("%s\n", error);
    assert_int_equal(rv, 0);
    return p;
}

static int64_t point_of(const struct prices *p, const char *model, unsigned class, unsigned unit,
                        int64_t input)
{
    const struct proto_price *price = prices_find(p, proto_str_of(model));
    assert_non_null(price);
    return proto_price_of(price->points.e, price->points.n, class, unit, input);
}

/* Rows are valid and sorted, no name is there twice, and each row fits into a command. */
static void check_rows(const struct prices *p)
{
    for (uint32_t i = 0; i < p->n_rows; i++) {
        static uint8_t bytes[PROTO_PRICE_MAX];
        const struct proto_price *row = &p->rows[i].price;
        struct proto_writer w = proto_writer_over(bytes, sizeof bytes);
        assert_null(proto_price_valid(row));
        proto_price_put(&w, row);
        assert_false(w.full);
        if (i > 0)
            assert_true(strcmp(p->rows[i - 1].price.model.p, row->model.p) < 0);
    }
}

static void print_reasons(const struct prices *p)
{
    print_message("%s: %u entries, %u rows, %u names without a row\n",
                  prices_format_name(p->format), p->entries, p->n_rows, p->n_skips);
    for (uint32_t i = 0; i < p->n_skips; i++) {
        uint32_t n = 0;
        bool seen = false;
        for (uint32_t k = 0; k < p->n_skips; k++) {
            bool same = strcmp(p->skips[k].reason, p->skips[i].reason) == 0;
            seen = seen || (same && k < i);
            n += same;
        }
        if (!seen)
            print_message("  %5u %s\n", n, p->skips[i].reason);
    }
    for (uint32_t i = 0; i < p->n_notes; i++)
        print_message("  not metered: %s in %u entries\n", p->notes[i].key, p->notes[i].count);
}

static void F30_every_key_of_the_litellm_map_imports_or_says_why(void **state)
{
    struct prices p;
    load(&p, state, litellm_map(state), "2026-08-01");
    print_reasons(&p);
    check_rows(&p);
    size_t i, n;
    yyjson_val *key, *entry;
    yyjson_obj_foreach(yyjson_doc_get_root(p.doc), i, n, key, entry)
    {
        const char *reason = skip_reason(&p, prices_str(key));
        if ((prices_find(&p, prices_str(key)) != NULL) == (reason != NULL))
            fail_msg("%s: %s", yyjson_get_str(key), reason ? reason : "neither row nor reason");
    }
    if (data_is_sample(state)) {
        assert_int_equal(p.n_skips, 3);
        assert_int_equal(point_of(&p, "claude-wren@us", 0, PROTO_UNIT_input, 0),
                         INT64_C(4400000000000));
        assert_int_equal(point_of(&p, "paint-tern", 0, PROTO_UNIT_image, 0),
                         INT64_C(35000000000000000));
        assert_int_equal(point_of(&p, "gpt-tern", PROTO_CLASS_flex, PROTO_UNIT_cache_read, 0),
                         INT64_C(218750000000));
    } else {
        assert_int_equal(point_of(&p, "claude-opus-4-6@fast+us", 0, PROTO_UNIT_input, 0),
                         INT64_C(33000000000000));
        assert_int_equal(point_of(&p, "azure/dall-e-3@hd+1024x1792", 0, PROTO_UNIT_image, 0),
                         point_of(&p, "azure/hd/1024-x-1792/dall-e-3", 0, PROTO_UNIT_image, 0));
        assert_int_equal(point_of(&p, "gpt-4o", PROTO_CLASS_standard, PROTO_UNIT_input, 0),
                         INT64_C(2500000000000));
        assert_int_equal(point_of(&p, "gpt-5", PROTO_CLASS_flex, PROTO_UNIT_cache_read, 0),
                         INT64_C(62500000000));
    }
    prices_close(&p);
}

/* A row whose input or output would be free, though the catalogue does not say 0, is no price. */
static void F30_half_a_price_is_none(void **state)
{
    (void)state;
    struct prices p =
        from_text("{\"x\": {\"litellm_provider\": \"x\", \"mode\": \"chat\", "
                  "\"output_cost_per_token\": 1e-6},"
                  "\"in\": {\"mode\": \"chat\", \"input_cost_per_token\": 1e-6},"
                  "\"free\": {\"mode\": \"chat\", \"input_cost_per_token\": 0, "
                  "\"output_cost_per_token\": 1e-6},"
                  "\"router\": {\"mode\": \"chat\", \"input_cost_per_token\": 1e-6, "
                  "\"output_cost_per_token\": 0},"
                  "\"gift\": {\"mode\": \"chat\", \"input_cost_per_request\": 0, "
                  "\"input_cost_per_token\": 0, \"output_cost_per_token\": 0},"
                  "\"call\": {\"mode\": \"chat\", \"input_cost_per_request\": 1, "
                  "\"output_cost_per_token\": 1e-6},"
                  "\"vector\": {\"mode\": \"embedding\", \"input_cost_per_token\": 1e-6}}",
                  "2026-08-01");
    assert_int_equal(p.n_rows, 3);
    assert_string_equal(skip_reason(&p, proto_str_of("x")), PRICES_NO_INPUT);
    assert_non_null(skip_reason(&p, proto_str_of("in")));
    assert_non_null(skip_reason(&p, proto_str_of("free")));
    assert_non_null(skip_reason(&p, proto_str_of("router")));
    assert_non_null(prices_find(&p, proto_str_of("gift"))); /* the operator says so */
    prices_close(&p);
    p = from_text("[{\"id\": \"a\", \"models\": [{\"id\": \"m\", \"prices\": {\"output_mtok\": 1}},"
                  "{\"id\": \"v\", \"prices\": {\"input_mtok\": 1}}]}]",
                  "2026-08-01");
    assert_string_equal(skip_reason(&p, proto_str_of("a/m")), PRICES_NO_INPUT);
    assert_non_null(prices_find(&p, proto_str_of("v")));
    prices_close(&p);
}

/* No usage reports these searches, so each call pays for one. */
static void F8_a_search_model_pays_for_its_search(void **state)
{
    (void)state;
#define TOKENS "\"mode\": \"chat\", \"input_cost_per_token\": 1e-6, \"output_cost_per_token\": 1e-6"
#define SEARCH ", \"search_context_cost_per_query\": {\"low\": 0.01, \"high\": 0.03}"
    struct prices p =
        from_text("{\"x-search-preview\": {\"litellm_provider\": \"x\", " TOKENS SEARCH "},"
                  "\"p/sonar\": {" TOKENS SEARCH "},"
                  "\"y-search\": {\"litellm_provider\": \"x\", " TOKENS "},"
                  "\"p/sonar-2026-01-02\": {" TOKENS "},"
                  "\"plain\": {" TOKENS SEARCH "},"
                  "\"perplexity/perplexity/sonar\": {" TOKENS SEARCH "},"
                  "\"x-search-2\": {" TOKENS "}, \"nousresearch\": {" TOKENS "}}",
                  "2026-08-01");
    const int64_t price = INT64_C(30000000000000000);
    assert_int_equal(point_of(&p, "x-search-preview", 0, PROTO_UNIT_request, 0), price);
    assert_int_equal(point_of(&p, "p/sonar", 0, PROTO_UNIT_request, 0), price);
    assert_int_equal(point_of(&p, "p/sonar-2026-01-02", 0, PROTO_UNIT_request, 0), price);
    assert_int_equal(point_of(&p, "y-search", 0, PROTO_UNIT_request, 0), price);
    assert_int_equal(point_of(&p, "plain", 0, PROTO_UNIT_web_search, 0), price);
    assert_true(point_of(&p, "plain", 0, PROTO_UNIT_request, 0) <= 0);
    assert_true(point_of(&p, "perplexity/perplexity/sonar", 0, PROTO_UNIT_request, 0) <= 0);
    assert_non_null(skip_reason(&p, proto_str_of("x-search-2")));
    assert_non_null(prices_find(&p, proto_str_of("nousresearch")));
    prices_close(&p);
}

static void F30_litellm_tiers_classes_and_units(void **state)
{
    (void)state;
    struct prices p = from_text(
        "{\"m\": {\"litellm_provider\": \"x\", \"mode\": \"chat\", \"max_tokens\": 4096,"
        "\"input_cost_per_token\": 1.5e-07, \"output_cost_per_token\": 0.000001,"
        "\"input_cost_per_token_above_200k_tokens\": 3e-07,"
        "\"input_cost_per_token_priority\": 5E-7, \"output_cost_per_token_batches\": 5e-07,"
        "\"cache_creation_input_token_cost_above_1hr_above_200k_tokens\": 4e-06,"
        "\"search_context_cost_per_query\": {\"low\": 0.01, \"high\": 0.03},"
        "\"file_search_cost_per_1k_calls\": 2.5},"
        "\"tiered\": {\"tiered_pricing\": [{\"range\": [0, 32000.0], \"input_cost_per_token\": "
        "1e-6},"
        "{\"range\": [32000.0, 64000], \"input_cost_per_token\": 2e-6}]},"
        "\"a/1024-x-512/i\": {\"mode\": \"image_generation\", \"input_cost_per_pixel\": "
        "2.0751953125e-09},"
        "\"fine\": {\"input_cost_per_token\": 1.0000000000000000001e-09},"
        "\"chat-by-image\": {\"mode\": \"chat\", \"output_cost_per_image\": 0.04},"
        "\"bad\": {\"input_cost_per_token\": -1}, \"none\": {\"mode\": \"chat\"},"
        "\"sample_spec\": {\"input_cost_per_token\": 0.0}}",
        "2026-08-01");
    check_rows(&p);
    assert_int_equal(p.n_rows, 4);
    assert_int_equal(point_of(&p, "m", 0, PROTO_UNIT_input, 200000), INT64_C(150000000000));
    assert_int_equal(point_of(&p, "m", 0, PROTO_UNIT_input, 200001), INT64_C(300000000000));
    assert_int_equal(point_of(&p, "m", PROTO_CLASS_priority, PROTO_UNIT_input, 0),
                     INT64_C(500000000000));
    assert_int_equal(point_of(&p, "m", PROTO_CLASS_batch, PROTO_UNIT_output, 0),
                     INT64_C(500000000000));
    assert_int_equal(point_of(&p, "m", 0, PROTO_UNIT_cache_write_1h, 300000),
                     INT64_C(4000000000000));
    assert_int_equal(point_of(&p, "m", 0, PROTO_UNIT_web_search, 0), INT64_C(30000000000000000));
    assert_int_equal(point_of(&p, "tiered", 0, PROTO_UNIT_input, 32001), INT64_C(2000000000000));
    assert_int_equal(point_of(&p, "a/1024-x-512/i", 0, PROTO_UNIT_image, 0),
                     INT64_C(1088000000000000));
    assert_int_equal(point_of(&p, "fine", 0, PROTO_UNIT_input, 0), 1000000001);
    assert_int_equal(prices_find(&p, proto_str_of("m"))->max_output, 4096);
    assert_string_equal(p.notes[0].key, "file_search_cost_per_1k_calls");
    assert_non_null(skip_reason(&p, proto_str_of("chat-by-image")));
    assert_non_null(skip_reason(&p, proto_str_of("bad")));
    assert_non_null(skip_reason(&p, proto_str_of("none")));
    prices_close(&p);
}

static void F30_genai_names_dates_and_conditions(void **state)
{
    (void)state;
    static const char text[] =
        "[{\"id\": \"one\", \"model_match\": {\"starts_with\": \"own-\"}, \"models\": ["
        "{\"id\": \"own-a\", \"match\": {\"or\": [{\"equals\": \"own-a-1\"}, {\"regex\": "
        "\"^own-a-\\\\d{2}$\"}]},"
        " \"prices\": [{\"prices\": {\"input_mtok\": 2}}, {\"constraint\": {\"start_date\": "
        "\"2026-03-01\"},"
        " \"prices\": {\"input_mtok\": 3, \"requests_kcount\": 5}}]},"
        "{\"id\": \"night\", \"match\": {\"equals\": \"night\"}, \"prices\": [{\"prices\": "
        "{\"input_mtok\": 1}},"
        "{\"constraint\": {\"start_time\": \"00:30:00Z\", \"end_time\": \"16:30:00Z\"}, "
        "\"prices\": {\"input_mtok\": 4}}]},"
        "{\"id\": \"gone\", \"match\": {\"equals\": \"gone\"}, \"prices\": {}},"
        "{\"id\": \"zero\", \"match\": {\"equals\": \"zero\"}, \"prices\": {\"input_mtok\": 1, "
        "\"output_mtok\": 0}},"
        "{\"id\": \"gift:free\", \"match\": {\"equals\": \"gift:free\"}, \"prices\": {}}]},"
        "{\"id\": \"two\", \"fallback_model_providers\": [\"one\"], \"models\": ["
        "{\"id\": \"own-a\", \"match\": {\"and\": [{\"starts_with\": \"OWN\"}, {\"ends_with\": "
        "\"a\"}]},"
        " \"prices\": {\"input_mtok\": {\"base\": 9, \"tiers\": [{\"start\": 1000, \"price\": "
        "10}]}}},"
        "{\"id\": \"night\", \"match\": {\"contains\": \"night\"}, \"prices\": {\"input_mtok\": "
        "0.3}}]}]";
    struct prices p = from_text(text, "2026-02-28");
    struct proto_price m;
    check_rows(&p);
    assert_int_equal(point_of(&p, "one/own-a-1", 0, PROTO_UNIT_input, 0), INT64_C(2000000000000));
    assert_int_equal(point_of(&p, "one/night", 0, PROTO_UNIT_input, 0), INT64_C(4000000000000));
    prices_close(&p);

    p = from_text(text, "2026-03-01T20:00:00Z");
    assert_int_equal(point_of(&p, "own-a", 0, PROTO_UNIT_input, 0), INT64_C(3000000000000));
    assert_int_equal(point_of(&p, "own-a", 0, PROTO_UNIT_request, 0), INT64_C(5000000000000000));
    assert_int_equal(point_of(&p, "one/night", 0, PROTO_UNIT_input, 0), INT64_C(1000000000000));
    assert_int_equal(point_of(&p, "two/own-a", 0, PROTO_UNIT_input, 1001), INT64_C(10000000000000));
    assert_int_equal(point_of(&p, "gift:free", 0, PROTO_UNIT_input, 0), 0);
    assert_null(prices_find(&p, proto_str_of("night"))); /* two providers have different prices */
    assert_non_null(skip_reason(&p, proto_str_of("night")));
    assert_non_null(skip_reason(&p, proto_str_of("one/gone")));
    assert_non_null(skip_reason(&p, proto_str_of("one/zero")));
    assert_int_equal(genai_match(&p, proto_str_of("two"), proto_str_of("own-a-42"), &m), 0);
    assert_int_equal(m.points.e[0].price,
                     INT64_C(3000000000000)); /* its provider names "one" as a fallback */
    assert_int_equal(genai_match(&p, proto_str_of("one"), proto_str_of("own-a-421"), &m), -ENOENT);
    prices_close(&p);
}

/* One entry of the LiteLLM map. Prices in the tests below are in cents for a million tokens. */
static struct prices from_entry(const char *provider, const char *name, const char *members)
{
    char text[8192];
    snprintf(text, sizeof text, "{\"%s\": {\"litellm_provider\": \"%s\", \"mode\": \"chat\"%s}}",
             name, provider, members);
    return from_text(text, "2026-08-01");
}

#define CENT INT64_C(10000000000)
#define KEY(key, cents) ", \"" key "\": " #cents "e-8"
#define IN(end, cents) KEY("input_cost_per_token" end, cents)
#define OUT(end, cents) KEY("output_cost_per_token" end, cents)
#define READ(end, cents) KEY("cache_read_input_token_cost" end, cents)
#define WRITE(end, cents) KEY("cache_creation_input_token_cost" end, cents)
#define LONG "_above_200k_tokens"
#define CELL(class, unit, input) PROTO_CLASS_##class, PROTO_UNIT_##unit, input

static void F8_a_missing_price_is_derived(void **state)
{
    (void)state;
    static const struct {
        const char *provider, *name, *members; /* besides 100 for input and 400 for output */
        unsigned class, unit;
        int64_t input, cents;
    } cases[] = {
        /* tiers */
        {"x", "m", IN(LONG, 300), CELL(standard, output, 200001), 1200},
        {"x", "m", IN(LONG, 300), CELL(standard, output, 200000), 400},
        {"x", "m", IN(LONG, 50), CELL(standard, output, 200001), 400},
        {"x", "m", OUT(LONG, 800), CELL(standard, input, 200001), 200},
        {"x", "gpt-9", IN(LONG, 200), CELL(standard, output, 200001), 600},
        {"x", "gpt-9", OUT(LONG, 600), CELL(standard, input, 200001), 200},
        {"x", "m", OUT(LONG, 600) KEY("output_cost_per_reasoning_token", 800),
         CELL(standard, reasoning, 200001), 1200},
        /* the cache */
        {"x", "a-Claude", "", CELL(standard, cache_write, 0), 125},
        {"x", "a-Claude", "", CELL(standard, cache_read, 0), 100},
        {"anthropic", "m", "", CELL(standard, cache_read, 0), 10},
        {"x", "claude", WRITE("_above_1hr", 200) IN(LONG, 200),
         CELL(standard, cache_write_1h, 200001), 400},
        {"x", "claude", WRITE("_above_1hr" LONG, 400) IN(LONG, 200),
         CELL(standard, cache_write_1h, 0), 200},
        {"x", "claude", WRITE("", 125) WRITE("_above_1hr", 40), CELL(standard, cache_write_1h, 0),
         200},
        {"x", "claude", IN("_batches", 50) IN(LONG, 200), CELL(batch, cache_write_1h, 200001), 200},
        {"x", "m", WRITE("", 125), CELL(standard, cache_write_1h, 0), 200},
        {"x", "m", WRITE("", 0), CELL(standard, cache_write, 0), 100},
        {"x", "m", "", CELL(standard, cache_write_1h, 0), 100},
        {"dashscope", "m", "", CELL(standard, cache_write, 0), 125},
        {"azure", "gpt-5.6", "", CELL(standard, cache_write, 0), 125},
        {"x", "m", READ("", 10) KEY("input_cost_per_audio_token", 700),
         CELL(standard, audio_cache_read, 0), 70},
        /* surcharges */
        {"x", "m", IN("_priority", 300), CELL(priority, output, 0), 1200},
        {"x", "m", IN(LONG, 200) IN(LONG "_priority", 600), CELL(priority, input, 0), 300},
        {"x", "m", OUT("_priority", 800) KEY("output_cost_per_image_token", 3000),
         CELL(priority, image_output, 0), 6000},
        {"x", "m", "", CELL(priority, input, 0), 100},
        {"openai", "o3", READ("", 10), CELL(priority, cache_read, 0), 20},
        {"openai", "gpt-5.5", "", CELL(priority, output, 0), 1000},
        {"openai", "gpt-5.5", IN("_priority", 150), CELL(priority, output, 0), 600},
        {"groq", "gpt-oss-20b", "", CELL(priority, output, 0), 400},
        {"gemini", "gemini-9", IN(LONG, 200), CELL(priority, input, 200001), 400},
        /* discounts hold only where they are certain */
        {"anthropic", "m", IN(LONG, 200), CELL(batch, cache_write_1h, 200001), 200},
        {"anthropic", "m", IN("_batches", 70), CELL(batch, input, 0), 70},
        {"x", "claude", "", CELL(batch, input, 0), 100},
        {"openai", "gpt-9", "", CELL(flex, input, 0), 100},
        {"openai", "gpt-9", IN("_flex", 50), CELL(flex, output, 0), 400},
        {"openai", "gpt-9", IN("_flex", 50) READ("", 10), CELL(flex, cache_read, 0), 5},
        {"x", "m", IN("_flex", 50) READ("", 10), CELL(flex, cache_read, 0), 10},
        {"x", "m", IN("_flex", 50) READ("", 80), CELL(flex, cache_read, 0), 50},
        {"x", "m", IN("_flex", 50) KEY("input_cost_per_audio_token", 700),
         CELL(flex, audio_input, 0), 700},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char members[1024];
        snprintf(members, sizeof members, IN("", 100) OUT("", 400) "%s", cases[i].members);
        struct prices p = from_entry(cases[i].provider, cases[i].name, members);
        check_rows(&p);
        int64_t got = point_of(&p, cases[i].name, cases[i].class, cases[i].unit, cases[i].input);
        if (got != cases[i].cents * CENT)
            fail_msg("case %zu, %s%s: %lld", i, cases[i].name, members, (long long)got);
        prices_close(&p);
    }
}

/* With each further tier the row needs 20 points more. */
static void F8_a_row_with_too_many_points_gets_dearer(void **state)
{
    (void)state;
    char members[4096] = IN("", 100) OUT("", 400) IN("_priority", 200) IN("_flex", 50)
        OUT("_flex", 200) IN("_batches", 50) OUT("_batches", 200);
    static const int percent[PROTO_CLASS_COUNT] = {100, 200, 50, 50};
    for (int tiers = 1; tiers <= 40; tiers++) {
        const size_t n = strlen(members);
        snprintf(members + n, sizeof members - n,
                 ", \"input_cost_per_token_above_%dk_tokens\": %de-8", tiers, 100 * (tiers + 2));
        struct prices p = from_entry("anthropic", "m", members);
        check_rows(&p);
        assert_int_equal(p.rows[0].rounded_up, tiers > 2);
        assert_int_equal(point_of(&p, "m", CELL(priority, cache_write_1h, 0)), 400 * CENT);
        for (int64_t t = 1; t <= tiers; t++)
            for (unsigned c = 0; c < PROTO_CLASS_COUNT; c++) {
                const int64_t bill = 2 * (t + 2) * percent[c] * CENT;
                const int64_t got = point_of(&p, "m", c, PROTO_UNIT_cache_write_1h, t * 1000 + 1);
                assert_true(p.rows[0].rounded_up ? got >= bill : got == bill);
            }
        prices_close(&p);
    }
}

static void F30_unknown_members_of_genai_drop_no_model(void **state)
{
    (void)state;
    struct prices p = from_text(
        "[{\"id\": \"a\", \"k0\": 1, \"models\": ["
        "{\"id\": \"m\", \"k1\": 1, \"match\": {\"or\": [{\"k2\": \"x\"}, {\"k3\": 1, \"equals\": "
        "\"m2\"}]},"
        " \"prices\": [{\"prices\": {\"input_mtok\": 1, \"output_mtok\": 9, \"k4\": [], "
        "\"cache_read_mtok\": 0.1}, \"k5\": 1},"
        " {\"constraint\": {\"k6\": \"monday\"}, \"prices\": {\"output_mtok\": 5, \"input_mtok\":"
        " {\"base\": 2, \"k7\": 1, \"tiers\": [{\"start\": 9, \"price\": 3, \"k8\": 1}]}}}]},"
        "{\"id\": \"film\", \"prices\": {\"input_mtok\": 1, \"output_video_mtok\": 7}},"
        "{\"id\": \"tool\", \"prices\": {\"web_searches_kcount\": 1}}]}]",
        "2026-08-01");
    check_rows(&p);
    /* Either alternative may apply, so each unit has its higher price. */
    assert_int_equal(point_of(&p, "m2", CELL(standard, input, 0)), 200 * CENT);
    assert_int_equal(point_of(&p, "m2", CELL(standard, output, 0)), 900 * CENT);
    assert_int_equal(point_of(&p, "m2", CELL(standard, cache_read, 10)), 300 * CENT);
    assert_int_equal(point_of(&p, "film", CELL(standard, output, 0)), 700 * CENT);
    assert_string_equal(skip_reason(&p, proto_str_of("a/tool")), PRICES_NOT_METERED);
    unsigned named = 0;
    for (uint32_t i = 0; i < p.n_notes; i++)
        if (p.notes[i].kind == PRICES_NOT_KNOWN)
            named |= 1u << (p.notes[i].key[1] - '0');
    assert_int_equal(named, 0x1ff);
    prices_close(&p);
}

static void F30_what_is_no_catalogue_is_refused_with_the_cause(void **state)
{
    (void)state;
    static const char *const bad[] = {"",
                                      "[",
                                      "{}",
                                      "[]",
                                      "17",
                                      "{\"a\"}",
                                      "{\"a\": 1}",
                                      "[{\"models\": 3}]",
                                      "[{\"id\": \"x\"}]",
                                      "{\"a\": {\"b\": 1}}"};
    struct prices p;
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        char error[PRICES_ERROR_MAX] = "";
        assert_int_equal(prices_open(&p, bad[i], strlen(bad[i]), "2026-08-01", error), -EINVAL);
        assert_true(error[0] != '\0');
    }
    static const char *const at[] = {
        "", "2026", "2026-13-01", "2026-01-01T25:00:00Z", "2026-01-01T00:00:00", "01.02.2026"};
    for (size_t i = 0; i < sizeof at / sizeof *at; i++) {
        char error[PRICES_ERROR_MAX] = "";
        assert_int_equal(prices_open(&p, "{}", 2, at[i], error), -EINVAL);
        assert_non_null(strstr(error, "date"));
    }
}

/* ---- cases ---- */
typedef void case_fn(yyjson_val *c, void *ctx);

/* Calls fn for each line. */
static void each_case(void **state, const char *name, case_fn *fn, void *ctx)
{
    FILE *f = fopen(data_path(state, name), "rb");
    assert_non_null(f);
    char *line = NULL;
    size_t cap = 0;
    for (ssize_t n; (n = getline(&line, &cap, f)) > 0;) {
        yyjson_doc *doc = yyjson_read_opts(line, (size_t)n, YYJSON_READ_NUMBER_AS_RAW, NULL, NULL);
        assert_non_null(doc);
        fn(yyjson_doc_get_root(doc), ctx);
        yyjson_doc_free(doc);
    }
    free(line);
    fclose(f);
}

struct tokencost {
    struct prices map;
    int exact, same_in_map, inconsistent;
};

static void tokencost_case(yyjson_val *c, void *ctx)
{
    struct tokencost *t = ctx;
    const char *type = yyjson_get_str(yyjson_obj_get(c, "token_type"));
    unsigned unit = strcmp(type, "input") == 0    ? PROTO_UNIT_input
                    : strcmp(type, "output") == 0 ? PROTO_UNIT_output
                                                  : PROTO_UNIT_cache_read;
    struct proto_units units = {{0}};
    struct proto_price price = {.points.n = 0};
    int64_t value, expected, cost;
    units.n[unit] = prices_tokens(yyjson_obj_get(c, "tokens"));
    assert_int_equal(prices_number(yyjson_obj_get(c, "price_per_token"), PRICES_SHIFT_UNIT, &value),
                     0);
    assert_int_equal(prices_number(yyjson_obj_get(c, "expected_cost"), 9, &expected), 0);
    assert_int_equal(prices_point(&price, 0, unit, 0, value), 0);
    assert_int_equal(proto_price_cost(price.points.e, price.points.n, 0, &units, &cost), 0);
    if (!yyjson_get_bool(yyjson_obj_get(c, "consistent"))) {
        t->inconsistent++; /* the case's own cost is not tokens times price */
        return;
    }
    assert_int_equal(cost, expected);
    t->exact++;
    const struct proto_price *row = prices_find(&t->map, prices_str(yyjson_obj_get(c, "model")));
    if (row && proto_price_of(row->points.e, row->points.n, 0, unit, units.n[unit]) == value) {
        assert_int_equal(proto_price_cost(row->points.e, row->points.n, 0, &units, &cost), 0);
        assert_int_equal(cost, expected);
        t->same_in_map++;
    }
}

static void F8_tokencost_cases_are_exact(void **state)
{
    struct tokencost t = {.exact = 0};
    load(&t.map, state, litellm_map(state), "2026-08-01");
    each_case(state, "prices/tokencost_tests.jsonl", tokencost_case, &t);
    print_message("tokencost: %d exact (%d of them from the map too), %d not consistent\n", t.exact,
                  t.same_in_map, t.inconsistent);
    assert_true(data_is_sample(state) ? t.same_in_map == 6 : t.exact > 30 && t.inconsistent <= 1);
    prices_close(&t.map);
}

/* Reads the usage as the edge does when it meters a call. Returns the name of the report's
 * shape. */
static const char *read_usage(yyjson_val *usage, const char *flavor, struct proto_units *u)
{
    struct edge_usage seen = {.seen = false};
    assert_true(edge_usage_read(&seen, usage));
    bool embeddings = strcmp(flavor, "embeddings") == 0;
    if (embeddings)
        seen = (struct edge_usage){.seen = true, .prompt = seen.prompt};
    edge_usage_units(&seen, u);
    return embeddings                                      ? "OpenAI embeddings"
           : yyjson_obj_get(usage, "prompt_tokens")        ? "OpenAI chat"
           : yyjson_obj_get(usage, "input_tokens_details") ? "OpenAI responses"
                                                           : "Anthropic messages";
}

enum { SHAPES_MAX = 8 };
struct usages {
    struct prices catalogue;
    struct {
        const char *shape;
        int exact, wrong, no_rule, unpriced;
    } by[SHAPES_MAX];
    int others;
};

/* The data prices some bodies as if they were of another API, without their cached tokens. */
static bool misread(yyjson_val *usage, const char *flavor)
{
    return !yyjson_obj_get(usage, "prompt_tokens") &&
           (strcmp(flavor, "responses") == 0) != !!yyjson_obj_get(usage, "input_tokens_details");
}

/* Gemini reports thinking tokens only in the total. Google bills them and the edge charges them,
 * but the table of cases does not. */
static bool tells_in_total(yyjson_val *usage)
{
    int64_t total = 0, input = 0, output = 0;
    return edge_json_count(yyjson_obj_get(usage, "total_tokens"), &total) &&
           edge_json_count(yyjson_obj_get(usage, "prompt_tokens"), &input) &&
           edge_json_count(yyjson_obj_get(usage, "completion_tokens"), &output) &&
           yyjson_obj_get(usage, "completion_tokens_details") == NULL && total > input + output;
}

/* Anthropic reports the tokens that it used to shorten the conversation, or for an advisor, only in
 * this list. It bills them and the edge charges them, but the table of cases does not. */
static bool tells_in_iterations(yyjson_val *usage)
{
    size_t i, max;
    yyjson_val *item;
    yyjson_arr_foreach(yyjson_obj_get(usage, "iterations"), i, max, item)
    {
        if (!yyjson_equals_str(yyjson_obj_get(item, "type"), "message"))
            return true;
    }
    return false;
}

static void usage_case(yyjson_val *c, void *ctx)
{
    struct usages *s = ctx;
    const char *flavor = yyjson_get_str(yyjson_obj_get(c, "api_flavor"));
    yyjson_val *usage = yyjson_obj_get(yyjson_obj_get(c, "response_body"), "usage");
    struct proto_str provider = prices_str(yyjson_obj_get(c, "provider"));
    struct proto_str model = prices_str(yyjson_obj_get(c, "model"));
    struct proto_units units = {{0}};
    if (!usage || misread(usage, flavor)) { /* or Google's own API, which the edge does not speak */
        s->others++;
        return;
    }
    const char *shape = read_usage(usage, flavor, &units);
    unsigned k = 0;
    while (k < SHAPES_MAX - 1 && s->by[k].shape && strcmp(s->by[k].shape, shape) != 0)
        k++;
    s->by[k].shape = shape;
    struct proto_price price;
    int64_t cost, expected;
    assert_int_equal(prices_number(yyjson_obj_get(c, "expected_total"), 9, &expected), 0);
    int rv = genai_match(&s->catalogue, provider, model, &price);
    if (rv) {
        print_message("%s: %.*s %.*s (%s)\n",
                      rv == -ENOENT ? "no rule matches" : "no price is given", (int)provider.n,
                      provider.p, (int)model.n, model.p, shape);
        /* without a price, the catalogue says zero; here the model has no price (F54) */
        assert_true(rv == -ENOENT || expected == 0);
        s->by[k].no_rule += rv == -ENOENT;
        s->by[k].unpriced += rv == -EINVAL;
        return;
    }
    assert_int_equal(proto_price_cost(price.points.e, price.points.n, 0, &units, &cost), 0);
    if (cost > expected && (tells_in_total(usage) || tells_in_iterations(usage))) {
        s->others++;
        return;
    }
    if (cost == expected)
        s->by[k].exact++;
    else
        s->by[k].wrong++;
    if (cost != expected)
        print_message("%.*s %.*s: %lld, expected %lld\n", (int)provider.n, provider.p, (int)model.n,
                      model.p, (long long)cost, (long long)expected);
}

static void F8_usages_of_the_served_apis_are_priced_exactly(void **state)
{
    struct usages s = {.others = 0};
    int exact = 0;
    load(&s.catalogue, state, GENAI, CASES_AT);
    each_case(state, "prices/genai_prices_usages.jsonl", usage_case, &s);
    for (unsigned k = 0; k < SHAPES_MAX && s.by[k].shape; k++) {
        print_message("%s: %d exact, %d wrong, %d without a rule, %d without a price\n",
                      s.by[k].shape, s.by[k].exact, s.by[k].wrong, s.by[k].no_rule,
                      s.by[k].unpriced);
        assert_int_equal(s.by[k].wrong, 0);
        exact += s.by[k].exact;
        if (strncmp(s.by[k].shape, "OpenAI", 6) == 0)
            assert_int_equal(s.by[k].no_rule, 0);
    }
    print_message("other APIs: %d\n", s.others);
    assert_true(exact >= (data_is_sample(state) ? 11 : 500));
    prices_close(&s.catalogue);
}

static void F30_the_genai_catalogue_imports(void **state)
{
    struct prices p;
    load(&p, state, GENAI, CASES_AT);
    print_reasons(&p);
    check_rows(&p);
    if (data_is_sample(state)) {
        assert_int_equal(point_of(&p, "openai/gpt-tern", 0, PROTO_UNIT_input, 0),
                         INT64_C(1750000000000));
        assert_int_equal(point_of(&p, "gpt-tern-2026-02-03", 0, PROTO_UNIT_input, 0),
                         INT64_C(1750000000000));
        assert_int_equal(point_of(&p, "deepseek/gull", 0, PROTO_UNIT_input, 0),
                         INT64_C(310000000000));
        assert_non_null(skip_reason(&p, proto_str_of("harbour/raft")));
    } else {
        assert_int_equal(point_of(&p, "openai/gpt-4o", 0, PROTO_UNIT_input, 0),
                         INT64_C(2500000000000));
        assert_int_equal(point_of(&p, "gpt-4o-2024-08-06", 0, PROTO_UNIT_input, 0),
                         INT64_C(2500000000000));
        assert_int_equal(point_of(&p, "deepseek/deepseek-chat", 0, PROTO_UNIT_input, 0),
                         INT64_C(270000000000));
    }
    prices_close(&p);
}

/* A row that is set to twice its prices of tokens. One side or both are given, in all their units. */
static struct proto_price doubled(const struct proto_price *row, bool output, struct prices *p)
{
    struct prices_edit e = {.model = row->model};
    for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
        e.price[u] = -1;
    for (const struct proto_point *at = row->points.e; at < row->points.e + row->points.n; at++)
        if (at->class == PROTO_CLASS_standard && at->above == 0 &&
            (proto_unit_is_input(at->unit) || (output && proto_unit_is_output(at->unit))))
            e.price[at->unit] = 2 * at->price;
    assert_int_equal(prices_put(p, row), 0);
    assert_int_equal(prices_set(p, &e), 0);
    return *prices_find(p, row->model);
}

static void check_doubled(const struct proto_price *row, bool output)
{
    static const uint32_t sizes[] = {0, 40000, 150000, 210000, 300000, 2000000};
    struct prices p = {0};
    const struct proto_price now = doubled(row, output, &p);
    assert_null(proto_price_valid(&now));
    for (unsigned c = 0; c < PROTO_CLASS_COUNT; c++)
        for (unsigned u = 0; u < PROTO_UNIT_COUNT; u++)
            for (size_t i = 0; i < sizeof sizes / sizeof *sizes; i++) {
                const bool twice = proto_unit_is_input(u) || (output && proto_unit_is_output(u));
                const int64_t old = prices_at(row, c, u, sizes[i]);
                const int64_t wanted = old > 0 && twice ? 2 * old : old;
                const int64_t found = prices_at(&now, c, u, sizes[i]);
                if (llabs(found - wanted) > 4) /* each factor rounds up */
                    fail_msg("%s, %s in class %u above %u: %lld, not %lld", row->model.p,
                             proto_unit_name(u), c, sizes[i], (long long)found, (long long)wanted);
            }
    prices_close(&p);
}

static void a_new_price_moves_every_tier_and_class_and_nothing_else(void **state)
{
    const char *const files[] = {litellm_map(state), GENAI};
    for (size_t f = 0; f < sizeof files / sizeof *files; f++) {
        struct prices p;
        load(&p, state, files[f], CASES_AT);
        for (uint32_t i = 0; i < p.n_rows; i++) {
            check_doubled(&p.rows[i].price, false);
            check_doubled(&p.rows[i].price, true);
        }
        prices_close(&p);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        DATA_TESTS(F30_every_key_of_the_litellm_map_imports_or_says_why),
        cmocka_unit_test(F30_half_a_price_is_none),
        cmocka_unit_test(F8_a_search_model_pays_for_its_search),
        cmocka_unit_test(F30_litellm_tiers_classes_and_units),
        cmocka_unit_test(F30_genai_names_dates_and_conditions),
        cmocka_unit_test(F8_a_missing_price_is_derived),
        cmocka_unit_test(F8_a_row_with_too_many_points_gets_dearer),
        cmocka_unit_test(F30_unknown_members_of_genai_drop_no_model),
        DATA_TESTS(F30_the_genai_catalogue_imports),
        cmocka_unit_test(F30_what_is_no_catalogue_is_refused_with_the_cause),
        DATA_TESTS(a_new_price_moves_every_tier_and_class_and_nothing_else),
        DATA_TESTS(F8_tokencost_cases_are_exact),
        DATA_TESTS(F8_usages_of_the_served_apis_are_priced_exactly),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

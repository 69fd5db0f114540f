/* SPDX-License-Identifier: Apache-2.0
 * Families of models (F79), and how often a provisional price would have covered the true one.
 * `test_family CATALOGUE` prints that figure for any catalogue, with each model that is not covered.
 */
#include "data_sets.h"
#include "proto/message/provisional.h"
#include "proto/models/family.h"
#include "proto/prices/edit.h"
#include "proto/rules/budget.h"

#include <fnmatch.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#include <cmocka.h>

static void F79_a_name_has_a_family_a_version_and_a_date(void **state)
{
    static const struct {
        const char *model;
        struct proto_family is;
    } rows[] = {
        {"claude-opus-5-6", {"claude-opus", {5, 6}, 0}},
        {"claude-opus-4-5-20251101", {"claude-opus", {4, 5}, 20251101}},
        {"claude-opus-4-5@20251101", {"claude-opus", {4, 5}, 20251101}},
        {"claude-3-5-sonnet-20241022", {"claude-sonnet", {3, 5}, 20241022}},
        {"claude-opus-5-5@fast", {"claude-opus@fast", {5, 5}, 0}},
        {"us.anthropic.claude-opus-4-6-v1:0", {"us.anthropic.claude-opus-v1:0", {4, 6}, 0}},
        {"gpt-6.3-astra", {"gpt-astra", {6, 3}, 0}},
        {"gpt-5.5-2026-04-23", {"gpt", {5, 5}, 20260423}},
        {"gpt-5-2025-08-07", {"gpt", {5}, 20250807}},
        {"gpt-7-pro", {"gpt-pro", {7}, 0}},
        {"gpt-4o-mini-2024-07-18", {"gpt-4o-mini", {0}, 20240718}},
        {"gpt-3.5-turbo-1106", {"gpt-turbo", {3, 5}, 0}},
        {"gpt-4-32k", {"gpt-32k", {4}, 0}},
        {"o4-mini", {"o-mini", {4}, 0}},
        {"gemini-2.5-flash-preview-05-20", {"gemini-flash-preview", {2, 5}, 0}},
        {"gemini-2.5-flash-preview-09-2025", {"gemini-flash-preview", {2, 5}, 20250900}},
        {"gemini-2.0-flash-001", {"gemini-flash", {2, 0}, 1}},
        {"mistral-medium-2604", {"mistral-medium", {0}, 20260400}},
        {"deepseek-v4-pro", {"deepseek-v-pro", {4}, 0}},
        {"qwen3-1.7b", {"qwen-1.7b", {3}, 0}},
        {"qwen2.5-coder-32b", {"qwen-coder-32b", {2, 5}, 0}},
        {"meta/llama-3.1-70b", {"meta/llama-70b", {3, 1}, 0}},
        {"a-1-2-3-4-5", {"a-5", {1, 2, 3, 4}, 0}},
        {"-a--7.-", {"-a--7.-", {0}, 0}},
        {"", {"", {0}, 0}},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct proto_family f;
        proto_family_of(rows[i].model, &f);
        assert_string_equal(f.name, rows[i].is.name);
        if (proto_family_compare(&f, &rows[i].is) != 0)
            fail_msg("%s: version %u.%u, date %u", rows[i].model, f.version[0], f.version[1],
                     f.date);
    }
}

/* ---- backwards ---- */

enum { FACTORS = 4 };
struct backtest {
    unsigned models, covered[FACTORS + 1]; /* by a factor of 1, 2, ... */
};

/* The lowest whole factor by which `older` costs as much as `newer` in each of these units. */
static unsigned factor_for(const struct proto_price *newer, const struct proto_price *older)
{
    static const unsigned units[] = {PROTO_UNIT_input, PROTO_UNIT_output, PROTO_UNIT_cache_read,
                                     PROTO_UNIT_cache_write};
    unsigned factor = 1;
    for (size_t i = 0; i < sizeof units / sizeof *units; i++) {
        const int64_t each = prices_at(older, PROTO_CLASS_standard, units[i], 0);
        const int64_t needed = prices_at(newer, PROTO_CLASS_standard, units[i], 0);
        while (factor <= FACTORS && needed > 0 && each * factor < needed)
            factor++;
    }
    return factor;
}

/* Takes each version of each family once, at its first date, and prices it by the version before. A
 * name with a slash is mostly the same model at a reseller, so it is left out. */
static struct backtest backtest(const struct prices *p, bool prints)
{
    struct backtest b = {0};
    struct proto_family *f = calloc(p->n_rows + 1, sizeof *f);
    assert_non_null(f);
    for (uint32_t i = 0; i < p->n_rows; i++)
        proto_family_of(p->rows[i].price.model.p, &f[i]);
    for (uint32_t i = 0; i < p->n_rows; i++) {
        const struct proto_price *row = &p->rows[i].price;
        uint32_t before = i;
        for (uint32_t k = 0; k < p->n_rows; k++) {
            const int order = proto_family_compare(&f[k], &f[i]);
            if (strcmp(f[k].name, f[i].name) == 0 && (order < 0 || (order == 0 && k < i)) &&
                (before == i || proto_family_compare(&f[k], &f[before]) > 0))
                before = k;
        }
        const struct proto_price *older = &p->rows[before].price;
        if (memcmp(f[before].version, f[i].version, sizeof f->version) == 0 ||
            strchr(row->model.p, '/') || prices_without_option(row->model).n < row->model.n ||
            prices_at(older, PROTO_CLASS_standard, PROTO_UNIT_input, 0) <= 0)
            continue;
        const unsigned factor = factor_for(row, older);
        b.models++;
        for (unsigned k = factor; k <= FACTORS; k++)
            b.covered[k]++;
        if (prints && factor > PROTO_PROVISIONAL_FACTOR)
            printf("not covered: %s after %s\n", row->model.p, older->model.p);
    }
    free(f);
    return b;
}

static struct backtest backtest_of(const char *path, bool prints)
{
    char why[PRICES_ERROR_MAX];
    struct prices p;
    if (prices_load(&p, path, "2026-12-27", why) != 0)
        fail_msg("%s", why);
    const struct backtest b = backtest(&p, prints);
    printf("%s: %u models; covered by a factor of 1, 2, 3, 4: %u, %u, %u, %u\n", path, b.models,
           b.covered[1], b.covered[2], b.covered[3], b.covered[4]);
    prices_close(&p);
    return b;
}

static void F79_the_factor_would_have_covered_most_new_models(void **state)
{
    static const char *const names[] = {"prices/litellm_model_prices_2026-08-01.json",
                                        "prices/genai_prices_v2_2026-08-21.json"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        const struct backtest b = backtest_of(data_path(state, names[i]), false);
        assert_true(b.models >= 50);
        assert_true(b.covered[PROTO_PROVISIONAL_FACTOR] * 100 >= b.models * 80);
    }
}

static void only_a_date_at_the_end_is_taken_off(void **state)
{
    static const char *const rows[][2] = {
        {"gpt-5-2025-08-07", "gpt-5"},
        {"claude-opus-4-5-20251101", "claude-opus-4-5"},
        {"claude-opus-4-5@20251101", "claude-opus-4-5"},
        {"anthropic.claude-opus-4-5-20251101-v1:0", "anthropic.claude-opus-4-5"},
        {"gpt-3.5-turbo-1106", "gpt-3.5-turbo"},
        {"gemini-2.0-flash-001", "gemini-2.0-flash"},
        {"claude-opus-4-5", "claude-opus-4-5"},
        {"gpt-4-1106-preview", "gpt-4-1106-preview"},
        {"text-embedding-004", "text-embedding-004"},
        {"", ""},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct proto_str model = proto_model_undated(proto_str_of(rows[i][0]));
        assert_int_equal(model.n, strlen(rows[i][1]));
        assert_memory_equal(model.p, rows[i][1], model.n);
    }
}

/* The numbers below SHORT_TEXTS give all texts of up to five of these four characters. */
enum { SHORT_TEXTS = 1365 };

static void write_short_text(unsigned number, char *text)
{
    for (; number > 0; number = (number - 1) / 4)
        *text++ = "ab/*"[(number - 1) % 4];
    *text = '\0';
}

static void a_pattern_matches_as_fnmatch_does_from_the_start_or_a_slash(void **state)
{
    char pattern[8], model[8];
    (void)state;
    for (unsigned pair = 0; pair < SHORT_TEXTS * SHORT_TEXTS; pair++) {
        write_short_text(pair / SHORT_TEXTS, pattern);
        write_short_text(pair % SHORT_TEXTS, model);
        bool expected = false;
        for (const char *p = model; *p != '\0'; p++)
            if ((p == model || p[-1] == '/') && fnmatch(pattern, p, 0) == 0)
                expected = true;
        if (proto_model_matches(proto_str_of(pattern), proto_str_of(model)) != expected)
            fail_msg("'%s' with '%s'", pattern, model);
    }
}

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F79_a_name_has_a_family_a_version_and_a_date),
        cmocka_unit_test(only_a_date_at_the_end_is_taken_off),
        cmocka_unit_test(a_pattern_matches_as_fnmatch_does_from_the_start_or_a_slash),
        DATA_TEST(F79_the_factor_would_have_covered_most_new_models, "shared")};
    if (argc > 1)
        return backtest_of(argv[1], true).models == 0;
    return cmocka_run_group_tests(tests, NULL, NULL);
}

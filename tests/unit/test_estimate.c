/* SPDX-License-Identifier: Apache-2.0
 * The upper bound that is held before a call (F1), and which calls have none.
 */
#include "edge/dialect/body.h"
#include "edge/dialect/image.h"
#include "proto/provider/schema.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static struct edge_error error;
static const struct proto_point points[] = {
    {.unit = PROTO_UNIT_input, .price = 1000000000},
    {.unit = PROTO_UNIT_input, .above = 1000, .price = 2000000000}, /* 2 */
    {.unit = PROTO_UNIT_output, .price = 5000000000},               /* 5 */
};

static const struct edge_provider_kind kind;
static struct edge_provider provider = {.kind = &kind};
static const struct edge_route route = {
    .model = "m", .provider = &provider, .image_tokens = SCHEMA_IMAGE_TOKENS};

static int64_t bound(const struct edge_dialect *dialect, const char *body, int64_t max_output)
{
    struct edge_call call = {.dialect = dialect};
    int64_t nanos = -1;
    bool good = edge_call_read(&call, body, strlen(body), &error);
    assert_true(good);
    edge_call_fit(&call, &route, "m", 0, 10);
    assert_int_equal(edge_call_bound(&call, (int64_t)strlen(body) + call.input_tokens, max_output,
                                     points, 3, &nanos),
                     0);
    edge_call_close(&call);
    return nanos;
}

static void F1_input_is_a_token_a_byte(void **state)
{
    (void)state;
    const char *body = "{\"model\":\"m\",\"messages\":[{\"role\":\"user\",\"content\":\"hi\"}]}";
    int64_t input = (int64_t)strlen(body) + EDGE_OVERHEAD_TOKENS + EDGE_MESSAGE_OVERHEAD_TOKENS;
    assert_int_equal(bound(&edge_dialect_chat, body, 0), input);
    assert_int_equal(bound(&edge_dialect_chat, body, 10), input + 50);
}

/* ---- F64: everything has an upper bound ---- */

/* What was read of a chat call with that content, fitted to a model with a context of 1,000,000. */
static struct edge_call fitted(const char *rest, const char *name)
{
    static char body[8192];
    struct edge_call call = {.dialect = &edge_dialect_chat};
    int n = snprintf(body, sizeof body, "{\"model\":\"m\",%s}", rest);
    assert_true(n > 0 && (size_t)n < sizeof body);
    assert_true(edge_call_read(&call, body, (size_t)n, &error));
    edge_call_fit(&call, &route, name, 1000000, 10);
    call.input_tokens += n;
    edge_call_close(&call);
    return call;
}

#define CONTENT(part) "\"messages\":[{\"content\":[" part "]}]"
#define IMAGE(url) CONTENT("{\"type\":\"image_url\",\"image_url\":{\"url\":\"" url "\"}}")

/* Anthropic's published tokenizer makes 15 tokens of U+FDFA, and 7 of U+334A. */
static void F1_characters_that_stand_for_words_count_as_these(void **state)
{
    (void)state;
    static const struct {
        const char *text;
        int64_t tokens;
    } cases[] = {{"\xef\xb7\xba", 15}, {"\\ufdfa", 15}, {"\\uFDFA", 15}, {"\xe3\x8d\x8a", 7}};
    char plain[64], body[64];
    const int64_t none = fitted("\"messages\":[{\"content\":\"\"}]", "m").input_tokens;
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        snprintf(body, sizeof body, "\"messages\":[{\"content\":\"%s\"}]", cases[i].text);
        assert_in_range(fitted(body, "m").input_tokens - none, cases[i].tokens, 40);
    }
    /* Usual text of any language is a token a byte, as ever. */
    static const char *const usual[] = {"plain",        "\xc3\xa4\xc3\xb6", "\xd0\x96",
                                        "\xe4\xb8\xad", "\xe3\x81\x82",     "\xf0\x9f\x98\x80",
                                        "\xe2\x80\x94"};
    for (size_t i = 0; i < sizeof usual / sizeof *usual; i++) {
        snprintf(plain, sizeof plain, "\"messages\":[{\"content\":\"%s\"}]", usual[i]);
        assert_int_equal(fitted(plain, "m").input_tokens - none, strlen(usual[i]));
    }
}

static void F64_images_are_bounded_by_their_size(void **state)
{
    (void)state;
    /* 1000 x 800 pixels: 36 x 29 patches */
    static const char *const sized[] = {
        IMAGE("data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAAA+gAAAMgCAIAAAA"),
        IMAGE("data:image/jpeg;base64,/9j/4AAEAAD/wAARCAMgA+gDASIAAhEBAxEB"),
        IMAGE("data:image/webp;base64,UklGRgAAAABXRUJQVlA4WAoAAAAAAAAA5wMAHwMA"),
        IMAGE("data:image/webp;base64,UklGRgAAAABXRUJQVlA4TAAAAAAv58PHAAAA"),
    };
    for (size_t i = 0; i < sizeof sized / sizeof *sized; i++) {
        struct edge_call call = fitted(sized[i], "m");
        assert_null(call.unbounded);
        assert_int_equal(call.parts.sized_tokens, 36 * 29 * 3 / 2 + 64);
        assert_in_range(call.input_tokens, 1630, 1630 + 250);
        assert_int_equal(fitted(sized[i], "gpt-5-nano").input_tokens - call.input_tokens, 1630);
        assert_in_range(fitted(sized[i], "azure/gpt-4o-mini").input_tokens, 48200, 48500);
    }
    static const char *const unsized[] = {
        IMAGE("https://example.com/a.png"),
        IMAGE("data:image/png,iVBORw0KGgoAAAANSUhEUgAAA"),
        IMAGE("data:image/png;base64,iVBORw0KGgoAAAANSUhEUgAA"),                 /* too short */
        IMAGE("data:image/png;base64,iVBORw0K GgoAAAANSUhEUgAAA+gAAAMgCAIAAAA"), /* not base64 */
        IMAGE("data:image/jpeg;base64,/9j/2gAEAAD/wAARCAMgA+gDASIAAhEBAxEB"),
        IMAGE("data:image/gif;base64,R0lGODlh6AMgA4AAAAAAAP"), /* a picture may exceed the screen */
        IMAGE("data:image/avif;base64,AAAAIGZ0eXBhdmlmAAAAAGF2aWZtaWYx"),
        CONTENT("{\"type\":\"image_url\",\"image_url\":\"https://example.com/a.png\"}"),
        CONTENT("{\"type\":\"image_url\"}"),
    };
    for (size_t i = 0; i < sizeof unsized / sizeof *unsized; i++) {
        struct edge_call call = fitted(unsized[i], "m");
        assert_null(call.unbounded);
        assert_int_equal(call.parts.unsized, 1);
        assert_in_range(call.input_tokens, SCHEMA_IMAGE_TOKENS, SCHEMA_IMAGE_TOKENS + 250);
    }
}

/* The published sizes and counts of three vendors are below the rule. */
static void F64_the_rule_for_images_is_above_what_vendors_count(void **state)
{
    (void)state;
    static const struct {
        uint32_t w, h;
        int64_t tokens;
    } seen[] = {
        {200, 200, 54},     {1000, 1000, 1334}, {1092, 1092, 1590}, /* Claude: w x h / 750 */
        {1024, 1024, 765},  {2048, 4096, 1105},                     /* GPT-4o: tiles of 512 */
        {384, 384, 258},    {960, 540, 1548},   {3000, 400, 6192},  /* Gemini: tiles */
        {1024, 1024, 1659},                                         /* gpt-4.1-mini: 1.62 x 1024 */
    };
    for (size_t i = 0; i < sizeof seen / sizeof *seen; i++)
        assert_true(edge_image_tokens(seen[i].w, seen[i].h) >= seen[i].tokens);
    assert_int_equal(edge_image_tokens(UINT32_MAX, UINT32_MAX), EDGE_IMAGE_TOKENS_MAX);
    assert_int_equal(edge_image_tokens(1, 1), EDGE_IMAGE_TOKENS_LEAST);
}

static struct edge_call with_audio(const char *head)
{
    char text[4096], data[3201];
    memset(data, 'A', sizeof data - 1);
    data[sizeof data - 1] = '\0';
    memcpy(data, head, strlen(head));
    snprintf(
        text, sizeof text,
        CONTENT("{\"type\":\"input_audio\",\"input_audio\":{\"format\":\"wav\",\"data\":\"%s\"}}"),
        data);
    return fitted(text, "m");
}

static void F64_audio_is_bounded_by_its_length_or_by_the_context(void **state)
{
    (void)state;
    static const char *const dense[] = {
        /* WAV: 16,000 samples a second; the same behind another chunk */
        "UklGRgkAAABXQVZFZm10IBAAAAABAAEAgD4AAAB9AAACABAAZGF0YQ8nAAAA",
        "UklGRgkAAABXQVZFSlVOSwUAAABhYmNkZWZmbXQgEAAAAAEAAQCAPgAAAH0AAAIAEABkYXRhDycAAAAA",
        "//NAxAAA",                 /* MP3 */
        "SUQzBAAAAAAABWFiY2Rl//uQ", /* ... behind a title */
    };
    static const char *const sparse[] = {
        /* WAV: 100 samples a second; 8,000 of GSM; 16,000 and then 16 */
        "UklGRgkAAABXQVZFZm10IBAAAAABAAEAZAAAAMgAAAACABAAZGF0YQ8nAAAA",
        "UklGRgkAAABXQVZFZm10IBAAAAAxAAEAQB8AAIA+AAACABAAZGF0YQ8nAAAA",
        "UklGRgkAAABXQVZFZm10IBAAAAABAAEAgD4AAAB9AAACABAAZm10IBAAAAABAAEAEAAAACAAAAACABAAZGF0YQ8n",
        "ZkxhQ",                    /* FLAC */
        "SUQzBAAAAAAABWFiY2RlZkxh", /* ... behind a title */
        "//FQgAAA",                 /* AAC */
        "//sAgAAA",                 /* MP3 with any bit rate */
        "",
    };
    for (size_t i = 0; i < sizeof dense / sizeof *dense; i++) {
        struct edge_call call = with_audio(dense[i]);
        assert_true(call.parts.audio_in);
        assert_in_range(call.input_tokens, 200, 200 + 400);
    }
    for (size_t i = 0; i < sizeof sparse / sizeof *sparse; i++)
        assert_in_range(with_audio(sparse[i]).input_tokens, 1000000, 1000400);
}

static void F64_data_that_is_no_image_may_fill_the_context(void **state)
{
    (void)state;
    static const char *const others[] = {IMAGE("data:application/pdf;base64,JVBERi0xLjcK"),
                                         IMAGE("Data:video/mp4;base64,AAAAIGZ0eXBpc29t"),
                                         IMAGE("data:,x")};
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        assert_in_range(fitted(others[i], "m").input_tokens, 1000000, 1000400);
}

static void F64_files_are_bounded(void **state)
{
    (void)state;
    char text[4096], data[3201];
    memset(data, 'A', sizeof data - 1);
    data[sizeof data - 1] = '\0';
    snprintf(text, sizeof text,
             CONTENT("{\"type\":\"file\",\"file\":{\"file_data\":\"%s\"}},{\"type\":\"video\"}"),
             data);
    struct edge_call call = fitted(text, "m");
    assert_null(call.unbounded);
    assert_in_range(call.input_tokens, 1000000, 1000400); /* there is one context */
    edge_call_fit(&call, &route, "m", 0, 10);
    assert_non_null(call.unbounded);
    edge_call_fit(&call, &route, "m", 5, 10);
    assert_null(call.unbounded);
    /* The provider keeps it for its account, which other organisations use, too. */
    const char *kept =
        "{\"model\":\"m\"," CONTENT("{\"type\":\"file\",\"file\":{\"file_id\":\"f\"}}") "}";
    call = (struct edge_call){.dialect = &edge_dialect_chat};
    assert_false(edge_call_read(&call, kept, strlen(kept), &error));
    assert_string_equal(error.code, "not_served");
    edge_call_close(&call);
}

static int64_t bound_by(const char *rest, const struct proto_point *p, uint32_t n)
{
    int64_t nanos;
    struct edge_call call = fitted(rest, "m");
    assert_int_equal(edge_call_bound(&call, 100, 100, p, n, &nanos), 0);
    return nanos;
}

/* The sum of the prices that an estimate has, in dollars. */
static int64_t dearest_by(const char *rest, const struct proto_point *p, uint32_t n)
{
    struct edge_dearest d;
    struct edge_call call = fitted(rest, "m");
    unsigned class = call.priority ? PROTO_CLASS_priority : PROTO_CLASS_standard;
    edge_call_dearest(&call, 100, p, n, &d);
    return (proto_price_of(p, n, class, d.input, 100) +
            proto_price_of(p, n, class, d.output, 100)) /
           1000000000;
}

static void F64_only_prices_that_can_apply_count(void **state)
{
    (void)state;
    const int64_t one = 1000000000;
    static const char plain[] = "\"messages\":[{\"content\":\"in 1h\"}]";
    const struct {
        struct proto_point dear; /* applies with this, and not without */
        const char *with;
    } cases[] = {
        {{.unit = PROTO_UNIT_cache_write_1h},
         CONTENT("{\"type\":\"text\",\"text\":\"x\",\"cache_control\":{\"ttl\":\"1h\"}}")},
        {{.unit = PROTO_UNIT_cache_write_1h},
         CONTENT("{\"type\":\"text\",\"text\":\"x\",\"cache_control\":{\"ttl\":\"\\u0031h\"}}")},
        {{.unit = PROTO_UNIT_audio_input},
         CONTENT("{\"type\":\"input_audio\",\"input_audio\":{\"format\":\"wav\"}}")},
        {{.unit = PROTO_UNIT_audio_output}, "\"messages\":[{}],\"modalities\":[\"audio\"]"},
        {{.unit = PROTO_UNIT_input, .class = PROTO_CLASS_priority},
         "\"messages\":[{}],\"service_tier\":\"priority\""},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct proto_point p[] = {{.unit = PROTO_UNIT_input, .price = one},
                                  {.unit = PROTO_UNIT_output, .price = one},
                                  cases[i].dear};
        p[2].price = 3 * one;
        assert_int_equal(bound_by(plain, p, 3), 200);
        assert_int_equal(bound_by(cases[i].with, p, 3), 400);
        assert_int_equal(dearest_by(plain, p, 3), 2);
        assert_int_equal(dearest_by(cases[i].with, p, 3), 4);
    }
    struct proto_point tier[] = {{.unit = PROTO_UNIT_input, .price = one},
                                 {.unit = PROTO_UNIT_input, .above = 99, .price = 3 * one}};
    assert_int_equal(bound_by(plain, tier, 2), 300);
    tier[1].above = 100;
    assert_int_equal(bound_by(plain, tier, 2), 100);
    provider.priority_tier = true;
    tier[1] = (struct proto_point){.class = PROTO_CLASS_priority, .price = 3 * one};
    assert_int_equal(bound_by(plain, tier, 2), 300);
    provider.priority_tier = false;
}

static void F1_every_answer_asked_for_counts(void **state)
{
    (void)state;
    const char *one = "{\"model\":\"m\",\"messages\":[{\"content\":\"\"}],\"n\":1}";
    const char *nine = "{\"model\":\"m\",\"messages\":[{\"content\":\"\"}],\"n\":9}";
    assert_int_equal(bound(&edge_dialect_chat, nine, 7) - bound(&edge_dialect_chat, one, 7),
                     8 * 7 * 5);
    const char *best = "{\"model\":\"m\",\"prompt\":[\"a\",\"b\"],\"n\":1,\"best_of\":3}";
    const char *flat = "{\"model\":\"m\",\"prompt\":[\"a\",\"b\"],\"n\":1,\"best_of\":1}";
    assert_int_equal(bound(&edge_dialect_completions, best, 7) -
                         bound(&edge_dialect_completions, flat, 7),
                     2 * 2 * 7 * 5);
}

static void F1_predictions_and_echo_are_billed_as_output(void **state)
{
    (void)state;
    const char *with = "{\"model\":\"m\",\"messages\":[{}],\"prediction\":{\"content\":\"x\"}}";
    const char *without = "{\"model\":\"m\",\"messages\":[{}],\"prediktion\":{\"content\":\"x\"}}";
    assert_int_equal(bound(&edge_dialect_chat, with, 7) - bound(&edge_dialect_chat, without, 7),
                     5 * (int64_t)strlen(with));
}

static void F1_output_bound_of_the_forwarded_request(void **state)
{
    (void)state;
    struct edge_config config = {.default_max_output = 4096};
    struct edge_route plain = {.model = "m"};
    struct edge_call call = {.bounds_output = true};
    assert_int_equal(edge_call_max_output(&call, &plain, &config, 0, 0), 4096);
    assert_int_equal(edge_call_max_output(&call, &plain, &config, 1024, 0), 1024);
    plain.max_output = 512;
    assert_int_equal(edge_call_max_output(&call, &plain, &config, 1024, 0), 512);
    call.max_output = 9000;
    assert_int_equal(edge_call_max_output(&call, &plain, &config, 1024, 0), 9000);
    call.bounds_output = false;
    assert_int_equal(edge_call_max_output(&call, &plain, &config, 1024, 0), 0);
}

static void F1_the_larger_of_two_bounds_counts(void **state)
{
    (void)state;
    struct edge_call call = {.dialect = &edge_dialect_chat};
    const char *body = "{\"model\":\"m\",\"messages\":[{}],\"max_tokens\":10,"
                       "\"max_completion_tokens\":3}";
    assert_true(edge_call_read(&call, body, strlen(body), &error));
    assert_int_equal(call.max_output, 10);
    edge_call_close(&call);
}

static void F1_a_bound_that_does_not_fit_is_refused(void **state)
{
    (void)state;
    struct edge_call call = {.dialect = &edge_dialect_chat};
    int64_t nanos;
    const struct proto_point dear = {.unit = PROTO_UNIT_output, .price = INT64_MAX};
    const char *body = "{\"model\":\"m\",\"messages\":[{}],\"n\":128}";
    assert_true(edge_call_read(&call, body, strlen(body), &error));
    assert_true(edge_call_bound(&call, 1, EDGE_OUTPUT_MAX, &dear, 1, &nanos) < 0);
    assert_true(edge_call_bound(&call, 1, INT64_MAX, &dear, 1, &nanos) < 0);
    edge_call_close(&call);
}

static void F54_calls_without_a_bound_are_known(void **state)
{
    (void)state;
    const struct {
        const char *rest;
        bool unbounded;
    } cases[] = {
        {"\"messages\":[{\"content\":[{\"type\":\"text\",\"text\":\"x\"}]}]", false},
        {"\"messages\":[{\"content\":[{\"type\":\"image_url\",\"image_url\":{}}]}]", false},
        {"\"messages\":[{\"content\":[{\"type\":\"input_audio\"}]}]", true},
        {"\"messages\":[{\"content\":[{\"type\":\"file\"}]}]", true},
        {"\"messages\":[{\"content\":[{\"type\":\"new_thing\"}]}]", true},
        {"\"messages\":[{\"role\":\"assistant\",\"audio\":null}]", false},
        {"\"messages\":[{}],\"tools\":[{\"type\":\"function\"}]", false},
        {"\"messages\":[{}],\"tools\":[{\"type\":\"function\"},{\"type\":\"web_search\"}]", true},
        {"\"messages\":[{}],\"web_search_options\":{}", true},
        {"\"messages\":[{}],\"web_search_options\":null", false},
        {"\"messages\":[{}],\"provider\":{\"only\":[\"dearer\"]}", true},
        {"\"messages\":[{}],\"providerOptions\":{\"gateway\":{\"only\":[\"dearer\"]}}", true},
        {"\"messages\":[{}],\"response_format\":{\"type\":\"json_object\"}", false},
        {"\"messages\":[{\"content\":{\"type\":\"image_url\",\"image_url\":{}}}]", false},
        {"\"messages\":[{}],\"modalities\":[\"text\",\"audio\"]", false},
        {"\"messages\":[{}],\"modalities\":[\"text\",\"image\"]", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char body[512];
        struct edge_call call = {.dialect = &edge_dialect_chat};
        snprintf(body, sizeof body, "{\"model\":\"m\",%s}", cases[i].rest);
        assert_true(edge_call_read(&call, body, strlen(body), &error));
        edge_call_fit(&call, &route, "m", 0, 10); /* the model's context window is not known */
        assert_int_equal(call.unbounded != NULL, cases[i].unbounded);
        edge_call_close(&call);
    }
}

static void F54_another_model_has_no_bound_in_any_api(void **state)
{
    (void)state;
    static const char *const others[] = {"\"models\":[\"dearer\"]",
                                         "\"provider\":{\"only\":[\"a\"]}",
                                         "\"plugins\":[{\"id\":\"web\"}]"};
    for (const struct edge_dialect *const *api = edge_dialects; *api != NULL; api++)
        for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
            if ((*api)->upload == EDGE_UPLOAD_RECORDING)
                continue;
            char body[256];
            struct edge_call call = {.dialect = *api};
            snprintf(body, sizeof body,
                     "{\"model\":\"m\",\"messages\":[{}],\"input\":\"i\",\"query\":\"q\","
                     "\"documents\":[\"d\"],\"prompt\":%s,%s}",
                     (*api)->media == edge_dialect_images.media ? "\"p\"" : "null", others[i]);
            assert_true(edge_call_read(&call, body, strlen(body), &error));
            edge_call_fit(&call, &route, "m", 1000000, 10);
            assert_non_null(call.unbounded);
            edge_call_close(&call);
        }
}

/* Its answer would come later, and nobody would charge it. */
static void F54_a_deferred_answer_is_refused_in_any_api(void **state)
{
    (void)state;
    const char *body = "{\"model\":\"m\",\"messages\":[{}],\"input\":\"i\",\"deferred\":true}";
    for (const struct edge_dialect *const *api = edge_dialects; *api != NULL; api++) {
        struct edge_call call = {.dialect = *api};
        assert_false(edge_call_read(&call, body, strlen(body), &error));
        assert_string_equal(error.code, "not_served");
        edge_call_close(&call);
    }
}

static void F1_tools_bring_text_of_the_providers(void **state)
{
    (void)state;
    const char *none = "\"messages\":[{}],\"tools\":null";
    const char *some = "\"messages\":[{}],\"tools\":[]  ";
    assert_int_equal(fitted(some, "m").input_tokens - fitted(none, "m").input_tokens,
                     EDGE_TOOLS_OVERHEAD_TOKENS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F1_input_is_a_token_a_byte),
        cmocka_unit_test(F1_characters_that_stand_for_words_count_as_these),
        cmocka_unit_test(F64_images_are_bounded_by_their_size),
        cmocka_unit_test(F64_the_rule_for_images_is_above_what_vendors_count),
        cmocka_unit_test(F64_audio_is_bounded_by_its_length_or_by_the_context),
        cmocka_unit_test(F64_data_that_is_no_image_may_fill_the_context),
        cmocka_unit_test(F64_files_are_bounded),
        cmocka_unit_test(F64_only_prices_that_can_apply_count),
        cmocka_unit_test(F1_every_answer_asked_for_counts),
        cmocka_unit_test(F1_predictions_and_echo_are_billed_as_output),
        cmocka_unit_test(F1_output_bound_of_the_forwarded_request),
        cmocka_unit_test(F1_the_larger_of_two_bounds_counts),
        cmocka_unit_test(F1_a_bound_that_does_not_fit_is_refused),
        cmocka_unit_test(F54_calls_without_a_bound_are_known),
        cmocka_unit_test(F54_another_model_has_no_bound_in_any_api),
        cmocka_unit_test(F54_a_deferred_answer_is_refused_in_any_api),
        cmocka_unit_test(F1_tools_bring_text_of_the_providers),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

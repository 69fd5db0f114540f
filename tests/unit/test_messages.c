/* SPDX-License-Identifier: Apache-2.0
 * Requests and answers of Anthropic's messages: what is read, bounded, refused and edited, and what
 * an answer costs.
 */
#include "edge/dialect/dialect.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#define HI "\"messages\":[{\"role\":\"user\",\"content\":\"hi\"}]"
#define CONTENT(part) "\"messages\":[{\"role\":\"user\",\"content\":[" part "]}]"
#define HEAD "{\"model\":\"m\",\"max_tokens\":10,"

static const struct edge_provider provider;
static const struct edge_route route = {.model = "m", .provider = &provider, .image_tokens = 5000};
static struct edge_error error;

/* The call, fitted to a model with a context of 200,000 tokens. */
static struct edge_call call_of(const char *body)
{
    struct edge_call call = {.dialect = &edge_dialect_messages};
    assert_true(edge_call_read(&call, body, strlen(body), &error));
    edge_call_fit(&call, &route, "m", 200000, 10);
    return call;
}

static void assert_forwarded(const char *body, const char *expected)
{
    struct base_buf out;
    struct edge_call call = call_of(body);
    base_buf_init(&out, 0);
    assert_true(edge_call_edit(&call, &route, 100, &out, &error));
    size_t n = base_buf_len(&out);
    assert_int_equal(base_buf_add(&out, "", 1), 0);
    assert_string_equal(n > 0 ? base_buf_at(&out) : "", expected);
    edge_call_close(&call);
    base_buf_close(&out);
}

static void F27_only_missing_bounds_are_added(void **state)
{
    (void)state;
    assert_forwarded(HEAD HI "}", "");
    assert_forwarded("{\"model\":\"m\"," HI "}", "{\"max_tokens\":100,\"model\":\"m\"," HI "}");
    assert_forwarded(HEAD HI ",\"tools\":[{\"name\":\"a\"} , {\"type\":\"web_search_20250305\","
                             "\"max_uses\":5}]}",
                     "");
    assert_forwarded(HEAD HI
                     ",\"tools\": [ {\"name\":\"a,]\"} , { \"type\":\"web_search_20250305\"},"
                     "{\"type\":\"web_fetch_20250910\",\"max_uses\":null}]}",
                     HEAD HI ",\"tools\": [ {\"name\":\"a,]\"} , {\"max_uses\":3, \"type\":"
                             "\"web_search_20250305\"},{\"type\":\"web_fetch_20250910\","
                             "\"max_uses\":3}]}");
}

static void F1_max_tokens_0_writes_nothing(void **state)
{
    (void)state;
    struct edge_call call = call_of("{\"model\":\"m\",\"max_tokens\":0," HI "}");
    assert_false(call.bounds_output);
    edge_call_close(&call);
    assert_forwarded("{\"model\":\"m\",\"max_tokens\":0," HI "}", "");
}

/* ---- F64 ---- */

static void assert_bound(const char *rest, int64_t least, int64_t most)
{
    char body[2048];
    int n = snprintf(body, sizeof body, HEAD "%s}", rest);
    struct edge_call call = call_of(body);
    assert_null(call.unbounded);
    int64_t input = edge_call_hosted_input(&call, n + call.input_tokens, 10, 200000);
    assert_in_range(input, least, most);
    edge_call_close(&call);
}

static void F64_each_part_has_a_bound(void **state)
{
    (void)state;
    assert_bound(HI, 100, 300);
    /* 1000 x 800 pixels, also in the result of a tool */
    const char *png = "{\"type\":\"image\",\"source\":{\"type\":\"base64\",\"media_type\":"
                      "\"image/png\",\"data\":\"iVBORw0KGgoAAAANSUhEUgAAA+gAAAMgCAIAAAA\"}}";
    char body[1024];
    snprintf(body, sizeof body, CONTENT("%s"), png);
    assert_bound(body, 1630, 2000);
    snprintf(body, sizeof body, CONTENT("{\"type\":\"tool_result\",\"content\":[%s]}"), png);
    assert_bound(body, 1630, 2000);
    assert_bound(CONTENT("{\"type\":\"image\",\"source\":{\"type\":\"url\",\"url\":\"u\"}}"), 5000,
                 5400);
    assert_bound(
        CONTENT("{\"type\":\"document\",\"source\":{\"type\":\"base64\",\"data\":\"JVBE\"}}"),
        200000, 200400);
    assert_bound(CONTENT("{\"type\":\"document\",\"source\":{\"type\":\"text\",\"data\":\"a\"}}"),
                 100, 400);
    /* Each search is followed by one more round with all that was there before. */
    assert_bound(HI ",\"tools\":[{\"type\":\"web_search_20250305\",\"max_uses\":2}]", 60000, 70000);
    assert_bound(HI ",\"tools\":[{\"type\":\"bash_20250124\",\"name\":\"bash\"}]", 1000, 3000);
}

static void F64_what_has_no_bound_is_named(void **state)
{
    (void)state;
    static const char *const cases[] = {
        "\"tools\":[{\"type\":\"code_execution_20250825\"}]",
        "\"tools\":[{\"type\":\"web_search_20250305\",\"max_uses\":51}]",
        "\"tools\":[{\"type\":\"web_search_20250305\",\"max_uses\":0}]",
        "\"tools\":[{\"type\":\"web_search_20250305\",\"max_uses\":9000000000000000000},"
        "{\"type\":\"web_fetch_20250910\",\"max_uses\":9000000000000000000}]",
        "\"mcp_servers\":[{}]",
        CONTENT(
            "{\"type\":\"tool_addition\",\"tool\":{\"type\":\"tool_definition\",\"definition\":{"
            "\"type\":\"web_search_20250305\"}}}"),
        "\"fallbacks\":\"default\"",
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char body[512];
        const char *messages = strstr(cases[i], "\"messages\"") != NULL ? "" : HI ",";
        snprintf(body, sizeof body, HEAD "%s%s}", messages, cases[i]);
        struct edge_call call = call_of(body);
        assert_non_null(call.unbounded);
        /* Whatever a client asks for, its bound is a number that is quickly found. */
        assert_in_range(call.parts.hosted, 0, 50);
        assert_in_range(call.parts.searches, 0, 50);
        edge_call_close(&call);
    }
    struct edge_call call = call_of(HEAD CONTENT(
        "{\"type\":\"tool_addition\",\"tool\":{\"definition\":{\"name\":\"a\"}}}") "}");
    assert_null(call.unbounded);
    edge_call_close(&call);
    call = call_of(HEAD HI ",\"speed\":\"standard\",\"inference_geo\":null,"
                           "\"context_management\":{\"edits\":[{\"type\":"
                           "\"clear_thinking_20251015\"}]}}");
    assert_null(call.unbounded);
    assert_int_equal(call.parts.hosted, 0);
    edge_call_close(&call);
}

static void F64_each_round_after_a_search_may_write_a_whole_answer(void **state)
{
    (void)state;
    static const char *const heads[] = {HEAD, "{\"model\":\"m\","}; /* its own bound, the route's */
    for (size_t i = 0; i < sizeof heads / sizeof *heads; i++) {
        char body[256];
        snprintf(body, sizeof body, "%s%s", heads[i],
                 HI ",\"tools\":[{\"type\":\"web_search_20250305\",\"max_uses\":5}]}");
        struct edge_call call = call_of(body);
        assert_int_equal(call.extra_output, 5 * 10);
        edge_call_close(&call);
    }
}

/* Whatever max_tokens says: an answer of 10 tokens may come with a summary of thousands. */
static void F64_a_summary_has_a_bound_of_its_own(void **state)
{
    (void)state;
    struct edge_call call =
        call_of(HEAD HI ",\"context_management\":{\"edits\":[{\"type\":\"compact_20260112\"}]}}");
    assert_int_equal(call.parts.hosted, 1);
    assert_in_range(call.extra_output, 10000, 20000);
    edge_call_close(&call);
}

static void F64_a_fetched_page_may_fill_the_context(void **state)
{
    (void)state;
    struct edge_call call =
        call_of(HEAD HI ",\"tools\":[{\"type\":\"web_fetch_20250910\",\"max_uses\":2}]}");
    /* ... even if earlier calls have shown that the request itself is 500 tokens long */
    assert_int_equal(edge_call_hosted_input(&call, 500, 10, 200000), 400500);
    assert_null(call.unbounded);
    edge_call_fit(&call, &route, "m", 0, 10);
    assert_non_null(call.unbounded);
    edge_call_close(&call);
}

static void F27_a_name_that_appears_twice_hides_no_summary(void **state)
{
    (void)state;
    static const char *const cases[] = {
        "{\"edits\":[],\"edits\":[{\"type\":\"compact_20260112\"}]}",
        "{\"edits\":[{\"type\":\"clear_thinking_20251015\",\"type\":\"compact_20260112\"}]}",
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char body[512];
        struct edge_call call = {.dialect = &edge_dialect_messages};
        snprintf(body, sizeof body, HEAD HI ",\"context_management\":%s}", cases[i]);
        assert_false(edge_call_read(&call, body, strlen(body), &error));
        assert_string_equal(error.code, "duplicate_key");
        edge_call_close(&call);
    }
}

static void F27_what_concerns_the_providers_account_is_refused(void **state)
{
    (void)state;
    static const char *const cases[] = {"\"thread\":{\"type\":\"create\"}", "\"container\":\"c\"",
                                        "\"billing_policy\":{\"type\":\"billing_policy\"}"};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char body[512];
        struct edge_call call = {.dialect = &edge_dialect_messages};
        snprintf(body, sizeof body, HEAD HI ",%s}", cases[i]);
        assert_false(edge_call_read(&call, body, strlen(body), &error));
        assert_int_equal(error.status, 400);
        assert_string_equal(error.code, "not_served");
        edge_call_close(&call);
    }
}

static void F15_the_customer_is_the_user_id_unless_an_agent_made_it(void **state)
{
    (void)state;
    static const struct {
        const char *id, *customer;
    } cases[] = {{"eve", "eve"},
                 {"{\\\"device_id\\\":\\\"1\\\"}", ""},
                 {"user_0123_account__session_4567", ""}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char body[512];
        snprintf(body, sizeof body, HEAD HI ",\"metadata\":{\"user_id\":\"%s\"}}", cases[i].id);
        struct edge_call call = call_of(body);
        assert_string_equal(call.customer, cases[i].customer);
        edge_call_close(&call);
    }
}

/* ---- answers ---- */

static void feed(const struct edge_call *call, struct edge_meter *m, const char *event)
{
    assert_false(edge_dialect_messages.event(call, m, event, strlen(event)));
}

#define START                                                                                      \
    "{\"type\":\"message_start\",\"message\":{\"usage\":{\"input_tokens\":5,"                      \
    "\"cache_creation_input_tokens\":100,\"cache_read_input_tokens\":7,\"cache_creation\":{"       \
    "\"ephemeral_5m_input_tokens\":60,\"ephemeral_1h_input_tokens\":40},\"output_tokens\":1}}}"

static void F28_two_reports_are_merged_field_by_field(void **state)
{
    (void)state;
    struct edge_call call = {.hour_cache = true};
    struct edge_meter m = {0};
    struct proto_units units;
    feed(&call, &m, START);
    assert_true(m.opens && m.usage.seen);
    feed(&call, &m,
         "{\"type\":\"content_block_delta\",\"delta\":{\"type\":\"text_delta\",\"text\":"
         "\"four\"}}");
    assert_int_equal(m.text_bytes, 4);
    /* Compaction and advice are not part of the totals, and what is written late may be kept for an hour. */
    feed(&call, &m,
         "{\"type\":\"message_delta\",\"delta\":{\"stop_reason\":\"end_turn\"},\"usage\":{"
         "\"output_tokens\":50,\"cache_creation_input_tokens\":110,\"input_tokens\":null,"
         "\"server_tool_use\":{\"web_search_requests\":2},\"iterations\":[{\"type\":\"message\","
         "\"input_tokens\":5,\"output_tokens\":50},{\"type\":\"compaction\",\"input_tokens\":1000,"
         "\"output_tokens\":200},{\"type\":\"advisor_message\",\"input_tokens\":300,"
         "\"output_tokens\":40}]}}");
    assert_false(m.opens || m.done);
    feed(&call, &m, "{\"type\":\"message_stop\"}");
    assert_true(m.done);
    edge_usage_units(&m.usage, &units);
    assert_int_equal(units.n[PROTO_UNIT_input], 1305);
    assert_int_equal(units.n[PROTO_UNIT_cache_read], 7);
    assert_int_equal(units.n[PROTO_UNIT_cache_write], 60);
    assert_int_equal(units.n[PROTO_UNIT_cache_write_1h], 50);
    assert_int_equal(units.n[PROTO_UNIT_output], 290);
    assert_int_equal(units.n[PROTO_UNIT_web_search], 2);
}

static void F61_an_error_after_text_leaves_only_the_opening_report(void **state)
{
    (void)state;
    struct edge_call call = {0};
    struct edge_meter m = {0};
    feed(&call, &m, START);
    feed(&call, &m, "{\"type\":\"error\",\"error\":{\"type\":\"overloaded_error\"}}");
    assert_true(m.failed && m.done && m.opens); /* so the output is estimated */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F27_only_missing_bounds_are_added),
        cmocka_unit_test(F1_max_tokens_0_writes_nothing),
        cmocka_unit_test(F64_each_part_has_a_bound),
        cmocka_unit_test(F64_what_has_no_bound_is_named),
        cmocka_unit_test(F64_each_round_after_a_search_may_write_a_whole_answer),
        cmocka_unit_test(F64_a_summary_has_a_bound_of_its_own),
        cmocka_unit_test(F64_a_fetched_page_may_fill_the_context),
        cmocka_unit_test(F27_a_name_that_appears_twice_hides_no_summary),
        cmocka_unit_test(F27_what_concerns_the_providers_account_is_refused),
        cmocka_unit_test(F15_the_customer_is_the_user_id_unless_an_agent_made_it),
        cmocka_unit_test(F28_two_reports_are_merged_field_by_field),
        cmocka_unit_test(F61_an_error_after_text_leaves_only_the_opening_report),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

/* SPDX-License-Identifier: Apache-2.0
 * When the edge closes a stream whose client has left (F95). Times are given, so nothing waits.
 */
#include "edge/money/read_on.h"
#include "tests/sim/wrap.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

enum { TOKEN_NANOS = 10000, INPUT = 100, OUTPUT_MAX = 64000 };
enum { SENT_MS = 1000, REPORT_MS = 2000, LAST_MS = 9000 };

WRAP(const struct edge_price *, edge_prices_find, const struct edge_prices *p, const char *model)
{
    static const struct proto_point points[] = {
        {.unit = PROTO_UNIT_input, .price = (int64_t)TOKEN_NANOS * EDGE_PRICE_UNITS},
        {.unit = PROTO_UNIT_output, .price = (int64_t)TOKEN_NANOS * EDGE_PRICE_UNITS}};
    static const struct edge_price price = {.model = "m", .n_points = 2, .points = points};
    (void)p;
    (void)model;
    return &price;
}

/* Input tokens: the bound of one per byte, the stored context, and the provider's count. */
struct prompt {
    int64_t bound, stored, counted;
};

/* The client has left, and an event has just come. Returns for how many milliseconds the edge reads
 * on, if nothing follows. The rest of the output bound is too expensive to wait for. */
static uint64_t reading_ms_after(struct prompt prompt, const struct edge_dialect *dialect,
                                 const struct edge_meter *meter)
{
    struct edge_profiles profiles = {.table = edge_profile_table_new(1)};
    static const struct edge_config config;
    const struct edge_provider provider = {.kind = edge_kind_named("other"),
                                           .counters = EDGE_COUNTS_RESPONSES};
    const struct edge_route route = {.provider = &provider};
    const struct edge_call call = {
        .dialect = dialect, .stream = true, .bounds_output = true, .choices = 1};
    const int64_t most_nanos = (int64_t)(INPUT + OUTPUT_MAX) * TOKEN_NANOS;
    const struct edge_bound bound = {
        .max_output = OUTPUT_MAX,
        .allowed_output = OUTPUT_MAX,
        .input_tokens = INPUT,
        .round_input = prompt.bound,
        .stored_tokens = prompt.stored,
        .dearest = {.input = PROTO_UNIT_input, .output = PROTO_UNIT_output},
        .cover = {.most_nanos = most_nanos, .most = OUTPUT_MAX, .tokens = OUTPUT_MAX},
        .amount_nanos = most_nanos};
    const struct edge_try t = {.call = &call,
                               .route = &route,
                               .upstream = dialect,
                               .bound = &bound,
                               .count.tokens = prompt.counted,
                               .config = &config,
                               .profiles = &profiles,
                               .now_ms = SENT_MS};
    struct edge_output output;
    edge_answer_expect(&t, &output);
    edge_output_meter(&output, meter, REPORT_MS);
    struct edge_answer answer = {.meter = meter,
                                 .output = &output,
                                 .status = 200,
                                 .until_ms = REPORT_MS,
                                 .end = {.client = EDGE_CLIENT_LEFT},
                                 .running = true,
                                 .is_stream = true};
    struct edge_reading reading = {0};
    while (answer.until_ms < LAST_MS && edge_reads_on(&t, &answer, &reading))
        answer.until_ms++;
    edge_profile_table_release(profiles.table);
    return answer.until_ms - REPORT_MS;
}

static uint64_t reading_ms(const struct edge_dialect *dialect, const struct edge_meter *meter)
{
    return reading_ms_after((struct prompt){0}, dialect, meter);
}

static const struct edge_meter reported = {
    .usage = {.seen = true, .prompt = INPUT, .completion = 10},
    .text_bytes = 40,
    .plain_bytes = 40};

/* A tick can fall between a chat's report and [DONE]. A stream that is closed then pays an estimate. */
static void F95_a_left_stream_waits_a_second_for_the_end_after_its_report(void **state)
{
    (void)state;
    assert_int_equal(reading_ms(&edge_dialect_chat, &reported), 1000);
}

static void F95_a_left_stream_does_not_wait_after_the_report_that_opens_it(void **state)
{
    (void)state;
    struct edge_meter meter = reported;
    meter.opens = true;
    assert_int_equal(reading_ms(&edge_dialect_messages, &meter), 0);
}

/* A chat's count has a token for each byte that the counter does not get, such as Gemini's tools. */
static void F95_a_left_stream_is_read_on_if_its_count_is_mostly_bytes(void **state)
{
    (void)state;
    static const struct edge_meter text = {.text_bytes = 40, .plain_bytes = 40};
    const struct prompt tools = {.bound = 200000, .counted = 190000};
    const struct prompt prose = {.bound = 200000, .counted = 51000};
    const struct prompt stored = {.bound = 200000, .stored = 180000, .counted = 185000};
    assert_int_equal(reading_ms_after(tools, &edge_dialect_chat, &text), LAST_MS - REPORT_MS);
    assert_int_equal(reading_ms_after(prose, &edge_dialect_chat, &text), 0);
    assert_int_equal(reading_ms_after(stored, &edge_dialect_chat, &text), 0);
    assert_int_equal(reading_ms_after(tools, &edge_dialect_responses, &text), 0); /* It is exact. */
}

static void cache_discount_needs_a_complete_report_and_no_parallel_esc(void **state)
{
    (void)state;
    static struct edge_cached cached = {.lock = PTHREAD_MUTEX_INITIALIZER};
    const struct edge_cache_use first = {.whole = 1}, next = {.whole = 2, .earlier = 1};
    edge_cached_note_report(&cached, &first, INPUT, false, 0);
    assert_int_equal(edge_cached_claim(&cached, &next, 1, 2), 0);
    edge_cached_note_report(&cached, &first, INPUT, true, 3);
    assert_int_equal(edge_cached_claim(&cached, &next, 10, 20), INPUT);
    /* Each of these two calls overlaps the one before it. */
    assert_int_equal(edge_cached_claim(&cached, &next, 15, 30), 0);
    assert_int_equal(edge_cached_claim(&cached, &next, 25, 40), 0);
    assert_int_equal(edge_cached_claim(&cached, &next, 45, 50), INPUT);
}

static void cache_discount_ends_before_a_burst_of_esc_overflows_the_cache(void **state)
{
    (void)state;
    static struct edge_cached cached = {.lock = PTHREAD_MUTEX_INITIALIZER};
    const struct edge_cache_use first = {.whole = 1}, next = {.whole = 2, .earlier = 1};
    edge_cached_note_report(&cached, &first, INPUT, true, 0);
    for (uint64_t ms = 1; ms <= 12; ms++)
        assert_int_equal(edge_cached_claim(&cached, &next, ms, ms), INPUT);
    assert_int_equal(edge_cached_claim(&cached, &next, 20, 20), 0);
    edge_cached_note_report(&cached, &next, INPUT, true, 30);
    assert_int_equal(edge_cached_claim(&cached, &next, 40, 40), INPUT);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(F95_a_left_stream_waits_a_second_for_the_end_after_its_report),
        cmocka_unit_test(F95_a_left_stream_does_not_wait_after_the_report_that_opens_it),
        cmocka_unit_test(F95_a_left_stream_is_read_on_if_its_count_is_mostly_bytes),
        cmocka_unit_test(cache_discount_needs_a_complete_report_and_no_parallel_esc),
        cmocka_unit_test(cache_discount_ends_before_a_burst_of_esc_overflows_the_cache),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}

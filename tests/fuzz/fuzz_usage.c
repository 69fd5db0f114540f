/* SPDX-License-Identifier: Apache-2.0
 * Fuzzes the metering of a provider's response. The first byte selects the API, and the second byte
 * the options. The rest is a non-streaming response, or one event on each line.
 *
 * - No usage is negative, and the names of unmetered fields are safe to log.
 * - A long response and its outline (edge/dialect/outline.h) give the same usage.
 * - Rewriting a transcript keeps valid JSON valid.
 * - A token counter's result is either rejected, or includes the safety margin.
 */
#include "edge/dialect/counter.h"
#include "edge/dialect/gemini.h"
#include "edge/dialect/hosts.h"
#include "edge/dialect/length.h"
#include "edge/dialect/outline.h"
#include "edge/dialect/transcription.h"
#include "tests/fuzz/provider.h"

enum { SELECTORS = 2 };

enum option {
    AS_EVENTS = 1 << 0,
    OTHER_CALL = 1 << 1, /* The request asks for usage, and for the one-hour prompt cache. */
    OTHER_KIND = 1 << 2, /* The provider counts as OpenRouter and Ollama do. */
    FORMAT_SHIFT = 3,    /* The higher bits choose the format of a transcript. */
};

static const struct edge_dialect *dialect_of(uint8_t selector)
{
    const struct edge_dialect *const dialects[] = {
        &edge_dialect_chat,      &edge_dialect_messages,    &edge_dialect_responses,
        edge_gemini_dialects[1], &edge_dialect_completions, &edge_dialect_embeddings,
        &edge_dialect_images,    &edge_dialect_speech,      &edge_dialect_transcriptions,
        &edge_dialect_rerank,    &edge_dialect_search,      &edge_dialect_compact};
    return ROW_OF(dialects, selector);
}

static void edit_end(const struct edge_dialect *dialect, struct proto_str event)
{
    struct edge_unended unended = {0};
    (void)edge_says_at_bound(dialect, event);
    (void)edge_is_end_mark(dialect, event);
    if (edge_length_remove(dialect, event, true, &unended))
        (void)edge_length_restore(dialect, event, unended.choices, &unended.data);
    base_buf_close(&unended.data);
}

static void meter_events(const struct edge_call *call, struct edge_meter *meter,
                         struct proto_str lines)
{
    while (lines.n > 0) {
        const struct proto_str line = take_until(&lines, '\n');
        char *event = (char *)fuzz_copy(line.p, line.n);
        (void)call->dialect->event(call, meter, event, line.n);
        edit_end(call->dialect, (struct proto_str){event, line.n});
        (void)edge_hosts_named(event, line.n);
        check_meter(meter);
        free(event);
    }
}

/* The text between two form feeds is repeated until the response is long enough for an outline. */
static void compare_outline(const struct edge_call *call, struct proto_str text)
{
    const struct proto_str start = take_until(&text, '\f');
    const struct proto_str part = take_until(&text, '\f');
    if (part.n == 0 || text.n == 0)
        return;
    const uint32_t times = EDGE_OUTLINE_BYTES / part.n + 1, n = start.n + times * part.n + text.n;
    char *response = malloc(n);
    FUZZ_HOLDS(response != NULL);
    char *at = mempcpy(response, start.p, start.n);
    for (uint32_t i = 0; i < times; i++)
        at = mempcpy(at, part.p, part.n);
    memcpy(at, text.p, text.n);

    struct edge_meter whole = {0}, outlined = {0};
    struct proto_units of_whole, of_outline;
    call->dialect->answer(call, &whole, response, n);
    edge_outline_meter(call->dialect, call, &outlined, (struct proto_str){response, n});
    edge_usage_units(&whole.usage, &of_whole);
    edge_usage_units(&outlined.usage, &of_outline);
    FUZZ_HOLDS(memcmp(&of_whole, &of_outline, sizeof of_whole) == 0);
    FUZZ_HOLDS(whole.text_bytes == outlined.text_bytes && whole.pieces == outlined.pieces);
    free(response);
}

static void rewrite_transcript(struct edge_call *call, unsigned format, struct proto_str text)
{
    struct base_buf body = {0};
    call->format = format % EDGE_TRANSCRIPT_VERBOSE;
    call->verbose = format / EDGE_TRANSCRIPT_VERBOSE % 2 == 0;
    call->plain = call->format != EDGE_TRANSCRIPT_JSON;
    FUZZ_HOLDS(base_buf_add(&body, text.p, text.n) == 0);
    if (edge_transcript_wrap(call, &body)) {
        FUZZ_HOLDS(!is_json(text) || is_json(edge_buf_str(&body)));
        (void)edge_transcript_unwrap(call, &body);
    }
    base_buf_close(&body);
}

static void read_count(struct proto_str text)
{
    static const struct edge_token_counter counter = {.result = "input_tokens"};
    const int64_t tokens = edge_counter_read(&counter, text);
    FUZZ_HOLDS(tokens == 0 || tokens > EDGE_COUNT_MARGIN_TOKENS);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
    if (n <= SELECTORS)
        return 0;
    const struct proto_str text = rest_of(data, n, SELECTORS);
    const unsigned options = data[1];
    struct edge_summary summary = {0};
    struct edge_meter meter = {.summary = &summary};
    struct edge_call call = {.dialect = dialect_of(data[0])};
    call.wants_usage = call.hour_cache = (options & OTHER_CALL) != 0;
    meter.usage.may_fall = meter.usage.completion_is_all = (options & OTHER_KIND) != 0;
    call.stream = (options & AS_EVENTS) != 0 && call.dialect->event != NULL;
    if (call.dialect == &edge_dialect_transcriptions)
        rewrite_transcript(&call, options >> FORMAT_SHIFT, text);
    if (call.stream) {
        meter_events(&call, &meter, text);
    } else {
        edge_outline_meter(call.dialect, &call, &meter, text);
        compare_outline(&call, text);
        read_count(text);
    }
    check_meter(&meter);
    struct edge_uncounted merged = {0};
    edge_uncounted_merge(&merged, &meter.usage.uncounted);
    FUZZ_HOLDS(proto_utf8_clean(proto_str_of(merged.names)));
    return 0;
}

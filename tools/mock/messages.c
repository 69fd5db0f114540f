/* SPDX-License-Identifier: Apache-2.0
 * Answers, events and errors in the shapes of Anthropic's API. Event 0 begins the message and its
 * text, then there is an event for each token, then one that ends the text and tells the usage, and
 * the last one.
 */
#include "proto/text/text.h"
#include "tools/mock/mock.h"

static const char *stop_reason(const struct mock_ask *ask)
{
    if (ask->extras.refusal)
        return "refusal";
    return ask->tool ? "tool_use" : ask->limited ? "max_tokens" : "end_turn";
}

static const char *const categories[] = {"", "cyber", "bio"}; /* by mock_refusal or mock_fallback */

/* The fields that tell why the message has ended. */
static int add_stop(struct base_buf *out, const struct mock_ask *ask)
{
    int rv = mock_printf(out, "\"stop_reason\":\"%s\",\"stop_sequence\":null", stop_reason(ask));
    if (rv == 0 && ask->extras.refusal)
        rv = mock_printf(out, ",\"stop_details\":{\"type\":\"refusal\",\"category\":\"%s\"}",
                         categories[ask->extras.refusal]);
    return rv;
}

static int add_fallback(struct base_buf *out, const struct mock_ask *ask)
{
    return mock_printf(
        out,
        "{\"type\":\"fallback\",\"from\":{\"model\":%s},\"to\":{\"model\":\"backup\"},"
        "\"trigger\":{\"type\":\"refusal\",\"category\":\"%s\"}}",
        ask->model, categories[ask->extras.fallback]);
}

/* A summary reads the prompt from the cache, and the message then reads only the summary. */
static int add_compacted(struct base_buf *out, const struct mock_ask *ask, uint64_t output,
                         bool last)
{
    if (!last)
        return mock_printf(out,
                           "\"usage\":{\"input_tokens\":0,\"cache_read_input_tokens\":%u,"
                           "\"output_tokens\":1},",
                           ask->prompt_tokens);
    return mock_printf(out,
                       "\"usage\":{\"input_tokens\":%d,\"cache_read_input_tokens\":0,"
                       "\"output_tokens\":%llu,\"iterations\":[{\"type\":\"compaction\","
                       "\"cache_read_input_tokens\":%u,\"output_tokens\":%d}]},",
                       MOCK_SUMMARY_TOKENS, (unsigned long long)output, ask->prompt_tokens,
                       MOCK_SUMMARY_TOKENS);
}

static int add_attempts(struct base_buf *out, const struct mock_ask *ask, uint64_t output)
{
    return mock_printf(out,
                       ",\"iterations\":[{\"type\":\"message\",\"model\":%s,\"input_tokens\":%u,"
                       "\"output_tokens\":0},{\"type\":\"fallback_message\",\"model\":\"backup\","
                       "\"input_tokens\":%u,\"output_tokens\":%llu}]",
                       ask->model, ask->prompt_tokens, ask->prompt_tokens,
                       (unsigned long long)output);
}

/* Ends with a comma. The first report has no searches yet. */
static int add_usage(struct base_buf *out, const struct mock_ask *ask, uint64_t output, bool begins)
{
    const bool last = !begins || !ask->stream;
    if (ask->extras.compaction)
        return add_compacted(out, ask, output, last);
    uint32_t written = ask->written_tokens + ask->written_1h_tokens;
    int rv = mock_printf(out,
                         "\"usage\":{\"input_tokens\":%u,\"cache_creation_input_tokens\":%u,"
                         "\"cache_read_input_tokens\":%u,\"output_tokens\":%llu",
                         ask->prompt_tokens - ask->cached_tokens - written, written,
                         ask->cached_tokens, (unsigned long long)output);
    if (rv == 0 && begins)
        rv = mock_printf(out,
                         ",\"cache_creation\":{\"ephemeral_5m_input_tokens\":%u,"
                         "\"ephemeral_1h_input_tokens\":%u},\"service_tier\":\"standard\"",
                         ask->written_tokens, ask->written_1h_tokens);
    if (rv == 0 && output > 1 && ask->searches)
        rv = mock_printf(out,
                         ",\"server_tool_use\":{\"web_search_requests\":%u,"
                         "\"web_fetch_requests\":0}",
                         ask->searches);
    if (rv == 0 && ask->extras.speed)
        rv = mock_printf(out, ",\"speed\":\"%s\"", ask->extras.speed == 1 ? "standard" : "fast");
    if (rv == 0 && ask->extras.fallback && last)
        rv = add_attempts(out, ask, output);
    return rv ? rv : mock_printf(out, "},");
}

static int add_message(struct base_buf *out, const struct mock_answer *answer)
{
    return mock_printf(out,
                       "{\"id\":\"%s\",\"type\":\"message\",\"role\":\"assistant\",\"model\":%s,",
                       answer->id, answer->ask->model);
}

static void bill_summary(struct mock_ask *ask)
{
    ask->extras.summary_tokens = ask->extras.compaction ? MOCK_SUMMARY_TOKENS : 0;
}

int mock_messages_answer(struct base_buf *out, const struct mock_answer *answer)
{
    struct mock_ask *ask = answer->ask;
    bill_summary(ask);
    int rv = add_message(out, answer);
    if (rv == 0 && !ask->no_usage)
        rv = add_usage(out, ask, ask->tokens, true);
    if (rv == 0)
        rv = mock_printf(out, "\"content\":[");
    if (rv == 0 && ask->extras.fallback)
        rv = add_fallback(out, ask);
    if (rv == 0)
        rv = mock_printf(out, "%s{\"type\":\"text\",\"text\":\"", ask->extras.fallback ? "," : "");
    if (rv == 0)
        rv = mock_write_text(out, ask);
    if (rv == 0 && ask->tool)
        rv = mock_printf(
            out, "\"},{\"type\":\"tool_use\",\"id\":\"toolu_%s\",\"name\":\"%s\",\"input\":%s}],",
            answer->id, ask->tool, ask->tool_input);
    else if (rv == 0)
        rv = mock_printf(out, "\"}],");
    if (rv == 0)
        rv = add_stop(out, ask);
    return rv ? rv : mock_printf(out, "}");
}

int mock_messages_count(struct base_buf *out, const struct mock_answer *answer)
{
    return mock_printf(out, "{\"input_tokens\":%u}", answer->ask->prompt_tokens);
}

uint64_t mock_messages_events(const struct mock_ask *ask)
{
    return ask->tokens + 3U;
}

static int add_begin(struct base_buf *out, const struct mock_answer *answer)
{
    int rv =
        mock_printf(out, "event: message_start\ndata: {\"type\":\"message_start\",\"message\":");
    if (rv == 0)
        rv = add_message(out, answer);
    if (rv == 0 && !answer->ask->no_usage)
        rv = add_usage(out, answer->ask, 1, true);
    if (rv == 0)
        rv = mock_printf(out, "\"content\":[");
    if (rv == 0 && answer->ask->extras.fallback)
        rv = add_fallback(out, answer->ask);
    return rv ? rv
              : mock_printf(out, "],\"stop_reason\":null,\"stop_sequence\":null}}\n\n"
                                 "event: content_block_start\ndata: {\"type\":"
                                 "\"content_block_start\",\"index\":0,\"content_block\":{\"type\":"
                                 "\"text\",\"text\":\"\"}}\n\n"
                                 "event: ping\ndata: {\"type\":\"ping\"}\n\n");
}

static int add_tool(struct base_buf *out, const struct mock_answer *answer)
{
    char input[2048];
    struct proto_text t = proto_text_over(input, sizeof input);
    proto_text_json(&t, proto_str_of(answer->ask->tool_input));
    int rv = mock_printf(out,
                         "event: content_block_start\ndata: {\"type\":\"content_block_start\","
                         "\"index\":1,\"content_block\":{\"type\":\"tool_use\",\"id\":\"toolu_%s\","
                         "\"name\":\"%s\",\"input\":{}}}\n\n",
                         answer->id, answer->ask->tool);
    return rv ? rv
              : mock_printf(out,
                            "event: content_block_delta\ndata: {\"type\":\"content_block_delta\","
                            "\"index\":1,\"delta\":{\"type\":\"input_json_delta\",\"partial_json\":"
                            "%s}}\n\nevent: content_block_stop\ndata: {\"type\":"
                            "\"content_block_stop\",\"index\":1}\n\n",
                            t.full ? "\"{}\"" : input);
}

static int add_end(struct base_buf *out, const struct mock_answer *answer)
{
    struct mock_ask *ask = answer->ask;
    bill_summary(ask);
    int rv = mock_printf(out, "event: content_block_stop\ndata: {\"type\":\"content_block_stop\","
                              "\"index\":0}\n\n");
    if (rv == 0 && ask->tool)
        rv = add_tool(out, answer);
    if (rv == 0)
        rv = mock_printf(out, "event: message_delta\ndata: {\"type\":\"message_delta\",");
    if (rv == 0 && !ask->no_usage)
        rv = add_usage(out, ask, ask->tokens, false);
    if (rv == 0)
        rv = mock_printf(out, "\"delta\":{");
    if (rv == 0)
        rv = add_stop(out, ask);
    return rv ? rv : mock_printf(out, "}}\n\n");
}

static const char DELTA[] = "event: content_block_delta\ndata: {\"type\":\"content_block_delta\","
                            "\"index\":0,\"delta\":{\"type\":\"text_delta\",\"text\":\"";

int mock_messages_event(struct base_buf *out, const struct mock_answer *answer, uint64_t event)
{
    const struct mock_ask *ask = answer->ask;
    if (event == 0)
        return add_begin(out, answer);
    if (event <= ask->tokens)
        return mock_printf(out, "%s%s%s\"}}\n\n", DELTA, event == 1 ? "" : " ",
                           mock_word(event - 1));
    if (event == ask->tokens + 1U)
        return add_end(out, answer);
    return mock_printf(out, "event: message_stop\ndata: {\"type\":\"message_stop\"}\n\n");
}

int mock_messages_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens)
{
    int rv = mock_printf(out, "%s", DELTA);
    if (rv == 0)
        rv = mock_generation_text(&answer->ask->generation, out, tokens);
    return rv ? rv : mock_printf(out, "\"}}\n\n");
}

int mock_messages_error(struct base_buf *out, int status, const char *message)
{
    const char *type = status == 401   ? "authentication_error"
                       : status == 429 ? "rate_limit_error"
                       : status == 529 ? "overloaded_error"
                       : status >= 500 ? "api_error"
                                       : "invalid_request_error";
    return mock_printf(out, "{\"type\":\"error\",\"error\":{\"type\":\"%s\",\"message\":\"%s\"}}",
                       type, message);
}

/* SPDX-License-Identifier: Apache-2.0
 * Answers and events in the shapes of OpenAI's responses. Event 0 begins the response and its text,
 * then there is an event for each token, and one that ends them all.
 */
#include "proto/text/text.h"
#include "tools/mock/mock.h"

#include <string.h>

static int add_usage(struct base_buf *out, const struct mock_ask *ask)
{
    return mock_printf(out,
                       "\"usage\":{\"input_tokens\":%u,\"input_tokens_details\":{"
                       "\"cached_tokens\":%u,\"cache_write_tokens\":%u},\"output_tokens\":%u,"
                       "\"output_tokens_details\":{\"reasoning_tokens\":%u},\"total_tokens\":%u}",
                       ask->prompt_tokens, ask->cached_tokens, ask->written_tokens, ask->tokens,
                       ask->generation.hidden, ask->prompt_tokens + ask->tokens);
}

/* The response without its output: `status` is "in_progress", "completed" or "incomplete". */
static int add_head(struct base_buf *out, const struct mock_answer *answer, const char *status)
{
    bool cut = strcmp(status, "incomplete") == 0;
    return mock_printf(out,
                       "{\"id\":\"%s\",\"object\":\"response\",\"created_at\":%lld,\"model\":%s,"
                       "\"status\":\"%s\",\"error\":null,\"incomplete_details\":%s,"
                       "\"parallel_tool_calls\":true,\"tool_choice\":\"auto\",\"tools\":[],"
                       "\"service_tier\":\"default\",\"output\":[",
                       answer->id, (long long)answer->created, answer->ask->model, status,
                       cut ? "{\"reason\":\"max_output_tokens\"}" : "null");
}

static int add_search(struct base_buf *out, uint32_t i)
{
    return mock_printf(out,
                       "{\"type\":\"web_search_call\",\"id\":\"ws_%u\",\"status\":\"completed\","
                       "\"action\":{\"type\":\"search\",\"query\":\"hold\"}}",
                       i);
}

static int add_image(struct base_buf *out, const struct mock_answer *answer)
{
    return mock_printf(out,
                       "{\"type\":\"image_generation_call\",\"id\":\"ig_%s\","
                       "\"status\":\"completed\",\"result\":\"AAAA\"}",
                       answer->id);
}

static int add_text_item(struct base_buf *out, const struct mock_answer *answer)
{
    int rv = mock_printf(out,
                         "{\"type\":\"message\",\"id\":\"item_%s\",\"status\":\"completed\","
                         "\"role\":\"assistant\",\"content\":[{\"type\":\"output_text\","
                         "\"annotations\":[],\"text\":\"",
                         answer->id);
    if (rv == 0)
        rv = mock_write_text(out, answer->ask);
    return rv ? rv : mock_printf(out, "\"}]}");
}

static int add_tool(struct base_buf *out, const struct mock_answer *answer)
{
    char input[2048];
    struct proto_text t = proto_text_over(input, sizeof input);
    proto_text_json(&t, proto_str_of(answer->ask->tool_input));
    return mock_printf(out,
                       "{\"type\":\"function_call\",\"id\":\"fc_%s\",\"call_id\":\"call_%s\","
                       "\"status\":\"completed\",\"name\":\"%s\",\"arguments\":%s}",
                       answer->id, answer->id, answer->ask->tool, t.full ? "\"{}\"" : input);
}

int mock_responses_answer(struct base_buf *out, const struct mock_answer *answer)
{
    struct mock_ask *ask = answer->ask;
    int rv = add_head(out, answer, ask->limited ? "incomplete" : "completed");
    for (uint32_t i = 0; rv == 0 && i < ask->searches; i++) {
        rv = add_search(out, i);
        if (rv == 0)
            rv = mock_printf(out, ",");
    }
    for (uint32_t i = 0; rv == 0 && i < ask->extras.images; i++) {
        rv = add_image(out, answer);
        if (rv == 0)
            rv = mock_printf(out, ",");
    }
    if (rv == 0)
        rv = add_text_item(out, answer);
    if (rv == 0 && ask->tool)
        rv = mock_printf(out, ",");
    if (rv == 0 && ask->tool)
        rv = add_tool(out, answer);
    if (rv == 0)
        rv = mock_printf(out, ask->no_usage ? "]" : "],");
    if (rv == 0 && !ask->no_usage)
        rv = add_usage(out, ask);
    if (rv == 0 && !ask->no_usage && ask->extras.images)
        rv = mock_printf(
            out, ",\"tool_usage\":{\"image_gen\":{\"input_tokens\":%u,\"output_tokens\":%u}}",
            ask->extras.images * MOCK_IMAGE_PROMPT, ask->extras.images * MOCK_IMAGE_TOKENS);
    return rv ? rv : mock_printf(out, "}");
}

int mock_responses_count(struct base_buf *out, const struct mock_answer *answer)
{
    return mock_printf(out, "{\"object\":\"response.input_tokens\",\"input_tokens\":%u}",
                       answer->ask->prompt_tokens);
}

uint64_t mock_responses_events(const struct mock_ask *ask)
{
    return ask->tokens + 2U;
}

/* The head of an event; its other members follow. */
static int begin(struct base_buf *out, const struct mock_answer *answer, const char *type)
{
    return mock_printf(out, "event: %s\ndata: {\"type\":\"%s\",\"sequence_number\":%u,", type, type,
                       answer->ask->sequence++);
}

/* An event of an output item. */
static int add_item(struct base_buf *out, const struct mock_answer *answer, const char *type,
                    unsigned index, int (*write)(struct base_buf *, const struct mock_answer *))
{
    int rv = begin(out, answer, type);
    if (rv == 0)
        rv = mock_printf(out, "\"output_index\":%u,\"item\":", index);
    if (rv == 0)
        rv = write(out, answer);
    return rv ? rv : mock_printf(out, "}\n\n");
}

static int add_empty_item(struct base_buf *out, const struct mock_answer *answer)
{
    return mock_printf(out,
                       "{\"type\":\"message\",\"id\":\"item_%s\",\"status\":\"in_progress\","
                       "\"role\":\"assistant\",\"content\":[]}",
                       answer->id);
}

static int add_begin(struct base_buf *out, const struct mock_answer *answer)
{
    int rv = begin(out, answer, "response.created");
    if (rv == 0)
        rv = mock_printf(out, "\"response\":");
    if (rv == 0)
        rv = add_head(out, answer, "in_progress");
    if (rv == 0)
        rv = mock_printf(out, "],\"usage\":null}}\n\n");
    for (uint32_t i = 0; rv == 0 && i < answer->ask->extras.images; i++)
        rv = add_item(out, answer, "response.output_item.added", 1 + i, add_image);
    if (rv == 0)
        rv = add_item(out, answer, "response.output_item.added", 0, add_empty_item);
    if (rv == 0)
        rv = begin(out, answer, "response.content_part.added");
    return rv ? rv
              : mock_printf(out,
                            "\"item_id\":\"item_%s\",\"output_index\":0,\"content_index\":0,"
                            "\"part\":{\"type\":\"output_text\",\"text\":\"\",\"annotations\":[]}}"
                            "\n\n",
                            answer->id);
}

static int add_end(struct base_buf *out, const struct mock_answer *answer)
{
    const struct mock_ask *ask = answer->ask;
    int rv = add_item(out, answer, "response.output_item.done", 0, add_text_item);
    if (rv == 0 && ask->tool)
        rv = add_item(out, answer, "response.output_item.added", 1, add_tool);
    if (rv == 0 && ask->tool)
        rv = add_item(out, answer, "response.output_item.done", 1, add_tool);
    if (rv == 0)
        rv = begin(out, answer, ask->limited ? "response.incomplete" : "response.completed");
    if (rv == 0)
        rv = mock_printf(out, "\"response\":");
    if (rv == 0)
        rv = mock_responses_answer(out, answer);
    return rv ? rv : mock_printf(out, "}\n\n");
}

static int begin_delta(struct base_buf *out, const struct mock_answer *answer)
{
    int rv = begin(out, answer, "response.output_text.delta");
    return rv ? rv
              : mock_printf(out,
                            "\"item_id\":\"item_%s\",\"output_index\":0,\"content_index\":0,"
                            "\"logprobs\":[],\"delta\":\"",
                            answer->id);
}

int mock_responses_event(struct base_buf *out, const struct mock_answer *answer, uint64_t event)
{
    if (event == 0)
        return add_begin(out, answer);
    if (event > answer->ask->tokens)
        return add_end(out, answer);
    int rv = begin_delta(out, answer);
    return rv ? rv : mock_printf(out, "%s%s\"}\n\n", event == 1 ? "" : " ", mock_word(event - 1));
}

int mock_responses_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens)
{
    int rv = begin_delta(out, answer);
    if (rv == 0)
        rv = mock_generation_text(&answer->ask->generation, out, tokens);
    return rv ? rv : mock_printf(out, "\"}\n\n");
}

int mock_responses_compact(struct base_buf *out, const struct mock_answer *answer)
{
    int rv = mock_printf(out,
                         "{\"id\":\"%s\",\"object\":\"response.compaction\",\"created_at\":%lld,"
                         "\"output\":[{\"type\":\"compaction\",\"id\":\"cmp_%s\","
                         "\"encrypted_content\":\"c3VtbWFyeQ==\"}],",
                         answer->id, (long long)answer->created, answer->id);
    if (rv == 0)
        rv = add_usage(out, answer->ask);
    return rv ? rv : mock_printf(out, "}");
}

/* SPDX-License-Identifier: Apache-2.0
 * Answers, events and errors in the shapes of OpenAI's API. They are written as text, which costs
 * less than to build documents.
 */
#include "proto/base/clock.h"
#include "proto/text/text.h"
#include "tools/mock/mock.h"

#include <sodium/utils.h>
#include <stdio.h>
#include <string.h>

static const char *finish_reason(const struct mock_ask *ask)
{
    return ask->tool ? "tool_calls" : ask->limited ? "length" : "stop";
}

static int add_usage(struct base_buf *out, const struct mock_ask *ask)
{
    uint64_t completion = (uint64_t)ask->n * ask->tokens;
    if (ask->endpoint == MOCK_EMBEDDINGS)
        return mock_printf(out, "\"usage\":{\"prompt_tokens\":%u,\"total_tokens\":%u}",
                           ask->prompt_tokens, ask->prompt_tokens);
    return mock_printf(out,
                       "\"usage\":{\"prompt_tokens\":%u,\"completion_tokens\":%llu,"
                       "\"total_tokens\":%llu,\"prompt_tokens_details\":{\"cached_tokens\":%u,"
                       "\"audio_tokens\":0},\"completion_tokens_details\":{\"reasoning_tokens\":%u,"
                       "\"audio_tokens\":0,\"accepted_prediction_tokens\":0,"
                       "\"rejected_prediction_tokens\":0}}",
                       ask->prompt_tokens, (unsigned long long)completion,
                       (unsigned long long)(ask->prompt_tokens + mock_output(ask)),
                       ask->cached_tokens, ask->generation.hidden + ask->beside);
}

static int add_tool(struct base_buf *out, const struct mock_answer *answer)
{
    char input[2048];
    struct proto_text t = proto_text_over(input, sizeof input);
    proto_text_json(&t, proto_str_of(answer->ask->tool_input));
    return mock_printf(out,
                       "\"tool_calls\":[{\"index\":0,\"id\":\"call_%s\",\"type\":\"function\","
                       "\"function\":{\"name\":\"%s\",\"arguments\":%s}}]",
                       answer->id, answer->ask->tool, t.full ? "\"{}\"" : input);
}

static int add_choice(struct base_buf *out, const struct mock_answer *answer, uint32_t index)
{
    struct mock_ask *ask = answer->ask;
    bool chat = ask->endpoint == MOCK_CHAT;
    int rv = mock_printf(out,
                         chat ? "%s{\"index\":%u,\"message\":{\"role\":\"assistant\",\"content\":\""
                              : "%s{\"index\":%u,\"text\":\"",
                         index ? "," : "", index);
    if (rv == 0)
        rv = mock_write_text(out, ask);
    if (rv == 0)
        rv = mock_printf(out, ask->tool ? "\"," : "\"");
    if (rv == 0 && ask->tool)
        rv = add_tool(out, answer);
    if (rv == 0)
        rv = mock_printf(out,
                         chat ? ",\"refusal\":null,\"annotations\":[]},\"logprobs\":null,"
                                "\"finish_reason\":\"%s\"}"
                              : ",\"logprobs\":null,\"finish_reason\":\"%s\"}",
                         finish_reason(ask));
    return rv;
}

static int shape_choices(struct base_buf *out, const struct mock_answer *answer)
{
    struct mock_ask *ask = answer->ask;
    int rv =
        mock_printf(out,
                    "{\"id\":\"%s\",\"object\":\"%s\",\"created\":%lld,\"model\":%s,"
                    "\"choices\":[",
                    answer->id, ask->endpoint == MOCK_CHAT ? "chat.completion" : "text_completion",
                    (long long)answer->created, ask->model);
    for (uint32_t i = 0; rv == 0 && i < ask->n; i++)
        rv = add_choice(out, answer, i);
    if (rv == 0)
        rv = mock_printf(out, ask->no_usage ? "]" : "],");
    if (rv == 0 && !ask->no_usage)
        rv = add_usage(out, ask);
    if (rv == 0)
        rv = mock_printf(out, ",\"service_tier\":\"default\",\"system_fingerprint\":\"fp_mock\"}");
    return rv;
}

/* The vector depends on its index alone. In base64 it is little-endian floats, as the SDKs expect.
 */
static int add_embedding(struct base_buf *out, const struct mock_ask *ask, uint32_t index)
{
    float vector[EMBEDDING_DIMENSIONS];
    char text[sodium_base64_ENCODED_LEN(sizeof vector, sodium_base64_VARIANT_ORIGINAL)];
    int rv = mock_printf(out, "%s{\"object\":\"embedding\",\"index\":%u,\"embedding\":%s",
                         index ? "," : "", index, ask->base64 ? "\"" : "[");
    for (unsigned i = 0; i < EMBEDDING_DIMENSIONS; i++)
        vector[i] = (float)((index * 7 + i * 3) % 16) / 16.0F - 0.5F;
    for (unsigned i = 0; rv == 0 && !ask->base64 && i < EMBEDDING_DIMENSIONS; i++)
        rv = mock_printf(out, "%s%.4f", i ? "," : "", (double)vector[i]);
    if (rv == 0 && ask->base64) {
        sodium_bin2base64(text, sizeof text, (const unsigned char *)vector, sizeof vector,
                          sodium_base64_VARIANT_ORIGINAL);
        rv = base_buf_add(out, text, strlen(text));
    }
    return rv ? rv : mock_printf(out, ask->base64 ? "\"}" : "]}");
}

static int shape_embeddings(struct base_buf *out, const struct mock_answer *answer)
{
    const struct mock_ask *ask = answer->ask;
    int rv = mock_printf(out, "{\"object\":\"list\",\"data\":[");
    for (uint32_t i = 0; rv == 0 && i < ask->inputs; i++)
        rv = add_embedding(out, ask, i);
    if (rv == 0)
        rv = mock_printf(out, "],\"model\":%s%s", ask->model, ask->no_usage ? "" : ",");
    if (rv == 0 && !ask->no_usage)
        rv = add_usage(out, ask);
    return rv ? rv : mock_printf(out, "}");
}

int mock_openai_answer(struct base_buf *out, const struct mock_answer *answer)
{
    return answer->ask->endpoint == MOCK_EMBEDDINGS ? shape_embeddings(out, answer)
                                                    : shape_choices(out, answer);
}

/* For each choice its role, its words and its end; then the usage, if it was asked for, and [DONE].
 */
uint64_t mock_openai_events(const struct mock_ask *ask)
{
    bool usage = ask->include_usage && !ask->no_usage;
    return (uint64_t)ask->n * (ask->tokens + 2U) + (usage ? 1 : 0) + 1;
}

static int add_stamp(struct base_buf *out, uint32_t index)
{
    return mock_printf(out,
                       "{\"index\":%u,\"delta\":{\"content\":\"@%llu@\"},\"logprobs\":null,"
                       "\"finish_reason\":null}",
                       index, (unsigned long long)base_mono_ns());
}

static int add_tool_delta(struct base_buf *out, const struct mock_answer *answer, uint32_t index)
{
    int rv = mock_printf(out, "{\"index\":%u,\"delta\":{", index);
    if (rv == 0)
        rv = add_tool(out, answer);
    return rv ? rv : mock_printf(out, "},\"logprobs\":null,\"finish_reason\":\"tool_calls\"}");
}

static int add_delta(struct base_buf *out, const struct mock_answer *answer, uint64_t event)
{
    const struct mock_ask *ask = answer->ask;
    uint32_t index = (uint32_t)(event % ask->n);
    uint64_t position = event / ask->n; /* 0: role, 1..tokens: words, then the end */
    bool chat = ask->endpoint == MOCK_CHAT;
    if (position == 0)
        return mock_printf(out,
                           chat
                               ? "{\"index\":%u,\"delta\":{\"role\":\"assistant\",\"content\":\"\","
                                 "\"refusal\":null},\"logprobs\":null,\"finish_reason\":null}"
                               : "{\"index\":%u,\"text\":\"\",\"logprobs\":null,"
                                 "\"finish_reason\":null}",
                           index);
    if (position > ask->tokens && ask->tool)
        return add_tool_delta(out, answer, index);
    if (position > ask->tokens)
        return mock_printf(out,
                           chat ? "{\"index\":%u,\"delta\":{},\"logprobs\":null,"
                                  "\"finish_reason\":\"%s\"}"
                                : "{\"index\":%u,\"text\":\"\",\"logprobs\":null,"
                                  "\"finish_reason\":\"%s\"}",
                           index, finish_reason(ask));
    if (chat && ask->stamp)
        return add_stamp(out, index);
    return mock_printf(out,
                       chat ? "{\"index\":%u,\"delta\":{\"content\":\"%s%s\"},\"logprobs\":null,"
                              "\"finish_reason\":null}"
                            : "{\"index\":%u,\"text\":\"%s%s\",\"logprobs\":null,"
                              "\"finish_reason\":null}",
                       index, position == 1 ? "" : " ", mock_word(position - 1));
}

static int add_head(struct base_buf *out, const struct mock_answer *answer)
{
    const struct mock_ask *ask = answer->ask;
    return mock_printf(out,
                       "data: {\"id\":\"%s\",\"object\":\"%s\",\"created\":%lld,\"model\":%s,"
                       "\"service_tier\":\"default\",\"system_fingerprint\":\"fp_mock\","
                       "\"choices\":[",
                       answer->id,
                       ask->endpoint == MOCK_CHAT ? "chat.completion.chunk" : "text_completion",
                       (long long)answer->created, ask->model);
}

int mock_openai_chunk(struct base_buf *out, struct mock_answer *answer, uint32_t tokens)
{
    struct mock_ask *ask = answer->ask;
    bool chat = ask->endpoint == MOCK_CHAT;
    int rv = add_head(out, answer);
    if (rv == 0)
        rv = mock_printf(out, chat ? "{\"index\":0,\"delta\":{\"content\":\""
                                   : "{\"index\":0,\"text\":\"");
    if (rv == 0)
        rv = mock_generation_text(&ask->generation, out, tokens);
    return rv ? rv
              : mock_printf(out, "\"%s,\"logprobs\":null,\"finish_reason\":null}]%s}\n\n",
                            chat ? "}" : "",
                            ask->include_usage && !ask->no_usage ? ",\"usage\":null" : "");
}

int mock_openai_event(struct base_buf *out, const struct mock_answer *answer, uint64_t event)
{
    const struct mock_ask *ask = answer->ask;
    uint64_t deltas = (uint64_t)ask->n * (ask->tokens + 2U);
    if (event + 1 == mock_openai_events(ask))
        return mock_printf(out, "data: [DONE]\n\n");
    int rv = add_head(out, answer);
    if (rv == 0 && event < deltas)
        rv = add_delta(out, answer, event);
    if (rv == 0)
        rv = mock_printf(out, "]");
    if (rv == 0 && ask->include_usage && !ask->no_usage) {
        rv = mock_printf(out, event < deltas ? ",\"usage\":null" : ",");
        if (rv == 0 && event >= deltas)
            rv = add_usage(out, ask);
    }
    return rv ? rv : mock_printf(out, "}\n\n");
}

static const char *error_type(int status)
{
    switch (status) {
    case 401:
        return "authentication_error";
    case 403:
        return "permission_error";
    case 429:
        return "rate_limit_error";
    default:
        return status >= 500 ? "server_error" : "invalid_request_error";
    }
}

int mock_openai_error(struct base_buf *out, int status, const char *message)
{
    return mock_printf(out,
                       "{\"error\":{\"message\":\"%s\",\"type\":\"%s\",\"param\":null,"
                       "\"code\":%s}}",
                       message, error_type(status), status == 401 ? "\"invalid_api_key\"" : "null");
}

int mock_openai_models(struct base_buf *out, const struct mock_options *options)
{
    int rv = mock_printf(out, "{\"object\":\"list\",\"data\":[");
    for (size_t i = 0; rv == 0 && i < options->models_count; i++) {
        char name[MODEL_BYTES_MAX];
        struct proto_text t = proto_text_over(name, sizeof name);
        proto_text_json(&t, proto_str_of(options->models[i]));
        rv = mock_printf(out,
                         "%s{\"id\":%s,\"object\":\"model\",\"created\":1700000000,"
                         "\"owned_by\":\"holdfast-mock\"}",
                         i ? "," : "", t.full ? "\"\"" : name);
    }
    return rv ? rv : mock_printf(out, "]}");
}

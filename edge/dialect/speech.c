/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/audio/speech. A model is priced by the characters that it reads, or by the tokens of its
 * sound. Only an answer in events reports those tokens. For any other answer their bound is charged.
 */
#include "edge/dialect/openai.h"

#include "proto/rules/money.h"

enum {
    /* A second of sound has about 21 tokens. So a byte of text may take a fifth of a second. */
    TOKENS_PER_BYTE = 4,
    SLOWEST_PERCENT = 25,
};

/* Every member of the official SDK's request type is here; a test compares the two. */
static const struct edge_cost_member members[] = {
    {"model", EDGE_COST_READ},
    {"input", EDGE_COST_READ},
    {"voice", EDGE_COST_READ},
    {"speed", EDGE_COST_READ},
    {"instructions", EDGE_COST_FREE},
    {"response_format", EDGE_COST_FREE},
    {"stream_format", EDGE_COST_FREE},
    EDGE_GATEWAY_MEMBERS,
    {NULL, EDGE_COST_READ},
};

static bool read_speech(struct edge_call *call, struct edge_error *error)
{
    const struct proto_str input = edge_json_str(yyjson_obj_get(call->root, "input"));
    if (input.n == 0)
        return edge_error_of_request(error, "input", "missing_required_parameter",
                                     "'input' must be a string that is not empty.");
    call->pieces = 0;
    for (uint32_t i = 0; i < input.n; i++)
        call->pieces += (input.p[i] & 0xc0) != 0x80;
    call->parts.audio_out = true;
    return edge_openai_read_voice(call->root, error) && edge_openai_read(call, error);
}

/* Of the usual speed; at most 100. */
static int64_t percent_of(yyjson_val *speed)
{
    const struct proto_str text = {yyjson_get_raw(speed), (uint32_t)yyjson_get_len(speed)};
    int64_t percent;
    if (!edge_json_given(speed))
        return 100;
    if (text.p == NULL || proto_decimal_scale(text, 2, &percent) < 0 || percent < SLOWEST_PERCENT)
        return SLOWEST_PERCENT;
    return percent < 100 ? percent : 100;
}

static int64_t tokens_of_speech(const struct edge_call *call, const struct edge_route *route)
{
    const int64_t bytes = edge_json_str(yyjson_obj_get(call->root, "input")).n;
    (void)route;
    return EDGE_OVERHEAD_TOKENS +
           bytes * TOKENS_PER_BYTE * 100 / percent_of(yyjson_obj_get(call->root, "speed"));
}

static const struct edge_media media = {PROTO_UNIT_character, PROTO_UNIT_audio_output,
                                        tokens_of_speech, "", false};

const struct edge_dialect edge_dialect_speech = {
    EDGE_OPENAI_MEDIA,
    .path = "/v1/audio/speech",
    .upstream_path = "/audio/speech",
    .cost_members = members,
    .media = &media,
    .read = read_speech,
};

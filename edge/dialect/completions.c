/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/completions: the older API, one prompt or several.
 */
#include "edge/dialect/openai.h"

static bool read_completions(struct edge_call *call, struct edge_error *error)
{
    int64_t best_of = 0;
    call->bounds_output = true;
    if (!edge_openai_read(call, error) || !edge_openai_read_stream(call, error) ||
        !edge_body_number(call, "n", 1, EDGE_CHOICES_MAX, &call->choices, error) ||
        !edge_body_number(call, "best_of", 1, EDGE_CHOICES_MAX, &best_of, error) ||
        !edge_body_number(call, "max_tokens", 1, EDGE_OUTPUT_MAX, &call->max_output, error))
        return false;
    if (best_of > call->choices)
        call->choices = best_of; /* all of them are billed */
    edge_openai_read_lifts(call);
    /* A list of strings, or of lists of tokens, is a list of prompts; each gets its own answers. */
    yyjson_val *prompt = yyjson_obj_get(call->root, "prompt");
    yyjson_val *first = yyjson_arr_get_first(prompt);
    if (yyjson_is_str(first) || yyjson_is_arr(first))
        call->choices *= (int64_t)yyjson_arr_size(prompt);
    if (yyjson_is_true(yyjson_obj_get(call->root, "echo")))
        call->extra_output = (int64_t)call->body_len;
    return true;
}

static void edit_completions(const struct edge_call *call, const struct edge_route *route,
                             int64_t max_output, const struct edge_members *members,
                             struct edge_edits *edits)
{
    (void)route;
    if (!call->amends.no_bound)
        edge_body_edit_bound(call, "max_tokens", max_output, members, edits);
    edge_openai_edit_stream(call, members, edits);
}

static size_t cut_completions(const struct edge_call *call, const struct edge_cut *cut, char *out,
                              size_t cap)
{
    return edge_openai_cut(
        call, "text_completion",
        cut->error->ceiling == EDGE_CEILING_guardrail
            ? "{\"index\":0,\"text\":\"\",\"logprobs\":null,\"finish_reason\":\"content_filter\"}"
            : "{\"index\":0,\"text\":\"\",\"logprobs\":null,\"finish_reason\":\"length\"}",
        cut, out, cap);
}

const struct edge_dialect edge_dialect_completions = {
    EDGE_OPENAI,
    .path = "/v1/completions",
    .upstream_path = "/completions",
    .name = "completions",
    .operation = "text_completion",
    .bound_field = "max_tokens",
    .usage_on_request = true,
    .read = read_completions,
    .edit = edit_completions,
    .cut = cut_completions,
};

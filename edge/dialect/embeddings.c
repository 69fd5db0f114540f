/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/embeddings: it has no output, and is never a stream.
 */
#include "edge/dialect/embeddings.h"

#include "edge/dialect/openai.h"
#include "proto/text/each.h"

bool edge_call_embeds_text(const struct edge_call *call)
{
    const struct edge_dialect *api = call->dialect;
    const struct edge_parts *parts = &call->parts;
    const bool embeds_at_gemini = api->action != NULL && api->bound_field == NULL && !api->free;
    if (!api->embeds && !embeds_at_gemini)
        return false;
    return parts->windows == 0 && parts->images == 0 && !parts->audio_in;
}

static bool read_embeddings(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *input = yyjson_obj_get(call->root, "input");
    if (!edge_openai_read(call, error))
        return false;
    if (!yyjson_is_str(input) && (!yyjson_is_arr(input) || yyjson_arr_size(input) == 0))
        return edge_error_of_request(error, "input", "missing_required_parameter",
                                     "'input' must be a string or an array that is not empty.");
    int64_t others = 0;
    JSON_EACH_ITEM (item, input)
        others += yyjson_is_obj(item);
    if (others > 0)
        edge_parts_window(&call->parts, "an input that is not text");
    if (others > call->parts.windows)
        call->parts.windows = others; /* each has a context of its own */
    return true;
}

const struct edge_dialect edge_dialect_embeddings = {
    EDGE_OPENAI,          .path = "/v1/embeddings", .upstream_path = "/embeddings",
    .name = "embeddings", .read = read_embeddings,  .has_labels = true, .embeds = true,
};

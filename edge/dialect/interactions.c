/* SPDX-License-Identifier: Apache-2.0
 * POST /v1beta/interactions: reads the settings of a request, and edits it for the provider.
 */
#include "edge/dialect/interactions.h"

#include "edge/dialect/gemini.h"
#include "edge/dialect/ids.h"
#include "proto/base/str.h"

#include <stdio.h>

static const struct edge_cost_member members[] = {
    {"id", EDGE_COST_REFUSED}, /* If a response repeated it, the edge would sign another's id. */
    {"cached_content", EDGE_COST_REFUSED},
    {"webhook_config", EDGE_COST_REFUSED},
    EDGE_GATEWAY_MEMBERS,
    {NULL, EDGE_COST_READ},
};

/* ---- how the call runs ---- */

/* If the field is absent or null, *out is unchanged. */
static bool read_flag(const struct edge_call *call, const char *name, bool *out,
                      struct edge_error *error)
{
    yyjson_val *value = yyjson_obj_get(call->root, name);
    if (!edge_json_given(value))
        return true;
    if (!yyjson_is_bool(value))
        return edge_error_of_request(error, name, "invalid_type", "'%s' must be true or false.",
                                     name);
    *out = yyjson_get_bool(value);
    return true;
}

static bool check_no_agent(const struct edge_call *call, struct edge_error *error)
{
    static const char *const names[] = {"agent", "agent_config", "environment", NULL};
    for (const char *const *name = names; *name != NULL; name++) {
        if (edge_json_given(yyjson_obj_get(call->root, *name)))
            return edge_error_of_request(
                error, *name, "not_served",
                "'%s' is not served: the gateway cannot bound the cost of an agent or a sandbox "
                "that Google runs. Call a model with your own functions instead.",
                *name);
    }
    return true;
}

static bool refuse_background(const char *param, struct edge_error *error)
{
    return edge_error_of_request(error, param, "not_served",
                                 "A background run is not served: its cost arises after the "
                                 "response. Remove '%s', and ask for a stream.",
                                 param);
}

static bool read_mode(struct edge_call *call, struct edge_error *error)
{
    bool in_background = false;
    call->stores = true;
    if (!read_flag(call, "background", &in_background, error) ||
        !read_flag(call, "stream", &call->stream, error) ||
        !read_flag(call, "store", &call->stores, error))
        return false;
    if (in_background)
        return refuse_background("background", error);
    edge_tier_read(&call->tier, call->root);
    if (strcasestr(call->tier.unknown, "deferred") != NULL)
        return refuse_background("service_tier", error);
    return true;
}

/* Google's list of models calls each one models/NAME. Routes and budgets use the plain name. */
static bool read_model(struct edge_call *call, struct edge_error *error)
{
    const char *plain = base_after(call->model, "models/");
    if (plain != NULL)
        memmove(call->model, plain, strlen(plain) + 1);
    if (call->model[0] == '\0' && !call->named_by_path)
        return edge_error_of_request(error, "model", "missing_required_parameter",
                                     "You must provide a model: 'model' is a string.");
    return true;
}

static bool read_previous(struct edge_call *call, struct edge_error *error)
{
    const char *name = call->dialect->previous_field;
    yyjson_val *id = yyjson_obj_get(call->root, name);
    if (edge_json_given(id) && !yyjson_is_str(id))
        return edge_error_of_request(error, name, "invalid_type",
                                     "'%s' must be the id of an interaction.", name);
    if (!edge_body_name(id, name, call->previous, error))
        return false;
    /* The token stands for the output so far. Only the interaction that made it tells its size. */
    if (edge_json_given(yyjson_obj_get(call->root, "continuation_token")) &&
        call->previous[0] == '\0')
        edge_parts_window(&call->parts, "continuation_token");
    return true;
}

/* ---- the output ---- */

static bool read_modality(struct edge_call *call, yyjson_val *modality, struct edge_error *error)
{
    (void)error;
    edge_parts_output(&call->parts, "response_modalities", modality);
    return true;
}

/* A format names a modality by its type, or is a bare JSON schema. */
static bool read_format(struct edge_call *call, yyjson_val *format, struct edge_error *error)
{
    static const char *const schemas[] = {"object",  "array",   "string", "number",
                                          "integer", "boolean", NULL};
    if (!edge_gemini_check_delivery(format, "response_format", error))
        return false;
    yyjson_val *type = yyjson_obj_get(format, "type");
    if (yyjson_is_str(type) && !edge_json_among(type, schemas))
        edge_parts_output(&call->parts, "response_format", type);
    return true;
}

/* max_output_tokens counts the model's thinking, too. */
static bool read_output(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *config = yyjson_obj_get(call->root, "generation_config");
    yyjson_val *modalities = yyjson_obj_get(call->root, "response_modalities");
    yyjson_val *formats = yyjson_obj_get(call->root, "response_format");
    call->bounds_output = true;
    if (edge_json_given(yyjson_obj_get(config, "video_config")))
        call->parts.unbounded = "video_config";
    yyjson_val *resolution = yyjson_obj_get(config, "media_resolution");
    if (edge_json_given(resolution))
        call->parts.outside = true; /* A count would assume the default. */
    if (yyjson_is_str(resolution))
        (void)snprintf(call->resolution, sizeof call->resolution, "%s", yyjson_get_str(resolution));
    return edge_interaction_object(call, config, "generation_config", error) &&
           edge_gemini_number(config, "max_output_tokens", EDGE_OUTPUT_MAX, &call->max_output,
                              error) &&
           edge_gemini_read_speech(call, config, "speech_config", error) &&
           edge_body_each(call, modalities, read_modality, error) &&
           edge_body_each(call, formats, read_format, error);
}

/* ---- the dialects ---- */

static bool read_interaction(struct edge_call *call, struct edge_error *error)
{
    if (!edge_interaction_object(call, call->root, NULL, error) || !check_no_agent(call, error))
        return false;
    return read_model(call, error) && read_mode(call, error) && read_previous(call, error) &&
           edge_gemini_read_customer(call, error) && read_output(call, error) &&
           edge_interaction_read_input(call, error);
}

static bool read_stored(struct edge_call *call, struct edge_error *error)
{
    (void)error;
    call->stores = true;
    return true;
}

static void edit_interaction(const struct edge_call *call, const struct edge_route *route,
                             int64_t max_output, const struct edge_members *found,
                             struct edge_edits *edits)
{
    (void)route;
    edge_ids_strip(call->root, call->body, call->body_len, edits);
    edge_gemini_edit_bound(call, "generation_config", max_output, found, edits);
}

/* The header Api-Revision does not pass, because it could choose events that the meter cannot read. */
static const char *const no_fields[] = {NULL};

/* An error of this API has a `message` and a word as its `code`, as OpenAI's errors do. A request
 * for an agent has no model, so the empty default lets `read` give the real reason. */
#define INTERACTIONS                                                                               \
    .schema = EDGE_SCHEMA_INTERACTIONS, .previous_field = "previous_interaction_id",               \
    .default_model = "", .request_id = "x-request-id", .request_fields = no_fields,                \
    .stream_fields = no_fields, .cost_members = members, .event = edge_interaction_event,          \
    .answer = edge_interaction_answer, .cut = edge_interaction_cut, .error = edge_openai_error

const struct edge_dialect edge_dialect_interactions = {
    INTERACTIONS,
    .path = "/v1beta/interactions",
    .upstream_path = "/gemini/interactions",
    .operation = "generate_content",
    .bound_field = "max_output_tokens",
    .stores_by_default = true,
    .swap = EDGE_SWAP_PROVIDER,
    .read = read_interaction,
    .edit = edit_interaction,
};

const struct edge_dialect edge_dialect_stored_interaction = {
    INTERACTIONS,
    .path = "/v1beta/interactions/",
    .upstream_path = "/gemini/interactions/",
    .free = true,
    .by_id = true,
    .read = read_stored,
};

/* SPDX-License-Identifier: Apache-2.0
 * POST /v1beta/models/MODEL:ACTION, Gemini's own API: how its requests are read and edited.
 */
#include "edge/dialect/gemini.h"

#include "edge/target/gemini.h"
#include "proto/text/each.h"

#include <stdio.h>

/* The members of Google's own have two spellings, so `read` finds them. */
static const struct edge_cost_member members[] = {EDGE_GATEWAY_MEMBERS, {NULL, EDGE_COST_READ}};

/* ---- the settings ---- */

static bool read_modality(struct edge_call *call, yyjson_val *modality, struct edge_error *error)
{
    (void)error;
    edge_parts_output(&call->parts, "generationConfig", modality);
    return true;
}

bool edge_gemini_check_delivery(yyjson_val *format, const char *param, struct edge_error *error)
{
    static const char *const names[] = {"type", "delivery", "gcsUri", NULL};
    static const char *const usual[] = {"inline", "INLINE", "DELIVERY_UNSPECIFIED", NULL};
    if (!edge_gemini_object(format, param, names, error))
        return false;
    yyjson_val *delivery = yyjson_obj_get(format, "delivery");
    const bool is_inline = !edge_json_given(delivery) || edge_json_among(delivery, usual);
    if (is_inline && !edge_json_given(edge_gemini_get(format, "gcsUri")))
        return true;
    return edge_error_of_request(error, param, "not_served",
                                 "Only inline delivery is served: files at Google concern the "
                                 "provider's account.");
}

static bool read_format(struct edge_call *call, yyjson_val *format, struct edge_error *error)
{
    static const char *const none[] = {NULL};
    JSON_EACH_FIELD (key, value, format) {
        if (edge_json_given(value))
            (void)read_modality(call, key, error);
        if (yyjson_is_obj(value) && !edge_gemini_check_delivery(value, "responseFormat", error))
            return false;
    }
    return edge_gemini_object(format, "responseFormat", none, error);
}

/* Whether it names a voice that somebody has made. The body's depth is bounded. */
static bool has_stored_voice(yyjson_val *value)
{
    static const char *const ids[] = {"voice_", "voices/", NULL};
    bool found = edge_json_begins(value, ids);
    JSON_EACH_ITEM (item, value)
        found = found || has_stored_voice(item);
    JSON_EACH_FIELD (key, item, value)
        found = found || has_stored_voice(item);
    return found;
}

bool edge_gemini_read_speech(struct edge_call *call, yyjson_val *config, const char *name,
                             struct edge_error *error)
{
    yyjson_val *speech = edge_gemini_get(config, name);
    if (has_stored_voice(speech))
        return edge_error_of_request(
            error, name, "not_served",
            "A stored voice is not served: it concerns the provider's account.");
    call->parts.audio_out |= edge_json_given(speech);
    return true;
}

/* maxOutputTokens counts the model's thinking, too. */
static bool read_settings(struct edge_call *call, yyjson_val *config, struct edge_error *error)
{
    static const char *const names[] = {"maxOutputTokens",      "candidateCount",
                                        "responseModalities",   "responseFormat",
                                        "speechConfig",         "routingConfig",
                                        "modelSelectionConfig", "responseLogprobs",
                                        "modelConfig",          NULL};
    static const char *const other_models[] = {"routingConfig", "modelSelectionConfig",
                                               "modelConfig", NULL};
    for (const char *const *name = other_models; *name != NULL; name++)
        if (edge_json_given(edge_gemini_get(config, *name)))
            call->parts.unbounded = *name;
    if (yyjson_obj_get(config, "max_output_tokens") != NULL)
        call->bound_alias = "max_output_tokens";
    return edge_gemini_read_speech(call, config, "speechConfig", error) &&
           edge_gemini_object(config, "generationConfig", names, error) &&
           edge_gemini_number(config, "maxOutputTokens", EDGE_OUTPUT_MAX, &call->max_output,
                              error) &&
           edge_gemini_number(config, "candidateCount", EDGE_GEMINI_CANDIDATES_MAX, &call->choices,
                              error) &&
           edge_body_each(call, edge_gemini_get(config, "responseModalities"), read_modality,
                          error) &&
           edge_body_each(call, edge_gemini_get(config, "responseFormat"), read_format, error);
}

/* ---- the requests ---- */

bool edge_gemini_read_customer(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *labels = yyjson_obj_get(call->root, "labels");
    if (edge_member_duplicate(labels).p != NULL)
        return edge_error_of_request(error, "labels", "duplicate_key",
                                     "A member appears twice in 'labels'.");
    return edge_body_customer(call, yyjson_obj_get(labels, "customer_id"), "labels.customer_id",
                              error);
}

static bool needs(yyjson_val *value, const char *name, struct edge_error *error)
{
    return (yyjson_is_ctn(value) && yyjson_get_len(value) > 0) ||
           edge_error_of_request(error, name, "missing_required_parameter",
                                 "'%s' must not be empty.", name);
}

/* All that the model reads. `contents` may be absent. */
static bool read_fields(struct edge_call *call, yyjson_val *request, struct edge_error *error)
{
    static const char *const names[] = {"model",
                                        "contents",
                                        "systemInstruction",
                                        "tools",
                                        "generationConfig",
                                        "cachedContent",
                                        "continuationToken",
                                        "serviceTier",
                                        "labels",
                                        "outputConfig",
                                        "modelArmorConfig",
                                        NULL};
    static const char *const of_account[] = {"cachedContent", "outputConfig", "modelArmorConfig",
                                             NULL};
    yyjson_val *contents = yyjson_obj_get(request, "contents");
    yyjson_val *tools = yyjson_obj_get(request, "tools");
    for (const char *const *name = of_account; *name != NULL; name++)
        if (edge_json_given(edge_gemini_get(request, *name)))
            return edge_error_of_request(error, *name, "not_served",
                                         "'%s' is not served: it concerns the provider's account.",
                                         *name);
    if (edge_json_given(edge_gemini_get(request, "continuationToken")))
        edge_parts_window(&call->parts, "continuationToken");
    if (edge_json_given(tools))
        call->parts.tokens += EDGE_TOOLS_OVERHEAD_TOKENS;
    return edge_gemini_object(request, NULL, names, error) &&
           edge_body_each(call, contents, edge_gemini_read_content, error) &&
           edge_gemini_read_content(call, edge_gemini_get(request, "systemInstruction"), error) &&
           edge_body_each(call, tools, edge_gemini_read_tool, error);
}

static bool read_input(struct edge_call *call, yyjson_val *request, struct edge_error *error)
{
    return read_fields(call, request, error) &&
           needs(yyjson_obj_get(request, "contents"), "contents", error);
}

static bool read_generate(struct edge_call *call, struct edge_error *error)
{
    call->stream = call->dialect->always_streams;
    call->bounds_output = true;
    edge_tier_name(&call->tier, edge_gemini_get(call->root, "serviceTier"));
    return read_input(call, call->root, error) && edge_gemini_read_customer(call, error) &&
           read_settings(call, edge_gemini_get(call->root, "generationConfig"), error);
}

static bool read_count(struct edge_call *call, struct edge_error *error)
{
    static const char *const names[] = {"model", "generateContentRequest", NULL};
    yyjson_val *whole = edge_gemini_get(call->root, "generateContentRequest");
    if (!edge_gemini_object(call->root, NULL, names, error))
        return false;
    if (!edge_json_given(whole))
        return read_input(call, call->root, error);
    return read_input(call, whole, error) && read_fields(call, call->root, error);
}

/* Each content has a context of its own. */
static bool read_embedding(struct edge_call *call, yyjson_val *request, struct edge_error *error)
{
    static const char *const names[] = {"model", "content", NULL};
    yyjson_val *content = yyjson_obj_get(request, "content");
    const int64_t windows = call->parts.windows;
    call->parts.windows = 0;
    const bool ok = edge_gemini_object(request, "requests", names, error) &&
                    needs(content, "content", error) &&
                    edge_gemini_read_content(call, content, error);
    call->parts.windows += windows;
    return ok;
}

static bool read_embed(struct edge_call *call, struct edge_error *error)
{
    return read_embedding(call, call->root, error);
}

static bool read_embed_all(struct edge_call *call, struct edge_error *error)
{
    static const char *const names[] = {"model", "requests", NULL};
    yyjson_val *requests = yyjson_obj_get(call->root, "requests");
    return edge_gemini_object(call->root, NULL, names, error) &&
           needs(requests, "requests", error) &&
           edge_body_each(call, requests, read_embedding, error);
}

/* ---- the edits ---- */

/* A body may repeat the model. It must be that of the path which the provider gets. */
static void edit_model(const struct edge_call *call, const struct edge_route *route,
                       yyjson_val *object, size_t at, struct edge_edits *edits)
{
    char name[sizeof "models/" + PROTO_NAME_MAX], text[6 * sizeof name + 3];
    struct edge_members inner;
    const int member = edge_member_of(object, "model");
    if (member < 0 || !edge_members_find(call->body, call->body_len, at, &inner))
        return;
    (void)snprintf(name, sizeof name, "models/%s", edge_gemini_model(route, call->model));
    struct proto_text t = proto_text_over(text, sizeof text);
    proto_text_json(&t, proto_str_of(name));
    edge_edits_put(edits, inner.value[member], text);
}

/* In the body, and in the requests that it contains. */
static void edit_models(const struct edge_call *call, const struct edge_route *route,
                        int64_t max_output, const struct edge_members *found,
                        struct edge_edits *edits)
{
    const char *name = call->dialect->free ? "generateContentRequest" : "requests";
    yyjson_val *inner = edge_gemini_get(call->root, name);
    (void)max_output;
    edit_model(call, route, call->root, 0, edits);
    if (call->dialect->read == read_embed || inner == NULL)
        return;
    struct edge_span item = {.end = found->value[edge_gemini_member_of(call->root, name)].at};
    edit_model(call, route, inner, item.end, edits);
    JSON_EACH_ITEM (request, inner) {
        item = edge_item_next(call->body, call->body_len, item.end);
        edit_model(call, route, request, item.at, edits);
    }
}

void edge_gemini_edit_bound(const struct edge_call *call, const char *config_name,
                            int64_t max_output, const struct edge_members *found,
                            struct edge_edits *edits)
{
    char value[48];
    struct edge_members inner;
    const char *name = call->dialect->bound_field;
    yyjson_val *config = edge_gemini_get(call->root, config_name);
    const int member = edge_gemini_member_of(call->root, config_name);
    if (call->max_output == max_output || call->amends.no_bound)
        return;
    if (!yyjson_is_obj(config)) {
        (void)snprintf(value, sizeof value, "{\"%s\":%lld}", name, (long long)max_output);
        edge_body_edit_set(found, member, config_name, value, edits);
    } else if (edge_members_find(call->body, call->body_len, found->value[member].at, &inner)) {
        (void)snprintf(value, sizeof value, "%lld", (long long)max_output);
        edge_body_edit_set(&inner, edge_gemini_member_of(config, name), name, value, edits);
    }
}

static void edit_generate(const struct edge_call *call, const struct edge_route *route,
                          int64_t max_output, const struct edge_members *found,
                          struct edge_edits *edits)
{
    edit_model(call, route, call->root, 0, edits);
    edge_gemini_edit_bound(call, "generationConfig", max_output, found, edits);
}

/* ---- the tables ---- */

static const char *const no_fields[] = {NULL};

#define ACTION(name)                                                                               \
    .path = "/v1beta/models/{model}" name, .action = (name), .upstream_path = "/gemini/" name,     \
    .request_id = "x-request-id", .request_fields = no_fields, .stream_fields = no_fields,         \
    .cost_members = members, .no_comments = true, .event = edge_gemini_event,                      \
    .answer = edge_gemini_answer, .error = edge_gemini_error
#define GENERATE                                                                                   \
    .operation = "generate_content", .bound_field = "maxOutputTokens", .turns = "contents",        \
    .swap = EDGE_SWAP_PROVIDER, .read = read_generate, .edit = edit_generate,                      \
    .cut = edge_gemini_cut

/* The provider writes the whole answer before it sends any event, so the call is held and charged
 * like one that does not stream. */
static const struct edge_dialect as_event = {ACTION(":generateContent"), GENERATE,
                                             .answers_as_event = true};
const struct edge_dialect edge_dialect_gemini = {ACTION(":generateContent"), GENERATE,
                                                 .with_sse = &as_event};
static const struct edge_dialect stream = {ACTION(":streamGenerateContent"), GENERATE,
                                           .always_streams = true};
static const struct edge_dialect count = {ACTION(":countTokens"), .free = true, .read = read_count,
                                          .edit = edit_models};
static const struct edge_dialect embed = {ACTION(":embedContent"), .read = read_embed,
                                          .edit = edit_models};
const struct edge_dialect edge_dialect_gemini_embeddings = {
    ACTION(":batchEmbedContents"), .read = read_embed_all, .edit = edit_models};

const struct edge_dialect *const edge_gemini_dialects[] = {
    &edge_dialect_gemini, &stream, &count, &embed, &edge_dialect_gemini_embeddings, NULL};

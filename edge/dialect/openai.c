/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/openai.h"

#include "edge/dialect/cache_mark.h"
#include "edge/dialect/odd_error.h"
#include "edge/dialect/openai_format.h"
#include "proto/text/each.h"
#include "proto/text/printed.h"

#include <inttypes.h>

const char *const edge_openai_request_fields[] = {"accept", "openai-beta", "session_id",
                                                  "session-id", NULL};
const char *const edge_openai_stream_fields[] = {"openai-processing-ms", NULL};

/* Every member of the official SDK's request types is here; a test compares them. */
const struct edge_cost_member edge_openai_cost_members[] = {
    /* of the body, a message, a content part, a tool */
    {"model", EDGE_COST_READ},
    {"messages", EDGE_COST_READ},
    {"prompt", EDGE_COST_READ},
    {"input", EDGE_COST_READ},
    {"stream", EDGE_COST_READ},
    {"stream_options", EDGE_COST_READ},
    {"n", EDGE_COST_READ},
    {"best_of", EDGE_COST_READ},
    {"max_tokens", EDGE_COST_READ},
    {"include_usage", EDGE_COST_READ},
    {"content", EDGE_COST_READ},
    {"max_completion_tokens", EDGE_COST_READ},
    {"type", EDGE_COST_READ},
    {"audio", EDGE_COST_READ},
    {"tools", EDGE_COST_READ},
    {"functions", EDGE_COST_READ},
    {"prediction", EDGE_COST_READ},
    {"service_tier", EDGE_COST_READ},
    {"modalities", EDGE_COST_READ},
    {"echo", EDGE_COST_READ},
    {"image_url", EDGE_COST_READ},
    {"input_audio", EDGE_COST_READ},
    {"file", EDGE_COST_READ},
    /* of an image, an audio, a file */
    {"url", EDGE_COST_READ},
    {"data", EDGE_COST_READ},
    {"format", EDGE_COST_READ},
    {"voice", EDGE_COST_READ},
    {"file_data", EDGE_COST_READ},
    {"file_id", EDGE_COST_READ},
    /* of a hosted tool */
    {"container", EDGE_COST_READ},
    {"container_id", EDGE_COST_READ},
    {"file_ids", EDGE_COST_READ},
    {"vector_store_ids", EDGE_COST_READ},
    /* of the body */
    {"metadata", EDGE_COST_READ},
    {"user", EDGE_COST_READ},
    {"dimensions", EDGE_COST_FREE},
    {"encoding_format", EDGE_COST_FREE},
    {"frequency_penalty", EDGE_COST_FREE},
    {"function_call", EDGE_COST_FREE},
    {"logit_bias", EDGE_COST_FREE},
    {"logprobs", EDGE_COST_FREE},
    {"moderation", EDGE_COST_FREE},
    {"parallel_tool_calls", EDGE_COST_FREE},
    {"presence_penalty", EDGE_COST_FREE},
    {"prompt_cache_key", EDGE_COST_FREE},
    {"prompt_cache_options", EDGE_COST_FREE}, /* cache_mark.h finds its price */
    {"prompt_cache_retention", EDGE_COST_FREE},
    {"reasoning_effort", EDGE_COST_FREE},
    {"response_format", EDGE_COST_FREE},
    {"safety_identifier", EDGE_COST_FREE},
    {"seed", EDGE_COST_FREE},
    {"stop", EDGE_COST_FREE},
    {"store", EDGE_COST_FREE},
    {"suffix", EDGE_COST_FREE},
    {"temperature", EDGE_COST_FREE},
    {"tool_choice", EDGE_COST_FREE},
    {"top_logprobs", EDGE_COST_FREE},
    {"top_p", EDGE_COST_FREE},
    {"verbosity", EDGE_COST_FREE},
    /* text that the provider keeps or adds */
    {"previous_response_id", EDGE_COST_REFUSED},
    {"conversation", EDGE_COST_REFUSED},
    {"cached_content", EDGE_COST_REFUSED},
    {"chat_template", EDGE_COST_WINDOW},
    EDGE_GATEWAY_MEMBERS,
    /* a dearer price of the same model: Anthropic's fast mode, and a region */
    {"speed", EDGE_COST_OPTION},
    {"inference_geo", EDGE_COST_OPTION},
    {NULL, EDGE_COST_READ},
};

/* ---- requests ---- */

bool edge_openai_read(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *metadata = yyjson_obj_get(call->root, "metadata");
    edge_tier_read(&call->tier, call->root);
    if (edge_member_duplicate(metadata).p != NULL)
        return edge_error_of_request(error, "metadata", "duplicate_key",
                                     "A member appears twice in 'metadata'.");
    return edge_body_customer(call, yyjson_obj_get(metadata, "customer_id"), "metadata.customer_id",
                              error) &&
           edge_body_customer(call, yyjson_obj_get(call->root, "user"), "user", error);
}

bool edge_openai_read_stream(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *stream = yyjson_obj_get(call->root, "stream");
    yyjson_val *options = yyjson_obj_get(call->root, "stream_options");
    if (edge_json_given(stream) && !yyjson_is_bool(stream))
        return edge_error_of_request(error, "stream", "invalid_type",
                                     "'stream' must be a boolean.");
    if (edge_json_given(options) && !yyjson_is_obj(options))
        return edge_error_of_request(error, "stream_options", "invalid_type",
                                     "'stream_options' must be an object.");
    call->stream = yyjson_is_true(stream);
    call->wants_usage = yyjson_is_true(yyjson_obj_get(options, "include_usage"));
    return edge_body_object(call, options, "stream_options", EDGE_PART_MEMBERS_MAX, error);
}

static int64_t count_of(const struct edge_call *call, const char *name, int64_t most)
{
    int64_t n = 0;
    yyjson_val *value = yyjson_obj_get(call->root, name);
    if (!edge_json_given(value))
        return 0;
    return edge_json_number_up(value, &n) && n <= most ? n : -1;
}

/* Returns whether the call's API has this field for its output bound. Chats have two. */
static bool is_bound_field(const struct edge_call *call, const char *name)
{
    if (call->dialect->schema == EDGE_SCHEMA_CHAT)
        return strcmp(name, "max_tokens") == 0 || strcmp(name, "max_completion_tokens") == 0;
    return strcmp(name, call->dialect->bound_field) == 0;
}

/* llama.cpp takes these members in each API, before the API's own. vLLM refuses a bound below
 * min_tokens. */
void edge_openai_read_lifts(struct edge_call *call)
{
    static const char *const names[] = {"n_predict", "max_completion_tokens", "max_tokens",
                                        "max_new_tokens", "min_tokens"};
    static const char *const counts[] = {"n", "n_cmpl"};
    for (size_t i = 0; i < sizeof names / sizeof *names && call->lifted_output >= 0; i++) {
        const int64_t n = count_of(call, names[i], EDGE_OUTPUT_MAX);
        if ((n < 0 || n > call->lifted_output) && !is_bound_field(call, names[i])) {
            call->lifted_output = n;
            call->lifted_by = names[i];
        }
    }
    for (size_t i = 0; i < sizeof counts / sizeof *counts; i++) {
        const int64_t n = count_of(call, counts[i], EDGE_CHOICES_MAX);
        if (n < 0)
            call->parts.unbounded = counts[i];
        else if (n > call->choices)
            call->choices = n;
    }
}

bool edge_openai_read_voice(yyjson_val *object, struct edge_error *error)
{
    return !yyjson_is_obj(yyjson_obj_get(object, "voice")) || edge_body_own(object, "voice", error);
}

void edge_openai_edit_stream(const struct edge_call *call, const struct edge_members *members,
                             struct edge_edits *edits)
{
    struct edge_members inner;
    if (!call->stream || call->wants_usage || call->amends.no_report)
        return;
    int member = edge_member_of(call->root, "stream_options");
    yyjson_val *options = member >= 0 ? yyjson_obj_get(call->root, "stream_options") : NULL;
    if (!yyjson_is_obj(options))
        edge_body_edit_set(members, member, "stream_options", "{\"include_usage\":true}", edits);
    else if (edge_members_find(call->body, call->body_len, members->value[member].at, &inner))
        edge_body_edit_set(&inner, edge_member_of(options, "include_usage"), "include_usage",
                           "true", edits);
}

/* ---- answers ---- */

/* `usage` of a chunk or an answer. Groq's is in `x_groq`, Moonshot's in a choice. */
static void meter_usage(struct edge_meter *meter, yyjson_val *root)
{
    yyjson_val *const places[] = {root, yyjson_obj_get(root, "x_groq"),
                                  yyjson_arr_get_first(yyjson_obj_get(root, "choices"))};
    edge_tier_read(&meter->usage.tier, root);
    for (size_t i = 0; i < sizeof places / sizeof *places; i++)
        if (edge_usage_read(&meter->usage, yyjson_obj_get(places[i], "usage")))
            return;
}

/* Some providers answer {"error": ...} with status 200, or send it in a stream (OpenRouter, Groq,
 * and Anthropic's `error` event). Text and usage beside it are metered as usual. */
static void meter_error(struct edge_meter *meter, yyjson_val *root)
{
    yyjson_val *error = yyjson_obj_get(root, "error");
    bool told = yyjson_is_obj(error) || (yyjson_is_str(error) && yyjson_get_len(error) > 0);
    if (told && yyjson_arr_size(yyjson_obj_get(root, "data")) == 0) {
        meter->failed = true;
        edge_meter_blame(meter, error);
    }
    yyjson_val *text = yyjson_obj_get(error, "failed_generation");
    meter->generated = meter->generated || edge_json_given(text);
    edge_meter_strings(meter, text);
}

/* Encrypted reasoning, an image or the start of a tool call is output without text. */
static bool has_parts(yyjson_val *message)
{
    static const char *const names[] = {"reasoning_details", "thinking_blocks", "extra_content",
                                        "tool_calls", "annotations", "images"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (yyjson_get_len(yyjson_obj_get(message, names[i])) > 0)
            return true;
    return false;
}

/* Some providers repeat a choice's text in a second member. own: the one that the API has. */
static void meter_choices(struct edge_meter *meter, yyjson_val *choices, const char *own)
{
    const char *const names[] = {own, "text", "delta", "message"};
    JSON_EACH_ITEM (choice, choices) {
        yyjson_val *text = NULL;
        for (size_t k = 0; k < sizeof names / sizeof *names && !edge_json_given(text); k++)
            text = yyjson_obj_get(choice, names[k]);
        edge_meter_strings(meter, text);
        if (meter->text_bytes > 0 || has_parts(text))
            meter->output_began = true;
        int64_t index = 0;
        (void)edge_json_count(yyjson_obj_get(choice, "index"), &index);
        edge_meter_choice(meter, (uint64_t)index, edge_json_text(choice, "finish_reason").n > 0);
    }
}

/* Meters a chunk or an answer. NULL: it is not JSON. */
static yyjson_doc *meter_json(struct edge_meter *meter, const char *text, size_t n, const char *own)
{
    yyjson_doc *doc = edge_meter_parse(meter, edge_json_read_answer, text, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    if (doc == NULL)
        return NULL;
    const unsigned reports = meter->usage.reports;
    meter_usage(meter, root);
    if (meter->model[0] == '\0' || meter->usage.reports != reports)
        edge_usage_name(meter->model, yyjson_obj_get(root, "model"));
    yyjson_val *choices = yyjson_obj_get(root, "choices");
    meter_choices(meter, choices, own);
    meter_error(meter, root);
    if (yyjson_arr_size(choices) == 0 && !meter->usage.seen && edge_odd_error_read(root, NULL))
        meter->failed = true;
    return doc;
}

/* An error may have usage too, and must reach the client. */
static bool is_report(yyjson_val *event)
{
    return yyjson_is_obj(yyjson_obj_get(event, "usage")) &&
           yyjson_get_len(yyjson_obj_get(event, "error")) == 0 && !edge_odd_error_read(event, NULL);
}

bool edge_openai_event(const struct edge_call *call, struct edge_meter *meter, const char *data,
                       size_t n)
{
    if (edge_is_done_mark(data, n)) {
        meter->done = true;
        return false;
    }
    yyjson_doc *doc = meter_json(meter, data, n, "delta");
    edge_meter_hour_cache(call, &meter->usage);
    yyjson_val *root = yyjson_doc_get_root(doc);
    yyjson_val *choices = yyjson_obj_get(root, "choices");
    const bool only_usage = yyjson_arr_size(choices) == 0 && is_report(root);
    /* In an API without choices, such as embeddings, the usage stands beside the result. */
    const bool hidden = only_usage && !call->wants_usage &&
                        (yyjson_is_arr(choices) || call->dialect->usage_on_request);
    if (meter->chunks != NULL && !only_usage)
        edge_chunks_correct(meter->chunks, root, choices);
    else if (meter->chunks != NULL && !hidden && !yyjson_is_arr(choices))
        edge_chunks_add_choices(meter->chunks, root);
    yyjson_doc_free(doc);
    return hidden;
}

void edge_openai_answer(const struct edge_call *call, struct edge_meter *meter, const char *body,
                        size_t n)
{
    yyjson_doc_free(meter_json(meter, body, n, "message"));
    edge_meter_hour_cache(call, &meter->usage);
}

size_t edge_openai_cut(const struct edge_call *call, const char *object, const char *choice,
                       const struct edge_cut *cut, char *out, size_t cap)
{
    struct proto_text t = proto_text_over(out, cap);
    /* [DONE] would tell some clients that the answer is whole. */
    if (edge_cut_is_error(cut))
        return edge_error_event(cut->error, "", edge_openai_error, out, cap);
    proto_text_put(&t, "data: {\"id\":");
    proto_text_json(&t, proto_str_of(cut->id));
    proto_text_put(&t, ",\"object\":");
    proto_text_json(&t, proto_str_of(object));
    proto_text_printf(&t, ",\"created\":%" PRId64 ",\"model\":", cut->created_s);
    proto_text_json(&t, proto_str_of(call->model));
    proto_text_printf(&t, ",\"choices\":[%s]}\n\ndata: [DONE]\n\n", choice);
    return t.full ? 0 : t.n;
}

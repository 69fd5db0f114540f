/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/responses, OpenAI's newer API, with /compact and /input_tokens below it.
 */
#include "edge/dialect/ids.h"
#include "edge/dialect/cache_mark.h"
#include "edge/dialect/input_media.h"
#include "edge/dialect/odd_error.h"
#include "edge/dialect/openai.h"
#include "edge/dialect/others.h"
#include "edge/dialect/responses_tools.h"
#include "edge/dialect/unsigned.h"
#include "proto/text/each.h"
#include "proto/text/printed.h"

#include <inttypes.h>
#include <sys/param.h>

/* Every member of the official SDK's request type is here; a test compares the two. */
static const struct edge_cost_member members[] = {
    {"model", EDGE_COST_READ},
    {"input", EDGE_COST_READ},
    {"max_output_tokens", EDGE_COST_READ},
    {"max_tool_calls", EDGE_COST_READ},
    {"max_steps", EDGE_COST_READ}, /* Perplexity's */
    {"stream", EDGE_COST_READ},
    {"stream_options", EDGE_COST_READ},
    {"metadata", EDGE_COST_READ},
    {"user", EDGE_COST_READ},
    {"tools", EDGE_COST_READ},
    {"service_tier", EDGE_COST_READ},
    {"background", EDGE_COST_READ},
    {"context_management", EDGE_COST_READ},
    {"store", EDGE_COST_READ},
    {"previous_response_id", EDGE_COST_READ}, /* the exchange bounds what it stands for */
    {"instructions", EDGE_COST_READ},
    {"reasoning", EDGE_COST_READ},
    {"prompt_cache_options", EDGE_COST_READ},
    {"background_options", EDGE_COST_FREE}, /* they need `background` */
    {"image", EDGE_COST_FREE},
    {"include", EDGE_COST_FREE},
    {"moderation", EDGE_COST_FREE},
    {"parallel_tool_calls", EDGE_COST_FREE},
    {"prompt_cache_key", EDGE_COST_FREE},
    {"prompt_cache_retention", EDGE_COST_FREE},
    {"safety_identifier", EDGE_COST_FREE},
    {"storage_routing", EDGE_COST_FREE},
    {"temperature", EDGE_COST_FREE},
    {"text", EDGE_COST_FREE},
    {"tool_choice", EDGE_COST_READ},
    {"top_logprobs", EDGE_COST_FREE},
    {"top_p", EDGE_COST_FREE},
    {"truncation", EDGE_COST_FREE},
    {"access_programs", EDGE_COST_REFUSED},
    {"personality", EDGE_COST_FREE},
    {"multi_agent", EDGE_COST_UNBOUNDED}, /* any number of other calls of the model */
    EDGE_GATEWAY_MEMBERS,
    {"speed", EDGE_COST_OPTION},
    {"inference_geo", EDGE_COST_OPTION},
    {"request_id", EDGE_COST_REFUSED}, /* vLLM makes it the response's id, which we would sign */
    {"conversation", EDGE_COST_REFUSED},
    {"prompt", EDGE_COST_REFUSED},
    /* of an item, its content, a tool */
    {"type", EDGE_COST_READ},
    {"id", EDGE_COST_READ},
    {"content", EDGE_COST_READ},
    {"output", EDGE_COST_READ},
    {"image_url", EDGE_COST_READ},
    {"file_data", EDGE_COST_READ},
    {"file_id", EDGE_COST_READ},
    {"environment", EDGE_COST_READ},
    {"container", EDGE_COST_READ},
    {"container_id", EDGE_COST_READ},
    {"file_ids", EDGE_COST_READ},
    {"vector_store_ids", EDGE_COST_READ},
    {"skills", EDGE_COST_READ},
    {"skill_id", EDGE_COST_READ},
    {"tunnel_id", EDGE_COST_READ},
    {"execution", EDGE_COST_READ},
    {"encrypted_content", EDGE_COST_READ},
    {"result", EDGE_COST_READ},
    {"size", EDGE_COST_READ},
    {"quality", EDGE_COST_READ},
    {"input_image_mask", EDGE_COST_READ},
    {"audio", EDGE_COST_READ},
    {"audio_url", EDGE_COST_READ},
    {"input_audio", EDGE_COST_READ},
    {"data", EDGE_COST_READ},
    {"format", EDGE_COST_READ},
    {"frames", EDGE_COST_READ},
    {"comparison_response_id", EDGE_COST_READ},
    {"mode", EDGE_COST_READ}, /* of the reasoning */
    {NULL, EDGE_COST_READ},
};

/* ---- the input ---- */

static bool read_part(struct edge_call *call, yyjson_val *part, struct edge_error *error)
{
    static const char *const texts[] = {"input_text",     "output_text",  "text", "refusal",
                                        "reasoning_text", "summary_text", "encrypted_content",
                                        NULL};
    struct edge_parts *parts = &call->parts;
    yyjson_val *type = yyjson_obj_get(part, "type");
    if (!edge_body_own(part, "file_id", error))
        return false;
    if (yyjson_equals_str(type, "input_image") || yyjson_equals_str(type, "computer_screenshot")) {
        edge_parts_image(parts, edge_json_str(yyjson_obj_get(part, "image_url")));
    } else if (yyjson_equals_str(type, "input_audio")) {
        return edge_input_audio_read(call, part, error);
    } else if (yyjson_equals_str(type, "input_video_reference") && edge_runs_in_client(part)) {
        parts->tokens += EDGE_OVERHEAD_TOKENS; /* only its name; the frames come in other items */
    } else if (!yyjson_is_str(part) && !edge_json_begins(type, texts)) {
        parts->tokens -= edge_json_str(yyjson_obj_get(part, "file_data")).n;
        edge_parts_file(parts, "a content part that is neither text nor an image",
                        edge_json_text(part, "file_data"));
        parts->outside |= !yyjson_equals_str(type, "input_file") ||
                          edge_json_given(yyjson_obj_get(part, "file_url"));
    }
    return edge_body_object(call, part, "input", EDGE_PART_MEMBERS_MAX, error);
}

/* A string, a list of parts, or one part. */
static bool read_content(struct edge_call *call, yyjson_val *content, struct edge_error *error)
{
    return !yyjson_is_ctn(content) || edge_body_each(call, content, read_part, error);
}

static bool read_output(struct edge_call *call, yyjson_val *item, struct edge_error *error)
{
    yyjson_val *output = yyjson_obj_get(item, "output");
    if (!yyjson_is_ctn(output) || edge_json_is(item, "shell_call_output")) /* texts without a type */
        return true;
    if (yyjson_is_obj(output) && (edge_json_is(item, "video_read_call_output") ||
                                  edge_json_is(item, "video_metadata_call_output")))
        return edge_input_video_read(call, output, error);
    return read_content(call, output, error);
}

/* Items of earlier turns. Most stand in the body in full: a token a byte. */
static void read_kind(struct edge_parts *parts, yyjson_val *item)
{
    static const char *const whole[] = {
        "message",   "function_call",    "custom_tool_call",     "local_shell_call",
        "mcp_",      "shell_call",       "apply_patch_call",     "computer_call",
        "program",   "compaction",       "configuration_update", "tool_search_",
        "reasoning", "additional_tools", "web_search_call",      "agent_message",
        "clock_call", "video_read_call", "video_metadata_call",  "current_time_reminder",
        NULL};
    yyjson_val *type = yyjson_obj_get(item, "type");
    if (yyjson_equals_str(type, "reasoning") || yyjson_equals_str(type, "compaction"))
        parts->sealed_bytes += edge_json_text(item, "encrypted_content").n;
    if (yyjson_equals_str(type, "compaction_trigger"))
        edge_parts_summaries(parts, 1);
    else if (yyjson_equals_str(type, "web_search_call"))
        parts->tokens += EDGE_FOUND_TOKENS;
    else if (yyjson_equals_str(type, "image_generation_call"))
        edge_parts_image_data(parts, edge_json_str(yyjson_obj_get(item, "result")));
    else if (yyjson_equals_str(type, "reasoning") &&
             edge_json_str(yyjson_obj_get(item, "encrypted_content")).n == 0)
        edge_parts_unknown(parts, "reasoning that the provider keeps", "input", type);
    else if (edge_json_given(type) && !edge_json_begins(type, whole))
        edge_parts_unknown(parts, "an item that is not text", "input", type);
}

/* The exchange checks whose it is, and bounds its length. */
static bool read_kept(struct edge_call *call, yyjson_val *item, struct edge_error *error)
{
    yyjson_val *id = yyjson_obj_get(item, "id");
    if (edge_id_tail(edge_json_str(id)) == NULL)
        return edge_error_of_request(error, "input", "item_not_found",
                                     "An item of 'input' needs its content, or the id that it had "
                                     "in a stored response from this gateway. A translated response "
                                     "is never stored. Set 'store: false', so that the client sends "
                                     "whole items, or call chat completions: 'openai.chat' in "
                                     "Vercel's AI SDK.");
    return edge_body_name(id, "input", call->kept_item, error);
}

static bool read_item(struct edge_call *call, yyjson_val *item, struct edge_error *error)
{
    const bool kept = edge_item_is_kept(item);
    if (!kept)
        read_kind(&call->parts, item);
    call->has_unsigned |= edge_is_translated(item);
    return edge_body_object(call, item, "input", EDGE_PART_MEMBERS_MAX, error) &&
           (!kept || read_kept(call, item, error)) &&
           read_content(call, yyjson_obj_get(item, "content"), error) &&
           edge_body_own(item, "file_id", error) && read_output(call, item, error);
}

static bool read_input(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *input = yyjson_obj_get(call->root, "input");
    yyjson_val *instructions = yyjson_obj_get(call->root, "instructions");
    const bool needed = call->previous[0] == '\0' && !call->dialect->free;
    if (edge_json_given(instructions) && !yyjson_is_str(instructions))
        return edge_error_of_request(error, "instructions", "invalid_type",
                                     "'instructions' must be a string.");
    if (yyjson_is_obj(input) || (needed && !yyjson_is_str(input) && yyjson_arr_size(input) == 0))
        return edge_error_of_request(error, "input", "missing_required_parameter",
                                     "'input' must be a string or an array that is not empty.");
    call->parts.tokens += (int64_t)yyjson_arr_size(input) * EDGE_MESSAGE_OVERHEAD_TOKENS;
    return !yyjson_is_arr(input) || edge_body_each(call, input, read_item, error);
}

/* ---- the request ---- */

static bool read_response_id(yyjson_val *object, const char *name, char out[PROTO_NAME_MAX + 1],
                             struct edge_error *error)
{
    yyjson_val *id = yyjson_obj_get(object, name);
    if (edge_json_given(id) && edge_json_str(id).n == 0)
        return edge_error_of_request(error, name, "invalid_type",
                                     "'%s' must be the id of a response.", name);
    return edge_body_name(id, name, out, error);
}

/* Whom the call is for, and the responses that it names. */
static bool read_refs(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *cache = yyjson_obj_get(call->root, "prompt_cache_options");
    return read_response_id(call->root, "previous_response_id", call->previous, error) &&
           edge_body_object(call, cache, "prompt_cache_options", EDGE_PART_MEMBERS_MAX, error) &&
           read_response_id(cache, "comparison_response_id", call->compared, error) &&
           edge_openai_read(call, error);
}

/* max_output_tokens counts the reasoning, but nobody says what the mode "pro" adds to it. */
static bool read_reasoning(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *reasoning = yyjson_obj_get(call->root, "reasoning");
    yyjson_val *mode = yyjson_obj_get(reasoning, "mode");
    yyjson_val *context = yyjson_obj_get(reasoning, "context");
    call->all_turns = yyjson_equals_str(context, "all_turns");
    call->current_turn = yyjson_equals_str(context, "current_turn");
    if (edge_json_given(mode) && !yyjson_equals_str(mode, "standard"))
        call->parts.unbounded = "reasoning.mode";
    return edge_body_object(call, reasoning, "reasoning", EDGE_PART_MEMBERS_MAX, error);
}

static bool read_responses(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *background = yyjson_obj_get(call->root, "background");
    call->bounds_output = true;
    call->stores = !yyjson_is_false(yyjson_obj_get(call->root, "store"));
    /* Its cost comes after the answer, when no edge may be there to see it. Some providers take 1 and
     * "true" for true. */
    if (edge_json_given(background) && !yyjson_is_false(background))
        return edge_error_of_request(error, "background", "not_served",
                                     "'background' is not served: ask for a stream.");
    if (!read_reasoning(call, error) || !read_refs(call, error) ||
        !edge_openai_read_stream(call, error) ||
        !edge_body_number(call, "max_output_tokens", 1, EDGE_OUTPUT_MAX, &call->max_output,
                          error) ||
        !read_input(call, error))
        return false;
    edge_openai_read_lifts(call);
    /* The provider may summarize the conversation, which is one more call of the model. */
    if (edge_json_given(yyjson_obj_get(call->root, "context_management")))
        edge_parts_summaries(&call->parts, 1);
    return edge_responses_read_tools(call, EDGE_TOOLS_RUN, error);
}

static bool read_count(struct edge_call *call, struct edge_error *error)
{
    return read_refs(call, error) && read_input(call, error) &&
           edge_responses_read_tools(call, EDGE_TOOLS_COUNT, error);
}

/* One call of the model that writes a summary. It runs no tools, and takes no bound. */
static bool read_compact(struct edge_call *call, struct edge_error *error)
{
    call->extra_output = EDGE_SUMMARY_TOKENS;
    call->parts.tokens += EDGE_TOOLS_OVERHEAD_TOKENS; /* the provider's own instructions */
    return read_reasoning(call, error) && read_refs(call, error) && read_input(call, error) &&
           edge_responses_read_tools(call, EDGE_TOOLS_COMPACT, error);
}

/* The provider knows its ids without our tails. */
static void edit_ids(const struct edge_call *call, const struct edge_route *route,
                     int64_t max_output, const struct edge_members *found, struct edge_edits *edits)
{
    (void)route;
    (void)max_output;
    (void)found;
    edge_ids_strip(call->root, call->body, call->body_len, edits);
}

static void edit_responses(const struct edge_call *call, const struct edge_route *route,
                           int64_t max_output, const struct edge_members *found,
                           struct edge_edits *edits)
{
    edit_ids(call, route, max_output, found, edits);
    if (!call->amends.no_bound)
        edge_body_edit_bound(call, "max_output_tokens", max_output, found, edits);
    if (call->parts.hosted > 0 && !call->uncaps_tools &&
        !edge_json_given(yyjson_obj_get(call->root, "max_tool_calls")))
        edge_body_edit_number(call, "max_tool_calls", call->hosted_calls, found, edits);
}

/* ---- answers ---- */

static bool has_failed(yyjson_val *item)
{
    return yyjson_equals_str(yyjson_obj_get(item, "status"), "failed");
}

/* OpenAI bills a search, but not the reading of a page that the search has found. Perplexity shows
 * a search only by its results. */
static bool is_billed_search(yyjson_val *item)
{
    if (edge_json_is(item, "search_results"))
        return true;
    yyjson_val *action = yyjson_obj_get(item, "action");
    return edge_json_is(item, "web_search_call") && !edge_json_is(action, "open_page") &&
           !edge_json_is(action, "find_in_page");
}

/* Returns whether the provider runs this item as a tool, after which the model reads all again. */
static bool is_hosted_call(yyjson_val *item)
{
    static const char *const calls[] = {"web_search_call", "image_generation_call",
                                        "tool_search_call", "clock_call", "search_results", NULL};
    return edge_json_among(yyjson_obj_get(item, "type"), calls) && !edge_runs_in_client(item);
}

/* An image counts from its first event: the one that ends it may be too long to be read. */
static void meter_item(struct edge_meter *meter, yyjson_val *item, bool done)
{
    struct edge_usage *u = &meter->usage;
    meter->output_began = true;
    u->begun_tools += !done && is_hosted_call(item);
    u->begun_searches += !done && is_billed_search(item);
    u->searches += done && is_billed_search(item);
    u->fetches += done && edge_json_is(item, "web_search_call");
    if (!edge_json_is(item, "image_generation_call"))
        return;
    meter->pieces += done;
    u->images = done ? MAX(u->images, meter->pieces) : u->images + 1;
    if (done && has_failed(item)) {
        meter->pieces--;
        u->images--;
    }
    meter->generated = u->images > 0;
}

/* A whole response. The searches that are billed stand in tool_usage; providers without it are
 * taken to bill each one. */
static void meter_response(struct edge_meter *meter, yyjson_val *response)
{
    static const char *const written[] = {"content", "arguments", "input", "summary"};
    struct edge_usage *u = &meter->usage;
    int64_t searches = 0, fetches = 0, images = 0;
    const bool unseen = meter->text_bytes == 0; /* no event has brought the text */
    yyjson_val *output = yyjson_obj_get(response, "output");
    yyjson_val *tools = yyjson_obj_get(response, "tool_usage");
    edge_usage_name(meter->model, yyjson_obj_get(response, "model"));
    edge_tier_read(&u->tier, response);
    edge_usage_read(u, yyjson_obj_get(response, "usage"));
    edge_uncounted_find(&u->uncounted, EDGE_REPORT_TOOLS, tools);
    edge_image_tool_meter(u, yyjson_obj_get(tools, "image_gen"));
    JSON_EACH_ITEM (item, output) {
        meter->output_began = true;
        searches += is_billed_search(item);
        fetches += edge_json_is(item, "web_search_call");
        images += edge_json_is(item, "image_generation_call") && !has_failed(item);
        edge_meter_caller(meter, item);
        for (size_t k = 0; unseen && k < sizeof written / sizeof *written; k++)
            edge_meter_strings(meter, yyjson_obj_get(item, written[k]));
    }
    u->images = MAX(u->images, images);
    meter->generated |= u->images > 0 || u->image_tool.n[PROTO_UNIT_image_output] > 0;
    u->searches = MAX(u->searches, searches);
    u->fetches = MAX(u->fetches, fetches); /* an opened page adds input, too */
    if (edge_json_count(yyjson_obj_get(yyjson_obj_get(tools, "web_search"), "num_requests"),
                        &searches))
        u->searches = MIN(searches, EDGE_TOKENS_MAX);
    meter->failed = meter->failed || edge_json_given(yyjson_obj_get(response, "error"));
}

static yyjson_doc *parse(const struct edge_call *call, struct edge_meter *meter, const char *text,
                         size_t n)
{
    yyjson_doc *doc = edge_meter_parse(meter, edge_json_parse, text, n);
    meter->stored = call->stores && yyjson_is_obj(yyjson_doc_get_root(doc));
    return doc;
}

/* An event has its error in its response, in a field of its own, or at its top. */
static yyjson_val *error_of(yyjson_val *event)
{
    yyjson_val *error = yyjson_obj_get(yyjson_obj_get(event, "response"), "error");
    if (!yyjson_is_obj(error))
        error = yyjson_obj_get(event, "error");
    return yyjson_is_obj(error) ? error : event;
}

/* The text of an answer comes in events whose `delta` is a string, and once more at its end. */
static bool event_responses(const struct edge_call *call, struct edge_meter *meter,
                            const char *data, size_t n)
{
    static const char *const last[] = {"response.completed", "response.incomplete",
                                       "response.failed", "error", NULL};
    meter->stored = false;
    /* A relay may add this mark to half a response. The SDKs would not read our error after it. */
    if (edge_is_done_mark(data, n))
        return !edge_meter_has_end(meter);
    yyjson_doc *doc = parse(call, meter, data, n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    yyjson_val *type = yyjson_obj_get(root, "type");
    if (meter->model[0] == '\0')
        edge_usage_name(meter->model, yyjson_obj_get(yyjson_obj_get(root, "response"), "model"));
    if (yyjson_equals_str(type, "response.reasoning_summary_text.delta"))
        edge_meter_thought(meter, yyjson_obj_get(root, "delta"));
    else
        edge_meter_strings(meter, yyjson_obj_get(root, "delta"));
    if (yyjson_equals_str(type, "response.output_item.added"))
        meter_item(meter, yyjson_obj_get(root, "item"), false);
    else if (yyjson_equals_str(type, "response.output_item.done"))
        meter_item(meter, yyjson_obj_get(root, "item"), true);
    else if (yyjson_equals_str(type, "response.image_generation_call.partial_image"))
        meter->usage.images = MAX(meter->usage.images, meter->pieces + 1);
    else if (yyjson_equals_str(type, "response.done")) /* OpenRouter's last event */
        edge_meter_choice(meter, 0, true);
    else if (type == NULL && (edge_json_given(yyjson_obj_get(root, "error")) ||
                              edge_odd_error_read(root, NULL)))
        meter->done = meter->failed = true;
    if (edge_json_begins(type, last)) {
        meter->done = true;
        meter->failed = yyjson_equals_str(type, "error");
        meter_response(meter, yyjson_obj_get(root, "response"));
        edge_meter_hour_cache(call, &meter->usage);
    }
    if (meter->failed)
        edge_meter_blame(meter, error_of(root));
    yyjson_doc_free(doc);
    return false;
}

static void answer_responses(const struct edge_call *call, struct edge_meter *meter,
                             const char *body, size_t n)
{
    yyjson_doc *doc = parse(call, meter, body, n);
    meter_response(meter, yyjson_doc_get_root(doc));
    meter->failed |= edge_odd_error_read(yyjson_doc_get_root(doc), NULL);
    edge_meter_hour_cache(call, &meter->usage);
    yyjson_doc_free(doc);
}

/* Codex repeats a call up to five times after server_error, and never after the other codes. */
static const char *code_of(const struct edge_cut *cut)
{
    const struct edge_error *error = cut->error;
    if (cut->may_retry)
        return "server_error";
    if (error->code != NULL && strcmp(error->code, "context_length_exceeded") == 0)
        return error->code; /* An agent then compacts its conversation. */
    return error->status == 402 || error->status == 429 ? "insufficient_quota" : "invalid_prompt";
}

static void put_reason(struct proto_text *t, const char *code, const struct edge_cut *cut)
{
    proto_text_printf(t, "\"code\":\"%s\",\"message\":", code);
    proto_text_json(t, proto_str_of(cut->error->message));
}

/* Codex reads only response.failed. LangChain ignores that event, and would return the short answer
 * as a whole one. The API's types have the reason at the top of an error event, but its SDKs throw
 * only at a member `error`. */
static void put_error_event(struct proto_text *t, const struct edge_cut *cut)
{
    const struct edge_error *error = cut->error;
    const char *code = code_of(cut);
    if (error->code != NULL && strcmp(error->code, EDGE_OUTPUT_LIMIT_CODE) == 0)
        code = error->code;
    proto_text_put(t,
                   "event: error\ndata: {\"type\":\"error\",\"sequence_number\":0,\"param\":null,");
    put_reason(t, code, cut);
    proto_text_put(t, ",\"error\":{");
    put_reason(t, code, cut);
    edge_error_put_text(t, "type", error->nm_exact ? error->code : error->type);
    if (error->nm_exact)
        edge_error_put_fields(t, error);
    proto_text_put(t, "}}\n\n");
}

static void put_usage(struct proto_text *t, const struct edge_usage *usage)
{
    if (usage == NULL || !usage->seen) {
        proto_text_put(t, "null");
        return;
    }
    struct proto_units units;
    edge_usage_units(usage, &units);
    const int64_t input = edge_units_input(&units), output = edge_units_output(&units);
    proto_text_printf(
        t,
        "{\"input_tokens\":%" PRId64 ",\"input_tokens_details\":{\"cached_tokens\":%" PRId64
        "},\"output_tokens\":%" PRId64 ",\"output_tokens_details\":{\"reasoning_tokens\":%" PRId64
        "},\"total_tokens\":%" PRId64 "}",
        input, usage->cached, output, usage->reasoning, input + output);
}

static size_t cut_responses(const struct edge_call *call, const struct edge_cut *cut, char *out,
                            size_t cap)
{
    struct proto_text t = proto_text_over(out, cap);
    put_error_event(&t, cut);
    proto_text_put(&t, "event: response.failed\ndata: {\"type\":\"response.failed\","
                       "\"sequence_number\":0,\"response\":{\"id\":\"resp_");
    proto_text_printf(&t,
                      "%s\",\"object\":\"response\",\"created_at\":%" PRId64 ",\"model\":", cut->id,
                      cut->created_s);
    proto_text_json(&t, proto_str_of(call->model));
    proto_text_put(&t, ",\"status\":\"failed\",\"output\":[],\"usage\":");
    put_usage(&t, cut->usage);
    proto_text_put(&t, ",\"incomplete_details\":null,\"error\":{");
    put_reason(&t, code_of(cut), cut);
    proto_text_put(&t, "}}}\n\n");
    return t.full ? 0 : t.n;
}

static bool read_stored(struct edge_call *call, struct edge_error *error)
{
    (void)error;
    call->stores = true;
    return true;
}

#define RESPONSES                                                                                  \
    EDGE_OPENAI_HTTP, .schema = EDGE_SCHEMA_RESPONSES, .cost_members = members,                    \
                      .event = event_responses, .answer = answer_responses, .cut = cut_responses,  \
                      .previous_field = "previous_response_id"

const struct edge_dialect edge_dialect_responses = {
    RESPONSES,
    .path = "/v1/responses",
    .upstream_path = "/responses",
    .name = "responses",
    .operation = "chat",
    .translatable = true,
    .bound_field = "max_output_tokens",
    .stores_by_default = true,
    .turns = "input",
    .swap = EDGE_SWAP_PROVIDER,
    .read = read_responses,
    .edit = edit_responses,
};

/* What a request would have as input. */
const struct edge_dialect edge_dialect_input_tokens = {
    RESPONSES,
    .path = "/v1/responses/input_tokens",
    .upstream_path = "/responses/input_tokens",
    .translatable = true,
    .free = true,
    .read = read_count,
    .edit = edit_ids,
};

const struct edge_dialect edge_dialect_compact = {
    RESPONSES,
    .path = "/v1/responses/compact",
    .upstream_path = "/responses/compact",
    .writes_unbound = true,
    .read = read_compact,
    .edit = edit_ids,
};

const struct edge_dialect edge_dialect_stored = {
    RESPONSES,
    .path = "/v1/responses/",
    .upstream_path = "/responses/",
    .default_model = "",
    .free = true,
    .by_id = true,
    .read = read_stored,
};

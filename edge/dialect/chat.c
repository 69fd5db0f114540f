/* SPDX-License-Identifier: Apache-2.0
 * POST /v1/chat/completions.
 */
#include "edge/dialect/audio.h"
#include "edge/dialect/data.h"
#include "edge/dialect/openai.h"
#include "edge/dialect/tools.h"
#include "proto/text/each.h"

/* Providers count at most 32 tokens a second. One for 16 characters of base64 is more than twice
 * that, if a second takes EDGE_AUDIO_SECOND bytes. */
static void read_audio(struct edge_parts *parts, yyjson_val *audio)
{
    struct proto_str data = edge_json_str(yyjson_obj_get(audio, "data"));
    yyjson_val *format = yyjson_obj_get(audio, "format");
    parts->audio_in = true;
    parts->tokens -= data.n;
    if ((yyjson_equals_str(format, "wav") || yyjson_equals_str(format, "mp3")) &&
        edge_audio_is_dense(data))
        parts->tokens += data.n / 16 + EDGE_OVERHEAD_TOKENS;
    else
        edge_parts_window(parts, "input_audio");
}

/* Content that is not text. Its bytes are subtracted from the text, so nobody may read other ones. */
static bool check_data(const struct edge_call *call, yyjson_val *part, struct edge_error *error)
{
    static const char *const names[] = {"image_url", "input_audio", "file"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        if (!edge_body_object(call, yyjson_obj_get(part, names[i]), "messages",
                              EDGE_PART_MEMBERS_MAX, error))
            return false;
    return true;
}

static bool read_part(struct edge_call *call, yyjson_val *part, struct edge_error *error)
{
    struct edge_parts *parts = &call->parts;
    yyjson_val *type = yyjson_obj_get(part, "type");
    if (yyjson_is_str(part) || yyjson_equals_str(type, "text") ||
        yyjson_equals_str(type, "refusal") || yyjson_equals_str(type, "thinking")) {
        /* one token a byte */
    } else if (yyjson_equals_str(type, "image_url")) {
        yyjson_val *image = yyjson_obj_get(part, "image_url");
        edge_parts_image(
            parts, edge_json_str(yyjson_is_str(image) ? image : yyjson_obj_get(image, "url")));
    } else if (yyjson_equals_str(type, "input_audio")) {
        read_audio(parts, yyjson_obj_get(part, "input_audio"));
    } else if (yyjson_equals_str(type, "file")) {
        yyjson_val *file = yyjson_obj_get(part, "file");
        const struct proto_str all = edge_json_str(yyjson_obj_get(file, "file_data"));
        const struct proto_str data = edge_data_url(all); /* a translation forwards only this */
        parts->tokens -= data.p != NULL ? data.n : all.n;
        edge_parts_file(parts, "file", all);
    } else {
        edge_parts_unknown(parts, "a content part that is not text", "content", type);
    }
    return edge_body_object(call, part, "messages", EDGE_PART_MEMBERS_MAX, error) &&
           edge_body_own(yyjson_obj_get(part, "file"), "file_id", error) &&
           check_data(call, part, error);
}

/* `owner` is the body, or a message that adds tools, as Kimi's can. */
static bool read_tools(struct edge_call *call, yyjson_val *owner, struct edge_error *error)
{
    yyjson_val *tools = yyjson_obj_get(owner, "tools");
    if (!edge_json_given(tools))
        return true;
    if (!edge_tools_check_list(call, tools, "tools", error))
        return false;
    JSON_EACH_ITEM (tool, tools) {
        if (edge_tool_is_function(tool) || edge_json_is(tool, "custom"))
            continue;
        if (!edge_tool_check_own(call, tool, error))
            return false;
        edge_parts_unbounded_tool(&call->parts, edge_tool_type(tool));
    }
    call->parts.tokens += EDGE_TOOLS_OVERHEAD_TOKENS;
    return true;
}

/* `functions` is the older form of `tools`. */
static bool read_functions(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *functions = yyjson_obj_get(call->root, "functions");
    if (edge_json_given(functions) && !edge_json_given(yyjson_obj_get(call->root, "tools")))
        call->parts.tokens += EDGE_TOOLS_OVERHEAD_TOKENS;
    return edge_tools_check_list(call, functions, "functions", error);
}

/* Its content is a string, a list of parts, or one part without a list, which some providers accept. */
static bool read_message(struct edge_call *call, yyjson_val *message, struct edge_error *error)
{
    yyjson_val *content = yyjson_obj_get(message, "content");
    if (edge_json_given(yyjson_obj_get(message, "audio"))) /* its id may be anybody's */
        return edge_error_of_request(error, "messages", "not_served",
                                     "The 'audio' of an earlier answer is not served: send its "
                                     "transcript as the 'content'.");
    return edge_body_object(call, message, "messages", EDGE_PART_MEMBERS_MAX, error) &&
           (!yyjson_is_ctn(content) || edge_body_each(call, content, read_part, error)) &&
           read_tools(call, message, error);
}

static void read_output(struct edge_call *call)
{
    yyjson_val *modalities = yyjson_obj_get(call->root, "modalities");
    JSON_EACH_ITEM (mode, modalities)
        edge_parts_output(&call->parts, "modalities", mode);
    if (edge_json_given(yyjson_obj_get(call->root, "audio")))
        call->parts.audio_out = true;
    if (edge_json_given(yyjson_obj_get(call->root, "prediction")))
        call->extra_output = (int64_t)call->body_len; /* rejected tokens are billed as output */
}

static bool read_chat(struct edge_call *call, struct edge_error *error)
{
    int64_t older = 0;
    call->bounds_output = true;
    if (!edge_openai_read(call, error) || !edge_body_messages(call, read_message, error) ||
        !edge_openai_read_stream(call, error) ||
        !edge_body_number(call, "n", 1, EDGE_CHOICES_MAX, &call->choices, error) ||
        !edge_body_number(call, "max_tokens", 1, EDGE_OUTPUT_MAX, &older, error) ||
        !edge_body_number(call, "max_completion_tokens", 1, EDGE_OUTPUT_MAX, &call->max_output,
                          error))
        return false;
    if (older > call->max_output)
        call->max_output = older;
    else if (call->max_output > 0)
        call->bound_alias = "max_completion_tokens";
    edge_openai_read_lifts(call);
    read_output(call);
    yyjson_val *audio = yyjson_obj_get(call->root, "audio");
    return edge_body_object(call, audio, "audio", EDGE_PART_MEMBERS_MAX, error) &&
           edge_openai_read_voice(audio, error) && read_tools(call, call->root, error) &&
           read_functions(call, error);
}

/* One member carries the bound, for some providers refuse the two together. */
static void edit_bound(const struct edge_call *call, const struct edge_route *route,
                       int64_t max_output, const struct edge_members *members,
                       struct edge_edits *edits)
{
    const enum edge_bound_member member = edge_body_bound_member(call, route);
    const bool older = member == EDGE_BOUND_MAX_TOKENS;
    const char *field = older ? "max_tokens" : "max_completion_tokens";
    const char *other = older ? "max_completion_tokens" : "max_tokens";
    const int place = edge_member_of(call->root, other);
    if (call->amends.no_bound)
        return;
    if (member == EDGE_BOUND_AS_SENT) { /* The client has sent both fields. */
        edge_body_edit_bound(call, other, max_output, members, edits);
    } else if (place >= 0 && edge_member_of(call->root, field) < 0) {
        edge_edits_put(edits, members->name[place],
                       older ? "\"max_tokens\"" : "\"max_completion_tokens\"");
        field = other;
    } else if (place >= 0) {
        edge_body_edit_remove(members, place, edge_body_kept(call), edits);
    }
    edge_body_edit_bound(call, field, max_output, members, edits);
}

static void edit_chat(const struct edge_call *call, const struct edge_route *route,
                      int64_t max_output, const struct edge_members *members,
                      struct edge_edits *edits)
{
    edit_bound(call, route, max_output, members, edits);
    edge_openai_edit_stream(call, members, edits);
}

static size_t cut_chat(const struct edge_call *call, const struct edge_cut *cut, char *out,
                       size_t cap)
{
    /* A guardrail may have kept back the event with the role. */
    const char *filtered =
        "{\"index\":0,\"delta\":{\"role\":\"assistant\"},\"finish_reason\":\"content_filter\"}";
    return edge_openai_cut(call, "chat.completion.chunk",
                           cut->error->ceiling == EDGE_CEILING_guardrail
                               ? filtered
                               : "{\"index\":0,\"delta\":{},\"finish_reason\":\"length\"}",
                           cut, out, cap);
}

const struct edge_dialect edge_dialect_chat = {
    EDGE_OPENAI,
    .path = "/v1/chat/completions",
    .upstream_path = "/chat/completions",
    .name = "chat",
    .operation = "chat",
    .schema = EDGE_SCHEMA_CHAT,
    .translatable = true,
    .bound_field = "max_tokens",
    .has_newer_bound = true,
    .usage_on_request = true,
    .has_labels = true,
    .turns = "messages",
    .swap = EDGE_SWAP_ANY,
    .read = read_chat,
    .edit = edit_chat,
    .cut = cut_chat,
};

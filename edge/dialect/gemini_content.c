/* SPDX-License-Identifier: Apache-2.0
 * The turns and tools of a request to Gemini's API: what they add to the bound of its input.
 */
#include "edge/dialect/audio.h"
#include "edge/dialect/data.h"
#include "edge/dialect/gemini.h"
#include "edge/dialect/image.h"
#include "proto/text/each.h"

/* ---- data and files ---- */

void edge_gemini_add_data(struct edge_parts *parts, const char *what, yyjson_val *type,
                          struct proto_str data)
{
    enum { CHARACTERS_PER_TOKEN = 16 }; /* of a recording, as in chat.c */
    static const char *const images[] = {"image/", NULL};
    static const char *const sounds[] = {"audio/wav", "audio/x-wav", "audio/mp3", "audio/mpeg",
                                         NULL};
    if (edge_json_begins(type, images)) {
        edge_parts_image_data(parts, data);
        /* The highest mediaResolution counts about twice the least, also for a small image. */
        parts->sized_tokens += EDGE_IMAGE_TOKENS_LEAST;
    } else if (edge_json_among(type, sounds) && edge_audio_is_dense(data)) {
        parts->audio_in = true;
        parts->tokens += (int64_t)data.n / CHARACTERS_PER_TOKEN + EDGE_OVERHEAD_TOKENS - data.n;
    } else if (!yyjson_equals_str(type, "text/plain")) {
        parts->tokens -= data.n;
        const bool is_pdf = yyjson_equals_str(type, "application/pdf") &&
                            edge_data_is(&(struct edge_data){.text = data}, 0, "%PDF-");
        const bool may_have_sound = parts->audio_in || !is_pdf;
        edge_parts_file(parts, what, data);
        parts->audio_in = may_have_sound;
    }
}

static bool read_inline(struct edge_call *call, yyjson_val *blob, struct edge_error *error)
{
    static const char *const names[] = {"data", "mimeType", NULL};
    edge_gemini_add_data(&call->parts, "inlineData", edge_gemini_get(blob, "mimeType"),
                         edge_json_text(blob, "data"));
    return edge_gemini_object(blob, "inlineData", names, error);
}

/* Google reads uploaded files and its own storage with the rights of the provider's account. */
bool edge_gemini_is_public(struct proto_str uri)
{
    static const char scheme[] = "https://";
    static const char letters[] = "abcdefghijklmnopqrstuvwxyz0123456789.-";
    if (uri.n == 0 || strncmp(uri.p, scheme, sizeof scheme - 1) != 0)
        return false;
    const char *host = uri.p + sizeof scheme - 1;
    const size_t n = strspn(host, letters);
    return n > 0 && host[n] == '/' && memmem(host, n, "google", strlen("google")) == NULL;
}

static bool read_file(struct edge_call *call, yyjson_val *file, struct edge_error *error)
{
    static const char *const names[] = {"fileUri", NULL};
    if (!edge_gemini_object(file, "fileData", names, error))
        return false;
    if (!edge_gemini_is_public(edge_json_str(edge_gemini_get(file, "fileUri"))))
        return edge_error_of_request(
            error, "fileData", "not_served",
            "This 'fileUri' is not served: files at Google concern the provider's account. Send "
            "'inlineData', or an https:// address of another host.");
    edge_parts_window(&call->parts, "fileData");
    return true;
}

/* ---- parts ---- */

static bool read_part(struct edge_call *call, yyjson_val *part, struct edge_error *error);

static bool read_result_part(struct edge_call *call, yyjson_val *part, struct edge_error *error)
{
    if (edge_gemini_get(part, "functionResponse") != NULL)
        return edge_error_of_request(error, "functionResponse", "invalid_type",
                                     "A 'functionResponse' must not contain another one.");
    return read_part(call, part, error);
}

static bool read_result(struct edge_call *call, yyjson_val *result, struct edge_error *error)
{
    static const char *const names[] = {"parts", NULL};
    return edge_gemini_object(result, "functionResponse", names, error) &&
           edge_body_each(call, yyjson_obj_get(result, "parts"), read_result_part, error);
}

/* A part can set the number of tokens that its image becomes. */
static bool read_resolution(struct edge_call *call, yyjson_val *resolution,
                            struct edge_error *error)
{
    static const char *const names[] = {"numTokens", NULL};
    int64_t tokens = 0;
    if (!yyjson_is_obj(resolution))
        return true;
    if (!edge_gemini_object(resolution, "mediaResolution", names, error) ||
        !edge_gemini_number(resolution, "numTokens", EDGE_OUTPUT_MAX, &tokens, error))
        return false;
    call->parts.sized_tokens += tokens;
    return true;
}

static bool read_part(struct edge_call *call, yyjson_val *part, struct edge_error *error)
{
    static const char *const read[] = {"inlineData",      "fileData",        "functionResponse",
                                       "mediaProcessing", "mediaResolution", NULL};
    /* A token a byte. */
    static const char *const texts[] = {"text",
                                        "thought",
                                        "thoughtSignature",
                                        "functionCall",
                                        "executableCode",
                                        "imageMetadata",
                                        "codeExecutionResult",
                                        "partMetadata",
                                        "speechMetadata",
                                        NULL};
    if (!edge_gemini_object(part, "parts", read, error))
        return false;
    JSON_EACH_FIELD (key, value, part) {
        if (edge_json_given(value) && !edge_gemini_is_among(key, texts) &&
            !edge_gemini_is_among(key, read))
            edge_parts_unknown(&call->parts, "a content part that is not text", "parts", key);
    }
    yyjson_val *processing = edge_gemini_get(part, "mediaProcessing");
    if (edge_json_given(processing) && !yyjson_equals_str(processing, "STATIC"))
        call->parts.unbounded = "mediaProcessing";
    yyjson_val *blob = edge_gemini_get(part, "inlineData");
    yyjson_val *file = edge_gemini_get(part, "fileData");
    return (!edge_json_given(blob) || read_inline(call, blob, error)) &&
           (!edge_json_given(file) || read_file(call, file, error)) &&
           read_resolution(call, edge_gemini_get(part, "mediaResolution"), error) &&
           read_result(call, edge_gemini_get(part, "functionResponse"), error);
}

bool edge_gemini_read_content(struct edge_call *call, yyjson_val *content, struct edge_error *error)
{
    static const char *const names[] = {"parts", "role", NULL};
    call->parts.tokens += EDGE_MESSAGE_OVERHEAD_TOKENS;
    return edge_gemini_object(content, "contents", names, error) &&
           edge_body_each(call, yyjson_obj_get(content, "parts"), read_part, error);
}

/* ---- tools ---- */

/* Returns whether a tool's settings name a secret or an identity of the provider's account. The
 * body's depth is bounded. */
static bool borrows_credentials(yyjson_val *settings)
{
    static const char *const names[] = {"apiKeySecret", "credentialSecret", "serviceAccount", NULL};
    JSON_EACH_FIELD (key, value, settings) {
        if (edge_json_given(value) && edge_gemini_is_among(key, names))
            return true;
        if (borrows_credentials(value))
            return true;
    }
    return false;
}

/* No request can limit how often Google calls one of its own tools. But what grounding finds is not
 * billed, so only its queries count: edge_call_fit bounds them. */
bool edge_gemini_read_tool(struct edge_call *call, yyjson_val *tool, struct edge_error *error)
{
    static const char *const clients[] = {"functionDeclarations", "computerUse", NULL};
    static const char *const stored[] = {"fileSearch", "retrieval", NULL};
    static const char *const searches[] = {"googleSearch", "googleSearchRetrieval", NULL};
    static const char *const maps[] = {"googleMaps", NULL};
    if (!edge_gemini_object(tool, "tools", stored, error))
        return false;
    JSON_EACH_FIELD (key, value, tool) {
        if (!edge_json_given(value))
            continue;
        const bool is_clients = edge_gemini_is_among(key, clients);
        if (edge_gemini_is_among(key, stored) || (!is_clients && borrows_credentials(value)))
            return edge_error_of_request(
                error, "tools", "not_served",
                "The tool '%s' is not served: it concerns the provider's account.",
                yyjson_get_str(key));
        if (edge_gemini_is_among(key, searches)) {
            call->parts.by_search = true;
        } else if (edge_gemini_is_among(key, maps)) {
            call->parts.by_maps = true;
        } else if (!is_clients) {
            edge_parts_unbounded_tool(&call->parts, key);
            call->parts.bills_found = true;
        }
    }
    if (edge_json_given(edge_gemini_get(tool, "computerUse")))
        call->parts.tokens += EDGE_GEMINI_COMPUTER_TOKENS;
    return true;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/provider_error.h"

/* Google may send its error in a list. */
static yyjson_val *root_of(yyjson_doc *doc)
{
    yyjson_val *root = yyjson_doc_get_root(doc);
    return yyjson_is_arr(root) ? yyjson_arr_get_first(root) : root;
}

/* Proxies also send JSON, with only a `message`, or with a string as `error`. */
bool edge_error_has_providers_format(struct proto_str text)
{
    yyjson_doc *doc = edge_json_read_answer(text.p, text.n);
    yyjson_val *root = root_of(doc);
    yyjson_val *error = yyjson_obj_get(root, "error");
    const bool of_xai = yyjson_is_str(error) && yyjson_is_str(yyjson_obj_get(root, "code"));
    const bool of_mistral_or_vllm = yyjson_equals_str(yyjson_obj_get(root, "object"), "error");
    const bool is_of_provider = yyjson_is_obj(error) || of_xai || of_mistral_or_vllm;
    yyjson_doc_free(doc);
    return is_of_provider;
}

static bool names_overload(yyjson_val *object, int status)
{
    static const char *const fields[] = {"type", "code", "status", "status_code", "error_type"};
    static const char *const names[] = {
        "429",
        "503",
        "529",
        "overloaded_error", /* Anthropic, and Bedrock's exceptions in that format */
        "rate_limit_error",
        "rate_limit_exceeded", /* OpenAI */
        "insufficient_quota",
        "server_is_overloaded",
        "service_unavailable_error",
        "slow_down",
        "flex_unavailable",
        "too_many_requests", /* Azure */
        "no_capacity",
        "RESOURCE_EXHAUSTED", /* Google */
        "UNAVAILABLE",
        "provider_overloaded", /* OpenRouter */
        "overloaded",          /* Hugging Face's TGI */
    };
    for (size_t i = 0; i < sizeof fields / sizeof *fields; i++) {
        const struct proto_str value = edge_json_scalar(yyjson_obj_get(object, fields[i]));
        if (status == 503 && proto_str_eq(value, proto_str_of("503")))
            continue; /* A proxy's body may just repeat the status. */
        for (size_t k = 0; k < sizeof names / sizeof *names; k++)
            if (proto_str_eq(value, proto_str_of(names[k])))
                return true;
    }
    return false;
}

/* The error events of Gemini's Interactions API have codes of their own. */
static bool is_overload_event(yyjson_val *event)
{
    static const char *const codes[] = {"service_unavailable", "quota_exceeded", NULL};
    yyjson_val *error = yyjson_obj_get(event, "error");
    yyjson_val *code = yyjson_obj_get(error, "code");
    const char *message = yyjson_get_str(yyjson_obj_get(error, "message"));
    if (!yyjson_equals_str(yyjson_obj_get(event, "event_type"), "error"))
        return false;
    if (yyjson_equals_str(code, "api_error"))
        return message != NULL && strstr(message, "experiencing high demand") != NULL;
    return edge_json_among(code, codes);
}

bool edge_error_is_overload(int status, struct proto_str text)
{
    static const char *const places[] = {"", "/error", "/error/metadata", "/response",
                                         "/response/error"};
    /* A proxy also answers 503 when it has lost a provider that is still working. */
    if (status == 429 || status == 529 || (status == 503 && edge_error_has_providers_format(text)))
        return true;
    yyjson_doc *doc = edge_json_read_answer(text.p, text.n);
    bool is_named = is_overload_event(root_of(doc));
    for (size_t i = 0; i < sizeof places / sizeof *places; i++)
        is_named |= names_overload(yyjson_ptr_get(root_of(doc), places[i]), status);
    yyjson_doc_free(doc);
    return is_named;
}

/* SPDX-License-Identifier: Apache-2.0
 * The errors of providers that speak chat completions. They have many shapes. The edge judges an error
 * by its words after the translation (edge/exchange/retry.c), so message, type and code are kept.
 */
#include "edge/translate/failure.h"

#include "edge/dialect/odd_error.h"

/* A failed response of OpenAI has only a code, and neither a type nor a status. */
bool failure_blames_request(yyjson_val *code)
{
    static const char *const codes[] = {"invalid_prompt",
                                        "invalid_image",
                                        "invalid_image_format",
                                        "invalid_image_mode",
                                        "invalid_image_url",
                                        "invalid_base64_image",
                                        "image_too_large",
                                        "image_too_small",
                                        "image_parse_error",
                                        "image_content_policy_violation",
                                        "image_file_too_large",
                                        "image_file_not_found",
                                        "empty_image_file",
                                        "unsupported_image_media_type",
                                        "failed_to_download_image",
                                        "bio_policy",
                                        "cyber_policy",
                                        "content_filter",
                                        "content_policy_violation",
                                        NULL};
    return edge_json_among(code, codes);
}

void failure_complete(struct failure *f, int status, struct proto_str json)
{
    int64_t code;
    if (f->message.n == 0)
        f->message = json;
    f->code = edge_json_str(f->given_code);
    f->too_long |= proto_str_eq(f->code, proto_str_of("context_length_exceeded"));
    /* An error that comes with status 200 may name a status as its code. */
    if (status >= 300)
        f->status = status;
    else if (edge_json_count(f->given_code, &code) && code >= 400 && code <= 599)
        f->status = (int)code;
    else if (f->too_long || failure_blames_request(f->given_code) ||
             proto_str_eq(f->type, proto_str_of("invalid_request_error")))
        f->status = 400;
    else
        f->status = 502;
}

static bool read_odd(struct failure *f, yyjson_val *root, int status)
{
    struct edge_odd_error odd;
    if (!edge_odd_error_read(root, &odd))
        return false;
    *f = (struct failure){.status = status >= 300 ? status : odd.status,
                          .message = odd.message,
                          .type = proto_str_of(odd.type),
                          .code = odd.code};
    f->too_long = proto_str_eq(f->code, proto_str_of("context_length_exceeded"));
    return true;
}

bool failure_read_untyped(struct failure *f, yyjson_val *root, int status)
{
    return yyjson_obj_get(root, "type") == NULL && read_odd(f, root, status);
}

bool failure_read(struct failure *f, yyjson_val *root, int status, struct proto_str json)
{
    if (yyjson_is_arr(root)) /* Google's */
        root = yyjson_arr_get_first(root);
    yyjson_val *error = yyjson_obj_get(root, "error");
    const bool has_error = yyjson_is_obj(error) || edge_json_str(error).n > 0;
    if (status < 300 && read_odd(f, root, status))
        return true;
    if (root == NULL || (status < 300 && !has_error))
        return false;
    *f = (struct failure){.message = edge_json_str(error)};
    if (!yyjson_is_obj(error))
        error = root;
    if (f->message.n == 0)
        f->message = edge_json_text(error, "message");
    f->type = edge_json_text(error, "type");
    f->given_code = yyjson_obj_get(error, "code");
    f->too_long = edge_json_is(error, "exceed_context_size_error"); /* llama.cpp's */
    failure_complete(f, status, json);
    return true;
}

int failure_status(int status, struct proto_str json)
{
    if (status >= 300)
        return status;
    struct failure f = {.status = 502};
    yyjson_doc *doc = edge_json_read_answer(json.p, json.n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    if (!failure_read(&f, yyjson_obj_get(root, "response"), status, json))
        (void)failure_read(&f, root, status, json);
    yyjson_doc_free(doc);
    return f.status;
}

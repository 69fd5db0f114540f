/* SPDX-License-Identifier: Apache-2.0
 * A wrong guess would end a good stream, so an object with a message counts as an error only if
 * something else in it says so, or if it has nothing else.
 */
#include "edge/dialect/odd_error.h"

#include "edge/dialect/find.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#define NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Returns the first of these fields that is a number, or a string that is not empty. */
static struct proto_str first_of(yyjson_val *object, const char *const *names)
{
    for (; *names != NULL; names++) {
        const struct proto_str text = edge_json_scalar(yyjson_obj_get(object, *names));
        if (text.n > 0)
            return text;
    }
    return proto_str_of("");
}

static bool is_harmless(struct proto_str word)
{
    static const char *const words[] = {"0",    "200",       "ok",         "success",   "done",
                                        "ping", "heartbeat", "keep-alive", "keepalive", NULL};
    for (const char *const *w = words; *w != NULL; w++)
        if (strlen(*w) == word.n && strncasecmp(word.p, *w, word.n) == 0)
            return true;
    return word.n == 0;
}

static bool has_answer(yyjson_val *root)
{
    for (const char *const *name = NAMES("choices", "data", "content", "output"); *name; name++)
        if (yyjson_get_len(yyjson_obj_get(root, *name)) > 0)
            return true;
    return false;
}

/* Returns the object that has the error's fields. `certain`: its place shows that it is an error. */
static yyjson_val *unwrap(yyjson_val *root, bool *certain)
{
    static const char *const places[] = {"/0/error", "/errors/0", "/detail/error", "/detail"};
    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        yyjson_val *inner = yyjson_ptr_get(root, places[i]);
        *certain = yyjson_is_obj(inner);
        if (*certain)
            return inner;
    }
    yyjson_val *of_minimax = yyjson_obj_get(root, "base_resp");
    return of_minimax != NULL ? of_minimax : root;
}

static bool says_error(yyjson_val *object, const struct edge_odd_error *e)
{
    const struct proto_str kind = first_of(object, NAMES("object", "type", "status"));
    if (first_of(object, NAMES("error_message", "errorMessage", "error_msg")).n > 0 ||
        proto_str_eq(kind, proto_str_of("error")) ||
        yyjson_is_false(yyjson_obj_get(object, "success")))
        return true;
    if (yyjson_obj_size(object) == 1)
        return !is_harmless(e->message);
    return !is_harmless(e->code) && !is_harmless(e->message);
}

static int status_of(yyjson_val *object, struct proto_str code)
{
    const struct proto_str number = first_of(object, NAMES("status_code", "statusCode", "code"));
    const long status = number.n == strlen("400") ? strtol(number.p, NULL, 10) : 0;
    if (status >= 400 && status <= 599)
        return (int)status;
    if (edge_text_mentions(code.p, NAMES("validation", "invalid_request", "InvalidParameter",
                                         "BadRequest", "context_length")))
        return 400;
    return 502;
}

bool edge_odd_error_read(yyjson_val *root, struct edge_odd_error *out)
{
    bool certain;
    if (has_answer(root) || yyjson_get_len(yyjson_obj_get(root, "error")) > 0)
        return false;
    yyjson_val *object = unwrap(root, &certain);
    struct edge_odd_error e = {
        .message = first_of(object, NAMES("error_message", "errorMessage", "error_msg", "message",
                                          "msg", "status_msg", "detail")),
        .code = first_of(object, NAMES("error_type", "errorType", "error_code", "code",
                                       "status_code", "statusCode")),
    };
    if (e.message.n == 0 || !(certain || says_error(object, &e)))
        return false;
    if (e.code.n == 0)
        e.code = first_of(object, NAMES("type"));
    e.status = status_of(object, e.code);
    e.type = edge_status_names(e.status).anthropic;
    if (out != NULL)
        *out = e;
    return true;
}

/* Returns the error's code if it is one short word, or else its type. */
static const char *code_of(const struct edge_odd_error *e)
{
    enum { CODE_MAX = 64 };
    uint32_t n = 0;
    while (n < e->code.n && edge_is_in_name(e->code.p[n]))
        n++;
    return n > 0 && n == e->code.n && n <= CODE_MAX ? e->code.p : e->type;
}

bool edge_odd_error_restate(const struct edge_call *call, struct proto_str data, const char *id,
                            struct base_buf *out)
{
    struct edge_odd_error odd;
    char events[EDGE_CUT_BYTES];
    size_t n = 0;
    yyjson_doc *doc = edge_json_read_answer(data.p, data.n);
    yyjson_val *root = yyjson_doc_get_root(doc);
    /* In the Responses API, this is the usual shape. */
    const bool is_usual =
        call->dialect->schema == EDGE_SCHEMA_RESPONSES && edge_json_is(root, "error");
    if (call->dialect->cut != NULL && !is_usual && edge_odd_error_read(root, &odd)) {
        struct edge_error error;
        edge_error_set(&error, odd.status, odd.type, code_of(&odd), "%s", odd.message.p);
        const struct edge_cut cut = {.id = id,
                                     .error = &error,
                                     .broken = true,
                                     .may_retry = odd.status == 429 || odd.status >= 500};
        n = call->dialect->cut(call, &cut, events, sizeof events);
    }
    yyjson_doc_free(doc);
    return n > 0 && base_buf_add(out, events, n) == 0;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/stage/stage.h"

#include "edge/dialect/path.h"
#include "edge/translate/reshape.h"
#include "proto/http/request.h"

static bool check_encoding(struct edge_request *r, struct edge_error *error)
{
    if (http_request_coding(r->http) != HTTP_CODING_OTHER)
        return true;
    edge_error_set(error, 415, "invalid_request_error", "unsupported_encoding",
                   "This Content-Encoding is not served: send the body in gzip, in zstd, or "
                   "without Content-Encoding.");
    return false;
}

static bool asks_for_events(const struct edge_request *r)
{
    return proto_str_eq(edge_query_value(http_request_query(r->http), "alt"), proto_str_of("sse"));
}

static bool read_path(struct edge_request *r, struct edge_error *error)
{
    if (r->call.dialect->with_sse != NULL && asks_for_events(r))
        r->call.dialect = r->call.dialect->with_sse;
    if (r->call.dialect->always_streams && !asks_for_events(r))
        return edge_error_of_request(
            error, NULL, "not_served",
            "A stream is served only as server-sent events: add ?alt=sse to the address.");
    return edge_path_read_model(http_request_path(r->http), &r->call, error);
}

static bool has_form(const struct edge_request *r)
{
    if (r->call.dialect->upload != EDGE_UPLOAD_IMAGES)
        return r->call.dialect->upload != EDGE_UPLOAD_NONE;
    const char *type = http_request_header(r->http, "content-type");
    return type != NULL && strncasecmp(type, "multipart/", strlen("multipart/")) == 0;
}

static bool read_form(struct edge_request *r, const char *body, size_t n, struct edge_error *error)
{
    r->call.form = &r->form;
    r->form.upload = r->call.dialect->upload;
    return edge_form_read(&r->form, http_request_header(r->http, "content-type"), body, n, error) &&
           edge_call_read(&r->call, r->form.json, r->form.json_len, error) &&
           edge_customer_read(r, r->call.root, error);
}

/* Some clients write a chat in the shapes of other APIs. The call goes on with the usual shape. */
static bool read_json(struct edge_request *r, const char *body, size_t n, struct edge_error *error)
{
    struct edge_call *call = &r->call;
    const bool valid = edge_call_read(call, body, n, error);
    if (!edge_needs_reshaping(call, valid))
        return valid && edge_customer_read(r, call->root, error);
    *error = (struct edge_error){0};
    if (!edge_reshape(call, &r->reshaped, &r->reshape_losses, error))
        return false;
    yyjson_doc *sent = call->doc;
    call->doc = NULL;
    call->root = NULL;
    bool ok = edge_call_read(call, base_buf_at(&r->reshaped), base_buf_len(&r->reshaped), error);
    struct edge_error ignored;
    if (ok && valid)
        ok = edge_customer_read(r, yyjson_doc_get_root(sent), error);
    else if (ok) /* A request in the Responses format is served even if its IDs are invalid. */
        (void)edge_customer_read(r, yyjson_doc_get_root(sent), &ignored);
    yyjson_doc_free(sent);
    return ok;
}

static const struct edge_stage stages[] = {
    {.head = edge_key_read},
    {.head = edge_attribution_read},
    {.head = edge_idempotency_read},
    {.head = check_encoding},
    {.head = read_path},
    {.head = edge_models_are_known},
    {.body = edge_model_find},
    {.body = edge_conversation_read},
};
enum { STAGES = sizeof stages / sizeof *stages };

bool edge_request_check_head(struct edge_request *r, struct edge_error *error)
{
    for (size_t i = 0; i < STAGES; i++)
        if (stages[i].head != NULL && !stages[i].head(r, error))
            return false;
    return true;
}

bool edge_request_check_body(struct edge_request *r, struct edge_error *error)
{
    size_t n;
    if (r->call.dialect->by_id) /* it has neither a body nor a model */
        return edge_call_read(&r->call, "{}", 2, error);
    const char *body = http_request_body(r->http, &n);
    if (!(has_form(r) ? read_form(r, body, n, error) : read_json(r, body, n, error)))
        return false;
    for (size_t i = 0; i < STAGES; i++)
        if (stages[i].body != NULL && !stages[i].body(r, error))
            return false;
    return true;
}

/* SPDX-License-Identifier: Apache-2.0
 * Reads a request's parameters, body and command id.
 */
#include "edge/admin/call.h"

#include <strings.h>

bool admin_input_read_parameters(struct admin_call *c)
{
    const char *twice;
    c->parameters = admin_parameters(c->doc, http_request_query(c->req), &twice);
    if (twice != NULL)
        return admin_call_fail_field(c, twice, " is given twice");
    return c->parameters != NULL ||
           admin_call_fail(c, 400, "invalid",
                           "the parameters of the URL cannot be read: at most %d, each of at most "
                           "%d bytes of UTF-8 without control characters",
                           ADMIN_FIELDS_MAX, ADMIN_PARAMETER_MAX);
}

const char *admin_input_take(struct admin_call *c, const char *name)
{
    return yyjson_mut_get_str(yyjson_mut_obj_remove_key(c->parameters, name));
}

/* A form on another site cannot send this type, and a script there would need CORS. */
static bool read_body(struct admin_call *c)
{
    static const char json[] = "application/json";
    const char *type = http_request_header(c->req, "content-type");
    size_t n;
    char *text = http_request_body(c->req, &n);
    if (type == NULL || strcspn(type, "; ") != strlen(json) ||
        strncasecmp(type, json, strlen(json)) != 0)
        return admin_call_fail(c, 415, "invalid", "a POST needs Content-Type: application/json");
    yyjson_read_err error;
    yyjson_doc *doc =
        yyjson_read_opts((char *)(n > 0 ? text : "{}"), n > 0 ? n : 2, 0, NULL, &error);
    if (n > 0)
        explicit_bzero(text, n); /* it may have a password or a link */
    if (doc == NULL)
        return admin_call_fail(c, 400, "invalid", "the body must be a JSON object: %s at byte %zu",
                               error.msg, error.pos);
    if (admin_is_flat(yyjson_doc_get_root(doc)))
        c->body = yyjson_val_mut_copy(c->doc, yyjson_doc_get_root(doc));
    yyjson_val *password = yyjson_obj_get(yyjson_doc_get_root(doc), "password");
    if (yyjson_is_str(password)) /* admin_call_reply wipes the copy */
        explicit_bzero((char *)yyjson_get_str(password), yyjson_get_len(password));
    yyjson_doc_free(doc);
    return c->body != NULL ||
           admin_call_fail(c, 400, "invalid",
                           "the body must be a JSON object of plain values and lists");
}

static bool read_id(struct admin_call *c)
{
    static const char name[] = ADMIN_COMMAND_ID;
    struct proto_uuid *id = &c->command.head.id;
    const char *text = http_request_header(c->req, name);
    if (text == NULL)
        ledger_new_id(id);
    else if (!proto_uuid_parse(proto_str_of(text), id) || id->b[6] >> 4 != 7)
        return admin_call_fail_field(c, name,
                                     ": expected a UUIDv7, as GET /admin/v1/uuid gives one");
    return true;
}

bool admin_input_read(struct admin_call *c)
{
    return admin_input_read_parameters(c) &&
           (http_request_method(c->req) != HTTP_METHOD_POST || (read_body(c) && read_id(c)));
}

/* SPDX-License-Identifier: Apache-2.0
 * Reads a request's parameters, body and command id.
 */
#include "edge/admin/call.h"

#include <strings.h>

enum { PARAMETER_MAX = 512, /* bytes of a name or a value */ };

/* Undoes the percent-encoding. NULL: too long, or no clean UTF-8. */
static yyjson_mut_val *decode(yyjson_mut_doc *doc, const char *p, const char *end)
{
    uint8_t text[PARAMETER_MAX] = {0};
    uint32_t n = 0;
    for (; p < end && n < sizeof text; p += *p == '%' ? 3 : 1, n++) {
        text[n] = *p == '+' ? ' ' : (uint8_t)*p;
        if (*p == '%' &&
            (end - p < 3 || !proto_hex_parse((struct proto_str){p + 1, 2}, &text[n], 1)))
            return NULL;
    }
    const struct proto_str s = {(const char *)text, n};
    return p == end && proto_utf8_clean(s) ? yyjson_mut_strncpy(doc, s.p, s.n) : NULL;
}

static bool read_parameters(struct admin_call *c)
{
    c->parameters = yyjson_mut_obj(c->doc);
    for (const char *p = http_request_query(c->req); *(p += strspn(p, "&")) != '\0';) {
        const char *equals = p + strcspn(p, "=&"), *end = p + strcspn(p, "&");
        yyjson_mut_val *name = decode(c->doc, p, equals);
        if (name != NULL && yyjson_mut_obj_get(c->parameters, yyjson_mut_get_str(name)) != NULL)
            return admin_call_fail_field(c, yyjson_mut_get_str(name), " is given twice");
        if (yyjson_mut_obj_size(c->parameters) == ADMIN_FIELDS_MAX ||
            !yyjson_mut_obj_add(c->parameters, name, decode(c->doc, equals + (equals < end), end)))
            return admin_call_fail(c, 400, "invalid", "the parameters of the URL cannot be read");
        p = end;
    }
    return true;
}

const char *admin_input_take(struct admin_call *c, const char *name)
{
    return yyjson_mut_get_str(yyjson_mut_obj_remove_key(c->parameters, name));
}

/* No field is more than a list of values. Deeper JSON would be copied by recursion. */
static bool is_flat(yyjson_val *object)
{
    size_t i, n, k, items;
    yyjson_val *name, *v, *item;
    bool flat = true;
    if (!yyjson_is_obj(object))
        return false;
    yyjson_obj_foreach(object, i, n, name, v)
    {
        flat = flat && !yyjson_is_obj(v);
        if (!yyjson_is_arr(v))
            continue;
        yyjson_arr_foreach(v, k, items, item)
        {
            flat = flat && !yyjson_is_ctn(item);
        }
    }
    return flat;
}

/* A form on another site cannot send this type, and a script there would need CORS. */
static bool read_body(struct admin_call *c)
{
    static const char json[] = "application/json";
    const char *type = http_request_header(c->req, "content-type");
    size_t n;
    const char *text = http_request_body(c->req, &n);
    if (type == NULL || strcspn(type, "; ") != strlen(json) ||
        strncasecmp(type, json, strlen(json)) != 0)
        return admin_call_fail(c, 415, "invalid", "a POST needs Content-Type: application/json");
    yyjson_doc *doc = n > 0 ? yyjson_read(text, n, 0) : yyjson_read("{}", 2, 0);
    if (doc != NULL && is_flat(yyjson_doc_get_root(doc)))
        c->body = yyjson_val_mut_copy(c->doc, yyjson_doc_get_root(doc));
    yyjson_doc_free(doc);
    return c->body != NULL ||
           admin_call_fail(c, 400, "invalid",
                           "the body must be a JSON object of plain values and lists");
}

static bool read_id(struct admin_call *c)
{
    static const char name[] = "x-holdfast-command-id";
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
    return read_parameters(c) &&
           (http_request_method(c->req) != HTTP_METHOD_POST || (read_body(c) && read_id(c)));
}

/* SPDX-License-Identifier: Apache-2.0
 * Fills the answer of a command, a JSON object, or its error.
 */
#include "proto/base/format.h"
#include "proto/text/printed.h"
#include "tools/ctl/ctl.h"

#include <stdio.h>

int ctl_fail(struct ctl *c, int status, const char *code, const char *format, ...)
{
    snprintf(c->code, sizeof c->code, "%s", code);
    BASE_FORMAT(c->error, sizeof c->error, format);
    return status;
}

void out_str(struct ctl *c, yyjson_mut_val *obj, const char *key, struct proto_str s)
{
    yyjson_mut_obj_add_strncpy(c->doc, obj, key, s.n ? s.p : "", s.n);
}

void out_text(struct ctl *c, yyjson_mut_val *obj, const char *key, const char *s)
{
    yyjson_mut_obj_add_strcpy(c->doc, obj, key, s);
}

void out_int(struct ctl *c, yyjson_mut_val *obj, const char *key, int64_t v)
{
    yyjson_mut_obj_add_sint(c->doc, obj, key, v);
}

void out_uint(struct ctl *c, yyjson_mut_val *obj, const char *key, uint64_t v)
{
    yyjson_mut_obj_add_uint(c->doc, obj, key, v);
}

void out_bool(struct ctl *c, yyjson_mut_val *obj, const char *key, bool v)
{
    yyjson_mut_obj_add_bool(c->doc, obj, key, v);
}

void out_null(struct ctl *c, yyjson_mut_val *obj, const char *key)
{
    yyjson_mut_obj_add_null(c->doc, obj, key);
}

void out_uuid(struct ctl *c, yyjson_mut_val *obj, const char *key, const struct proto_uuid *u)
{
    out_text(c, obj, key, proto_uuid_string(u).text);
}

void out_hash(struct ctl *c, yyjson_mut_val *obj, const char *key, const struct proto_hash *h)
{
    char text[PROTO_HASH_TEXT];
    out_text(c, obj, key, proto_hash_print(h, text));
}

void out_time(struct ctl *c, yyjson_mut_val *obj, const char *key, int64_t us)
{
    admin_put_time(c->doc, obj, key, us);
}

void out_money(struct ctl *c, yyjson_mut_val *obj, const char *key, int64_t nanos)
{
    admin_put_money(c->doc, obj, key, nanos);
}

yyjson_mut_val *out_list(struct ctl *c, const char *key)
{
    return yyjson_mut_obj_add_arr(c->doc, c->out, key);
}

yyjson_mut_val *out_table(struct ctl *c, const char *key, const char *const *columns)
{
    c->table = key;
    c->columns = columns;
    return out_list(c, key);
}

yyjson_mut_val *out_row(struct ctl *c, yyjson_mut_val *list)
{
    return yyjson_mut_arr_add_obj(c->doc, list);
}

void out_receipt(struct ctl *c, const struct ctl_reply *r)
{
    out_uint(c, c->out, "index", r->index);
    out_uint(c, c->out, "ordinal", r->ordinal);
    out_hash(c, c->out, "chain", &r->chain);
    out_bool(c, c->out, "duplicate", r->result.flags & PROTO_FLAG_DUPLICATE);
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/json.h"

#include "proto/text/each.h"
#include "proto/text/printed.h"
#include "proto/text/text.h"

#include <stdio.h>

yyjson_mut_val *admin_first_key(yyjson_mut_val *object)
{
    yyjson_mut_obj_iter it = yyjson_mut_obj_iter_with(object);
    return yyjson_mut_obj_iter_next(&it);
}

struct proto_str admin_text(yyjson_mut_val *v)
{
    if (!yyjson_mut_is_str(v))
        return proto_str_of("");
    return (struct proto_str){yyjson_mut_get_str(v), (uint32_t)yyjson_mut_get_len(v)};
}

struct proto_str admin_text_of(yyjson_mut_val *object, const char *name)
{
    return admin_text(yyjson_mut_obj_get(object, name));
}

bool admin_is_true(yyjson_mut_val *object, const char *name)
{
    return yyjson_mut_get_bool(yyjson_mut_obj_get(object, name));
}

struct proto_str admin_copy(yyjson_mut_doc *doc, struct proto_str s)
{
    return admin_text(yyjson_mut_strncpy(doc, s.p, s.n));
}

void admin_put(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, yyjson_mut_val *v)
{
    yyjson_mut_obj_put(to, yyjson_mut_strcpy(doc, name), v);
}

void admin_put_text(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, struct proto_str s)
{
    admin_put(doc, to, name, yyjson_mut_strncpy(doc, s.n ? s.p : "", s.n));
}

void admin_put_time(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, int64_t us)
{
    admin_put(doc, to, name,
              us == 0 ? yyjson_mut_null(doc) : yyjson_mut_strcpy(doc, proto_timestamp(us).text));
}

void admin_put_money(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *name, int64_t nanos)
{
    char exact[64];
    admin_put(doc, to, name, yyjson_mut_strcpy(doc, proto_dollars(nanos).text));
    (void)snprintf(exact, sizeof exact, "%s_nanos", name);
    admin_put(doc, to, exact, yyjson_mut_sint(doc, nanos));
}

void admin_add_notice(yyjson_mut_doc *doc, yyjson_mut_val *to, const char *line)
{
    char all[ADMIN_NOTICES_MAX];
    const char *before = admin_text_of(to, "notice").p;
    if (snprintf(all, sizeof all, "%s%s%s", before, before[0] ? "\n" : "", line) < (int)sizeof all)
        admin_put_text(doc, to, "notice", proto_str_of(all));
}

bool admin_is_flat(yyjson_val *object)
{
    bool flat = true;
    if (!yyjson_is_obj(object))
        return false;
    JSON_EACH_FIELD (name, v, object) {
        flat = flat && !yyjson_is_obj(v);
        if (!yyjson_is_arr(v))
            continue;
        JSON_EACH_ITEM (item, v)
            flat = flat && !yyjson_is_ctn(item);
    }
    return flat;
}

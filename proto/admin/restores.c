/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/restores.h"

#include "proto/text/printed.h"
#include "proto/text/text.h"

#include <inttypes.h>

void admin_restores_write(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct restore_facts *all)
{
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(doc, to, "restores");
    for (unsigned i = all->n; i > 0; i--) {
        const struct restore_fact *one = &all->latest[i - 1];
        yyjson_mut_val *row = yyjson_mut_arr_add_obj(doc, list);
        yyjson_mut_obj_add_str(doc, row, "kind", restore_kind_name(one->survivor));
        yyjson_mut_obj_add_uint(doc, row, "index", one->index);
        admin_put_time(doc, row, "silent_from", one->from_us);
        admin_put_time(doc, row, "silent_until", one->until_us);
    }
    yyjson_mut_obj_add_uint(doc, to, "restores_unlisted", all->count - all->n);
}

void admin_restores_say(yyjson_mut_doc *doc, yyjson_mut_val *to, const struct restore_facts *all)
{
    char room[PROTO_REASON_MAX];
    if (all->count == 0)
        return;
    yyjson_mut_val *list = yyjson_mut_obj_add_arr(doc, to, "restores");
    if (all->count > all->n) {
        struct proto_text t = proto_text_over(room, sizeof room);
        proto_text_printf(&t, "at least %" PRIu64 " that only 'holdfastctl replay' can date",
                          all->count - all->n);
        yyjson_mut_arr_add_strcpy(doc, list, room);
    }
    for (unsigned i = all->n; i > 0; i--) {
        const struct restore_fact *one = &all->latest[i - 1];
        struct proto_text t = proto_text_over(room, sizeof room);
        proto_text_printf(&t, "%s at entry %" PRIu64 ": the log is silent from %.19sZ",
                          restore_kind_name(one->survivor), one->index,
                          proto_timestamp(one->from_us).text);
        if (one->until_us != 0)
            proto_text_printf(&t, " to %.19sZ", proto_timestamp(one->until_us).text);
        yyjson_mut_arr_add_strcpy(doc, list, room);
    }
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/diagnostics.h"

#include "edge/dialect/ids.h"

static const char OBJECT[] = "diagnostics", ID[] = "previous_message_id";

bool edge_diagnostics_read(struct edge_call *call, struct edge_error *error)
{
    yyjson_val *object = yyjson_obj_get(call->root, OBJECT);
    call->diagnoses = yyjson_is_obj(object);
    return edge_body_object(call, object, OBJECT, EDGE_PART_MEMBERS_MAX, error);
}

struct proto_str edge_diagnostics_id(const struct edge_call *call)
{
    const struct proto_str id = edge_json_text(yyjson_obj_get(call->root, OBJECT), ID);
    if (id.n > PROTO_NAME_MAX || edge_id_tail(id) == NULL)
        return proto_str_of("");
    return id;
}

void edge_diagnostics_edit(const struct edge_call *call, const struct edge_members *fields,
                           struct edge_edits *edits)
{
    char value[6 * PROTO_NAME_MAX + 3] = "null"; /* It has room for an escape of every byte. */
    struct edge_members inner;
    yyjson_val *object = yyjson_obj_get(call->root, OBJECT);
    if (!edge_json_given(yyjson_obj_get(object, ID)))
        return;
    const struct proto_str id = edge_diagnostics_id(call);
    if (call->owns_diagnosed && id.n > 0) {
        struct proto_text text = proto_text_over(value, sizeof value);
        proto_text_json(&text, (struct proto_str){id.p, id.n - EDGE_STORED_TAIL});
    }
    const size_t at = fields->value[edge_member_of(call->root, OBJECT)].at;
    if (edge_members_find(call->body, call->body_len, at, &inner))
        edge_body_edit_set(&inner, edge_member_of(object, ID), ID, value, edits);
}

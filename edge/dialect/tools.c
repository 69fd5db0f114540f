/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/tools.h"

#include "proto/text/each.h"

bool edge_tools_refuse_shape(const char *field, const char *shape, struct edge_error *error)
{
    return edge_error_of_request(error, field, "invalid_type",
                                 "'%s' must be %s. Tools in another shape cannot be checked.",
                                 field, shape);
}

bool edge_tools_check_list(struct edge_call *call, yyjson_val *list, const char *field,
                           struct edge_error *error)
{
    static const char shape[] = "an array of objects";
    /* Lua and PHP may write an empty list as an empty object. */
    if (!edge_json_given(list) || (yyjson_is_obj(list) && yyjson_obj_size(list) == 0))
        return true;
    if (!yyjson_is_arr(list))
        return edge_tools_refuse_shape(field, shape, error);
    JSON_EACH_ITEM (tool, list) {
        if (yyjson_is_str(tool))
            edge_parts_unbounded_tool(&call->parts, NULL);
        else if (!yyjson_is_obj(tool))
            return edge_tools_refuse_shape(field, shape, error);
        if (!edge_body_object(call, tool, field, EDGE_PART_MEMBERS_MAX, error))
            return false;
    }
    return true;
}

static bool check_ids(yyjson_val *object, struct edge_error *error)
{
    static const char *const ids[] = {"container", "container_id", "file_ids",
                                      "skill_id",  "tunnel_id",    "vector_store_ids"};
    for (size_t i = 0; i < sizeof ids / sizeof *ids; i++) {
        yyjson_val *value = yyjson_obj_get(object, ids[i]);
        if (!yyjson_is_obj(value) && yyjson_get_len(value) > 0)
            return edge_body_own(object, ids[i], error);
    }
    return true;
}

/* `place` says where a tool runs. */
static bool check_place(struct edge_call *call, yyjson_val *place, struct edge_error *error)
{
    if (!yyjson_is_obj(place))
        return true;
    yyjson_val *skills = yyjson_obj_get(place, "skills");
    if (!edge_body_object(call, place, "tools", EDGE_PART_MEMBERS_MAX, error) ||
        !check_ids(place, error) || !edge_tools_check_list(call, skills, "skills", error))
        return false;
    JSON_EACH_ITEM (skill, skills) {
        if (!check_ids(skill, error))
            return false;
    }
    return true;
}

bool edge_tool_check_own(struct edge_call *call, yyjson_val *tool, struct edge_error *error)
{
    yyjson_val *mask = yyjson_obj_get(tool, "input_image_mask");
    return check_ids(tool, error) &&
           edge_body_object(call, mask, "tools", EDGE_PART_MEMBERS_MAX, error) &&
           edge_body_own(mask, "file_id", error) &&
           check_place(call, yyjson_obj_get(tool, "environment"), error) &&
           check_place(call, yyjson_obj_get(tool, "container"), error);
}

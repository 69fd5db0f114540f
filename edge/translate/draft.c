/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/draft.h"

#include <stdio.h>

void draft_refuse(struct draft *d, const char *place, const char *name)
{
    char item[64] = "";
    if (d->refused)
        return;
    d->refused = true;
    if (d->list != NULL)
        snprintf(item, sizeof item, "%s[%zu].", d->list, d->item);
    edge_error_of_request(d->error, d->list, "not_translatable",
                          "'%s%s%.64s' cannot be translated to Anthropic's API, which this model "
                          "speaks. Change it, leave it out, or call /v1/messages.",
                          item, place, name);
}

void draft_allow(struct draft *d, yyjson_val *object, const char *place, const char *const *names)
{
    size_t i, max;
    yyjson_val *name, *value;
    if (object == NULL)
        return;
    yyjson_obj_foreach(object, i, max, name, value)
    {
        const bool empty =
            yyjson_is_null(value) || (yyjson_is_arr(value) && yyjson_arr_size(value) == 0);
        if (!empty && !edge_json_among(name, names))
            draft_refuse(d, place, yyjson_get_str(name));
    }
}

yyjson_val *draft_array(struct draft *d, yyjson_val *object, const char *name)
{
    yyjson_val *value = yyjson_obj_get(object, name);
    if (edge_json_given(value) && !yyjson_is_arr(value))
        draft_refuse(d, "", name);
    return value;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/length.h"

#include "edge/dialect/json.h"

/* Where an API names the reason: in a field of an object, which a list or another object holds. */
struct place {
    const char *outer, *inner, *field, *reason;
};

static struct place place_of(const struct edge_dialect *dialect)
{
    if (dialect->action != NULL)
        return (struct place){"candidates", NULL, "finishReason", "MAX_TOKENS"};
    if (dialect->schema == EDGE_SCHEMA_MESSAGES)
        return (struct place){"delta", NULL, "stop_reason", "max_tokens"};
    if (dialect->schema == EDGE_SCHEMA_RESPONSES)
        return (struct place){"response", "incomplete_details", "reason", "max_output_tokens"};
    return (struct place){"choices", NULL, "finish_reason", "length"};
}

bool edge_event_is_at_bound(const struct edge_dialect *dialect, const char *data, size_t n)
{
    const struct place place = place_of(dialect);
    if (memmem(data, n, place.reason, strlen(place.reason)) == NULL)
        return false;
    yyjson_doc *doc = edge_json_read_answer(data, n);
    yyjson_val *holder = yyjson_obj_get(yyjson_doc_get_root(doc), place.outer);
    if (yyjson_is_arr(holder))
        holder = yyjson_arr_get_first(holder);
    if (place.inner != NULL)
        holder = yyjson_obj_get(holder, place.inner);
    const bool is_at_bound = yyjson_equals_str(yyjson_obj_get(holder, place.field), place.reason);
    yyjson_doc_free(doc);
    return is_at_bound;
}

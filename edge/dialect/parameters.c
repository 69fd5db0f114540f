/* SPDX-License-Identifier: Apache-2.0
 * Applies a route's `parameters` and `drop_parameters`. The parameters are written as the fields of
 * a chat. A request of another API gets those that the API has, under its own names.
 */
#include "edge/dialect/dialect.h"
#include "proto/rules/money.h"
#include "proto/text/each.h"

#include <stdlib.h>

/* `pointer` is the JSON pointer of the field in that API. If it is NULL, the name stays. */
static const struct place {
    const char *api, *names, *pointer;
} places[] = {
    {"messages", "temperature top_p top_k thinking speed inference_geo cache_control", NULL},
    {"messages", "reasoning_effort", "/output_config/effort"},
    {"messages", "stop", "/stop_sequences"},
    {"responses", "temperature top_p service_tier reasoning parallel_tool_calls", NULL},
    {"responses", "reasoning_effort", "/reasoning/effort"},
    {"responses", "verbosity", "/text/verbosity"},
    {"completions", "temperature top_p stop seed", NULL},
    {"embeddings", "dimensions", NULL},
};

/* Returns NULL if the API lacks the field. The output bound has become the route's max_output. */
static const struct place *place_of(const struct edge_dialect *dialect, const char *name)
{
    static const struct place same;
    for (const struct place *p = places; p < places + sizeof places / sizeof *places; p++)
        if (strcmp(p->api, dialect->name) == 0 && edge_list_has(p->names, name))
            return p;
    const bool foreign = edge_list_has("dimensions max_tokens max_completion_tokens", name);
    return dialect->schema == EDGE_SCHEMA_CHAT && !foreign ? &same : NULL;
}

static bool keeps(const struct edge_call *call, const struct edge_route *route, const char *name)
{
    return edge_json_given(yyjson_obj_get(call->root, name)) &&
           !edge_list_has(route->drop_parameters, name);
}

/* Returns whether the client sets a field to a number below `hundredths` / 100. */
static bool sets_below(const struct edge_call *call, const struct edge_route *route,
                       const char *name, int64_t hundredths)
{
    int64_t n;
    return keeps(call, route, name) &&
           proto_decimal_scale(edge_json_scalar(yyjson_obj_get(call->root, name)), 6, &n) == 0 &&
           n < hundredths * 10000;
}

/* While Claude thinks, it refuses changed sampling and a forced tool. */
static bool forbids_thinking(const struct edge_call *call, const struct edge_route *route)
{
    static const char *const forcing[] = {"required", "function", "any", "tool", NULL};
    yyjson_val *choice = yyjson_obj_get(call->root, "tool_choice");
    yyjson_val *kind = yyjson_is_obj(choice) ? yyjson_obj_get(choice, "type") : choice;
    return sets_below(call, route, "temperature", 100) || sets_below(call, route, "top_p", 95) ||
           keeps(call, route, "top_k") ||
           (keeps(call, route, "tool_choice") && edge_json_among(kind, forcing));
}

/* Returns whether a default would contradict the client's fields, or be refused beside them. */
static bool yields(const struct edge_call *call, const struct edge_route *route, const char *name,
                   yyjson_val *value)
{
    const int64_t budget = yyjson_get_sint(yyjson_obj_get(value, "budget_tokens"));
    const bool claude =
        edge_dialect_upstream(call->dialect, route)->schema == EDGE_SCHEMA_MESSAGES ||
        strstr(edge_route_model(route, call->model), "claude") != NULL;
    const bool wants_none =
        yyjson_equals_str(yyjson_obj_get(call->root, "reasoning_effort"), "none");
    if (keeps(call, route, "thinking"))
        return edge_list_has("reasoning_effort temperature top_p top_k", name);
    if (edge_list_has("temperature top_p", name)) /* Claude takes only one of the two. */
        return claude && (keeps(call, route, "temperature") || keeps(call, route, "top_p"));
    if (strcmp(name, "thinking") != 0)
        return false;
    if (keeps(call, route, "reasoning_effort") && (wants_none || !edge_json_is(value, "adaptive")))
        return true;
    return (call->max_output > 0 && budget >= call->max_output) ||
           (claude && !edge_json_is(value, "disabled") && forbids_thinking(call, route));
}

bool edge_call_add_parameters(const struct edge_call *call, const struct edge_route *route,
                              const char *but, struct base_buf *out, struct edge_error *error)
{
    yyjson_mut_doc *doc = yyjson_doc_mut_copy(call->doc, NULL);
    yyjson_mut_val *root = yyjson_mut_doc_get_root(doc);
    JSON_EACH_FIELD (key, value, call->root) {
        if (edge_list_has(route->drop_parameters, yyjson_get_str(key)))
            yyjson_mut_obj_remove_key(root, yyjson_get_str(key));
    }
    JSON_EACH_FIELD (key, value, yyjson_doc_get_root(route->parameters)) {
        const char *name = yyjson_get_str(key);
        const struct place *p = place_of(call->dialect, name);
        const bool forced = edge_list_has(route->drop_parameters, name);
        if (p == NULL || edge_list_has(but, name) || (!forced && yields(call, route, name, value)))
            continue;
        yyjson_mut_val *own = p->pointer != NULL ? yyjson_mut_doc_ptr_get(doc, p->pointer)
                                                 : yyjson_mut_obj_get(root, name);
        if (!forced && own != NULL && !yyjson_mut_is_null(own))
            continue;
        const char *text = yyjson_get_str(value);
        const bool wraps = text != NULL && p->pointer != NULL && strcmp(name, "stop") == 0;
        own = wraps ? yyjson_mut_arr_with_str(doc, &text, 1) : yyjson_val_mut_copy(doc, value);
        if (p->pointer != NULL) /* This does nothing if the client's parent field is no object. */
            yyjson_mut_doc_ptr_set(doc, p->pointer, own);
        else
            yyjson_mut_obj_put(root, yyjson_mut_str(doc, name), own);
    }
    char *text = yyjson_mut_write(doc, 0, NULL);
    yyjson_mut_doc_free(doc);
    const bool ok = text != NULL && edge_buf_put(out, text);
    free(text);
    return ok || edge_error_no_memory(error);
}

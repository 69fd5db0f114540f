/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/litellm_fields.h"

#include "edge/translate/hints.h"
#include "proto/text/each.h"

/* Returns whether the provider has a use for some entries of `metadata`. */
static bool takes_metadata(const struct edge_call *call)
{
    const enum edge_schema schema = call->dialect->schema;
    return schema == EDGE_SCHEMA_MESSAGES || schema == EDGE_SCHEMA_RESPONSES ||
           yyjson_is_true(yyjson_obj_get(call->root, "store"));
}

static bool is_for_gateway(const struct edge_call *call, yyjson_val *name, yyjson_val *value)
{
    static const char *const names[] = {"tags",   "user_id",     "session_id", "generation_",
                                        "trace_", "spend_logs_", NULL};
    if (call->dialect->schema == EDGE_SCHEMA_MESSAGES)
        return !yyjson_equals_str(name, "user_id");
    if (takes_metadata(call))
        return yyjson_is_ctn(value);
    return yyjson_is_ctn(value) || edge_json_begins(name, names);
}

static bool labels_for_gateway(const struct edge_call *call)
{
    JSON_EACH_FIELD (name, value, yyjson_obj_get(call->root, "metadata"))
        if (is_for_gateway(call, name, value))
            return true;
    return false;
}

bool edge_litellm_fields_found(const struct edge_call *call)
{
    return call->form == NULL &&
           (yyjson_obj_get(call->root, "litellm_metadata") != NULL || labels_for_gateway(call));
}

/* The entries are added anew, because removing each one would take quadratic time. */
static void remove_entries(const struct edge_call *call, yyjson_mut_doc *copy,
                           struct edge_losses *losses)
{
    yyjson_mut_val *kept = yyjson_mut_doc_ptr_get(copy, "/metadata");
    yyjson_mut_obj_clear(kept);
    JSON_EACH_FIELD (name, value, yyjson_obj_get(call->root, "metadata")) {
        if (is_for_gateway(call, name, value))
            edge_losses_add(losses, "metadata.", edge_json_str(name));
        else
            yyjson_mut_obj_add(kept, yyjson_val_mut_copy(copy, name),
                               yyjson_val_mut_copy(copy, value));
    }
}

void edge_litellm_fields_remove(const struct edge_call *call, yyjson_mut_doc *copy,
                                struct edge_losses *losses)
{
    edge_hint_remove(copy, "/litellm_metadata", losses);
    if (!labels_for_gateway(call))
        return;
    if (takes_metadata(call))
        remove_entries(call, copy, losses);
    else
        edge_hint_remove(copy, "/metadata", losses);
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/deferred.h"

#include "edge/dialect/body.h"
#include "edge/dialect/size.h"
#include "proto/text/each.h"

#include <stdlib.h>
#include <sys/param.h>

static int64_t deferred_size(yyjson_val *tool)
{
    return edge_json_given(yyjson_obj_get(tool, "defer_loading")) ? edge_json_size(tool) : 0;
}

int64_t edge_deferred_loadable(yyjson_val *tools)
{
    int64_t largest[EDGE_DEFERRED_FOUND] = {0};
    int64_t tokens = EDGE_OVERHEAD_TOKENS;
    JSON_EACH_ITEM (tool, tools) {
        int64_t *smallest = largest;
        for (size_t i = 1; i < EDGE_DEFERRED_FOUND; i++)
            if (largest[i] < *smallest)
                smallest = &largest[i];
        const int64_t size = deferred_size(tool);
        if (size > *smallest) {
            tokens += size - *smallest;
            *smallest = size;
        }
    }
    return tokens;
}

/* ---- references in the messages ---- */

struct references {
    const char **names; /* NULL: they are only counted. */
    size_t n;
};

static void note_reference(struct references *r, yyjson_val *reference)
{
    yyjson_val *name = yyjson_obj_get(reference, "tool_name");
    if (name == NULL) /* The block `tool_addition` has this field instead. */
        name = yyjson_obj_get(reference, "name");
    if (!yyjson_is_str(name))
        return;
    if (r->names != NULL)
        r->names[r->n] = yyjson_get_str(name);
    r->n++;
}

/* A body is nested EDGE_JSON_DEPTH_MAX deep at most. */
static void find_references(struct references *r, yyjson_val *value)
{
    static const char *const holders[] = {"content", "tool_references", "tool_changes", "tool",
                                          NULL};
    JSON_EACH_ITEM (item, value)
        find_references(r, item);
    if (edge_json_is(value, "tool_reference"))
        note_reference(r, value);
    JSON_EACH_FIELD (key, inner, value)
        if (yyjson_is_ctn(inner) && edge_json_among(key, holders))
            find_references(r, inner);
}

static int compare_names(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* Returns how many of the sorted names come before `name`. or_equal: its own references count, too. */
static size_t count_before(const struct references *r, const char *name, bool or_equal)
{
    size_t low = 0, high = r->n;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        const int order = strcmp(r->names[middle], name);
        if (order < 0 || (order == 0 && or_equal))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static int64_t repeated_tokens(const struct references *r, yyjson_val *tools)
{
    int64_t tokens = 0;
    JSON_EACH_ITEM (tool, tools) {
        const char *name = yyjson_get_str(yyjson_obj_get(tool, "name"));
        if (name == NULL)
            continue;
        const size_t uses = count_before(r, name, true) - count_before(r, name, false);
        if (uses > 1)
            tokens += (int64_t)(uses - 1) * edge_json_size(tool);
    }
    return MIN(tokens, EDGE_TOKENS_MAX);
}

bool edge_deferred_read_repeats(struct edge_call *call, yyjson_val *tools, struct edge_error *error)
{
    yyjson_val *messages = yyjson_obj_get(call->root, "messages");
    struct references r = {0};
    if (yyjson_arr_size(tools) > 0)
        find_references(&r, messages);
    if (r.n < 2)
        return true;
    r = (struct references){.names = (const char **)calloc(r.n, sizeof *r.names)};
    if (r.names == NULL)
        return edge_error_no_memory(error);
    find_references(&r, messages);
    qsort((void *)r.names, r.n, sizeof *r.names, compare_names);
    call->parts.tokens += repeated_tokens(&r, tools);
    free((void *)r.names);
    return true;
}

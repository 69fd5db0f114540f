/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/cache_mark.h"

#include "edge/dialect/block.h"
#include "edge/dialect/json.h"
#include "proto/each.h"

#include <strings.h>

/* A 1 behind a quote or a 3, and behind few other bytes. */
static inline edge_lanes may_be_hour(const char *p, const void *arg)
{
    (void)arg;
    return (edge_lanes)(((edge_bytes_at(p) | ('"' ^ '3')) == '3') & (edge_bytes_at(p + 1) == '1'));
}

static inline bool has_at(const struct edge_call *call, size_t at, const char *word)
{
    return call->body_len - at >= strlen(word) && memcmp(call->body + at, word, strlen(word)) == 0;
}

/* Whether "1h" is among the strings of the body, perhaps escaped. This is faster than has_hour_mark. */
static bool mentions_hour(const struct edge_call *call)
{
    const size_t n = call->body_len;
    for (size_t i = 0; i < n; i += EDGE_BLOCK) {
        i = edge_block_skip(call->body, n, i, may_be_hour, NULL);
        uint64_t bits = edge_block_bits(call->body + i, n - i, may_be_hour, NULL);
        for (; bits != 0; bits &= bits - 1) {
            const size_t at = i + edge_block_first(bits);
            if (has_at(call, at, "\"1h\"") || has_at(call, at, "\"1\\u0068") ||
                (at >= 4 && has_at(call, at - 4, "\\u0031")))
                return true;
        }
    }
    return false;
}

/* The arguments, results and schemas of tools are only text for the model. */
static bool is_tool_data(yyjson_val *name, yyjson_val *value)
{
    static const char *const names[] = {"args",           "arguments",  "response", "input_schema",
                                        "input_examples", "parameters", NULL};
    return edge_json_among(name, names) ||
           (yyjson_equals_str(name, "input") && yyjson_is_obj(value));
}

/* Providers differ in where they take a mark, and in its spelling. `parent` is the name of the field
 * that has `value`. A body is nested EDGE_JSON_DEPTH_MAX deep at most. */
static bool has_hour_mark(const char *parent, yyjson_val *value)
{
    JSON_EACH_ITEM (item, value)
        if (has_hour_mark("", item))
            return true;
    const bool is_mark = yyjson_is_obj(value) && strcasestr(parent, "cache") != NULL;
    JSON_EACH_FIELD (key, item, value) {
        const char *name = unsafe_yyjson_get_str(key);
        if (is_mark && strcasecmp(name, "ttl") == 0 && yyjson_equals_str(item, "1h"))
            return true;
        if (yyjson_is_ctn(item) && !is_tool_data(key, item) && has_hour_mark(name, item))
            return true;
    }
    return false;
}

bool edge_asks_hour_cache(const struct edge_call *call)
{
    return mentions_hour(call) && (call->doc == NULL || has_hour_mark("", call->root));
}

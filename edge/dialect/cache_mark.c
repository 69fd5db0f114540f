/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/cache_mark.h"

#include "edge/dialect/block.h"
#include "edge/dialect/json.h"
#include "proto/each.h"

#include <strings.h>

/* The lifetimes at the ordinary price: Anthropic's and OpenAI's. */
static const char *const short_lifetimes[] = {"5m", "30m", NULL};

/* Matches "tl" before a quote in either case, an escape \u0, and few other bytes. */
static inline edge_lanes may_be_ttl(const char *p, const void *arg)
{
    (void)arg;
    const edge_bytes first = edge_bytes_at(p) | (('t' ^ '\\') | ('t' ^ 'T'));
    const edge_bytes second = edge_bytes_at(p + 1) | (('l' ^ 'u') | ('l' ^ 'L'));
    const edge_bytes third = edge_bytes_at(p + 2) | ('"' ^ '0');
    return (edge_lanes)((first == ('t' | '\\')) & (second == ('l' | 'u')) & (third == ('"' | '0')));
}

/* Moves *at behind the word, if the body has it there in either case. */
static bool take(const struct edge_call *call, size_t *at, const char *word)
{
    const size_t n = strlen(word);
    if (call->body_len - *at < n || strncasecmp(call->body + *at, word, n) != 0)
        return false;
    *at += n;
    return true;
}

static bool may_be_long_at(const struct edge_call *call, size_t at)
{
    if (take(call, &at, "\\u00")) /* an escaped letter of "ttl" */
        return take(call, &at, "74") || take(call, &at, "54") || take(call, &at, "6c") ||
               take(call, &at, "4c");
    if (at < 2)
        return false;
    at -= 2;
    if (!take(call, &at, "\"ttl\""))
        return false;
    (void)take(call, &at, ":");
    (void)take(call, &at, " ");
    return !take(call, &at, "\"5m\"") && !take(call, &at, "\"30m\"");
}

/* Whether the body may have a `ttl` that is not short. This is faster than has_hour_mark. */
static bool mentions_hour(const struct edge_call *call)
{
    const size_t n = call->body_len;
    for (size_t i = 0; i < n; i += EDGE_BLOCK) {
        i = edge_block_skip(call->body, n, i, may_be_ttl, NULL);
        uint64_t bits = edge_block_bits(call->body + i, n - i, may_be_ttl, NULL);
        for (; bits != 0; bits &= bits - 1)
            if (may_be_long_at(call, i + edge_block_first(bits)))
                return true;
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
        if (is_mark && strcasecmp(name, "ttl") == 0 && edge_json_given(item) &&
            !edge_json_among(item, short_lifetimes))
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

void edge_meter_hour_cache(const struct edge_call *call, struct edge_usage *u)
{
    if (!call->hour_cache || u->cache_write <= u->cache_write_5m + u->cache_write_1h)
        return;
    u->cache_write_1h = u->cache_write - u->cache_write_5m;
}

bool edge_doubles_writes(const struct edge_call *call, const struct proto_point *points,
                         uint32_t n_points)
{
    bool prices_writes = false;
    if (!call->hour_cache_of_gpt)
        return false;
    for (uint32_t i = 0; i < n_points; i++) {
        if (points[i].unit == PROTO_UNIT_cache_write_1h)
            return false;
        prices_writes |= points[i].unit == PROTO_UNIT_cache_write;
    }
    return prices_writes;
}

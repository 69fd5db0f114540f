/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/cache_mark.h"

#include "edge/dialect/block.h"
#include "edge/dialect/json.h"
#include "proto/text/each.h"

#include <strings.h>

/* The lifetimes at the ordinary price: Anthropic's and OpenAI's. */
static const char *const short_lifetimes[] = {"5m", "30m", NULL};

/* Matches "tl" before a quote, and the escapes from \u0040 to \u007f, in either case. It
 * matches few other bytes. */
static inline edge_lanes may_be_ttl(const char *p, const void *arg)
{
    (void)arg;
    const edge_bytes first = edge_bytes_at(p), second = edge_bytes_at(p + 1) | ('a' ^ 'A');
    const edge_bytes third = edge_bytes_at(p + 2);
    return (edge_lanes)((((first | ('a' ^ 'A')) == 't') & (second == 'l') & (third == '"')) |
                        ((first == '\\') & (second == 'u') & (edge_bytes_at(p + 3) == '0') &
                         (edge_bytes_at(p + 4) - '4' <= '7' - '4')));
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

/* Whether the body may have a `ttl` that is not short. */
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

static inline bool is_ttl(yyjson_val *value)
{
    const char *s = yyjson_get_str(value);
    return s != NULL && yyjson_get_len(value) >= 3 && s[3] == '\0' && strcasecmp(s, "ttl") == 0;
}

/* Providers differ in where they take a mark, and in its spelling. `parent` is the name of the field
 * that has `value`. A body is nested EDGE_JSON_DEPTH_MAX deep at most. */
static bool has_hour_mark(const char *parent, yyjson_val *value)
{
    JSON_EACH_ITEM (item, value)
        if (has_hour_mark("", item))
            return true;
    JSON_EACH_FIELD (key, item, value) {
        const char *name = unsafe_yyjson_get_str(key);
        if (is_ttl(key) && strcasestr(parent, "cache") != NULL && edge_json_given(item) &&
            !edge_json_among(item, short_lifetimes))
            return true;
        if (yyjson_is_ctn(item) && !is_tool_data(key, item) && has_hour_mark(name, item))
            return true;
    }
    return false;
}

/* Whether any name or string is "ttl". This is much faster than a search of the body's bytes.
 * yyjson keeps all that is in a value directly behind it. */
static bool has_ttl(yyjson_val *root)
{
    for (yyjson_val *value = root, *end = unsafe_yyjson_get_next(root); value < end; value++)
        if (is_ttl(value))
            return true;
    return false;
}

bool edge_asks_hour_cache(const struct edge_call *call)
{
    if (call->doc == NULL)
        return mentions_hour(call);
    return has_ttl(call->root) && has_hour_mark("", call->root) && mentions_hour(call);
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

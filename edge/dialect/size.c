/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/dialect/size.h"

#include "edge/dialect/unescape.h"
#include "proto/text/each.h"

#include <sys/param.h>

/* Returns the bytes that the escape of a character adds to it. */
static int64_t escape_growth(char c)
{
    if (c == '"' || c == '\\' || (c >= '\b' && c <= '\r' && c != '\v'))
        return 1;
    return (int64_t)strlen("\\u0000") - 1;
}

static int64_t string_size(struct proto_str s)
{
    int64_t size = (int64_t)s.n + 2;
    for (size_t at = 0; at < s.n; at += EDGE_BLOCK) {
        const size_t left = s.n - at;
        uint64_t bits = edge_block_bits(s.p + at, left, edge_needs_escape, NULL);
        if (left < EDGE_BLOCK) /* The zeros behind the text have matched, too. */
            bits &= (UINT64_C(1) << left) - 1;
        for (; bits != 0; bits &= bits - 1)
            size += escape_growth(s.p[at + edge_block_first(bits)]);
    }
    return size;
}

int64_t edge_json_size(yyjson_val *value)
{
    if (yyjson_is_str(value))
        return string_size(edge_json_str(value));
    if (yyjson_is_raw(value))
        return (int64_t)yyjson_get_len(value);
    if (yyjson_is_false(value))
        return (int64_t)strlen("false");
    if (!yyjson_is_ctn(value))
        return (int64_t)strlen("null");
    /* A comma or the closing bracket follows each item. */
    int64_t size = 1 + (int64_t)MAX(yyjson_get_len(value), 1);
    JSON_EACH_ITEM (item, value)
        size += edge_json_size(item);
    JSON_EACH_FIELD (name, item, value)
        size += edge_json_size(name) + 1 + edge_json_size(item);
    return size;
}

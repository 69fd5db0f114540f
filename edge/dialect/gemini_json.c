/* SPDX-License-Identifier: Apache-2.0
 * The spellings that Google's reader of JSON accepts (gemini.h).
 */
#include "edge/dialect/gemini.h"
#include "proto/text/each.h"

#include <ctype.h>

static bool spells(yyjson_val *key, const char *name)
{
    if (*yyjson_get_str(key) != *name) /* a name begins with a small letter */
        return false;
    return yyjson_equals_str(key, name) || edge_key_is_snake_case(edge_json_str(key), name);
}

int edge_gemini_member_of(yyjson_val *object, const char *name)
{
    size_t i, n;
    yyjson_val *key, *value;
    yyjson_obj_foreach(object, i, n, key, value)
    {
        if (spells(key, name))
            return (int)i;
    }
    return -1;
}

yyjson_val *edge_gemini_get(yyjson_val *object, const char *name)
{
    JSON_EACH_FIELD (key, value, object) {
        if (spells(key, name))
            return value;
    }
    return NULL;
}

bool edge_gemini_is_among(yyjson_val *key, const char *const *names)
{
    while (*names != NULL && !spells(key, *names))
        names++;
    return *names != NULL;
}

/* ---- objects ---- */

/* Whether the key differs from the name in case and underscores at most. */
static bool is_like(struct proto_str key, const char *name)
{
    for (uint32_t i = 0; i < key.n; i++) {
        if (key.p[i] == '_')
            continue;
        if (*name == '\0' || tolower((unsigned char)key.p[i]) != tolower((unsigned char)*name))
            return false;
        name++;
    }
    return *name == '\0';
}

/* Some parsers fold other letters to those of ASCII, or end a name at a NUL. */
static bool is_printable(struct proto_str key)
{
    for (uint32_t i = 0; i < key.n; i++)
        if (key.p[i] < ' ' || key.p[i] > '~')
            return false;
    return true;
}

/* NULL: the key is good. */
static const char *fault_of(yyjson_val *object, size_t nth, yyjson_val *key,
                            const char *const *names)
{
    while (*names != NULL && !is_like(edge_json_str(key), *names))
        names++;
    if (!is_printable(edge_json_str(key)) || (*names != NULL && !spells(key, *names)))
        return "is neither in camelCase nor in snake_case";
    if (*names != NULL && edge_gemini_member_of(object, *names) != (int)nth)
        return "appears twice";
    return NULL;
}

bool edge_gemini_object(yyjson_val *object, const char *param, const char *const *names,
                        struct edge_error *error)
{
    size_t i, n;
    yyjson_val *key, *value;
    const char *where = param != NULL ? param : "the body";
    if (edge_json_given(object) && !yyjson_is_obj(object))
        return edge_error_of_request(error, param, "invalid_type", "Expected an object in %s.",
                                     where);
    if (yyjson_obj_size(object) > EDGE_GEMINI_MEMBERS_MAX)
        return edge_error_of_request(error, param, "invalid_type",
                                     "An object has too many members: the limit is %d.",
                                     EDGE_GEMINI_MEMBERS_MAX);
    yyjson_obj_foreach(object, i, n, key, value)
    {
        const char *fault = fault_of(object, i, key, names);
        if (fault != NULL)
            return edge_error_of_request(error, param, "duplicate_key",
                                         "The member '%.64s' %s in %s.", yyjson_get_str(key), fault,
                                         where);
    }
    return true;
}

/* ---- numbers ---- */

bool edge_gemini_number(yyjson_val *object, const char *name, int64_t max, int64_t *out,
                        struct edge_error *error)
{
    yyjson_val *value = edge_gemini_get(object, name);
    const struct proto_str digits = edge_json_scalar(value);
    size_t at = 0;
    int64_t n = 0;
    if (!edge_json_given(value))
        return true;
    for (; at < digits.n && isdigit((unsigned char)digits.p[at]) && n <= max; at++)
        n = 10 * n + (digits.p[at] - '0');
    if (at < digits.n || n < 1 || n > max)
        return edge_error_of_request(error, name, "invalid_value",
                                     "'%s' must be a whole number from 1 to %lld.", name,
                                     (long long)max);
    *out = n;
    return true;
}

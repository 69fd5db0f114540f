/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/tools.h"

#include "edge/dialect/find.h"

#include <stdio.h>

/* FNV-1a. Whoever makes two names collide gets a refusal. */
static bool copy_name(char out[EDGE_TRANSLATED_NAME_MAX + 1], struct proto_str name)
{
    if (name.n == 0)
        return true;
    if (name.n > EDGE_TRANSLATED_NAME_MAX || memchr(name.p, '\0', name.n) != NULL)
        return false;
    memcpy(out, name.p, name.n);
    return true;
}

/* The upper half of FNV-1a. Providers cache and store the shortened name, so edges of all releases
 * must give it the same ending. */
static unsigned ending_of(const char *name)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (; *name != '\0'; name++)
        hash = (hash ^ (unsigned char)*name) * UINT64_C(0x100000001b3);
    return (unsigned)(hash >> 32);
}

bool tool_name(struct tool *t, struct proto_str space, struct proto_str name)
{
    enum { HASH_BYTES = 9 }; /* '_' and eight digits */
    char whole[2 * EDGE_TRANSLATED_NAME_MAX + 3];
    *t = (struct tool){0};
    if (name.n == 0 || !copy_name(t->space, space) || !copy_name(t->name, name))
        return false;
    /* Tools without a namespace are in this one, and prompts name them without it. */
    const bool plain = space.n == 0 || strcmp(t->space, "functions") == 0;
    int n =
        snprintf(whole, sizeof whole, "%s%s%s", plain ? "" : t->space, plain ? "" : "__", t->name);
    if (n > TOOL_FUNCTION_MAX) {
        const unsigned hash = ending_of(whole);
        n = TOOL_FUNCTION_MAX - HASH_BYTES;
        while (n > 0 && (whole[n] & 0xc0) == 0x80) /* inside a character */
            n--;
        n += snprintf(whole + n, HASH_BYTES + 1, "_%08x", hash);
    }
    memcpy(t->function, whole, (size_t)n);
    t->hash = edge_text_hash(proto_str_of(t->function));
    return true;
}

struct tool *tools_find(struct base_buf *tools, struct proto_str function)
{
    const uint64_t hash = edge_text_hash(function);
    for (size_t i = 0, n = tools_count(tools); i < n; i++) {
        struct tool *t = tools_at(tools, i);
        if (t->hash == hash && proto_str_eq(function, proto_str_of(t->function)))
            return t;
    }
    return NULL;
}

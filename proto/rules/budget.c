/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/rules/budget.h"

#include "proto/text/str.h"
#include "proto/wire/fields.h"

PROTO_DEFINE_NAME(proto_scope_name, PROTO_SCOPES)
PROTO_DEFINE_NAME(proto_window_name, PROTO_WINDOWS)
PROTO_DEFINE_NAME(proto_mode_name, PROTO_MODES)

unsigned proto_scope_parse(struct proto_str s)
{
    for (unsigned scope = 1; scope <= PROTO_SCOPE_LAST; scope++)
        if (proto_str_eq(s, proto_str_of(proto_scope_name(scope))))
            return scope;
    return 0;
}

static bool has_at(struct proto_str text, uint32_t at, struct proto_str part)
{
    return part.n <= text.n - at && proto_str_eq((struct proto_str){text.p + at, part.n}, part);
}

/* `rest` is what follows the first `*` of a pattern. Each part between two stars takes its first
 * place from `at` on, and the last part must end the name. */
static bool matches_rest(struct proto_str rest, struct proto_str model, uint32_t at)
{
    while (memchr(rest.p, '*', rest.n) != NULL) {
        const struct proto_str part = proto_str_take(&rest, '*');
        for (; !has_at(model, at, part); at++)
            if (at == model.n)
                return false;
        at += part.n;
    }
    return rest.n <= model.n - at && has_at(model, model.n - rest.n, rest);
}

/* The holder of a key chooses the patterns of its children, so no pattern may be slow. Only the
 * first start that fits is tried, because the `*` also covers the text up to any later start. */
bool proto_model_matches(struct proto_str pattern, struct proto_str model)
{
    if (pattern.n == 0)
        return false;
    struct proto_str rest = pattern;
    const struct proto_str start = proto_str_take(&rest, '*');
    for (uint32_t i = 0; i < model.n; i++) {
        if ((i > 0 && model.p[i - 1] != '/') || !has_at(model, i, start))
            continue;
        if (start.n < pattern.n)
            return matches_rest(rest, model, i + start.n);
        if (i + start.n == model.n)
            return true;
    }
    return false;
}

#define DOLLAR INT64_C(1000000000)

const struct proto_template *proto_template_find(struct proto_str name)
{
#define X(name, window, limit, soft, mode)                                                         \
    {#name, PROTO_WINDOW_##window, PROTO_MODE_##mode, (limit)*DOLLAR, (soft)*DOLLAR},
    static const struct proto_template all[] = {PROTO_TEMPLATES(X)};
#undef X
    for (unsigned i = 0; i < sizeof all / sizeof all[0]; i++)
        if (proto_str_eq(name, proto_str_of(all[i].name)))
            return &all[i];
    return NULL;
}

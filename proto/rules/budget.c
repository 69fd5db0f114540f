/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/rules/budget.h"

#include "proto/text/str.h"
#include "proto/wire/fields.h"
#include "proto/wire/level.h"

PROTO_DEFINE_NAME(proto_window_name, PROTO_WINDOWS)
PROTO_DEFINE_NAME(proto_mode_name, PROTO_MODES)

const struct proto_scope_row *proto_scope(unsigned scope)
{
    enum { PROTO_LEVEL_NEVER = 0 };
#define X(number, name, title, subject, budgets, each, limits, ...)                                \
    [number] = {#name,                                                                             \
                title,                                                                             \
                PROTO_SUBJECT_##subject,                                                           \
                PROTO_LEVEL_##budgets,                                                             \
                PROTO_LEVEL_##each,                                                                \
                PROTO_LEVEL_##limits,                                                              \
                __VA_ARGS__},
    static const struct proto_scope_row rows[] = {{.name = "?", .title = "?"}, PROTO_SCOPES(X)};
#undef X
    return &rows[scope <= PROTO_SCOPE_LAST ? scope : 0];
}

const char *proto_scope_name(unsigned scope)
{
    return proto_scope(scope)->name;
}

bool proto_scope_takes(unsigned scope, uint32_t number, struct proto_str selector)
{
    switch (proto_scope(scope)->subject) {
    case PROTO_SUBJECT_none:
        return number == 0 && selector.n == 0;
    case PROTO_SUBJECT_record:
        if (number != 0)
            return selector.n == 0;
        return proto_scope(scope)->each_level != 0 && proto_str_eq(selector, proto_str_of("*"));
    case PROTO_SUBJECT_name:
    case PROTO_SUBJECT_target:
        return number == 0 && selector.n > 0;
    default:
        return false;
    }
}

uint32_t proto_budget_level(unsigned scope, struct proto_str selector)
{
    const struct proto_scope_row *row = proto_scope(scope);
    if (row->each_level != 0 && proto_str_eq(selector, proto_str_of("*")))
        return row->each_level;
    return row->budget_level;
}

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

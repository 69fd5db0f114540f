/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/budget.h"

#define X(number, name) [number] = #name,
static const char *const scopes[] = {PROTO_SCOPES(X)};
static const char *const windows[] = {PROTO_WINDOWS(X)};
static const char *const modes[] = {PROTO_MODES(X)};
#undef X

static const char *word(const char *const *words, unsigned last, unsigned i)
{
    return i >= 1 && i <= last ? words[i] : "?";
}

static unsigned number(const char *const *words, unsigned last, struct proto_str s)
{
    for (unsigned i = 1; i <= last; i++)
        if (proto_str_eq(s, proto_str_of(words[i])))
            return i;
    return 0;
}

const char *proto_scope_name(unsigned scope)
{
    return word(scopes, PROTO_SCOPE_LAST, scope);
}
const char *proto_window_name(unsigned window)
{
    return word(windows, PROTO_WINDOW_LAST, window);
}
const char *proto_mode_name(unsigned mode)
{
    return word(modes, PROTO_MODE_LAST, mode);
}
unsigned proto_scope_parse(struct proto_str s)
{
    return number(scopes, PROTO_SCOPE_LAST, s);
}
unsigned proto_window_parse(struct proto_str s)
{
    return number(windows, PROTO_WINDOW_LAST, s);
}
unsigned proto_mode_parse(struct proto_str s)
{
    return number(modes, PROTO_MODE_LAST, s);
}

static bool matches_whole(struct proto_str pattern, const char *p, const char *end)
{
    const char *retry = NULL; /* where the text of the last `*` ends */
    uint32_t i = 0, after_star = 0;
    while (p < end) {
        if (i < pattern.n && pattern.p[i] == '*') {
            after_star = ++i;
            retry = p;
        } else if (i < pattern.n && pattern.p[i] == *p) {
            i++;
            p++;
        } else if (retry) {
            i = after_star;
            p = ++retry;
        } else {
            return false;
        }
    }
    while (i < pattern.n && pattern.p[i] == '*')
        i++;
    return i == pattern.n;
}

bool proto_model_matches(struct proto_str pattern, struct proto_str model)
{
    for (uint32_t i = 0; i < model.n; i++)
        if ((i == 0 || model.p[i - 1] == '/') &&
            matches_whole(pattern, model.p + i, model.p + model.n))
            return true;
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

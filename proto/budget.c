/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/budget.h"

#include "proto/fields.h"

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

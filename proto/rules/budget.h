/* SPDX-License-Identifier: Apache-2.0
 * The words of budgets: scopes, windows, modes. The log holds the numbers: never reuse one.
 */
#ifndef HOLDFAST_PROTO_RULES_BUDGET_H
#define HOLDFAST_PROTO_RULES_BUDGET_H

#include "proto/base/types.h"

/* X(number, name), the widest scope first. Of several budgets that refuse a call, the answer names
 * the one with the least headroom; if that is equal, the narrowest scope, then the lowest id. */
#define PROTO_SCOPES(X)                                                                            \
    X(1, org)                                                                                      \
    X(2, team)                                                                                     \
    X(3, env)                                                                                      \
    X(4, model)                                                                                    \
    X(5, agent)                                                                                    \
    X(6, customer)                                                                                 \
    X(7, user)                                                                                     \
    X(8, key)                                                                                      \
    X(9, session)                                                                                  \
    X(10, member) /* all personal keys of a user */                                                \
    X(11, provider)

/* Shortest first after absolute. */
#define PROTO_WINDOWS(X)                                                                           \
    X(1, absolute)                                                                                 \
    X(2, hourly)                                                                                   \
    X(3, daily)                                                                                    \
    X(4, weekly)                                                                                   \
    X(5, monthly)

#define PROTO_MODES(X)                                                                             \
    X(1, hard_block)                                                                               \
    X(2, auto_downgrade)                                                                           \
    X(3, throttle)                                                                                 \
    X(4, alert_only)

/* Usual budgets, each made in one call (F18): X(name, window, dollars, soft limit, mode) */
#define PROTO_TEMPLATES(X)                                                                         \
    X(conservative, daily, 10, 0, hard_block)                                                      \
    X(growth, daily, 100, 80, auto_downgrade)                                                      \
    X(enterprise, monthly, 1000, 0, hard_block)

#define X(number, name) PROTO_SCOPE_##name = number,
enum proto_scope { PROTO_SCOPES(X) PROTO_SCOPE_LAST = 11 };
#undef X
/* Returns whether the scope chooses calls by where they go, and not by who makes them. */
static inline bool proto_scope_is_target(unsigned scope)
{
    return scope == PROTO_SCOPE_model || scope == PROTO_SCOPE_provider;
}
/* Returns whether the scope chooses calls by a name that the caller sends, or that its key fixes. */
static inline bool proto_scope_is_named(unsigned scope)
{
    return scope == PROTO_SCOPE_env || scope == PROTO_SCOPE_agent ||
           scope == PROTO_SCOPE_customer || scope == PROTO_SCOPE_user ||
           scope == PROTO_SCOPE_session;
}
#define X(number, name) PROTO_WINDOW_##name = number,
enum proto_window { PROTO_WINDOWS(X) PROTO_WINDOW_LAST = 5 };
#undef X
#define X(number, name) PROTO_MODE_##name = number,
enum proto_mode { PROTO_MODES(X) PROTO_MODE_LAST = 4 };
#undef X

/* Names are static text, "?" for an unknown number. Parsing gives 0 for an unknown word. */
const char *proto_scope_name(unsigned scope);
const char *proto_window_name(unsigned window);
const char *proto_mode_name(unsigned mode);
unsigned proto_scope_parse(struct proto_str s);

/* Whether a budget with this pattern counts the model. `*` stands for any text. The pattern is
 * compared with the whole name, and with what follows each `/` in it. */
bool proto_model_matches(struct proto_str pattern, struct proto_str model);

struct proto_template {
    const char *name;
    uint8_t window, mode;
    int64_t limit, soft_limit;
};
/* NULL: there is none of this name. */
const struct proto_template *proto_template_find(struct proto_str name);

#endif

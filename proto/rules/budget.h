/* SPDX-License-Identifier: Apache-2.0
 * The words of budgets: scopes, windows, modes. The log holds the numbers: never reuse one.
 */
#ifndef HOLDFAST_PROTO_RULES_BUDGET_H
#define HOLDFAST_PROTO_RULES_BUDGET_H

#include "proto/base/types.h"

/* What the subject of a budget or rate limit is. */
enum proto_subject_kind {
    PROTO_SUBJECT_none = 1, /* There is no subject, because the scope covers all calls of the org. */
    PROTO_SUBJECT_record,   /* The number of a team, key or member. */
    PROTO_SUBJECT_name,     /* A name that the caller sends, or that its key fixes. */
    PROTO_SUBJECT_target,   /* A name for where the call goes. */
};

/* A row of PROTO_SCOPES. A level is the feature level from which the scope has that ability, or 0 if
 * it never has. The table leaves out the prefixes PROTO_SUBJECT_ and PROTO_LEVEL_. */
struct proto_scope_row {
    const char *name;
    const char *title;      /* The dashboard's word for the scope. */
    uint8_t subject;        /* enum proto_subject_kind */
    uint8_t budget_level;   /* It can have budgets. */
    uint8_t each_level;     /* Its subject can be `*`, which gives each subject its own counter. */
    uint8_t limit_level;    /* It can have rate limits. */
    bool has_guardrails;    /* It can have a guardrail and a prompt. */
    bool has_urgent_alerts; /* Its alerts are sent before the others (alert_share.h). */
    bool is_of_people;      /* Its refusals concern people, so more of them are mailed. */
    uint8_t place;          /* The dashboard lists the scopes in this order. */
};

/* X(number, name, title, subject, budget_level, each_level, limit_level, has_guardrails,
 *   has_urgent_alerts, is_of_people, place)
 * The widest scope is first. A member's budget counts all personal keys of that member. Of several
 * budgets that refuse a call, the answer names the one with the least headroom; if that is equal,
 * the narrowest scope, then the lowest id. */
#define PROTO_SCOPES(X)                                                                            \
    X(1, org, "Whole organisation", none, FIRST, NEVER, FIRST, 1, 1, 1, 1)                         \
    X(2, team, "Team", record, FIRST, NEVER, FIRST, 1, 1, 1, 2)                                    \
    X(3, env, "Environment", name, FIRST, FIRST, NEVER, 0, 0, 0, 9)                                \
    X(4, model, "Model", target, FIRST, FIRST, RATE_MODELS, 0, 0, 0, 10)                           \
    X(5, agent, "Agent", name, FIRST, FIRST, NEVER, 0, 0, 0, 7)                                    \
    X(6, customer, "Customer", name, FIRST, FIRST, FIRST, 0, 0, 0, 5)                              \
    X(7, user, "User", name, FIRST, FIRST, NEVER, 0, 0, 0, 6)                                      \
    X(8, key, "Key", record, FIRST, KEY_DEFAULTS, FIRST, 1, 0, 0, 3)                               \
    X(9, session, "Session", name, FIRST, FIRST, NEVER, 0, 0, 0, 8)                                \
    X(10, member, "Member", record, PEOPLE, PEOPLE, ACCESS, 0, 0, 1, 4)                            \
    X(11, provider, "Provider", target, CHILDREN, CHILDREN, RATE_MODELS, 0, 1, 0, 11)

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

#define X(number, name, ...) PROTO_SCOPE_##name = number,
#define PROTO_ONE_MORE(...) +1
enum proto_scope { PROTO_SCOPES(X) PROTO_SCOPE_LAST = PROTO_SCOPES(PROTO_ONE_MORE) };
#undef PROTO_ONE_MORE
#undef X

/* Returns the scope's row. For an unknown number, the name is "?" and the other columns are 0. */
const struct proto_scope_row *proto_scope(unsigned scope);

static inline bool proto_scope_is_numbered(unsigned scope)
{
    return proto_scope(scope)->subject == PROTO_SUBJECT_record;
}
static inline bool proto_scope_is_named(unsigned scope)
{
    return proto_scope(scope)->subject == PROTO_SUBJECT_name;
}
static inline bool proto_scope_is_target(unsigned scope)
{
    return proto_scope(scope)->subject == PROTO_SUBJECT_target;
}
/* Returns whether a `*` budget of the scope is always a default, with a counter for each record. */
static inline bool proto_scope_has_record_defaults(unsigned scope)
{
    return proto_scope_is_numbered(scope) && proto_scope(scope)->each_level != 0;
}
/* Returns whether a `*` budget of the scope can be a default, and can be for one team. */
static inline bool proto_scope_has_defaults(unsigned scope)
{
    return proto_scope_is_named(scope) || proto_scope_has_record_defaults(scope);
}
/* Returns whether the scope takes this subject, which is either a number or a selector. */
bool proto_scope_takes(unsigned scope, uint32_t number, struct proto_str selector);
/* Returns the feature level that a budget with this scope and selector needs. */
uint32_t proto_budget_level(unsigned scope, struct proto_str selector);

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

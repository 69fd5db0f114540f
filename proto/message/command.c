/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/command.h"

#include "proto/message/recount.h"
#include "proto/rules/budget.h"

PROTO_DEFINE(attempt)
PROTO_DEFINE(command_head)
PROTO_DEFINE(candidate)
PROTO_DEFINE(usage)
PROTO_DEFINE(allowed)
PROTO_DEFINE(report)
PROTO_DEFINE(counted)
PROTO_DEFINE(recount)
PROTO_DEFINE(surplus)
#define X(number, name, ...) PROTO_DEFINE(name)
PROTO_COMMANDS(X)
#undef X

bool proto_is_given(uint32_t given, uint32_t nth)
{
    return given == 0 || (given >> nth & 1);
}

bool proto_command_put(struct proto_writer *w, const struct proto_command *c)
{
    proto_put_array(w, 2);
    proto_command_head_put(w, &c->head);
    switch (c->head.kind) {
#define X(number, name, ...)                                                                       \
    case number:                                                                                   \
        proto_##name##_put(w, &c->body.name);                                                      \
        break;
        PROTO_COMMANDS(X)
#undef X
    default:
        return false;
    }
    return !w->full;
}

static bool get_body(struct proto_reader *r, struct proto_command *c)
{
    switch (c->head.kind) {
#define X(number, name, ...)                                                                       \
    case number:                                                                                   \
        return proto_##name##_get(r, &c->body.name);
        PROTO_COMMANDS(X)
#undef X
    default:
        r->error = "unknown command kind";
        return false;
    }
}

bool proto_command_get(const void *p, size_t n, struct proto_command *c, const char **error)
{
    struct proto_reader r = proto_reader_over(p, n);
    bool ok = proto_get_array_of(&r, 2) && proto_command_head_get(&r, &c->head) &&
              get_body(&r, c) && proto_get_end(&r);
    c->fields_level = r.level;
    if (!ok && error)
        *error = r.error;
    return ok;
}

static uint32_t level_of_actions(const struct proto_guardrail_put *v)
{
#define X(detector)                                                                                \
    if (v->detector == PROTO_ACTION_inherit)                                                       \
        return PROTO_LEVEL_INHERITS;
    PROTO_DETECTORS(X)
#undef X
    return v->moderation == PROTO_ACTION_redact ? PROTO_LEVEL_GUARDS : 0;
}

/* The level that a new value of an old field needs; 0: the command has none. */
static uint32_t level_of_values(const struct proto_command *c)
{
    const struct proto_budget_put *b = &c->body.budget_put;
    switch (c->head.kind) {
    case PROTO_CMD_guardrail_put:
        return level_of_actions(&c->body.guardrail_put);
    case PROTO_CMD_token_create:
        return c->body.token_create.role == PROTO_ROLE_scim ? PROTO_LEVEL_SCIM : 0;
    case PROTO_CMD_service_make:
        if (c->body.service_make.rights & PROTO_SERVICE_PROVIDERS)
            return PROTO_LEVEL_PROVIDERS;
        if (c->body.service_make.rights & PROTO_SERVICE_BATCHES)
            return PROTO_LEVEL_BATCHES;
        if (c->body.service_make.rights & PROTO_SERVICE_BILLING)
            return PROTO_LEVEL_BILLING;
        return c->body.service_make.rights & PROTO_SERVICE_PEOPLE ? PROTO_LEVEL_PEOPLE : 0;
    case PROTO_CMD_limit_put:
        return proto_scope(c->body.limit_put.scope)->limit_level;
    case PROTO_CMD_limit_delete:
        return proto_scope(c->body.limit_delete.scope)->limit_level;
    case PROTO_CMD_budget_put: /* a partial one is checked when it runs, as it always was */
        if (b->budget != 0 && b->given != 0)
            return 0;
        return proto_budget_level(b->scope, b->selector);
    case PROTO_CMD_reserve:
        if (c->body.reserve.flags & PROTO_RESERVE_LEASED)
            return PROTO_LEVEL_LOST_EDGES;
        return c->body.reserve.flags & PROTO_RESERVE_TOOL ? PROTO_LEVEL_CHILDREN : 0;
    case PROTO_CMD_settle:
        return c->body.settle.source == PROTO_COST_HOLD ? PROTO_LEVEL_CEILING : 0;
    case PROTO_CMD_extend:
        return c->body.extend.ttl_us == 0 ? PROTO_LEVEL_LOST_EDGES : 0;
    default:
        return 0;
    }
}

uint32_t proto_command_level(const struct proto_command *c)
{
    const uint32_t of_values = level_of_values(c);
    const uint32_t of_kind = of_values != 0 ? of_values : proto_level_of(c->head.kind);
    return c->fields_level > of_kind ? c->fields_level : of_kind;
}

unsigned proto_command_kind(const void *p, size_t n)
{
    struct proto_reader r = proto_reader_over(p, n);
    uint64_t kind = 0;
    uint32_t fields;
    if (!proto_get_array_of(&r, 2) || !proto_get_array(&r, &fields, UINT8_MAX) ||
        !proto_get_uint(&r, &kind, UINT8_MAX))
        return 0;
    return (unsigned)kind;
}

bool proto_command_seal(uint8_t *p, size_t n, const char **error)
{
    struct proto_command c;
    if (!proto_command_get(p, n, &c, error))
        return false;
    /* c's views point into p, which is written again below. That is safe: a sealed secret has its
     * old length, so every field is written where it was. */
    proto_command_head_seal(&c.head);
    switch (c.head.kind) {
#define X(number, name, ...)                                                                       \
    case number:                                                                                   \
        proto_##name##_seal(&c.body.name);                                                         \
        break;
        PROTO_COMMANDS(X)
#undef X
    default:
        break;
    }
    struct proto_writer w = proto_writer_over(p, n);
    if (!proto_command_put(&w, &c) || w.n != n) {
        if (error)
            *error = "encoding is not canonical";
        return false;
    }
    return true;
}

void proto_command_print(struct proto_text *t, const struct proto_command *c)
{
    proto_text_put(t, "{\"command\":\"");
    proto_text_put(t, proto_command_name(c->head.kind));
    proto_text_put(t, "\",\"head\":");
    proto_command_head_print(t, &c->head);
    proto_text_put(t, ",\"body\":");
    switch (c->head.kind) {
#define X(number, name, ...)                                                                       \
    case number:                                                                                   \
        proto_##name##_print(t, &c->body.name);                                                    \
        break;
        PROTO_COMMANDS(X)
#undef X
    default:
        proto_text_put(t, "null");
    }
    proto_text_put(t, "}");
}

PROTO_DEFINE_NAME(proto_command_name, PROTO_COMMANDS)

bool proto_command_hot(unsigned kind)
{
#define X(number, name, hot, ...) [number] = (hot),
    static const bool is_hot[PROTO_CMD_MAX] = {PROTO_COMMANDS(X)};
#undef X
    return kind < PROTO_CMD_MAX && is_hot[kind];
}

bool proto_command_grows(unsigned kind)
{
    enum { DISK_refused, DISK_passes };
#define X(number, name, hot, right, level, disk) [number] = DISK_##disk,
    static const uint8_t disk[PROTO_CMD_MAX] = {PROTO_COMMANDS(X)};
#undef X
    return kind >= PROTO_CMD_MAX || disk[kind] == DISK_refused;
}

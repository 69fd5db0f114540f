/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/advice/state.h"

#include "proto/admin/preview/hook.h"
#include "proto/base/format.h"
#include "proto/message/hint.h"
#include "proto/rules/budget.h"

void advice_say(struct admin_advice *a, yyjson_mut_val *to, const char *format, ...)
{
    char line[ADMIN_NOTICES_MAX];
    BASE_FORMAT(line, sizeof line, format);
    admin_notify(a->doc, to, &(struct admin_notice){.kind = ADMIN_NOTE}, line);
}

void advice_tell(struct admin_advice *a, yyjson_mut_val *to, const struct admin_notice *notice,
                 const char *format, ...)
{
    char line[ADMIN_NOTICES_MAX];
    BASE_FORMAT(line, sizeof line, format);
    admin_notify(a->doc, to, notice, line);
}

/* Returns the new effect, or NULL if the answer has no list of effects, or that is full. */
static yyjson_mut_val *add_effect(struct admin_advice *a, const struct admin_notice *effect,
                                  const char *text)
{
    struct admin_preview *p = a->task->preview;
    if (p == NULL || p->told == NULL || yyjson_mut_obj_get(a->out, "effects") != p->told)
        return NULL;
    const size_t n = yyjson_mut_arr_size(p->effects);
    preview_effect(p, effect, "%s", text);
    yyjson_mut_val *added = yyjson_mut_val_mut_copy(p->doc, yyjson_mut_arr_get(p->effects, n));
    yyjson_mut_arr_append(p->told, added);
    return added;
}

void advice_effect(struct admin_advice *a, const struct admin_notice *effect, const char *format,
                   ...)
{
    char text[PREVIEW_TEXT_MAX];
    BASE_FORMAT(text, sizeof text, format);
    yyjson_mut_val *added = add_effect(a, effect, text);
    if (added != NULL)
        admin_notice_print(a->doc, a->out, added);
    else
        admin_notify(a->doc, a->out, effect, text);
}

void advice_quiet_effect(struct admin_advice *a, const struct admin_notice *effect,
                         const char *format, ...)
{
    char text[PREVIEW_TEXT_MAX];
    BASE_FORMAT(text, sizeof text, format);
    yyjson_mut_val *added = add_effect(a, effect, text);
    if (added != NULL && a->task->dry_run)
        admin_notice_print(a->doc, a->out, added);
}

const char *advice_cause(unsigned code)
{
    switch (code) {
    case PROTO_USAGE_OFF:
        return "the usage store is off, or damaged";
    case PROTO_USAGE_BUSY:
    case PROTO_NOT_FOUND: /* other reports have pushed this one out */
        return "the usage store is busy";
    case PROTO_USAGE_TOO_WIDE:
        return "the usage store has too many names for one report";
    case PROTO_VERSION_CONFLICT: /* ledger/core/repeat.h */
        return "the budget was edited after the first request";
    case ADMIN_NO_ANSWER:
        return "the ledger did not answer in time";
    default:
        return proto_code_text(code);
    }
}

uint8_t advice_counter_dimension(unsigned scope)
{
    for (unsigned dimension = 1; dimension <= PROTO_BY_member; dimension++)
        if (proto_scope_parse(proto_str_of(proto_dimension_name(dimension))) == scope)
            return (uint8_t)dimension;
    return 0;
}

uint8_t advice_dimension(unsigned scope)
{
    if (!proto_scope_is_named(scope) && !proto_scope_is_target(scope))
        return 0;
    return advice_counter_dimension(scope);
}

struct proto_str *advice_filter(struct proto_usage_query *q, unsigned dimension)
{
#define X(name) &q->name,
    struct proto_str *const names[] = {PROTO_USAGE_NAMES(X)};
#undef X
    return names[dimension - PROTO_BY_customer];
}

/* Vertex AI puts the version of a model behind an @, too. That belongs to the name. */
struct proto_str advice_plain_model(struct proto_str model)
{
    const char *at = model.n > 1 ? memrchr(model.p + 1, '@', model.n - 1) : NULL;
    if (!at)
        return model;
    const struct proto_str plain = {model.p, (uint32_t)(at - model.p)};
    const struct proto_str rest = {at + 1, model.n - plain.n - 1};
    uint32_t digits = 0;
    while (digits < rest.n && rest.p[digits] >= '0' && rest.p[digits] <= '9')
        digits++;
    const bool is_version = digits == rest.n || proto_str_eq(rest, proto_str_of("default")) ||
                            proto_str_eq(rest, proto_str_of("latest"));
    return is_version ? model : plain;
}

bool advice_ask(struct admin_advice *a, const struct proto_query *q, advice_on_row *on_row)
{
    a->question = *q;
    if (a->op->org != ADMIN_ORG_NEW)
        a->question.head.org = a->task->org;
    a->on_row = on_row;
    a->gap = false;
    return false;
}
bool advice_ask_related(struct admin_advice *a, advice_on_row *on_row)
{
    const struct proto_budget_row *b = &a->budget;
    const struct proto_query query = {
        .head = proto_query_about(PROTO_QUERY_budgets, b->scope, b->subject, b->selector)};
    return advice_ask(a, &query, on_row);
}

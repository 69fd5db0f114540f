/* SPDX-License-Identifier: Apache-2.0
 * The effects of `limit put` and `limit delete`. They all come from defaults: an own limit takes
 * the place of the values of `*` that it does not inherit (proto/rules/rate_limit.h).
 */
#include "proto/admin/preview/rule_hooks.h"

#include "proto/admin/advice/state.h"
#include "proto/rules/rate_limit.h"
#include "proto/text/str.h"

static const struct rate {
    enum proto_limit_value value;
    size_t at;
    const char *field, *unit;
} rates[] = {
    {PROTO_LIMIT_VALUE_rpm, offsetof(struct proto_limit_row, rpm), "rpm", "calls a minute"},
    {PROTO_LIMIT_VALUE_tpm, offsetof(struct proto_limit_row, tpm), "tpm", "tokens a minute"},
    {PROTO_LIMIT_VALUE_parallel, offsetof(struct proto_limit_row, parallel), "parallel",
     "calls at once"},
};
enum { RATES = sizeof rates / sizeof *rates };

static uint32_t value_of(const struct proto_limit_row *limit, const struct rate *r)
{
    return *(const uint32_t *)((const char *)limit + r->at);
}

static bool inherits(const struct proto_limit_row *limit, const struct rate *r)
{
    return (limit->inherits >> r->value & 1) != 0;
}

static bool is_default(const struct proto_limit_row *limit)
{
    return proto_str_is(limit->selector, "*");
}

/* Returns whether one of the two could inherit from the other. */
static bool are_related(const struct proto_limit_row *a, const struct proto_limit_row *b)
{
    struct proto_budget_row of_a = {.models.n = a->models.n}, of_b = {.models.n = b->models.n};
    memcpy(of_a.models.e, a->models.e, sizeof of_a.models.e);
    memcpy(of_b.models.e, b->models.e, sizeof of_b.models.e);
    return a->scope == b->scope && is_default(a) != is_default(b) &&
           advice_same_models(&of_a, &of_b);
}

/* Without a default, all values are 0. */
static struct proto_limit_row default_of(struct admin_preview *p, const struct proto_limit_row *own)
{
    const struct admin_subject whose = {own->scope, own->subject, own->selector};
    const struct preview_rows *limits = preview_about(p, PROTO_QUERY_limits, whose);
    struct proto_limit_row found = {0};
    PREVIEW_EACH (row, limits)
        if (are_related(own, &row.limits))
            found = row.limits;
    return found;
}

static yyjson_mut_val *rate_json(struct admin_preview *p, const struct rate *r, uint32_t value)
{
    yyjson_mut_val *object = yyjson_mut_obj(p->doc);
    yyjson_mut_obj_add_uint(p->doc, object, r->field, value);
    return object;
}

static struct admin_notice effect_on(struct admin_preview *p, const struct proto_limit_row *limit,
                                     const struct rate *r, uint32_t before, uint32_t after)
{
    const bool ends = after == 0;
    return (struct admin_notice){.kind = ends ? PREVIEW_RULE_ENDS : PREVIEW_ALLOWANCE,
                                 .subject = admin_record(p->doc, proto_scope_name(limit->scope),
                                                         limit->subject, limit->selector),
                                 .before = rate_json(p, r, before),
                                 .after = rate_json(p, r, after),
                                 .asks = ends};
}

/* ---- an own limit ---- */

static void inherit(struct admin_preview *p, const struct proto_limit_row *by_default)
{
    struct proto_limit_row *after = &p->after.limits;
    after->inherits = p->existed ? p->before.limits.inherits : PROTO_ALL_LIMIT_VALUES;
#define X(number, name)                                                                            \
    if (PREVIEW_GIVES(p, limit_put, name))                                                         \
        after->inherits &= ~(1u << (number));
    PROTO_LIMIT_VALUES(X)
#undef X
    after->inherits |= p->command->body.limit_put.inherits;
#define X(number, name)                                                                            \
    if (after->inherits >> (number) & 1)                                                           \
        after->name = by_default->name;
    PROTO_LIMIT_VALUES(X)
#undef X
}

static void tell_overrides(struct admin_preview *p, const struct proto_limit_row *by_default)
{
    const struct proto_limit_row *after = &p->after.limits;
    const char *scope = proto_scope_name(after->scope);
    for (const struct rate *r = rates; r < rates + RATES; r++) {
        const uint32_t usual = value_of(by_default, r), own = value_of(after, r);
        const bool has_followed = !p->existed || inherits(&p->before.limits, r);
        if (!has_followed || usual == 0 || own == usual)
            continue;
        const struct admin_notice effect = effect_on(p, after, r, usual, own);
        if (own == 0)
            preview_effect(p, &effect, "The default of %u %s no longer binds this %s.",
                           (unsigned)usual, r->unit, scope);
        else
            preview_effect(p, &effect, "This %s gets %u %s in place of the default of %u.", scope,
                           (unsigned)own, r->unit, (unsigned)usual);
    }
}

static void tell_return_to_default(struct admin_preview *p)
{
    const struct proto_limit_row *own = &p->before.limits;
    const struct proto_limit_row by_default = default_of(p, own);
    for (const struct rate *r = rates; r < rates + RATES; r++) {
        const uint32_t usual = value_of(&by_default, r);
        if (usual == 0 || usual == value_of(own, r))
            continue;
        const struct admin_notice effect = effect_on(p, own, r, value_of(own, r), usual);
        preview_effect(p, &effect, "The default of %u %s binds this %s again.", (unsigned)usual,
                       r->unit, proto_scope_name(own->scope));
    }
}

/* ---- a default ---- */

static unsigned count_own(struct admin_preview *p, const struct proto_limit_row *by_default,
                          const struct rate *r, bool inheriting)
{
    const struct preview_rows *limits = preview_list(p, PROTO_QUERY_limits);
    unsigned n = 0;
    PREVIEW_EACH (row, limits)
        if (are_related(by_default, &row.limits) && inherits(&row.limits, r) == inheriting)
            n++;
    return n;
}

static void tell_of_own_limits(struct admin_preview *p)
{
    const struct proto_limit_row *limit = &p->after.limits;
    const char *scope = proto_scope_name(limit->scope);
    for (const struct rate *r = rates; r < rates + RATES; r++) {
        const uint32_t before = value_of(&p->before.limits, r);
        const uint32_t after = p->vanishes ? 0 : value_of(limit, r);
        const unsigned n = before == after ? 0 : count_own(p, limit, r, after == 0);
        if (n == 0)
            continue;
        const char *plural = n == 1 ? "" : "s";
        const struct admin_notice effect = effect_on(p, limit, r, before, after);
        if (after == 0)
            preview_effect(p, &effect,
                           "The limit of %u %s also ends for %u %s%s whose own limit inherits it.",
                           (unsigned)before, r->unit, n, scope, plural);
        else
            preview_effect(p, &effect,
                           "The limit of %u %s does not bind %u %s%s whose own limit overrides it.",
                           (unsigned)after, r->unit, n, scope, plural);
    }
}

/* ---- the hooks ---- */

void preview_limit_put(struct admin_preview *p)
{
    const struct proto_limit_row *after = &p->after.limits;
    bool has_effect = after->rpm != 0 || after->tpm != 0 || after->parallel != 0;
    if (is_default(after)) {
        tell_of_own_limits(p);
    } else if (proto_limit_can_inherit(after->scope, after->selector)) {
        const struct proto_limit_row by_default = default_of(p, after);
        if (preview_has_inheritance(p)) {
            inherit(p, &by_default);
            has_effect = after->inherits != PROTO_ALL_LIMIT_VALUES;
        }
        tell_overrides(p, &by_default);
    }
    if (!has_effect)
        preview_foresee(p, PROTO_MALFORMED);
}

void preview_limit_delete(struct admin_preview *p)
{
    if (is_default(&p->before.limits))
        tell_of_own_limits(p);
    else
        tell_return_to_default(p);
}

/* SPDX-License-Identifier: Apache-2.0
 * After `budget put`: the known aliases by which calls reach a model without counting in its budget.
 */
#include "proto/admin/advice/state.h"

#include "proto/models/alias.h"

/* Each alias has two names, its own and its model's. */
enum { NAMES = 2 * PROTO_ALIASES };
_Static_assert(NAMES <= 32, "open_aliases has a bit for each name");

static const char *model_at(unsigned i)
{
    return proto_aliases[i / 2].model;
}

static const char *name_at(unsigned i)
{
    return i % 2 == 0 ? proto_aliases[i / 2].name : model_at(i);
}

static bool is_repeated(unsigned i)
{
    for (unsigned k = 0; k < i; k++)
        if (strcmp(name_at(k), name_at(i)) == 0)
            return true;
    return false;
}

static bool budget_names(const struct admin_advice *a, struct proto_str model)
{
    const struct proto_budget_row *b = &a->budget;
    if (model.n == 0)
        return false;
    if (b->scope == PROTO_SCOPE_model && !advice_is_star(b->selector))
        return proto_str_eq(b->selector, model) || proto_str_eq(b->selector, advice_undated(model));
    for (uint32_t i = 0; i < b->models.n; i++)
        if (advice_pattern_counts(b->models.e[i].model, model))
            return true;
    return false;
}

/* Returns the name that the budget has for the model of name i, or NULL. */
static const char *budgeted_name(const struct admin_advice *a, unsigned i)
{
    for (unsigned k = 0; k < NAMES; k++)
        if (strcmp(model_at(k), model_at(i)) == 0 && budget_names(a, proto_str_of(name_at(k))))
            return name_at(k);
    return NULL;
}

/* A call that is known by a row PROVIDER/NAME has no room for the further name. */
static bool check_row(struct admin_advice *a, const union admin_row *row)
{
    const struct proto_str whole = row->prices.model;
    const char *slash = memchr(whole.p, '/', whole.n);
    if (slash == NULL || budget_names(a, whole))
        return true;
    const struct proto_str name = {slash + 1, whole.n - (uint32_t)(slash + 1 - whole.p)};
    for (unsigned i = 0; i < NAMES; i++)
        if ((a->open_aliases >> i & 1) != 0 && proto_str_eq(name, proto_str_of(name_at(i))))
            advice_say(a, a->out,
                       "at a provider named %.*s, this budget does not count '%s', which is "
                       "another name of '%s'; a budget can list both models",
                       (int)(slash - whole.p), whole.p, name_at(i), budgeted_name(a, i));
    return true;
}

bool advice_aliases(struct admin_advice *a)
{
    if (a->op->command != PROTO_CMD_budget_put || a->stage++ > 0)
        return true;
    for (unsigned i = 0; i < NAMES; i++) {
        const char *name = name_at(i), *budgeted = budgeted_name(a, i);
        if (budgeted == NULL || is_repeated(i) || budget_names(a, proto_str_of(name)))
            continue;
        if (budget_names(a, proto_str_of(proto_counted_alias(name))))
            a->open_aliases |= 1U << i;
        else
            advice_say(a, a->out,
                       "this budget does not count '%s', which is another name of '%s'; a budget "
                       "can list both models",
                       name, budgeted);
    }
    if (a->open_aliases == 0)
        return true;
    return advice_ask(a, &(struct proto_query){.head.kind = PROTO_QUERY_prices}, check_row);
}

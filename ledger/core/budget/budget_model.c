/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_model.h"

#include "ledger/core/models.h"
#include "ledger/core/name.h"
#include "proto/models/family.h"
#include "proto/models/routing_suffix.h"

enum { OWN_NAMES = 3 };

static bool is_among(struct proto_str name, const struct proto_str *names, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        if (proto_str_eq(name, names[i]))
            return true;
    return false;
}

struct proto_str core_without_routing(const struct core_machine *m, struct proto_str name)
{
    return m->group.level >= PROTO_LEVEL_ROUTING ? proto_without_routing(name) : name;
}

struct proto_str core_base_model(const struct core_machine *m, struct proto_str name)
{
    return proto_model_undated(core_without_routing(m, name));
}

/* Appends the name unless it is known already. Returns the new length of the list. */
static uint32_t add_name(struct proto_str name, const struct proto_str own[OWN_NAMES],
                         struct proto_str *names, uint32_t n)
{
    if (!is_among(name, own, OWN_NAMES) && !is_among(name, names, n))
        names[n++] = name;
    return n;
}

/* Appends MODEL and VENDOR/MODEL for the name PROVIDER/VENDOR/MODEL. */
static uint32_t add_ends(struct proto_str name, const struct proto_str own[OWN_NAMES],
                         struct proto_str *names, uint32_t n)
{
    unsigned ends = 0;
    for (uint32_t at = name.n; at > 0 && ends < CORE_NAME_ENDS; at--) {
        if (name.p[at - 1] != '/' || at == name.n)
            continue;
        n = add_name(core_str(name.p + at, name.n - at), own, names, n);
        ends++;
    }
    return n;
}

uint32_t core_base_names(const struct core_machine *m, const struct proto_candidate *c,
                         struct proto_str names[CORE_BASE_NAMES])
{
    if (m->group.level < PROTO_LEVEL_DATED)
        return 0;
    const struct proto_str own[OWN_NAMES] = {core_name_plain(m, c->model), c->alias, c->price};
    uint32_t n = 0;
    for (uint32_t i = 0; i < OWN_NAMES; i++) {
        const struct proto_str unrouted = core_without_routing(m, own[i]);
        const struct proto_str undated = proto_model_undated(unrouted);
        if (unrouted.n < own[i].n)
            n = add_name(unrouted, own, names, n);
        if (undated.n < unrouted.n)
            n = add_name(undated, own, names, n);
        if (unrouted.n == own[i].n || m->group.level < PROTO_LEVEL_SCOPE_ROUTING)
            continue;
        n = add_ends(own[i], own, names, n);
        n = add_ends(unrouted, own, names, n);
        n = add_ends(undated, own, names, n);
    }
    return n;
}

uint32_t core_model_names(const struct core_machine *m, const struct proto_candidate *c,
                          struct proto_str names[CORE_MODEL_NAMES])
{
    const struct proto_str own[] = {c->model, core_name_plain(m, c->model), c->alias, c->price};
    uint32_t n = core_base_names(m, c, names);
    for (size_t i = 0; i < sizeof own / sizeof *own; i++)
        if (own[i].n > 0 && !is_among(own[i], names, n))
            names[n++] = own[i];
    return n;
}

bool core_model_has_name(const struct core_machine *m, const struct proto_candidate *c,
                         struct proto_str subject)
{
    struct proto_str names[CORE_MODEL_NAMES];
    return is_among(subject, names, core_model_names(m, c, names));
}

bool core_patterns_count_model(const struct core_machine *m, uint32_t n,
                               const struct proto_allowed *patterns,
                               const struct proto_candidate *c)
{
    struct proto_str names[OWN_NAMES + CORE_BASE_NAMES];
    names[0] = c->model;
    names[1] = c->alias;
    names[2] = c->price;
    const uint32_t names_n = OWN_NAMES + core_base_names(m, c, names + OWN_NAMES);
    for (uint32_t i = 0; i < n; i++)
        for (uint32_t k = 0; k < names_n; k++)
            if (proto_model_matches(patterns[i].model, names[k]))
                return true;
    return false;
}

bool core_budget_counts_model(const struct core_machine *m, const struct core_budget *b,
                              const struct proto_candidate *c)
{
    struct proto_allowed patterns[PROTO_MAX_allowed];
    return core_patterns_count_model(m, core_models_of_budget(b, patterns), patterns, c);
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget_model.h"

#include "ledger/core/models.h"
#include "ledger/core/name.h"
#include "proto/family.h"

static bool is_among(struct proto_str name, const struct proto_str *names, uint32_t n)
{
    for (uint32_t i = 0; i < n; i++)
        if (proto_str_eq(name, names[i]))
            return true;
    return false;
}

uint32_t core_undated_names(const struct core_machine *m, const struct proto_candidate *c,
                            struct proto_str names[CORE_UNDATED_NAMES])
{
    if (m->group.level < PROTO_LEVEL_DATED)
        return 0;
    const struct proto_str own[CORE_UNDATED_NAMES] = {core_name_plain(m, c->model), c->alias,
                                                      c->price};
    uint32_t n = 0;
    for (uint32_t i = 0; i < CORE_UNDATED_NAMES; i++) {
        const struct proto_str name = proto_model_undated(own[i]);
        if (name.n < own[i].n && !is_among(name, own, CORE_UNDATED_NAMES) &&
            !is_among(name, names, n))
            names[n++] = name;
    }
    return n;
}

uint32_t core_model_names(const struct core_machine *m, const struct proto_candidate *c,
                          struct proto_str names[CORE_MODEL_NAMES])
{
    const struct proto_str own[] = {c->model, core_name_plain(m, c->model), c->alias, c->price};
    uint32_t n = core_undated_names(m, c, names);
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
    enum { OWN_NAMES = 3 };
    struct proto_str names[OWN_NAMES + CORE_UNDATED_NAMES] = {c->model, c->alias, c->price};
    const uint32_t names_n = OWN_NAMES + core_undated_names(m, c, names + OWN_NAMES);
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

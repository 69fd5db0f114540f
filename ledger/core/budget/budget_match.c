/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_match.h"

#include "ledger/core/budget/budget_model.h"
#include "ledger/core/budget/budget_spender.h"
#include "ledger/core/budget/counter.h"
#include "ledger/core/calendar.h"
#include "ledger/core/hold.h"
#include "ledger/core/name.h"
#include "ledger/core/people/user.h"

static const struct proto_str no_name;

/* The counter that new names of a `*` budget share when the org has too many of them (name.h). */
static const struct core_short_hash shared = {{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff,
                                               0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff}};

bool core_budget_is_shared(const struct core_counter_ref *ref)
{
    return core_short_hash_eq(&ref->instance, &shared);
}

bool core_budget_is_own(const struct core_counter_ref *ref)
{
    static const struct core_short_hash no_instance;
    return !core_short_hash_eq(&ref->instance, &no_instance) && !core_budget_is_shared(ref) &&
           !core_is_spender_instance(&ref->instance) && !core_is_pool(ref);
}

static inline void begin_match(struct core_machine *m, const struct core_org *org,
                               struct core_budget *b, struct proto_str name,
                               struct core_budget_match *match)
{
    *match = (struct core_budget_match){.budget = b, .instance = name};
    match->window = core_budget_window(m, org, b);
    match->ref.budget = b->number;
    match->ref.generation = b->generation;
    match->ref.start_us = match->window.start_us;
}

static inline void find_pool(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_budget_match *match)
{
    if (!core_budget_is_for_each_model(match->budget) || m->group.level < PROTO_LEVEL_ANY_MODEL ||
        core_is_pool(&match->ref))
        return;
    struct core_counter_ref ref = match->ref;
    ref.instance = core_pool_instance();
    match->pool = core_counter_get(m, org_id, &ref);
}

static inline void end_match(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_org *org, struct core_budget_match *match)
{
    if (m->group.times_set != 0 && core_counter_lacks(m, org, match->budget, match->counter))
        match->ahead = core_counter_ahead(m, org_id, org, match->budget, &match->ref, false);
    find_pool(m, org_id, match);
}

void core_budget_find_spender(struct core_machine *m, const struct proto_uuid *org_id,
                              const struct core_org *org, struct core_budget *b, uint32_t spender,
                              struct core_budget_match *match)
{
    begin_match(m, org, b, no_name, match);
    if (b->wildcard)
        match->ref.instance = core_spender_instance(spender);
    match->counter = core_counter_get(m, org_id, &match->ref);
    end_match(m, org_id, org, match);
}

void core_budget_find_instance(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_org *org, struct core_budget *b,
                               const struct core_short_hash *instance,
                               struct core_budget_match *match)
{
    begin_match(m, org, b, no_name, match);
    match->ref.instance = *instance;
    match->counter = core_counter_get(m, org_id, &match->ref);
    end_match(m, org_id, org, match);
}

static inline void find_counter(struct core_machine *m, const struct proto_uuid *org_id,
                                struct proto_str name, struct core_budget_match *match)
{
    match->instance = name;
    if (match->budget->wildcard) {
        struct proto_hash h;
        proto_sha256_of(name.p, name.n, &h);
        match->ref.instance = core_short_hash_of(&h);
    }
    match->counter = core_counter_get(m, org_id, &match->ref);
}

void core_budget_find(struct core_machine *m, const struct proto_uuid *org_id,
                      const struct core_org *org, struct core_budget *b, struct proto_str name,
                      struct core_budget_match *match)
{
    name = core_name_plain(m, name);
    if (b->scope == PROTO_SCOPE_member || core_budget_is_for_each_spender(b)) {
        core_budget_find_spender(m, org_id, org, b, core_spender_named(b->scope, name), match);
        return;
    }
    begin_match(m, org, b, name, match);
    find_counter(m, org_id, name, match);
    /* A longer name keeps its counter from an earlier level, so that no spend is forgotten. */
    if (!match->counter && core_budget_is_for_each_model(b) && m->group.level >= PROTO_LEVEL_DATED)
        find_counter(m, org_id, core_base_model(m, name), match);
    if (!match->counter && b->wildcard &&
        !core_name_has_place(m, org_id, org, &match->ref.instance)) {
        match->ref.instance = shared;
        match->counter = core_counter_get(m, org_id, &match->ref);
    }
    end_match(m, org_id, org, match);
}

/* A budget for some models is found when the model is known, in a second look at the scopes. */
static bool is_due(const struct core_machine *m, const struct core_budget *b,
                   struct core_budget_matches *matches)
{
    if (b->models_bytes == 0)
        return !matches->again;
    matches->narrowed = true;
    if (matches->listing)
        return true;
    return matches->model && core_budget_counts_model(m, b, matches->model);
}

static bool is_full(const struct core_budget_matches *matches)
{
    uint32_t binding = 0;
    if (matches->n < CORE_HOLD_COUNTERS)
        return false;
    if (matches->n == CORE_HOLD_COUNTERS_ALL)
        return true;
    if (matches->listing)
        return false;
    for (uint32_t i = 0; i < matches->n; i++)
        if (!matches->e[i].replaced)
            binding++;
    return binding == CORE_HOLD_COUNTERS;
}

/* Returns the number of the member or key that makes the call. */
static uint32_t spender_of(const struct core_subject *s, uint8_t scope)
{
    return scope == PROTO_SCOPE_key ? s->key : s->apikey->user;
}

/* Only a budget that counts the hold can replace a default for it. Else nothing would limit it. */
static bool is_replaced_in(const struct core_budget_matches *matches, const struct core_budget *b)
{
    for (uint32_t i = 0; i < matches->n; i++) {
        const struct core_budget *own = matches->e[i].budget;
        if (own && !matches->e[i].of_others && core_budget_replaces(own, b))
            return true;
    }
    return false;
}

/* A team's default replaces the org's even while a name's own budget replaces the team's. */
static bool is_replaced_by_team(struct core_machine *m, const struct core_subject *s,
                                const struct core_budget *b)
{
    struct core_key k;
    if (s->team == 0 || m->group.level < PROTO_LEVEL_ADDED_CAPS)
        return false;
    core_key_budget_index(&k, &s->org_id, b->scope, true, s->team, no_name);
    return core_budget_replacing(m, &s->org_id, core_get(m, &k), b) != 0;
}

static void add_budget(struct core_machine *m, const struct core_subject *s, uint32_t number,
                       struct proto_str name, struct core_budget_matches *matches)
{
    struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, &s->org_id, number);
    if (!b || b->deleted || !is_due(m, b, matches))
        return;
    if (b->replaceable && (is_replaced_in(matches, b) || is_replaced_by_team(m, s, b)))
        return;
    if (is_full(matches))
        matches->overflow = true;
    else if (core_budget_is_for_each_spender(b))
        core_budget_find_spender(m, &s->org_id, s->org, b, spender_of(s, b->scope),
                                 &matches->e[matches->n++]);
    else
        core_budget_find(m, &s->org_id, s->org, b, name, &matches->e[matches->n++]);
}

static void add_indexed(struct core_machine *m, const struct core_subject *s, uint8_t scope,
                        bool wildcard, uint32_t subject, struct proto_str name,
                        struct core_budget_matches *matches)
{
    struct core_key k;
    core_key_budget_index(&k, &s->org_id, scope, wildcard, subject, wildcard ? no_name : name);
    const struct core_budget_index *index = core_get(m, &k);
    for (uint32_t i = 0; index && i < index->n; i++)
        add_budget(m, s, index->budget[i], name, matches);
}

static inline bool may_have_budgets(const struct core_subject *s, uint8_t scope)
{
    const uint16_t *count = core_budgets_in_scope(s->org, scope);
    return count == NULL || *count != 0;
}

/* The narrowest budgets come first, so that add_budget finds those that replace a default. */
static void add_named(struct core_machine *m, const struct core_subject *s, uint8_t scope,
                      struct proto_str name, struct core_budget_matches *matches)
{
    if (!may_have_budgets(s, scope) || name.n == 0)
        return;
    const struct proto_str plain = core_name_plain(m, name);
    if (plain.n != name.n)
        add_indexed(m, s, scope, false, 0, plain, matches);
    add_indexed(m, s, scope, false, 0, name, matches);
    if (s->team != 0 && proto_scope_is_named(scope) && m->group.level >= PROTO_LEVEL_REPLACEABLE)
        add_indexed(m, s, scope, true, s->team, name, matches);
    add_indexed(m, s, scope, true, 0, name, matches);
}

static void add_numbered(struct core_machine *m, const struct core_subject *s, uint8_t scope,
                         uint32_t subject, struct core_budget_matches *matches)
{
    if (may_have_budgets(s, scope))
        add_indexed(m, s, scope, false, subject, no_name, matches);
}

static void add_replaced(struct core_machine *m, const struct core_subject *s,
                         struct core_budget *b, struct core_budget_matches *matches)
{
    if (core_machine_level(m) < PROTO_LEVEL_DEFAULTS || matches->listing || !is_due(m, b, matches))
        return;
    if (matches->n == CORE_HOLD_COUNTERS_ALL) {
        matches->overflow = true;
        return;
    }
    struct core_budget_match *match = &matches->e[matches->n++];
    core_budget_find_spender(m, &s->org_id, s->org, b, spender_of(s, b->scope), match);
    match->replaced = true;
}

static void add_defaults(struct core_machine *m, const struct core_subject *s,
                         const struct core_budget_index *defaults, bool may_be_replaced,
                         struct core_budget_matches *matches)
{
    for (uint32_t i = 0; defaults && i < defaults->n; i++) {
        const uint32_t number = defaults->budget[i];
        struct core_budget *b =
            may_be_replaced ? core_get_numbered(m, CORE_TABLE_budget, &s->org_id, number) : NULL;
        if (!b || !core_budget_is_replaced(m, &s->org_id, b, spender_of(s, b->scope)))
            add_budget(m, s, number, no_name, matches);
        else
            add_replaced(m, s, b, matches);
    }
}

static void add_all_defaults(struct core_machine *m, const struct core_subject *s, uint8_t scope,
                             bool has_own, struct core_budget_matches *matches)
{
    const struct core_budget_index *of_team = core_team_defaults(m, &s->org_id, scope, s->team);
    add_defaults(m, s, of_team, has_own, matches);
    add_defaults(m, s, core_spender_budgets(m, &s->org_id, scope, 0), has_own || of_team, matches);
}

static void add_of_key(struct core_machine *m, const struct core_subject *s,
                       struct core_budget_matches *matches)
{
    add_numbered(m, s, PROTO_SCOPE_key, s->key, matches);
    if (may_have_budgets(s, CORE_KEY_DEFAULTS))
        add_all_defaults(m, s, PROTO_SCOPE_key, may_have_budgets(s, PROTO_SCOPE_key), matches);
}

static void add_of_member(struct core_machine *m, const struct core_subject *s,
                          struct core_budget_matches *matches)
{
    const uint32_t user = s->apikey->user;
    const struct core_user *u = core_user_get(m, &s->org_id, user);
    const bool has_own = u && u->budgets > 0;
    if (has_own)
        add_indexed(m, s, PROTO_SCOPE_member, false, user, no_name, matches);
    add_all_defaults(m, s, PROTO_SCOPE_member, has_own, matches);
}

/* All scopes but `model` and `provider`. */
static void add_of_caller(struct core_machine *m, const struct core_subject *s,
                          struct core_budget_matches *matches)
{
    add_numbered(m, s, PROTO_SCOPE_org, 0, matches);
    if (s->team != 0)
        add_numbered(m, s, PROTO_SCOPE_team, s->team, matches);
    add_of_key(m, s, matches);
    add_named(m, s, PROTO_SCOPE_env, s->env, matches);
    add_named(m, s, PROTO_SCOPE_agent, s->agent, matches);
    add_named(m, s, PROTO_SCOPE_customer, s->customer, matches);
    add_named(m, s, PROTO_SCOPE_user, s->user, matches);
    add_named(m, s, PROTO_SCOPE_session, s->session, matches);
    if (s->apikey->user != 0)
        add_of_member(m, s, matches);
}

void core_budget_match(struct core_machine *m, const struct core_subject *s,
                       struct core_budget_matches *matches)
{
    matches->n = 0;
    matches->overflow = matches->running = matches->narrowed = matches->again = false;
    matches->listing = false;
    matches->model = NULL;
    add_of_caller(m, s, matches);
    matches->any_model = matches->n;
}

void core_budget_match_all(struct core_machine *m, const struct core_subject *s,
                           struct core_budget_matches *matches)
{
    *matches = (struct core_budget_matches){.listing = true};
    add_of_caller(m, s, matches);
    if (matches->overflow)
        core_budget_match(m, s, matches);
}

/* Whether add_named has not looked for `other` when it looked for `name`. */
static bool is_other_name(const struct core_machine *m, struct proto_str other,
                          struct proto_str name)
{
    return other.n > 0 && !proto_str_eq(other, name) &&
           !proto_str_eq(other, core_name_plain(m, name));
}

static void add_of_model(struct core_machine *m, const struct core_subject *s,
                         const struct proto_candidate *model, struct core_budget_matches *matches)
{
    add_named(m, s, PROTO_SCOPE_model, model->model, matches);
    if (is_other_name(m, model->alias, model->model)) /* a `*` budget has counted it already */
        add_indexed(m, s, PROTO_SCOPE_model, false, 0, model->alias, matches);
    if (is_other_name(m, model->price, model->model) && !proto_str_eq(model->price, model->alias))
        add_indexed(m, s, PROTO_SCOPE_model, false, 0, model->price, matches);
    struct proto_str base[CORE_BASE_NAMES];
    const uint32_t n = core_base_names(m, model, base);
    for (uint32_t i = 0; i < n; i++)
        add_indexed(m, s, PROTO_SCOPE_model, false, 0, base[i], matches);
}

void core_budget_match_model(struct core_machine *m, const struct core_subject *s,
                             const struct proto_candidate *model,
                             struct core_budget_matches *matches)
{
    matches->n = matches->any_model;
    matches->overflow = matches->has_parts = false;
    matches->model = model;
    if (may_have_budgets(s, PROTO_SCOPE_model))
        add_of_model(m, s, model, matches);
    if (may_have_budgets(s, PROTO_SCOPE_provider) && model->provider.n > 0) {
        add_indexed(m, s, PROTO_SCOPE_provider, false, 0, model->provider, matches);
        add_indexed(m, s, PROTO_SCOPE_provider, true, 0, model->provider, matches);
    }
    if (matches->narrowed) {
        matches->again = true;
        add_of_caller(m, s, matches);
        matches->again = false;
    }
    matches->model = NULL;
}

void core_budget_match_hold(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_org *org, const struct core_hold *h,
                            struct core_budget_matches *matches)
{
    matches->n = h->counters;
    matches->overflow = false;
    matches->running = true;
    for (uint32_t i = 0; i < matches->n; i++) {
        struct core_budget_match *match = &matches->e[i];
        *match =
            (struct core_budget_match){.ref = h->counter[i], .of_others = core_hold_is_part(h, i)};
        match->counter = core_counter_get(m, org_id, &match->ref);
        struct core_budget *b = core_get_numbered(m, CORE_TABLE_budget, org_id, match->ref.budget);
        if (!b || b->deleted || b->generation != match->ref.generation)
            continue;
        match->budget = b;
        find_pool(m, org_id, match);
        match->window = core_budget_window(m, org, b);
        if (match->window.start_us != match->ref.start_us) /* over: it does not begin again */
            match->window = (struct proto_span){match->ref.start_us, INT64_MAX};
        match->instance = core_str(b->selector, b->selector_n);
        const struct core_name *name =
            core_budget_is_own(&match->ref) ? core_name_get(m, org_id, &match->ref.instance) : NULL;
        if (name)
            match->instance = core_str(name->text, name->text_n);
    }
    for (uint32_t i = 0; i < matches->n && m->group.level >= PROTO_LEVEL_DEFAULTS; i++) {
        const struct core_budget *b = matches->e[i].budget;
        matches->e[i].replaced = b && core_budget_is_default(b) && is_replaced_in(matches, b);
    }
}

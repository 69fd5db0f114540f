/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/target_limit.h"

#include "ledger/core/budget/budget_model.h"
#include "ledger/core/models.h"
#include "ledger/core/name.h"

#include <errno.h>
#include <sys/param.h>

static const struct proto_str no_name = {"", 0}, star = {"*", 1};

/* ---- patterns ---- */

static bool is_before(struct proto_str a, struct proto_str b)
{
    const int order = memcmp(a.p, b.p, MIN(a.n, b.n));
    return order < 0 || (order == 0 && a.n < b.n);
}

/* Sorts the patterns and drops repeats, so that equal sets have equal bytes. */
static void set_models(struct core_target_limit *l, const struct core_limit_id *id)
{
    struct proto_allowed sorted[PROTO_MAX_allowed];
    uint32_t n = 0;
    for (uint32_t i = 0; i < id->models_n; i++) {
        const struct proto_str pattern = id->models[i].model;
        uint32_t at = 0;
        while (at < n && is_before(sorted[at].model, pattern))
            at++;
        if (at < n && proto_str_eq(sorted[at].model, pattern))
            continue;
        memmove(&sorted[at + 1], &sorted[at], (n - at) * sizeof *sorted);
        sorted[at].model = pattern;
        n++;
    }
    l->models_bytes = (uint32_t)core_models_pack(n, sorted, l->models);
}

static bool have_same_models(const struct core_target_limit *a, const struct core_target_limit *b)
{
    return a->models_bytes == b->models_bytes && memcmp(a->models, b->models, a->models_bytes) == 0;
}

/* ---- records ---- */

static void index_key(struct core_key *k, const struct proto_uuid *org,
                      const struct core_limit_id *id)
{
    core_key_budget_index(k, org, id->scope, proto_str_eq(id->selector, star), id->subject,
                          id->selector);
    k->b[0] = CORE_TABLE_target_index;
}

struct core_target_index *core_target_limits_of(struct core_machine *m,
                                                const struct proto_uuid *org,
                                                const struct core_limit_id *id)
{
    struct core_key k;
    index_key(&k, org, id);
    return core_get(m, &k);
}

/* The number comes from an index. NULL: the machine has failed. */
static struct core_target_limit *numbered(struct core_machine *m, const struct proto_uuid *org,
                                          uint32_t number)
{
    struct core_target_limit *l = core_get_numbered(m, CORE_TABLE_target_limit, org, number);
    if (!l)
        core_fail(m, -EIO, "an indexed rate limit is missing: the state is damaged");
    return l;
}

/* Finds the limit of the id's subject that has the models of `like`. */
static struct core_target_limit *with_models_of(struct core_machine *m,
                                                const struct proto_uuid *org,
                                                const struct core_limit_id *id,
                                                const struct core_target_limit *like)
{
    const struct core_target_index *index = core_target_limits_of(m, org, id);
    for (uint32_t i = 0; index && i < index->n; i++) {
        struct core_target_limit *l = numbered(m, org, index->limit[i]);
        if (l && have_same_models(l, like))
            return l;
    }
    return NULL;
}

struct core_target_limit *core_target_limit_get(struct core_machine *m,
                                                const struct proto_uuid *org,
                                                const struct core_limit_id *id)
{
    struct core_target_limit wanted = {0};
    set_models(&wanted, id);
    return with_models_of(m, org, id, &wanted);
}

const struct core_limit *core_target_default(struct core_machine *m, const struct proto_uuid *org,
                                             const struct core_target_limit *own)
{
    const struct core_limit_id id = {.scope = own->of.scope, .selector = star};
    const struct core_target_limit *l = with_models_of(m, org, &id, own);
    return l ? &l->limit : NULL;
}

struct core_target_limit *core_target_limit_add(struct core_machine *m,
                                                const struct proto_uuid *org,
                                                const struct core_limit_id *id, uint32_t number)
{
    struct core_key k;
    index_key(&k, org, id);
    struct core_target_index *index = core_get(m, &k);
    if (!index)
        index = core_put(m, &k, sizeof *index);
    index->limit[index->n++] = number;
    core_touch(m, index);

    core_key_org_number(&k, CORE_TABLE_target_limit, org, number);
    struct core_target_limit *l = core_put(m, &k, sizeof *l);
    l->limit.number = number;
    l->of.scope = id->scope;
    l->of.subject = id->subject;
    l->of.selector_n = (uint8_t)id->selector.n;
    memcpy(l->of.selector, id->selector.p, id->selector.n);
    set_models(l, id);
    return l;
}

void core_target_limit_drop(struct core_machine *m, const struct proto_uuid *org, uint32_t number)
{
    struct core_target_limit *l = numbered(m, org, number);
    if (!l)
        return;
    const struct core_limit_id id = {.scope = l->of.scope,
                                     .subject = l->of.subject,
                                     .selector = core_str(l->of.selector, l->of.selector_n)};
    struct core_target_index *index = core_target_limits_of(m, org, &id), rest = {0};
    core_drop(m, l);
    if (!index)
        return;
    for (uint32_t i = 0; i < index->n; i++)
        if (index->limit[i] != number)
            rest.limit[rest.n++] = index->limit[i];
    *index = rest;
    core_touch(m, index);
    if (rest.n == 0)
        core_drop(m, index);
}

/* ---- the limits of a call ---- */

struct search {
    struct core_machine *m;
    const struct core_subject *caller;
    const struct proto_candidate *candidate;
    struct core_target_matches *found;
};

static bool counts_candidate(const struct search *s, const struct core_target_limit *l)
{
    struct proto_allowed patterns[PROTO_MAX_allowed];
    const uint32_t n = core_models_unpack(l->models, l->models_bytes, patterns);
    return n == 0 || core_patterns_count_model(s->m, n, patterns, s->candidate);
}

/* The subject's own limits have been found before those of `*`. */
static bool is_replaced(const struct search *s, const struct core_target_limit *l)
{
    if (!proto_str_eq(core_str(l->of.selector, l->of.selector_n), star))
        return false;
    for (uint32_t i = 0; i < s->found->n; i++) {
        const struct core_target_limit *own = s->found->e[i].limit;
        if (own->of.scope == l->of.scope && have_same_models(own, l))
            return true;
    }
    return false;
}

static void insert(struct core_target_matches *found, struct core_target_match match)
{
    if (found->n == CORE_HOLD_TARGET_LIMITS) {
        found->overflow = true;
        return;
    }
    uint32_t at = found->n++;
    for (; at > 0 && found->e[at - 1].limit->limit.number > match.limit->limit.number; at--)
        found->e[at] = found->e[at - 1];
    found->e[at] = match;
}

/* Adds the limits of `owner`. They count the call for the given subject or name. */
static void add_indexed(const struct search *s, const struct core_limit_id *owner, uint32_t subject,
                        struct proto_str name)
{
    const struct proto_uuid *org = &s->caller->org_id;
    if ((s->caller->org->target_scopes >> owner->scope & 1) == 0)
        return;
    const struct core_target_index *index = core_target_limits_of(s->m, org, owner);
    for (uint32_t i = 0; index && i < index->n; i++) {
        const struct core_target_limit *l = numbered(s->m, org, index->limit[i]);
        if (l && counts_candidate(s, l) && !is_replaced(s, l))
            insert(s->found, (struct core_target_match){l, subject, name});
    }
}

static void add_own(const struct search *s, uint8_t scope, uint32_t subject, struct proto_str name)
{
    const struct core_limit_id owner = {.scope = scope, .subject = subject, .selector = name};
    if (!proto_str_eq(name, star))
        add_indexed(s, &owner, subject, name);
}

static void add_defaults(const struct search *s, uint8_t scope, uint32_t subject,
                         struct proto_str name)
{
    const struct core_limit_id owner = {.scope = scope, .selector = star};
    add_indexed(s, &owner, subject, name);
}

static void add_own_or_defaults(const struct search *s, uint8_t scope, uint32_t subject,
                                struct proto_str name)
{
    if (subject == 0 && name.n == 0)
        return;
    add_own(s, scope, subject, name);
    add_defaults(s, scope, subject, name);
}

static void add_of_model(const struct search *s)
{
    const struct proto_str plain = core_name_plain(s->m, s->candidate->model);
    struct proto_str names[CORE_MODEL_NAMES];
    const uint32_t n = core_model_names(s->m, s->candidate, names);
    for (uint32_t i = 0; i < n; i++)
        add_own(s, PROTO_SCOPE_model, 0, names[i]);
    if (plain.n > 0)
        add_defaults(s, PROTO_SCOPE_model, 0, core_base_model(s->m, plain));
}

void core_target_limits_match(struct core_machine *m, const struct core_subject *s,
                              const struct proto_candidate *candidate,
                              struct core_target_matches *matches)
{
    const struct search search = {m, s, candidate, matches};
    matches->n = 0;
    matches->overflow = false;
    add_own(&search, PROTO_SCOPE_org, 0, no_name);
    if (s->team != 0)
        add_own(&search, PROTO_SCOPE_team, s->team, no_name);
    add_own(&search, PROTO_SCOPE_key, s->key, no_name);
    add_own_or_defaults(&search, PROTO_SCOPE_member, s->apikey->user, no_name);
    add_own_or_defaults(&search, PROTO_SCOPE_customer, 0, core_name_plain(m, s->customer));
    add_own_or_defaults(&search, PROTO_SCOPE_provider, 0, candidate->provider);
    add_of_model(&search);
}

struct core_rate_ref core_target_rate(const struct core_target_match *match)
{
    const struct core_target_limit *l = match->limit;
    const uint32_t head[] = {l->of.scope, match->subject, match->name.n};
    struct proto_sha256 sha;
    struct proto_hash hash;
    proto_sha256_init(&sha);
    proto_sha256_add(&sha, head, sizeof head);
    proto_sha256_add(&sha, match->name.p, match->name.n);
    proto_sha256_add(&sha, l->models, l->models_bytes);
    proto_sha256_out(&sha, &hash);
    return (struct core_rate_ref){.of = CORE_RATE_OF_TARGET, .instance = core_short_hash_of(&hash)};
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/prefetch.h"

#include "ledger/core/cache_lines.h"
#include "ledger/core/calendar.h"
#include "ledger/core/rate.h"
#include "ledger/core/steps.h"

enum {
    SCOPES = 3,  /* org, key, team: those that most budgets have */
    BUDGETS = 6, /* of one command; further ones are not fetched */
    /* Of values, what handlers read most: */
    KEY_BYTES = offsetof(struct core_apikey, public),
    TEAM_BYTES = offsetof(struct core_team, name),
    ORG_BYTES = offsetof(struct core_org, name),
    BUDGET_BYTES = offsetof(struct core_budget, alerts),
    HOLD_BYTES = 336, /* under three budgets and three limits */
};

/* ---- a record on its way ----
 * want: fetches its slot of the table. fetch: the slot is there now; fetches the record. value: the
 * record is there now. It is found by its hash alone, so it may be another one. */
struct wanted {
    const struct core_record *r;
    uint32_t hash;
    uint16_t life, klen;
};

static void want(struct core_machine *m, struct wanted *w, const struct core_key *k)
{
    w->r = NULL;
    w->hash = core_hash_of(k->b, k->n);
    w->life = core_tables[k->b[0]].life;
    w->klen = (uint16_t)k->n;
    core_cache_table_prefetch(&m->cache.part[w->life].table, w->hash);
}

/* bytes: of its value. */
static void fetch(struct core_machine *m, struct wanted *w, size_t bytes)
{
    w->r = core_cache_table_guess(&m->cache.part[w->life].table, w->hash);
    if (w->r)
        core_prefetch_lines((const uint8_t *)w->r - w->klen, w->klen + sizeof *w->r + bytes);
}

static void fetch_member(const struct wanted *w, size_t offset)
{
    if (w->r)
        __builtin_prefetch((const uint8_t *)(w->r + 1) + offset, 1);
}

static const void *value(const struct wanted *w, enum core_table table)
{
    if (!w->r || core_record_key(w->r)[0] != table || (w->r->flags & CORE_RECORD_DELETED))
        return NULL;
    return core_record_fits(table, w->r + 1, w->r->vlen) ? w->r + 1 : NULL;
}

/* ---- what one command needs ---- */
struct plan {
    const struct proto_command *c;
    bool reserves; /* else it settles or releases */
    bool limited;  /* its calls and tokens may be counted */
    struct proto_uuid org_id;
    struct wanted cred, org, key;
    struct wanted hold; /* its slots are also those of the tables refused and closed */
    struct wanted index[SCOPES];
    struct wanted budget[BUDGETS], counter[CORE_HOLD_COUNTERS];
    struct wanted step[2 * SCOPES];
    uint32_t budgets, counters, steps;
    uint32_t key_number;
    struct wanted team;       /* only if its calls and tokens are limited */
    uint32_t number[BUDGETS]; /* of the budgets */
    uint32_t of_team;         /* the first of those that are the team's */
};

static void want_hold(struct core_machine *m, struct plan *p, const struct proto_uuid *id)
{
    struct core_key k;
    core_key_hold(&k, CORE_TABLE_hold, &p->org_id, id);
    want(m, &p->hold, &k);
    core_cache_table_prefetch_more(&m->cache.part[p->hold.life].table, p->hold.hash);
}

static void want_org(struct core_machine *m, struct plan *p)
{
    struct core_key k;
    core_key_org(&k, &p->org_id);
    want(m, &p->org, &k);
}

/* Its limit and its counts stand far behind its accounts. */
static void fetch_org(struct core_machine *m, struct plan *p)
{
    fetch(m, &p->org, ORG_BYTES);
    fetch_member(&p->org, offsetof(struct core_org, zoned));
    fetch_member(&p->org, offsetof(struct core_org, topup_payment));
    fetch_member(&p->org, offsetof(struct core_org, provider_budgets));
}

static void want_key(struct core_machine *m, struct plan *p, uint32_t number)
{
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_key, &p->org_id, number);
    want(m, &p->key, &k);
    p->key_number = number;
}

static void want_index(struct core_machine *m, struct plan *p, unsigned i, uint8_t scope,
                       uint32_t subject)
{
    static const struct proto_str no_name;
    struct core_key k;
    core_key_budget_index(&k, &p->org_id, scope, false, subject, no_name);
    want(m, &p->index[i], &k);
}

static void want_budgets(struct core_machine *m, struct plan *p, unsigned i)
{
    const struct core_budget_index *index = value(&p->index[i], CORE_TABLE_budget_index);
    for (uint32_t j = 0; index && j < index->n && p->budgets < BUDGETS; j++) {
        struct core_key k;
        core_key_org_number(&k, CORE_TABLE_budget, &p->org_id, index->budget[j]);
        p->number[p->budgets] = index->budget[j];
        want(m, &p->budget[p->budgets++], &k);
    }
}

static void want_counter(struct core_machine *m, struct plan *p, const struct core_counter_ref *ref)
{
    struct core_key k;
    core_key_org_bytes(&k, CORE_TABLE_counter, &p->org_id, ref, sizeof *ref);
    want(m, &p->counter[p->counters++], &k);
}

static void want_counters(struct core_machine *m, struct plan *p, uint32_t from, uint32_t to)
{
    const struct core_org *org = value(&p->org, CORE_TABLE_org);
    /* The windows of a zone need one more record, and nothing may be loaded here. */
    for (uint32_t i = from; org && !org->zoned && i < to; i++) {
        const struct core_budget *b = value(&p->budget[i], CORE_TABLE_budget);
        if (!b || b->wildcard || b->window > PROTO_WINDOW_LAST || org->billing_day > 28 ||
            org->utc_offset < CORE_UTC_OFFSET_MIN || org->utc_offset > CORE_UTC_OFFSET_MAX)
            continue;
        struct proto_span window = core_budget_window(m, org, b);
        struct core_counter_ref ref = {
            .budget = p->number[i], .generation = b->generation, .start_us = window.start_us};
        want_counter(m, p, &ref);
    }
}

/* Limits on calls and tokens are in the records of org, key and team. */
static void want_team(struct core_machine *m, struct plan *p, uint32_t number)
{
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_team, &p->org_id, number);
    want(m, &p->team, &k);
}

/* A rate's first command in a second writes its newest step and reads its oldest one. */
static void want_rate(struct core_machine *m, struct plan *p, uint32_t scope, uint32_t subject,
                      const struct core_rate *r)
{
    const int64_t now = m->at.clock_us / 1000000;
    if (r->step == now || r->step < now - CORE_RATE_STEPS)
        return;
    const struct core_rate_ref ref = {.of = scope, .number = subject};
    struct core_key k;
    core_steps_key(&k, &p->org_id, &ref, r->step);
    want(m, &p->step[p->steps++], &k);
    core_steps_key(&k, &p->org_id, &ref, r->step - CORE_RATE_STEPS);
    want(m, &p->step[p->steps++], &k);
}

static void fetch_all(struct core_machine *m, struct wanted *w, uint32_t n, size_t bytes)
{
    for (uint32_t i = 0; i < n; i++)
        fetch(m, &w[i], bytes);
}

static void fetch_budgets(struct core_machine *m, struct plan *p, uint32_t from)
{
    for (uint32_t i = from; i < p->budgets; i++) {
        fetch(m, &p->budget[i], BUDGET_BYTES);
        fetch_member(&p->budget[i], offsetof(struct core_budget, models_bytes));
    }
}

static void fetch_counters(struct core_machine *m, struct plan *p)
{
    fetch_all(m, p->counter, p->counters, sizeof(struct core_counter));
}

/* ---- the steps; between two steps of a command all others take theirs ---- */
/* False: nothing is fetched for commands of this kind. */
static bool begin(struct core_machine *m, struct plan *p, const struct proto_command *c)
{
    static const struct wanted nothing;
    p->c = c;
    p->reserves = c->head.kind == PROTO_CMD_reserve;
    p->limited = false;
    p->budgets = p->counters = p->steps = 0;
    p->cred = p->org = p->key = p->hold = p->team = nothing;
    p->index[0] = p->index[1] = p->index[2] = nothing;
    if (p->reserves) {
        struct core_key k;
        core_key_bytes(&k, CORE_TABLE_cred, c->head.cred.b, sizeof c->head.cred.b);
        want(m, &p->cred, &k);
        return true;
    }
    if (c->head.kind != PROTO_CMD_settle && c->head.kind != PROTO_CMD_release)
        return false;
    p->org_id = c->head.org;
    want_org(m, p);
    want_hold(m, p,
              c->head.kind == PROTO_CMD_settle ? &c->body.settle.hold : &c->body.release.hold);
    return true;
}

static void fetch_first(struct core_machine *m, struct plan *p)
{
    fetch(m, &p->cred, sizeof(struct core_cred));
    fetch_org(m, p);
    fetch(m, &p->hold, HOLD_BYTES);
}

static void want_second(struct core_machine *m, struct plan *p)
{
    const struct core_cred *cred = value(&p->cred, CORE_TABLE_cred);
    const struct core_hold *hold = value(&p->hold, CORE_TABLE_hold);
    if (cred) {
        p->org_id = cred->org;
        want_org(m, p);
        want_key(m, p, cred->key);
        want_index(m, p, 0, PROTO_SCOPE_org, 0);
        want_index(m, p, 1, PROTO_SCOPE_key, cred->key);
        want_hold(m, p, &p->c->head.id);
    } else if (hold) {
        for (unsigned i = 0; i < hold->counters && i < CORE_HOLD_COUNTERS; i++)
            want_counter(m, p, &hold->counter[i]);
        want_key(m, p, hold->key);
        p->limited = hold->rates != 0;
        if (p->limited && hold->team != 0)
            want_team(m, p, hold->team);
        core_expiry_queue_prefetch(&m->expiry, hold->index, hold->ordinal);
    }
}

static void fetch_second(struct core_machine *m, struct plan *p)
{
    if (p->reserves) {
        fetch_org(m, p);
        fetch(m, &p->key, KEY_BYTES);
        fetch_all(m, p->index, 2, sizeof(struct core_budget_index));
    } else {
        fetch_counters(m, p);
        fetch(m, &p->key, KEY_BYTES);
        fetch(m, &p->team, TEAM_BYTES);
    }
}

/* From here on for reserves only. */
static void want_third(struct core_machine *m, struct plan *p)
{
    const struct core_apikey *key = value(&p->key, CORE_TABLE_key);
    if (key && key->team != 0)
        want_index(m, p, 2, PROTO_SCOPE_team, key->team);
    want_budgets(m, p, 0);
    want_budgets(m, p, 1);
    p->of_team = p->budgets;
    const struct core_org *org = value(&p->org, CORE_TABLE_org);
    p->limited = org && core_rate_any(org);
    if (key && key->team != 0 && org && (org->limit_scopes >> PROTO_SCOPE_team & 1))
        want_team(m, p, key->team);
}

static void fetch_third(struct core_machine *m, struct plan *p)
{
    fetch(m, &p->index[2], sizeof(struct core_budget_index));
    fetch(m, &p->team, TEAM_BYTES);
    fetch_budgets(m, p, 0);
}

static void want_fourth(struct core_machine *m, struct plan *p)
{
    want_budgets(m, p, 2);
    want_counters(m, p, 0, p->of_team);
}

static void fetch_fourth(struct core_machine *m, struct plan *p)
{
    fetch_budgets(m, p, p->of_team);
    fetch_counters(m, p);
}

static void want_last(struct core_machine *m, struct plan *p)
{
    p->counters = 0; /* the others are on their way */
    want_counters(m, p, p->of_team, p->budgets);
}

/* For commands that are `limited`. */
static void want_rates(struct core_machine *m, struct plan *p)
{
    const struct core_org *org = value(&p->org, CORE_TABLE_org);
    const struct core_apikey *key = value(&p->key, CORE_TABLE_key);
    const struct core_team *team = value(&p->team, CORE_TABLE_team);
    if (!org || !key)
        return;
    want_rate(m, p, PROTO_SCOPE_org, 0, &org->limited.rate);
    want_rate(m, p, PROTO_SCOPE_key, p->key_number, &key->limited.rate);
    if (team)
        want_rate(m, p, PROTO_SCOPE_team, key->team, &team->limited.rate);
}

typedef void step(struct core_machine *m, struct plan *p);
static step *const steps[] = {fetch_first, want_second, fetch_second};
static step *const more_steps[] = {want_third,   fetch_third, want_fourth,
                                   fetch_fourth, want_last,   fetch_counters};

void core_prefetch(struct core_machine *m, const struct proto_command *c, const bool *decoded,
                   uint32_t n)
{
    struct plan all[CORE_PREFETCH_COMMANDS], *reserves[CORE_PREFETCH_COMMANDS];
    uint32_t k = 0, r = 0;
    for (uint32_t i = 0; i < n; i++)
        k += decoded[i] && begin(m, &all[k], &c[i]);
    for (unsigned s = 0; s < sizeof steps / sizeof steps[0]; s++)
        for (uint32_t i = 0; i < k; i++)
            steps[s](m, &all[i]);
    for (uint32_t i = 0; i < k; i++)
        if (all[i].reserves)
            reserves[r++] = &all[i];
    for (unsigned s = 0; s < sizeof more_steps / sizeof more_steps[0]; s++)
        for (uint32_t i = 0; i < r; i++)
            more_steps[s](m, reserves[i]);
    for (uint32_t i = 0; i < k; i++)
        if (all[i].limited)
            want_rates(m, &all[i]);
    for (uint32_t i = 0; i < k; i++)
        fetch_all(m, all[i].step, all[i].steps, sizeof(struct core_rate_steps));
}

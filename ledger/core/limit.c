/* SPDX-License-Identifier: Apache-2.0
 * limit_put, limit_delete. A limit is known by whom it is for, and by its models. Its number leads
 * from one to the next when they are listed, and names what a customer's has counted.
 */
#include "ledger/core/limit.h"

#include "ledger/core/access.h"
#include "ledger/core/budget/budget_write.h"
#include "ledger/core/models.h"
#include "ledger/core/name.h"
#include "ledger/core/people/user.h"
#include "ledger/core/picks.h"
#include "ledger/core/rate.h"
#include "ledger/core/target_limit.h"
#include "proto/rules/rate_limit.h"

#include <sys/param.h>

/* The limit that a limit_put or limit_delete is about. */
#define ID_OF(v)                                                                                   \
    ((struct core_limit_id){(v)->scope, (v)->subject, (v)->selector, (v)->models.n, (v)->models.e})

static bool is_wildcard(const struct core_limit_id *w)
{
    return proto_str_eq(w->selector, core_str("*", 1));
}

static bool is_valid(const struct core_limit_id *w)
{
    if (!core_patterns_are_valid(w->models_n, w->models))
        return false;
    if (is_wildcard(w) && !proto_limit_has_default(w->scope))
        return false;
    return proto_scope(w->scope)->limit_level != 0 &&
           proto_scope_takes(w->scope, w->subject, w->selector);
}

static bool has_record(const struct core_limit_id *w)
{
    return w->scope == PROTO_SCOPE_customer || w->scope == PROTO_SCOPE_member;
}

/* Where the limit stands: a target limit and that of a customer or member have a record, the others
 * are in that of the org, team or key. */
struct place {
    struct core_limit *limit; /* NULL: there is no such record */
    void *record;
};

static void key_of(struct core_key *k, const struct proto_uuid *org, const struct core_limit_id *w)
{
    bool wildcard = is_wildcard(w);
    if (w->scope == PROTO_SCOPE_member)
        core_key_member_limit(k, org, w->subject);
    else
        core_key_limit(k, org, wildcard, wildcard ? core_str("", 0) : w->selector);
}

static struct place place_of(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, const struct core_limit_id *w)
{
    struct place p = {0};
    if (core_limit_has_target(w)) {
        struct core_target_limit *l = core_target_limit_get(m, org_id, w);
        return (struct place){l ? &l->limit : NULL, l};
    }
    if (!has_record(w)) {
        struct core_limited *l = core_limited_of(m, org_id, org, w->scope, w->subject, &p.record);
        p.limit = l ? &l->limit : NULL;
        return p;
    }
    struct core_key k;
    key_of(&k, org_id, w);
    p.record = p.limit = core_get(m, &k);
    return p;
}

static bool is_there(const struct place *p)
{
    return p->limit && p->limit->number != 0;
}

/* Finds the limit that a command means. Its selector loses its blanks, unless a limit has them. */
static struct place find(struct core_machine *m, struct core_command *x, struct core_limit_id *w)
{
    const struct place p = place_of(m, &x->org_id, x->org, w);
    if (is_there(&p))
        return p;
    w->selector = core_name_plain(m, w->selector);
    return place_of(m, &x->org_id, x->org, w);
}

const struct core_limit *core_limit_numbered(struct core_machine *m,
                                             const struct proto_uuid *org_id, struct core_org *org,
                                             uint32_t number, const struct core_limit_subject **of)
{
    const struct core_limit_subject *s =
        core_get_numbered(m, CORE_TABLE_limit_number, org_id, number);
    if (!s)
        return NULL;
    const struct core_limit_id w = {
        .scope = s->scope, .subject = s->subject, .selector = core_str(s->selector, s->selector_n)};
    *of = s;
    return place_of(m, org_id, org, &w).limit;
}

static void print(struct proto_text *t, const struct core_limit_id *w, const struct core_limit *l)
{
    proto_text_put(t, proto_scope_name(w->scope));
    if (w->subject) {
        proto_text_put(t, "=");
        proto_text_uint(t, w->subject);
    } else if (w->selector.n) {
        proto_text_put(t, "=");
        proto_text_json(t, w->selector);
    }
    proto_text_put(t, " rpm=");
    proto_text_uint(t, l->rpm);
    proto_text_put(t, " tpm=");
    proto_text_uint(t, l->tpm);
    proto_text_put(t, " parallel=");
    proto_text_uint(t, l->parallel);
    proto_text_put(t, l->strict ? " strict" : "");
    proto_text_put(t, l->skip_cache_reads ? " skip_cache_reads" : "");
    core_patterns_print(t, w->models_n, w->models);
    const char *before = " inherits=";
#define X(number, name)                                                                            \
    if (l->inherits >> (number) & 1) {                                                             \
        proto_text_put(t, before);                                                                 \
        proto_text_put(t, #name);                                                                  \
        before = ",";                                                                              \
    }
    PROTO_LIMIT_VALUES(X)
#undef X
}

static bool counts(struct core_machine *m, const struct core_command *x,
                   const struct core_limit_id *w)
{
    return core_budget_scope_counts(m, &x->org_id, w->scope, w->subject);
}

/* ---- put ---- */
PROTO_DEFINE_MERGE(limit_put)

static enum proto_code put_check(const struct proto_command *c)
{
    const struct proto_limit_put *v = &c->body.limit_put;
    const struct core_limit_id w = ID_OF(v);
    const uint32_t inheritable =
        proto_limit_can_inherit(v->scope, v->selector) ? PROTO_ALL_LIMIT_VALUES : 0;
    return core_valid_if(is_valid(&w) && (v->inherits & ~inheritable) == 0);
}

static enum proto_code put_may(struct core_machine *m, const struct core_command *x)
{
    const struct proto_limit_put *v = &x->c->body.limit_put;
    return v->scope == PROTO_SCOPE_member ? core_access_may_bind(m, x, v->subject) : PROTO_OK;
}

static uint32_t count_target_limits(struct core_machine *m, const struct proto_uuid *org,
                                    const struct core_limit_id *w)
{
    const struct core_target_index *index = core_target_limits_of(m, org, w);
    return index ? index->n : 0;
}

static bool is_full(struct core_machine *m, const struct core_command *x,
                    const struct core_limit_id *w)
{
    if (core_limit_has_target(w) &&
        count_target_limits(m, &x->org_id, w) == CORE_TARGET_LIMITS_PER_SUBJECT)
        return true;
    return (x->org->live_limits >= CORE_LIMITS_MAX && counts(m, x, w)) ||
           x->org->limits == UINT32_MAX;
}

static void create(struct core_machine *m, struct core_command *x, const struct core_limit_id *w,
                   struct place *p)
{
    struct core_key k;
    const uint32_t number = ++x->org->limits;
    x->org->live_limits += counts(m, x, w);
    if (core_limit_has_target(w)) {
        struct core_target_limit *l = core_target_limit_add(m, &x->org_id, w, number);
        *p = (struct place){&l->limit, l};
        x->org->target_scopes |= (uint16_t)(1U << w->scope);
        core_touch(m, x->org);
        return;
    }
    if (has_record(w)) {
        key_of(&k, &x->org_id, w);
        p->record = p->limit = core_put(m, &k, sizeof *p->limit);
    }
    p->limit->number = number;
    x->org->limit_scopes |= (uint16_t)(1U << w->scope);
    core_touch(m, x->org);
    core_key_org_number(&k, CORE_TABLE_limit_number, &x->org_id, p->limit->number);
    struct core_limit_subject *s = core_put(m, &k, sizeof *s);
    s->subject = w->subject;
    s->scope = w->scope;
    s->selector_n = (uint8_t)w->selector.n;
    memcpy(s->selector, w->selector.p, w->selector.n);
}

/* Sets now->inherits, and clears those values. `old` is NULL for a new limit. */
static void inherit(struct proto_limit_put *now, const struct core_limit *old,
                    const struct proto_limit_put *v)
{
    uint32_t inherits = old ? old->inherits : PROTO_ALL_LIMIT_VALUES;
#define X(number, name)                                                                            \
    if (proto_is_given(v->given, offsetof(struct proto_limit_put_nth, name)))                      \
        inherits &= ~(1u << (number));                                                             \
    if (v->inherits >> (number) & 1)                                                               \
        now->name = 0;
    PROTO_LIMIT_VALUES(X)
#undef X
    now->inherits = inherits | v->inherits;
}

static void put_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_limit_put *v = &x->c->body.limit_put;
    struct core_limit_id w = ID_OF(v);
    struct place p = find(m, x, &w);
    const bool old = is_there(&p);
    struct proto_limit_put now = {0};
    if (old)
        now = (struct proto_limit_put){.rpm = p.limit->rpm,
                                       .tpm = p.limit->tpm,
                                       .parallel = p.limit->parallel,
                                       .strict = p.limit->strict,
                                       .skip_cache_reads = p.limit->skip_cache_reads};
    proto_limit_put_merge(&now, v);
    now.inherits = 0;
    bool has_effect = now.rpm != 0 || now.tpm != 0 || now.parallel != 0;
    if (core_machine_level(m) >= PROTO_LEVEL_INHERITS &&
        proto_limit_can_inherit(w.scope, w.selector)) {
        inherit(&now, old ? p.limit : NULL, v);
        has_effect = now.inherits != PROTO_ALL_LIMIT_VALUES; /* A 0 lifts the default's value. */
    }
    enum proto_code code = core_budget_scope_check(m, &x->org_id, v->scope, v->subject);
    if (code == PROTO_OK && !has_effect)
        code = PROTO_MALFORMED;
    if (code == PROTO_OK && !old && is_full(m, x, &w))
        code = PROTO_QUOTA_EXCEEDED;
    if (code != PROTO_OK) {
        core_answer(x, code);
        return;
    }
    if (old)
        print(&x->before, &w, p.limit);
    else
        create(m, x, &w, &p);
    p.limit->rpm = now.rpm;
    p.limit->tpm = now.tpm;
    p.limit->parallel = now.parallel;
    p.limit->strict = now.strict;
    p.limit->skip_cache_reads = now.skip_cache_reads;
    p.limit->inherits = (uint8_t)now.inherits;
    core_touch(m, p.record);
    print(&x->after, &w, p.limit);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_limit_put = {
    .check = put_check, .may = put_may, .run = put_run};

/* ---- delete ---- */
static enum proto_code delete_check(const struct proto_command *c)
{
    const struct proto_limit_delete *v = &c->body.limit_delete;
    const struct core_limit_id w = ID_OF(v);
    return core_valid_if(is_valid(&w));
}

static enum proto_code delete_may(struct core_machine *m, const struct core_command *x)
{
    const struct proto_limit_delete *v = &x->c->body.limit_delete;
    return v->scope == PROTO_SCOPE_member ? core_access_may_bind(m, x, v->subject) : PROTO_OK;
}

static void uncount(struct core_machine *m, struct core_command *x, const struct core_limit_id *w)
{
    x->org->live_limits -= counts(m, x, w);
    if (x->org->live_limits == 0)
        x->org->limit_scopes = x->org->target_scopes = 0;
    core_touch(m, x->org);
}

/* What it has counted stays: open holds still name it. */
static void drop(struct core_machine *m, struct core_command *x, const struct core_limit_id *w,
                 const struct place *p)
{
    void *by_number = core_get_numbered(m, CORE_TABLE_limit_number, &x->org_id, p->limit->number);
    if (by_number)
        core_drop(m, by_number);
    if (core_limit_has_target(w)) {
        core_target_limit_drop(m, &x->org_id, p->limit->number);
    } else if (has_record(w)) {
        core_drop(m, p->record);
    } else {
        *p->limit = (struct core_limit){0};
        core_touch(m, p->record);
    }
    uncount(m, x, w);
}

static void delete_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_limit_delete *v = &x->c->body.limit_delete;
    struct core_limit_id w = ID_OF(v);
    const struct place p = find(m, x, &w);
    x->reason = v->reason;
    if (!is_there(&p)) {
        core_answer(x, PROTO_NOT_FOUND);
        return;
    }
    print(&x->before, &w, p.limit);
    drop(m, x, &w, &p);
    proto_text_put(&x->after, "deleted");
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_limit_delete = {
    .check = delete_check, .may = delete_may, .run = delete_run};

static struct core_limit_id numbered_id(uint8_t scope, uint32_t subject)
{
    return (struct core_limit_id){.scope = scope, .subject = subject, .selector = core_str("", 0)};
}

bool core_limit_binds_member(struct core_machine *m, const struct proto_uuid *org, uint32_t member)
{
    const struct core_limit_id w = numbered_id(PROTO_SCOPE_member, member);
    return core_limit_of_member(m, org, member) || core_target_limits_of(m, org, &w);
}

void core_limit_free_key(struct core_machine *m, struct core_command *x, uint32_t number,
                         const struct core_apikey *key)
{
    const struct core_limit_id w = numbered_id(PROTO_SCOPE_key, number);
    x->org->live_limits -= count_target_limits(m, &x->org_id, &w);
    x->org->live_limits -= key->limited.limit.number != 0;
    core_touch(m, x->org);
}

void core_limit_delete_of(struct core_machine *m, struct core_command *x, uint8_t scope,
                          uint32_t subject)
{
    const struct core_limit_id w = numbered_id(scope, subject);
    const struct place p = place_of(m, &x->org_id, x->org, &w);
    if (is_there(&p))
        drop(m, x, &w, &p);
    const struct core_target_index *index = core_target_limits_of(m, &x->org_id, &w);
    if (!index)
        return;
    const struct core_target_index all = *index;
    for (uint32_t i = 0; i < all.n; i++) {
        core_target_limit_drop(m, &x->org_id, all.limit[i]);
        uncount(m, x, &w);
    }
}

/* ---- queries ---- */
static struct core_rate_use use_of(struct page *p, const struct core_limit *l,
                                   const struct core_limit_subject *s)
{
    const struct core_rate_ref ref = {
        s->scope, s->scope == PROTO_SCOPE_customer ? l->number : s->subject, {{0}}};
    const struct core_rate_ref apart = {.of = CORE_RATE_OF_ORG_APART};
    struct core_rate_use use = core_rate_used(p->m, &p->q->org, p->org, &ref);
    if (s->scope == PROTO_SCOPE_org && l->skip_cache_reads && l->tpm != 0) {
        const struct core_rate_use own = core_rate_used(p->m, &p->q->org, p->org, &apart);
        use.tokens = own.tokens;
        use.calls = MAX(use.calls, own.calls); /* the first rate counts only if it limits */
        use.open = MAX(use.open, own.open);
    }
    return use;
}

static struct proto_limit_row row_of(struct page *p, const struct core_limit *l,
                                     const struct core_limit_subject *s, struct core_rate_use use)
{
    struct proto_limit_row v = {.scope = s->scope,
                                .subject = s->subject,
                                .selector = core_str(s->selector, s->selector_n),
                                .name = core_name_of(p->m, &p->q->org, s->scope, s->subject,
                                                     core_str(s->selector, s->selector_n)),
                                .rpm = l->rpm,
                                .tpm = l->tpm,
                                .parallel = l->parallel,
                                .strict = l->strict,
                                .calls = use.calls,
                                .tokens = use.tokens,
                                .open = use.open,
                                .skip_cache_reads = l->skip_cache_reads,
                                .inherits = l->inherits};
    if (s->scope == PROTO_SCOPE_member)
        v.address = core_user_address(p->m, &p->q->org, s->subject);
    return v;
}

static bool target_limit_row(struct page *p, uint32_t number)
{
    const struct core_target_limit *l =
        core_get_numbered(p->m, CORE_TABLE_target_limit, &p->q->org, number);
    if (!l)
        return true;
    const struct core_target_match own = {l, l->of.subject,
                                          core_str(l->of.selector, l->of.selector_n)};
    const struct core_rate_ref ref = core_target_rate(&own);
    struct core_rate_use use = {0};
    if (!proto_str_eq(own.name, core_str("*", 1)))
        use = core_rate_used(p->m, &p->q->org, p->org, &ref);
    const struct core_limit in_force = core_target_limit_in_force(p->m, &p->q->org, l);
    struct proto_limit_row v = row_of(p, &in_force, &l->of, use);
    v.models.n = core_models_unpack(l->models, l->models_bytes, v.models.e);
    RETURN_ROW(p, limit_row, &v)
}

static bool limit_row(struct page *p, uint32_t number)
{
    const struct core_limit_subject *s;
    const struct core_limit *l = core_limit_numbered(p->m, &p->q->org, p->org, number, &s);
    if (!l)
        return target_limit_row(p, number);
    const struct core_limit in_force = core_limit_in_force(p->m, &p->q->org, s->scope, l);
    const struct proto_limit_row v = row_of(p, &in_force, s, use_of(p, l, s));
    RETURN_ROW(p, limit_row, &v)
}

/* Picks the subject's limits, whatever their models. */
static void pick_limits(struct page *p, struct core_picks *picks, uint8_t scope, uint32_t subject,
                        struct proto_str selector)
{
    const struct core_limit_id w = {.scope = scope, .subject = subject, .selector = selector};
    if (selector.n > PROTO_NAME_MAX || !is_valid(&w))
        return;
    const struct place plain = place_of(p->m, &p->q->org, p->org, &w);
    if (is_there(&plain))
        core_pick(picks, plain.limit->number);
    const struct core_target_index *index = core_target_limits_of(p->m, &p->q->org, &w);
    for (uint32_t i = 0; index && i < index->n; i++)
        core_pick(picks, index->limit[i]);
}

static void read_limits(struct page *p)
{
    const struct proto_query_head *q = p->q;
    if (q->scope == 0) {
        core_page_list(p, p->org->limits, limit_row);
        return;
    }
    struct core_picks picks = {0};
    pick_limits(p, &picks, PROTO_SCOPE_org, 0, core_str("", 0));
    pick_limits(p, &picks, PROTO_SCOPE_team, core_hinted_team(p), core_str("", 0));
    pick_limits(p, &picks, q->scope, 0, core_str("*", 1));
    pick_limits(p, &picks, q->scope, q->subject, q->selector);
    pick_limits(p, &picks, q->scope, q->subject, core_name_plain(p->m, q->selector));
    core_page_list_picks(p, &picks, p->org->limits, limit_row);
}

const struct core_reader core_read_limits = {.rows = read_limits};

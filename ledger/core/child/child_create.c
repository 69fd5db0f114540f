/* SPDX-License-Identifier: Apache-2.0
 * child_create: an API key or a child key cuts a child (child.h).
 */
#include "ledger/core/account.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/child/child_end.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/models.h"

#include <sys/param.h>

enum { MODELS_BYTES = PROTO_MAX_allowed * (1 + PROTO_NAME_MAX) };
_Static_assert(sizeof(struct core_child) + MODELS_BYTES +
                       (size_t)CORE_CHILD_TEXTS * PROTO_NAME_MAX <=
                   CORE_VALUE_MAX,
               "the largest child");

struct sender {
    struct core_apikey *root;
    struct core_path path;
};

static enum proto_code create_check(const struct proto_command *c)
{
    const struct proto_child_create *v = &c->body.child_create;
    if (proto_hash_none(&v->secret) || v->ttl_us <= 0 || v->ttl_us > PROTO_CHILD_TTL_MAX_US)
        return PROTO_MALFORMED;
    for (uint32_t i = 0; i < v->models.n; i++)
        if (v->models.e[i].model.n == 0)
            return PROTO_MALFORMED;
    return v->budget > 0 && v->budget != PROTO_NO_LIMIT ? PROTO_OK : PROTO_AMOUNT_INVALID;
}

/* ---- the Idempotency-Key ---- */
/* Returns false if the client has sent none. */
static bool repeat_key(struct core_key *k, const struct core_command *x)
{
    const struct proto_hash *value = &x->c->body.child_create.idempotency;
    if (proto_hash_none(value))
        return false;
    /* The edge derives the child's secret from the sender's, so each secret has its own values. */
    const struct core_short_hash tail[] = {core_short_hash_of(&x->c->head.cred),
                                           core_short_hash_of(value)};
    core_key_org_bytes(k, CORE_TABLE_child_repeat, &x->org_id, tail, sizeof tail);
    return true;
}

static bool answer_repeat(struct core_machine *m, struct core_command *x)
{
    struct core_key k;
    if (!repeat_key(&k, x))
        return false;
    const struct core_child_repeat *first = core_get(m, &k);
    if (!first || first->keep_until_us < m->at.clock_us)
        return false;
    core_answer_cut(x, first->child, &first->command);
    x->unrecorded = true; /* A retry finds this answer here again. */
    return true;
}

/* ---- the checks, in their order ---- */
static enum proto_code check_sender(struct core_machine *m, struct core_command *x,
                                    struct sender *s)
{
    struct core_standing standing;
    enum proto_code code = PROTO_OK;
    if (x->org->paused)
        return x->org->paused == CORE_ORG_DELETED ? PROTO_KEY_REVOKED : PROTO_PAUSED;
    s->root = core_authority_key_standing(m, &x->who, x->org, &code, &standing);
    if (code == PROTO_OK && x->who.child)
        code = core_child_check(m, &x->org_id, x->who.child, &s->path);
    if (code != PROTO_OK)
        return code;
    if (!s->root->limited.may_cut)
        return PROTO_FORBIDDEN;
    /* Setting the time back prolongs a replaced secret, but not its children. */
    if (x->who.stale != 0 && m->at.clock_us >= core_cuts_get(m, &x->org_id, x->who.key)->overlap_us)
        return PROTO_KEY_REVOKED;
    return PROTO_OK;
}

static enum proto_code check_bounds(struct core_machine *m, struct core_command *x,
                                    const struct sender *s)
{
    const struct core_cuts *of_root = core_cuts_get(m, &x->org_id, x->who.key);
    const struct core_cuts *of_org = core_cuts_get(m, &x->org_id, 0);
    const uint32_t descendants = s->path.n > 0 ? core_path_top(&s->path)->descendants : 0;
    const struct {
        uint32_t used, limit;
    } bounds[] = {
        [PROTO_CHILD_BOUND_DEPTH] = {s->path.n, PROTO_CHILD_DEPTH_MAX},
        [PROTO_CHILD_BOUND_DESCENDANTS] = {descendants, PROTO_CHILD_DESCENDANTS_MAX},
        [PROTO_CHILD_BOUND_ROOT_CUTS] = {core_cuts_today(m, of_root),
                                         core_cuts_daily_max(of_root, s->root)},
        [PROTO_CHILD_BOUND_ORG_CUTS] = {core_cuts_today(m, of_org), PROTO_CHILD_CUTS_MAX},
        [PROTO_CHILD_BOUND_ROOT_ASIDE] = {of_root->queued, PROTO_CHILD_ROOT_ASIDE_MAX},
        [PROTO_CHILD_BOUND_ORG_ASIDE] = {of_org->queued, PROTO_CHILD_ASIDE_MAX},
    };
    unsigned last = PROTO_CHILD_BOUND_ORG_CUTS;
    if (x->c->body.child_create.set_aside)
        last = PROTO_CHILD_BOUND_ORG_ASIDE;
    for (unsigned i = PROTO_CHILD_BOUND_DEPTH; i <= last; i++)
        if (bounds[i].used >= bounds[i].limit)
            return core_answer_child_quota(x, i, bounds[i].limit);
    return PROTO_OK;
}

/* Money is set aside in the parent, which must have room for a hold of that amount. */
static enum proto_code check_money(struct core_machine *m, struct core_command *x,
                                   const struct sender *s)
{
    const int64_t amount = x->c->body.child_create.budget;
    if (x->who.child) {
        const struct core_path parent = {.n = 1, .e = {x->who.child}};
        return core_path_check(m, x, &parent, amount, true, PROTO_OK);
    }
    const struct core_subject subject = {.org_id = x->org_id,
                                         .org = x->org,
                                         .apikey = s->root,
                                         .team = s->root->team,
                                         .key = x->who.key};
    struct core_budget_matches budgets;
    core_budget_match(m, &subject, &budgets);
    if (budgets.overflow)
        return PROTO_QUOTA_EXCEEDED;
    const enum proto_code code = core_ceilings_check(m, x, &s->path, &budgets, amount);
    return code == PROTO_OK ? core_credit_check(m, x, amount, false) : code;
}

static enum proto_code check_child(struct core_machine *m, struct core_command *x,
                                   const struct sender *s)
{
    const struct proto_child_create *v = &x->c->body.child_create;
    if (core_secret_taken(m, &v->secret))
        return PROTO_KEY_EXISTS;
    const enum proto_code code = check_bounds(m, x, s);
    return code == PROTO_OK && v->set_aside ? check_money(m, x, s) : code;
}

/* ---- the effect ---- */
static void count_cut(const struct core_machine *m, struct core_cuts *cuts, uint64_t number)
{
    const size_t days = MIN(core_clock_day(m) - cuts->day, CORE_CUT_DAYS);
    if (days > 0) {
        memmove(cuts->first + days, cuts->first, (CORE_CUT_DAYS - days) * sizeof *cuts->first);
        memset(cuts->first, 0, days * sizeof *cuts->first);
        cuts->day = core_clock_day(m);
        cuts->today = 0;
    }
    if (cuts->today++ == 0)
        cuts->first[0] = number;
    cuts->last = number;
}

/* Makes the record with its tail. It gets its ancestors' names, so a call reads only its own. */
static struct core_child *put_record(struct core_machine *m, const struct core_command *x,
                                     uint64_t number)
{
    struct proto_child_create v = x->c->body.child_create;
    struct proto_str *const texts[CORE_CHILD_TEXTS] = {&v.customer, &v.user, &v.agent,
                                                       &v.session,  &v.env,  &v.label};
    if (x->who.child)
        core_child_rename(x->who.child, texts);
    uint8_t models[MODELS_BYTES];
    const size_t models_bytes = core_models_pack(v.models.n, v.models.e, models);
    size_t size = sizeof(struct core_child) + models_bytes;
    for (unsigned i = 0; i < CORE_CHILD_TEXTS; i++)
        size += texts[i]->n;

    struct core_key k;
    core_key_child(&k, CORE_TABLE_child, &x->org_id, number);
    struct core_child *c = core_put(m, &k, size);
    c->number = number;
    c->models_bytes = (uint16_t)models_bytes;
    memcpy(c->tail, models, models_bytes);
    uint8_t *end = c->tail + models_bytes;
    for (unsigned i = 0; i < CORE_CHILD_TEXTS; i++) {
        c->text_n[i] = (uint8_t)texts[i]->n;
        memcpy(end, texts[i]->p, texts[i]->n);
        end += texts[i]->n;
    }
    return c;
}

/* A child never outlives the secret that has cut it. */
static void tie_to_parent(struct core_machine *m, const struct core_command *x,
                          const struct sender *s, const struct core_cuts *of_root,
                          struct core_child *c)
{
    const struct core_child *parent = x->who.child;
    if (parent) {
        c->parent = parent->number;
        c->epoch = parent->epoch;
        c->end_us = MIN(c->end_us, parent->end_us);
        core_path_top(&s->path)->descendants++;
        core_touch(m, core_path_top(&s->path));
        return;
    }
    c->epoch = of_root->epoch;
    if (s->root->expires_us != 0)
        c->end_us = MIN(c->end_us, core_on_clock(m, s->root->expires_us));
    if (x->who.stale != 0) {
        c->epoch--;
        c->end_us = MIN(c->end_us, of_root->overlap_us);
    }
    if (x->who.last_us != 0)
        c->end_us = MIN(c->end_us, core_on_clock(m, x->who.last_us));
}

static void index_child(struct core_machine *m, const struct core_command *x,
                        const struct core_child *c)
{
    const struct proto_hash *secret = &x->c->body.child_create.secret;
    struct core_key k;
    core_key_bytes(&k, CORE_TABLE_child_cred, secret->b, sizeof secret->b);
    struct core_child_cred *cred = core_put(m, &k, sizeof *cred);
    *cred = (struct core_child_cred){x->org_id, c->number, c->end_us + CORE_CHILD_KEEP_US};
    if (!repeat_key(&k, x))
        return;
    struct core_child_repeat *repeat = core_put(m, &k, sizeof *repeat);
    *repeat =
        (struct core_child_repeat){x->c->head.id, c->number, m->at.clock_us + CORE_IDEMPOTENCY_US};
}

static void cut(struct core_machine *m, struct core_command *x, const struct sender *s)
{
    const struct proto_child_create *v = &x->c->body.child_create;
    struct core_cuts *of_root = core_cuts_change(m, &x->org_id, x->who.key);
    struct core_cuts *of_org = core_cuts_change(m, &x->org_id, 0);
    struct core_child *c = put_record(m, x, of_org->last + 1);
    if (m->failed)
        return;
    count_cut(m, of_root, c->number);
    count_cut(m, of_org, c->number);
    c->key = x->who.key;
    c->team = s->root->team;
    c->user = s->root->user;
    c->depth = (uint8_t)(s->path.n + 1);
    c->budget = v->budget;
    c->created_us = m->at.clock_us;
    c->end_us = m->at.clock_us + v->ttl_us;
    tie_to_parent(m, x, s, of_root, c);
    index_child(m, x, c);
    if (v->set_aside)
        core_child_set_aside(m, x, c);
    core_answer_cut(x, c->number, &x->c->head.id);
}

static void create_run(struct core_machine *m, struct core_command *x)
{
    struct sender s = {0};
    enum proto_code code = check_sender(m, x, &s);
    if (code == PROTO_OK && answer_repeat(m, x))
        return;
    if (code == PROTO_OK)
        code = check_child(m, x, &s);
    if (code != PROTO_OK) {
        core_answer_refusal(x, code);
        core_topup_refused(m, x);
    } else if (!m->failed && !core_trial_ends(x)) {
        cut(m, x, &s);
    }
}

const struct core_handler core_handle_child_create = {
    .check = create_check, .may = core_may_if_key, .run = create_run};

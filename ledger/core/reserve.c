/* SPDX-License-Identifier: Apache-2.0
 * reserve: admits one call and holds its money (F1, F3, F12, F23, F51).
 */
#include "ledger/core/access.h"
#include "ledger/core/account.h"
#include "ledger/core/batch/batch.h"
#include "ledger/core/billing/fee.h"
#include "ledger/core/billing/topup.h"
#include "ledger/core/binding.h"
#include "ledger/core/budget/budget_binding.h"
#include "ledger/core/budget/budget_model.h"
#include "ledger/core/budget/budget_others.h"
#include "ledger/core/budget/refusing.h"
#include "ledger/core/call.h"
#include "ledger/core/catalogue.h"
#include "ledger/core/charge.h"
#include "ledger/core/child/child_hold.h"
#include "ledger/core/credit.h"
#include "ledger/core/customer.h"
#include "ledger/core/fixed_names.h"
#include "ledger/core/hold.h"
#include "ledger/core/idempotency.h"
#include "ledger/core/invariants.h"
#include "ledger/core/larger_hold.h"
#include "ledger/core/lease.h"
#include "ledger/core/optional.h"
#include "ledger/core/rate.h"
#include "ledger/core/refusal_mail.h"
#include "proto/message/tentative.h"
#include "proto/models/openrouter_row.h"

#include <errno.h>
#include <sys/param.h>

/* What is found out on the way to the decision. */
struct admission {
    struct core_apikey *key;
    struct core_standing standing; /* only of a personal key */
    struct core_path path;
    struct core_subject subject;
    /* By candidate: */
    uint32_t row[PROTO_MAX_candidate];   /* of the price; 0: unpriced; CORE_ROW_TOLD */
    int64_t amount[PROTO_MAX_candidate]; /* to hold: the candidate's amount and the fee on it */
    bool usable[PROTO_MAX_candidate];
    uint32_t chosen;
    struct core_budget_matches budgets; /* of the chosen one */
    struct core_rate_matches rates;
    uint32_t limits; /* the first ones of these, which apply to every candidate */
    struct core_rate_call call;
    struct core_closed *replaced; /* a released hold of the same call; NULL: none */
};

/* A direct client names no model, or a paid tool: its amount is all that is known. */
static bool is_direct(const struct proto_reserve *c)
{
    if (c->flags & PROTO_RESERVE_TOOL)
        return true;
    return c->candidates.e[0].model.n == 0 && !(c->flags & PROTO_RESERVE_FREE);
}

static struct proto_str without_option(struct proto_str name)
{
    uint32_t n = name.n;
    while (n > 1 && name.p[n - 1] != '@')
        n--;
    return n > 1 ? core_str(name.p, n - 1) : name;
}

/* Returns the name by which clients call a row of OpenRouter, or an empty text. */
static inline struct proto_str called_as(const struct core_machine *m, struct proto_str row)
{
    if (m->group.level < PROTO_LEVEL_KEY_PATTERNS)
        return core_str("", 0);
    return proto_openrouter_model(row);
}

/* Returns whether the model has a routing suffix, and takes its price from a row without one. */
static inline bool borrows_row(const struct core_machine *m, const struct proto_candidate *v)
{
    return v->price.n > 0 && core_without_routing(m, v->model).n < v->model.n &&
           core_without_routing(m, v->price).n == v->price.n;
}

static inline struct proto_candidate without_options(const struct proto_reserve *c, uint32_t i)
{
    struct proto_candidate v = c->candidates.e[i];
    if (c->flags & PROTO_RESERVE_OPTION) {
        v.model = without_option(v.model);
        v.price = without_option(v.price);
    }
    return v;
}

/* The candidate as keys and budgets know it: without the option that chooses its price. */
static inline struct proto_candidate plain(const struct core_machine *m,
                                           const struct proto_reserve *c, uint32_t i)
{
    struct proto_candidate v = without_options(c, i);
    /* Budgets find the base model's row by the suffixed name, so the place is free. */
    if (v.price.n == 0 ||
        (borrows_row(m, &v) && proto_str_eq(v.price, core_without_routing(m, v.model))))
        v.price = called_as(m, v.model);
    return v;
}

static bool names_only_a_tool(const struct proto_reserve *v)
{
    const struct proto_candidate *tool = &v->candidates.e[0];
    return v->flags == PROTO_RESERVE_TOOL && v->candidates.n == 1 && v->like.n == 0 &&
           v->others.n == 0 && proto_model_is_tool(tool->model) && tool->alias.n == 0 &&
           tool->price.n == 0 && tool->provider.n == 0;
}

static enum proto_code reserve_check(const struct proto_command *c)
{
    const struct proto_reserve *v = &c->body.reserve;
    if (proto_hash_none(&v->token) || v->candidates.n == 0 || v->ttl_us <= 0 ||
        v->ttl_us > CORE_TTL_MAX_US || v->flags > PROTO_RESERVE_FLAGS ||
        v->share > PROTO_SHARE_OWN_LIMIT ||
        ((v->flags & PROTO_RESERVE_TOOL) && !names_only_a_tool(v)))
        return PROTO_MALFORMED;
    for (uint32_t i = 0; i < v->candidates.n; i++) {
        if (v->candidates.e[i].model.n == 0 &&
            (v->candidates.n > 1 || v->candidates.e[i].price.n > 0 || v->like.n > 0))
            return PROTO_MALFORMED;
        if (v->candidates.e[i].amount < 0 ||
            (v->candidates.e[i].amount > 0 && (v->flags & PROTO_RESERVE_FREE)))
            return PROTO_AMOUNT_INVALID;
    }
    if (v->others_amount < 0)
        return PROTO_AMOUNT_INVALID;
    return v->others.n > 0 ? core_others_check(v->others) : PROTO_OK;
}

/* Sets reserved.member and child, by which the edge signs and checks the ids of stored responses. */
static void answer_member(struct core_machine *m, struct core_command *x, uint32_t member)
{
    struct proto_reserved *r = &x->r->body.reserved;
    const bool left = x->who.maker != 0 && core_maker_left(m, &x->org_id, x->who.maker);
    r->member = left || x->who.child ? PROTO_KEY_ALONE | r->key : member;
    r->child = core_child_number(x->who.child);
}

/* The caller does not know the fee, so it needs this to see how much of `wanted` it has got. */
static void answer_without_fee(struct core_machine *m, struct core_command *x,
                               const struct core_hold *h)
{
    struct proto_reserved *r = &x->r->body.reserved;
    int64_t fee;
    if (x->c->body.reserve.candidates.e[r->candidate].wanted > 0)
        core_charge_split(r->amount, core_fee_of(m, &x->org_id, x->org, h), &r->without_fee, &fee);
}

/* ---- retries ---- */
/* False: this reserve was not seen before. */
static bool answer_again(struct core_machine *m, struct core_command *x)
{
    const struct proto_uuid *id = &x->c->head.id;
    const struct core_hold *h = core_hold_get(m, &x->org_id, id);
    const struct core_closed *c = h ? NULL : core_closed_get(m, &x->org_id, id);
    if (!h && !c)
        return false;
    if (c && c->state == CORE_CLOSED_CANCELLED) {
        core_answer(x, PROTO_HOLD_CLOSED);
        return true;
    }
    if (!core_short_hash_eq(h ? &h->digest : &c->digest, &x->digest)) {
        core_answer(x, PROTO_COMMAND_ID_REUSED);
        return true;
    }
    if (h) {
        core_answer_held(m, x, h, core_hold_amount(h) - h->extended);
        answer_without_fee(m, x, h);
    } else if (c->state == CORE_CLOSED_REFUSED) {
        *x->r = (struct proto_result){.code = c->code, .shape = PROTO_SHAPE_earlier};
        x->r->body.earlier.index = c->index;
    } else {
        core_answer_reserved(m, x, c);
    }
    if (x->r->shape == PROTO_SHAPE_reserved && m->group.level >= PROTO_LEVEL_OWN_BATCHES)
        answer_member(m, x, core_batch_member(m, &x->org_id, x->r->body.reserved.key));
    x->r->flags = PROTO_FLAG_DUPLICATE;
    return true;
}

/* ---- the checks, in their order ---- */
/* p, bytes: the list of a key or child key, which is not empty. */
static bool model_allowed(const struct core_machine *m, const uint8_t *p, size_t bytes,
                          const struct proto_reserve *c, struct proto_candidate v)
{
    const uint8_t *end = p + bytes;
    if (v.model.n == 0)
        return !is_direct(c);
    for (; p < end && end - p > p[0]; p += 1 + p[0]) {
        const struct proto_str listed = core_str((const char *)p + 1, p[0]);
        if (proto_str_eq(listed, v.model) || (v.price.n > 0 && proto_str_eq(listed, v.price)))
            return true;
        if (m->group.level >= PROTO_LEVEL_KEY_PATTERNS &&
            proto_entry_allows(listed, v.model, v.price))
            return true;
    }
    return false;
}

static unsigned list_without(struct core_machine *m, const struct core_command *x,
                             const struct admission *a, struct proto_candidate v)
{
    const struct core_apikey *key = a->key;
    const struct proto_reserve *c = &x->c->body.reserve;
    if (key->models > 0 && !model_allowed(m, key->allowed, key->models_bytes, c, v))
        return PROTO_LIST_key;
    for (uint32_t k = 0; k < a->path.n; k++) {
        const struct core_child *child = a->path.e[k];
        if (child->models_bytes > 0 && !model_allowed(m, child->tail, child->models_bytes, c, v))
            return PROTO_LIST_key;
    }
    if (!core_lists_any(x->org))
        return 0;
    return v.model.n > 0 || is_direct(c) ? core_lists_refuse(m, x, key, &v) : 0;
}

/* The owner of a list that does not allow the candidate; 0: all lists allow it. A routing suffix is
 * allowed with its base model, unless it has a price of its own. */
static unsigned refusing_list(struct core_machine *m, const struct core_command *x,
                              const struct admission *a, uint32_t i)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    const unsigned owner = list_without(m, x, a, plain(m, c, i));
    if (owner == 0)
        return 0;
    struct proto_candidate base = without_options(c, i);
    if (!borrows_row(m, &base))
        return owner;
    base.model = core_without_routing(m, base.model);
    if (proto_str_eq(base.price, base.model))
        base.price = called_as(m, base.model);
    return list_without(m, x, a, base);
}

static enum proto_code refuse_unlisted(struct core_machine *m, struct core_command *x,
                                       const struct core_apikey *key, unsigned owner)
{
    if (owner == PROTO_LIST_key)
        return PROTO_MODEL_NOT_ALLOWED;
    *x->r = (struct proto_result){.code = PROTO_MODEL_NOT_ALLOWED, .shape = PROTO_SHAPE_unlisted};
    x->r->body.unlisted.owner = (uint8_t)owner;
    if (owner == PROTO_LIST_team)
        x->r->body.unlisted.name = core_machine_name(m, &x->org_id, PROTO_SCOPE_team, key->team);
    return PROTO_MODEL_NOT_ALLOWED;
}

static enum proto_code check_model(struct core_machine *m, const struct core_command *x,
                                   const struct admission *a, uint32_t i)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    if (i > 0 && refusing_list(m, x, a, i) != 0)
        return PROTO_MODEL_NOT_ALLOWED;
    if (a->row[i] == 0 && !x->org->allow_unpriced && !(c->flags & PROTO_RESERVE_FREE))
        return PROTO_MODEL_UNPRICED;
    if ((c->flags & PROTO_RESERVE_UNBOUNDED) && !x->org->allow_unbounded)
        return PROTO_UNBOUNDED_REQUEST;
    return PROTO_OK;
}

static enum proto_code refuse_stale(struct core_machine *m, struct core_command *x)
{
    uint32_t bindings[PROTO_GUARD_LEVELS];
    *x->r = (struct proto_result){.code = PROTO_STALE_CONFIG, .shape = PROTO_SHAPE_versions};
    x->r->body.versions =
        (struct proto_versions){x->org_id, m->group.price_version, x->org->rules_version,
                                core_bindings_of(m, &x->org_id, x->who.key, bindings),
                                x->c->body.reserve.like.n > 0 && !x->org->provisional_prices};
    x->unrecorded = true; /* the same command may come again after an update of the edge's copy */
    return PROTO_STALE_CONFIG;
}

/* Whether the key may make one more open hold. */
static bool has_place(const struct core_org *org, const struct core_apikey *key)
{
    return org->open_holds < CORE_OPEN_HOLDS_SCARCE ||
           org->open_holds + key->scarce_holds < CORE_OPEN_HOLDS_MAX;
}

/* The first candidate must pass; others that do not pass are left out. The model is checked before
 * the price version, so that a key without the right gets the same answer from every edge. */
static enum proto_code check_candidates(struct core_machine *m, struct core_command *x,
                                        struct admission *a)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    uint32_t active = m->group.price_version;
    const unsigned owner = refusing_list(m, x, a, 0);
    if (owner != 0)
        return refuse_unlisted(m, x, a->key, owner);
    if (!is_direct(c) &&
        (c->rules_version != x->org->rules_version ||
         (c->price_version != active && (active == 0 || c->price_version != active - 1))))
        return refuse_stale(m, x);
    /* The active version may have the true price. */
    if (c->like.n > 0 && (!x->org->provisional_prices || c->price_version != active))
        return refuse_stale(m, x);
    for (uint32_t i = 0; i < c->candidates.n; i++) {
        const struct proto_candidate *v = &c->candidates.e[i];
        const struct proto_str own = v->price.n > 0 ? v->price : v->model;
        const struct proto_str row = i == 0 && c->like.n > 0 ? c->like : own;
        const bool priced = v->model.n > 0 && !(c->flags & PROTO_RESERVE_TOOL);
        a->row[i] = priced ? core_price_row(m, c->price_version, row) : CORE_ROW_TOLD;
        enum proto_code code = check_model(m, x, a, i);
        if (code == PROTO_OK &&
            !core_with_fee(x->org->fee_ppm, c->candidates.e[i].amount, &a->amount[i]))
            code = PROTO_AMOUNT_OVERFLOW;
        if (code != PROTO_OK && i == 0)
            return code;
        a->usable[i] = code == PROTO_OK;
    }
    if (!has_place(x->org, a->key))
        return PROTO_QUOTA_EXCEEDED;
    if (a->path.n > 0 && core_path_top(&a->path)->open >= PROTO_CHILD_HOLDS_MAX)
        return core_answer_child_quota(x, PROTO_CHILD_BOUND_HOLDS, PROTO_CHILD_HOLDS_MAX);
    return PROTO_OK;
}

/* ---- which model runs (F16) ----
 * The one that was asked for, or a cheaper one that an auto_downgrade budget of this call names:
 *
 *   the model asked for   a cheaper one is taken, if it clears every ceiling itself
 *   is refused            that any auto_downgrade budget of the call names, whatever has refused
 *   is allowed            that such a budget names whose soft limit the call would go above
 *
 * A refusal is about the model that was asked for. */

static inline void match_candidate(struct core_machine *m, const struct proto_reserve *c,
                                   struct admission *a, uint32_t i)
{
    const struct proto_candidate model = plain(m, c, i);
    core_budget_match_model(m, &a->subject, &model, &a->budgets);
    if (c->others.n > 0)
        core_others_match(m, &a->subject, c, i, &a->budgets);
}

static bool match_target_limits(struct core_machine *m, const struct proto_reserve *c,
                                struct admission *a, uint32_t i)
{
    const struct proto_candidate model = plain(m, c, i);
    const struct proto_uuid *replaced = a->replaced ? &c->replaces : NULL;
    return core_rate_match_target(m, &a->subject, &model, replaced, &a->rates);
}

/* A budget that counts only other models gains nothing from a cheaper candidate. */
static bool downgrades(const struct core_budget_match *match)
{
    return match->budget->mode == PROTO_MODE_auto_downgrade && !match->replaced &&
           !match->of_others;
}

/* Whether the candidate clears every ceiling. Its budgets are in *a afterwards. */
static enum proto_code try(struct core_machine *m, struct core_command *x, struct admission *a,
                           uint32_t i)
{
    a->chosen = i;
    match_candidate(m, &x->c->body.reserve, a, i);
    if (a->budgets.overflow)
        return PROTO_QUOTA_EXCEEDED;
    a->rates.n = a->limits;
    if (x->org->target_scopes != 0 && !match_target_limits(m, &x->c->body.reserve, a, i))
        return PROTO_QUOTA_EXCEEDED;
    enum proto_code code = core_ceilings_check(m, x, &a->path, &a->budgets, a->amount[i]);
    core_rate_throttle(m, &a->subject, &a->budgets, a->amount[i], &a->rates);
    if (code == PROTO_OK && a->rates.n > 0)
        code = core_rate_check(m, &a->rates, &x->org_id, &a->call, x->r);
    if (code != PROTO_OK)
        return code;
    return core_credit_check(m, x, a->amount[i], core_path_inside(&a->path));
}

static bool names(const struct core_machine *m, const struct core_budget *b,
                  struct proto_candidate c)
{
    const struct proto_str model = core_str(b->downgrade, b->downgrade_n);
    return proto_str_eq(model, c.model) || proto_str_eq(model, c.alias) ||
           (model.n > 0 && proto_str_eq(model, called_as(m, c.model)));
}

/* Marks the cheaper candidates that may run instead. *a has the budgets of the model asked for. */
static uint32_t find_cheaper(const struct core_machine *m, const struct proto_reserve *c,
                             const struct admission *a, bool refused)
{
    uint32_t marks = 0;
    for (uint32_t k = 0; k < a->budgets.n; k++) {
        const struct core_budget_match *match = &a->budgets.e[k];
        if (!downgrades(match) || !(refused || core_budget_above_soft(match, a->amount[0])))
            continue;
        for (uint32_t i = 1; i < c->candidates.n; i++)
            if (a->usable[i] && names(m, match->budget, plain(m, c, i)))
                marks |= 1u << i;
    }
    return marks;
}

static enum proto_code choose(struct core_machine *m, struct core_command *x, struct admission *a)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    enum proto_code code = try(m, x, a, 0);
    if (c->candidates.n == 1 || code == PROTO_QUOTA_EXCEEDED)
        return code;
    const uint32_t cheaper = find_cheaper(m, c, a, code != PROTO_OK);
    if (cheaper == 0)
        return code;
    const struct proto_result refusal = *x->r;
    for (uint32_t i = 1; i < c->candidates.n; i++)
        if ((cheaper >> i & 1) && try(m, x, a, i) == PROTO_OK)
            return PROTO_OK;
    if (code == PROTO_OK)
        return try(m, x, a, 0);
    *x->r = refusal;
    match_candidate(m, c, a, 0);
    return code;
}

/* Each hold can be replaced once, so each of these calls is counted once. */
static struct core_closed *find_replaced(struct core_machine *m, const struct core_command *x)
{
    const struct proto_uuid *id = &x->c->body.reserve.replaces;
    struct core_closed *c = proto_uuid_none(id) ? NULL : core_closed_get(m, &x->org_id, id);
    return c && c->state == CORE_CLOSED_RELEASED && c->key == x->who.key && !c->replaced ? c : NULL;
}

/* A caller cannot change the names that belong to its key. */
static void find_subject(const struct core_command *x, struct core_apikey *key,
                         struct core_subject *s)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    *s = (struct core_subject){.org_id = x->org_id,
                               .org = x->org,
                               .apikey = key,
                               .team = key->team,
                               .key = x->who.key,
                               .env = c->env,
                               .agent = c->agent,
                               .customer = c->customer,
                               .user = c->user,
                               .session = c->session};
    core_subject_fix(s, x->who.child);
}

static enum proto_code decide(struct core_machine *m, struct core_command *x, struct admission *a)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    enum proto_code code = PROTO_OK;
    if (x->org->paused)
        return x->org->paused == CORE_ORG_DELETED ? PROTO_KEY_REVOKED : PROTO_PAUSED;
    a->key = core_authority_key_standing(m, &x->who, x->org, &code, &a->standing);
    if (!a->key)
        return code;
    a->path.n = 0;
    if (x->who.child)
        code = core_child_check(m, &x->org_id, x->who.child, &a->path);
    if (code != PROTO_OK)
        return code;
    if ((c->flags & PROTO_RESERVE_TOOL) && !a->key->limited.may_cut)
        return PROTO_FORBIDDEN;
    find_subject(x, a->key, &a->subject);
    if (x->org->blocked > 0 && a->subject.customer.n > 0 &&
        core_blocked_number(m, &x->org_id, a->subject.customer))
        return PROTO_CUSTOMER_BLOCKED;
    code = check_candidates(m, x, a);
    if (code != PROTO_OK)
        return code;
    core_budget_match(m, &a->subject, &a->budgets);
    if (a->budgets.overflow)
        return PROTO_QUOTA_EXCEEDED;
    core_rate_match(m, &a->subject, &a->rates);
    a->limits = a->rates.n;
    a->replaced = find_replaced(m, x);
    a->call = (struct core_rate_call){c->tokens,       c->most_tokens,   a->replaced != NULL,
                                      c->least_tokens, c->cached_tokens, c->cacheable};
    return choose(m, x, a);
}

/* ---- a hold above the call's need ---- */
static bool has_strict_token_limit(const struct admission *a)
{
    for (uint32_t i = 0; i < a->rates.n; i++)
        if (a->rates.e[i].limit.strict && a->rates.e[i].limit.tpm != 0)
            return true;
    return false;
}

/* Returns the hold of an admitted call, with the fee. A strict limit has counted only the tokens that
 * the candidate's `amount` buys, so such a call gets no more. Only with its client's own limit does a
 * call claim the tokens of `wanted`. */
static int64_t amount_to_hold(const struct core_machine *m, const struct core_command *x,
                              const struct admission *a)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    const struct proto_candidate *v = &c->candidates.e[a->chosen];
    if (v->wanted <= v->amount || (c->flags & PROTO_RESERVE_FREE) ||
        (c->share != PROTO_SHARE_OWN_LIMIT && has_strict_token_limit(a)))
        return a->amount[a->chosen];
    const struct core_admitted call = {
        .org = x->org, .path = &a->path, .budgets = &a->budgets, .needed = a->amount[a->chosen]};
    return core_larger_hold(m, &call, v, c->share);
}

/* ---- the effect ---- */
static void tell_opened(struct core_machine *m, const struct core_command *x,
                        const struct admission *a)
{
    struct core_call call = {.event = PROTO_EVENT_OPENED,
                             .org = &x->org_id,
                             .hold = &x->c->head.id,
                             .command = x->c,
                             .team = a->subject.team,
                             .key = a->subject.key,
                             .reserve_index = m->at.index,
                             .reserve_ordinal = x->ordinal,
                             .model = x->c->body.reserve.candidates.e[a->chosen].model,
                             .env = a->subject.env};
    core_call_tell_named(m, x, a->key, &call);
}

static void tell_refused(struct core_machine *m, const struct core_command *x)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    struct proto_cause cause = proto_cause_of(x->r);
    struct core_call call = {.hold = &x->c->head.id,
                             .cause = &cause,
                             .code = x->r->code,
                             .status = (uint16_t)proto_code_http(x->r->code),
                             .model = c->candidates.e[0].model,
                             .env = c->env};
    if (x->r->shape == PROTO_SHAPE_refused)
        call.status = x->r->body.refused.status;
    if (cause.kind == PROTO_CAUSE_credit)
        cause.limit = core_credit_left(x->org);
    core_call_refused(m, x, &call);
}

static void answer_left(const struct core_budget_left *left, struct proto_reserved *r)
{
    r->budget = left->budget;
    r->limit = left->limit;
    r->left = left->left;
    r->reset_us = left->reset_us;
}

static void answer_binding(const struct core_budget_left *own, const struct core_budget_left *wider,
                           struct proto_reserved *r)
{
    r->window = wider->budget != 0 ? wider->window : own->window;
    r->wider = wider->budget;
    r->wider_limit = wider->limit;
    r->wider_left = wider->left;
    r->wider_reset_us = wider->reset_us;
}

/* Returns reserved.most. Call it before the hold is counted. */
static int64_t most_of(const struct core_command *x, const struct admission *a, int64_t amount)
{
    const struct core_org *org = x->org;
    int64_t most = core_budget_unspent(&a->budgets);
    if (x->who.child)
        most = MIN(most, core_path_unspent(&a->path));
    if (org->topup_below == 0) {
        const int64_t kept = core_path_inside(&a->path) ? 0 : org->aside.free;
        const int64_t returning = org->account[CORE_HELD] - org->unconfirmed;
        const int64_t balance = core_add_capped(core_spendable(org), returning);
        most = MIN(most, balance - core_add_capped(org->debt, kept));
    }
    return most == INT64_MAX ? 0 : MAX(most, amount);
}

/* Whether a budget asks for a cheaper model, and the call keeps its own. */
static bool misses_cheaper(const struct admission *a)
{
    for (uint32_t k = 0; a->chosen == 0 && k < a->budgets.n; k++)
        if (downgrades(&a->budgets.e[k]) && core_budget_above_soft(&a->budgets.e[k], a->amount[0]))
            return true;
    return false;
}

static void admit(struct core_machine *m, struct core_command *x, struct admission *a)
{
    const struct proto_reserve *c = &x->c->body.reserve;
    const struct proto_uuid *id = &x->c->head.id;
    const int64_t amount = amount_to_hold(m, x, a);
    const int64_t optional = c->share == PROTO_SHARE_SMALL ? 0 : amount - a->amount[a->chosen];
    INVARIANTS(core_org_invariants(m, x->org));
    CORE_INVARIANT(m, !x->trial && !x->org->paused && !a->key->revoked);
    CORE_INVARIANT(m, a->usable[a->chosen]);
    CORE_INVARIANT(m, a->amount[a->chosen] >= c->candidates.e[a->chosen].amount);
    CORE_INVARIANT(m, amount >= a->amount[a->chosen]);
    CORE_INVARIANT(m, amount == 0 || !(c->flags & PROTO_RESERVE_FREE));
    CORE_INVARIANT(m, amount <= core_spendable(x->org));
    if (core_expiry_queue_grow(&m->expiry)) {
        core_fail(m, -ENOMEM, "no memory for the open holds");
        return;
    }
    struct core_key k;
    core_key_hold(&k, CORE_TABLE_hold, &x->org_id, id);
    unsigned words = a->budgets.has_parts ? a->budgets.n : 0;
    if (x->who.child)
        words++;
    if (optional > 0)
        words += CORE_HOLD_OPTIONAL_WORDS;
    struct core_hold *h = core_put(m, &k, core_hold_size(a->budgets.n, words, a->rates.n));
    h->digest = x->digest;
    h->token = core_short_hash_of(&c->token);
    h->index = m->at.index;
    h->ordinal = x->ordinal;
    h->created_us = m->at.clock_us;
    h->deadline_us = m->at.clock_us + c->ttl_us;
    h->team = a->subject.team;
    h->key = a->subject.key;
    h->price_version = c->price_version;
    h->price_row = a->row[a->chosen];
    h->candidate = (uint8_t)a->chosen;
    h->state = CORE_HOLD_OPEN;
    h->grows = (c->flags & PROTO_RESERVE_GROWS) != 0;
    struct core_budget_left left = core_budget_left(&a->budgets), wider = {0};
    const bool learns_binding =
        a->key->user != 0 && !x->who.child && m->group.level >= PROTO_LEVEL_BINDING;
    if (learns_binding)
        wider = core_budget_wider(&a->budgets, &left);
    const bool above_soft = m->group.level >= PROTO_LEVEL_SKIPPED && misses_cheaper(a);
    const int64_t most =
        h->grows && m->group.level >= PROTO_LEVEL_SHRINK ? most_of(x, a, amount) : 0;
    core_budget_hold(m, &a->subject, &a->budgets, amount, optional, h);
    if (x->who.child) {
        core_path_left(&a->path, &left);
        core_path_hold(m, &x->org_id, &a->path, amount, h);
    }
    if (optional > 0)
        core_optional_begin(m, &x->org_id, x->org, h, optional);
    if (a->rates.n > 0) {
        core_rate_hold(m, &a->subject, &a->rates, &a->call, h);
        const bool has_limit = a->rates.e[0].ref.of != CORE_RATE_OF_BUDGET; /* Limits come first. */
        if (has_limit && (c->flags & PROTO_RESERVE_LEASED))
            core_lease_begin(m, &x->org_id, id, h);
    }
    core_hold_draw(m, &x->org_id, x->org, h, id, amount);
    if (x->org->open_holds >= CORE_OPEN_HOLDS_SCARCE) {
        h->scarce = true;
        a->key->scarce_holds++;
        core_touch(m, a->key);
    }
    x->org->open_holds++;
    m->group.open_holds++;
    core_touch(m, x->org);
    struct core_open_hold o = {.deadline_us = h->deadline_us,
                               .index = h->index,
                               .ordinal = h->ordinal,
                               .org = x->org_id,
                               .id = *id};
    core_expiry_queue_add(&m->expiry, &o);
    CORE_INVARIANT(m, core_hold_amount(h) == amount && core_hold_optional(h) == optional);
    CORE_INVARIANT(m, h->from_available == 0 || x->org->account[CORE_PROMO] == 0);
    CORE_INVARIANT(m, h->counters == a->budgets.n);
    INVARIANTS(core_hold_invariants(m, x->org, h));
    INVARIANTS(core_org_invariants(m, x->org));
    core_answer_held(m, x, h, amount);
    answer_without_fee(m, x, h);
    x->r->body.reserved.above_soft = above_soft;
    x->r->body.reserved.most = most;
    if (x->who.child || (a->key->user != 0 && m->group.level >= PROTO_LEVEL_OWN_BATCHES))
        answer_member(m, x, a->key->user);
    if (a->key->user != 0 && a->standing.soon)
        x->r->body.reserved.stops_us = core_standing_date(m, a->standing);
    if (left.budget != 0 && m->group.level >= PROTO_LEVEL_PEOPLE)
        answer_left(&left, &x->r->body.reserved);
    if (learns_binding)
        answer_binding(&left, &wider, &x->r->body.reserved);
    if (a->rates.n > 0)
        core_rate_answer(&a->rates, &x->r->body.reserved);
    if (a->replaced) {
        a->replaced->replaced = 1;
        core_touch(m, a->replaced);
        x->r->flags |= PROTO_FLAG_REPLACES;
    }
    core_idempotency_note(m, x);
    tell_opened(m, x, a);
}

static bool is_rerouted(const struct proto_reserve *v, const struct proto_result *r)
{
    if (r->shape == PROTO_SHAPE_refused)
        return v->reroutes && r->body.refused.scope == PROTO_SCOPE_provider;
    return v->reroutes_limited && proto_provider_is_full(r);
}

static void refuse(struct core_machine *m, struct core_command *x, const struct admission *a,
                   enum proto_code code)
{
    const struct proto_uuid *id = &x->c->head.id;
    const struct proto_reserve *v = &x->c->body.reserve;
    core_answer_refusal(x, code);
    core_budget_refer_to_lead(m, x, &a->budgets);
    const bool tentative = proto_is_tentative(x->r, v->waits, v->least_amount);
    const bool rerouted = is_rerouted(v, x->r);
    const bool counts = !tentative && !rerouted;
    if (x->r->shape == PROTO_SHAPE_refused && (!tentative || rerouted)) {
        core_budget_tell_refusal(m, x, &a->budgets);
        core_refusing_note(m, x, &a->budgets, a->amount[0]);
    }
    core_topup_refused(m, x);
    if (x->trial)
        return;
    if (counts) {
        x->org->refused++;
        m->group.refused++;
    }
    core_touch(m, x->org);
    if (x->unrecorded)
        return;
    struct core_closed *c = core_closed_put(m, &x->org_id, id, CORE_CLOSED_REFUSED);
    c->digest = x->digest;
    c->token = core_short_hash_of(&x->c->body.reserve.token);
    c->index = m->at.index;
    c->ordinal = x->ordinal;
    c->keep_until_us = core_on_clock(m, proto_uuid_time_ms(id) * 1000) + CORE_HOT_HORIZON_US;
    c->code = (uint16_t)code;
    if (counts)
        tell_refused(m, x);
}

static void reserve_run(struct core_machine *m, struct core_command *x)
{
    struct admission a;
    const uint32_t transfers = m->transfers;
    if (answer_again(m, x) || core_idempotency_repeat(m, x))
        return;
    enum proto_code code = decide(m, x, &a);
    if (m->failed)
        return;
    if (code != PROTO_OK)
        refuse(m, x, &a, code);
    else if (!core_trial_ends(x))
        admit(m, x, &a);
    CORE_INVARIANT(m, m->transfers == transfers || (code == PROTO_OK && !x->trial));
}

const struct core_handler core_handle_reserve = {
    .check = reserve_check, .run = reserve_run, .own_record = true};

/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/remedy.h"

#include "edge/dialect/hosts.h"
#include "edge/money/afford.h"
#include "edge/money/hold.h"
#include "proto/budget.h"
#include "proto/tentative.h"

#include <sys/param.h>

/* A refusal, with the lower figures that would fit. Each of those is 0 if there is none. */
struct facts {
    const struct edge_try *t;
    const struct edge_denial *d;
    unsigned code;
    int64_t for_money; /* An output bound or a first piece. */
    int64_t for_limit; /* An output bound. */
};

static bool lacks_money(const struct edge_denial *d)
{
    return d->error->has_budget || d->error->has_credit;
}

/* ---- holding less output ---- */

/* Returns whether lack of money lowers the output bound, and not only a stream's first piece. Only
 * Responses ends a stream at its bound in a way that agents do not take for success. A stream that the
 * edge cannot stop has only its bound, even if the client has named it. */
static bool lowers_bound(const struct edge_try *t)
{
    const struct edge_call *call = t->call;
    if (call->lifted_output != 0)
        return false;
    const bool is_gemini = call->dialect->action != NULL; /* OpenRouter does not serve that API. */
    if (edge_try_is_unstoppable(t) && !is_gemini)
        return call->bounds_output && !call->amends.no_bound;
    if (!edge_bound_is_own(t->bound, call))
        return false;
    return !call->stream || call->dialect->schema == EDGE_SCHEMA_RESPONSES;
}

/* Returns the fewest tokens of output that the call may hold, or 0 if its hold must stay. */
static int64_t least_tokens(const struct edge_try *t)
{
    if (t->bound->for_count || t->constraints->in_a_row >= EDGE_LOWERINGS_MAX)
        return 0;
    if (lowers_bound(t)) {
        const bool is_later_turn = t->call->stream && t->bound->billed.known > 0;
        return is_later_turn ? EDGE_LOWERED_TURN_LEAST : EDGE_LOWERED_LEAST;
    }
    if (edge_try_may_grow(t) && edge_bound_is_exact(t->bound))
        return edge_hold_least_piece(t);
    return 0;
}

/* A call is not made smaller while waiting for other calls would serve all of it. */
static bool may_hold_less(const struct edge_try *t, const struct proto_result *r)
{
    const unsigned code = r->code;
    const bool in_flight = code == PROTO_BUDGET_IN_FLIGHT || code == PROTO_CREDIT_IN_FLIGHT;
    if (in_flight && !proto_only_holds_refuse(r)) /* The money is set aside for child keys. */
        return true;
    /* Other calls can take some of the money before the lower bound reaches the ledger. */
    return t->constraints->lowered || code == PROTO_BUDGET_EXCEEDED ||
           code == PROTO_REQUEST_EXCEEDS_BUDGET || code == PROTO_INSUFFICIENT_CREDIT;
}

static int64_t affordable(const struct edge_try *t, const struct edge_denial *d, int64_t nanos)
{
    const int64_t cover = edge_afford_cover(t->bound, edge_refusal_needed(d->error), nanos);
    return lowers_bound(t) ? edge_afford_bound(t->bound, t->call, cover) : cover;
}

static int64_t tokens_for_money(const struct edge_try *t, const struct edge_denial *d)
{
    const int64_t least = least_tokens(t);
    if (least == 0 || !lacks_money(d) || !may_hold_less(t, d->result))
        return 0;
    int64_t tokens = affordable(t, d, edge_refusal_left(d->error, d->result));
    if (tokens < least) /* With the next figure, only open holds keep the call out. */
        tokens = affordable(t, d, (int64_t)proto_unspent(d->result));
    return tokens >= least && tokens < t->bound->max_output ? tokens : 0;
}

/* A strict limit counts the bound that the edge sets on a call without one. If that can never fit, it
 * becomes half of what the input leaves, so that the next call need not wait for an empty minute. */
static int64_t tokens_for_limit(const struct edge_try *t, const struct edge_denial *d)
{
    const struct proto_limited *l = &d->error->limit;
    if (d->result->code != PROTO_REQUEST_EXCEEDS_LIMIT || !l->strict || l->needed == UINT32_MAX ||
        !edge_bound_is_own(t->bound, t->call))
        return 0;
    const int64_t choices = t->call->choices;
    const int64_t over = ((int64_t)l->needed - l->limit + choices - 1) / choices;
    const int64_t room = t->bound->max_output - over;
    if (room < EDGE_LOWERED_LEAST || over <= 0)
        return 0;
    return MAX(room / 2, EDGE_LOWERED_LEAST);
}

static bool counts_if_refused(const struct edge_try *t)
{
    return !t->constraints->counts && !t->bound->for_count && t->route->provider->counts_text &&
           edge_hold_may_count(t);
}

/* ---- when each remedy applies ---- */

static bool if_other_provider(const struct facts *f)
{
    const struct edge_error *e = f->d->error;
    return f->d->announced.reroutes && e->has_budget && e->budget.scope == PROTO_SCOPE_provider;
}

static bool if_count(const struct facts *f)
{
    return lacks_money(f->d) && proto_unspent(f->d->result) > 0 && counts_if_refused(f->t);
}

static bool if_default_bound(const struct facts *f)
{
    return edge_hold_has_raised_bound(f->t) && proto_only_holds_refuse(f->d->result);
}

static bool if_wait(const struct facts *f)
{
    return f->for_money == 0 && lacks_money(f->d) && proto_only_holds_refuse(f->d->result);
}

static bool if_last_reserve(const struct facts *f)
{
    const struct edge_repeats *said = &f->d->announced;
    return f->for_money == 0 && proto_is_tentative(f->d->result, said->waits, said->least_amount);
}

static bool if_top_up(const struct facts *f)
{
    return f->d->error->has_credit && !f->d->failed_before;
}

static bool if_lower_bound(const struct facts *f)
{
    return f->for_money > 0 && lowers_bound(f->t);
}

static bool if_smaller_piece(const struct facts *f)
{
    return f->for_money > 0;
}

/* Only the ledger knows the limits. A reserve with a raised bound therefore claims unlimited tokens,
 * which exactly the strict limits refuse. */
static bool if_strict_limit(const struct facts *f)
{
    return f->d->raised && f->d->error->has_limit && f->d->error->limit.needed == UINT32_MAX;
}

static bool if_fit_limit(const struct facts *f)
{
    return f->for_limit > 0;
}

/* An org that allows unbounded calls may use any host. Only the ledger knows that, so the edge caps
 * the hosts' prices after a refusal. */
static bool if_cap_hosts(const struct facts *f)
{
    return f->code == PROTO_UNBOUNDED_REQUEST && edge_hosts_lack_caps(f->t->call, f->t->route);
}

static bool if_new_rules(const struct facts *f)
{
    return f->code == PROTO_STALE_CONFIG && f->d->result->shape == PROTO_SHAPE_versions;
}

static bool if_unpriced(const struct facts *f)
{
    const struct proto_result *r = f->d->result;
    return r->shape == PROTO_SHAPE_versions && r->body.versions.not_provisional;
}

static bool if_guardrail(const struct facts *f)
{
    return f->code == PROTO_STALE_CONFIG && f->d->guard_refuses;
}

static bool if_other_target(const struct facts *f)
{
    return f->code == PROTO_MODEL_NOT_ALLOWED || f->code == PROTO_MODEL_UNPRICED ||
           f->code == PROTO_UNBOUNDED_REQUEST;
}

static bool if_new_prices(const struct facts *f)
{
    const bool unpriced =
        f->code == PROTO_MODEL_UNPRICED && (f->t->bound->flags & PROTO_RESERVE_UNPRICED) != 0;
    return (f->code == PROTO_STALE_CONFIG || unpriced) && !f->t->constraints->repriced;
}

static bool if_none(const struct facts *f)
{
    (void)f;
    return true;
}

struct edge_remedy edge_remedy(const struct edge_try *t, const struct edge_denial *d,
                               enum edge_remedy_kind from)
{
#define X(name) if_##name,
    static bool (*const applies[])(const struct facts *) = {EDGE_REMEDIES(X)};
#undef X
    const struct facts f = {t, d, d->result->code, tokens_for_money(t, d), tokens_for_limit(t, d)};
    struct edge_remedy remedy = {from, f.for_money};
    while (!applies[remedy.kind](&f))
        remedy.kind++;
    if (remedy.kind == EDGE_REMEDY_default_bound)
        remedy.tokens = t->bound->default_output;
    else if (remedy.kind == EDGE_REMEDY_fit_limit)
        remedy.tokens = f.for_limit;
    return remedy;
}

void edge_remedy_take(struct edge_constraints *k, struct edge_remedy remedy)
{
    switch (remedy.kind) {
    case EDGE_REMEDY_count:
        k->counts = true;
        break;
    case EDGE_REMEDY_default_bound:
    case EDGE_REMEDY_fit_limit:
        k->output = remedy.tokens;
        break;
    case EDGE_REMEDY_last_reserve:
        k->last = true;
        break;
    case EDGE_REMEDY_lower_bound:
        k->output = remedy.tokens;
        k->lowered = true;
        k->in_a_row++;
        break;
    case EDGE_REMEDY_smaller_piece:
        k->piece = remedy.tokens;
        k->lowered = true;
        k->in_a_row++;
        break;
    case EDGE_REMEDY_strict_limit:
        k->strict = true;
        break;
    case EDGE_REMEDY_cap_hosts:
        k->caps_hosts = true;
        break;
    case EDGE_REMEDY_unpriced:
        k->no_provisional = true;
        break;
    case EDGE_REMEDY_new_prices:
        k->repriced = true;
        break;
    default:
        break;
    }
}

/* Returns an amount below which holding less output cannot help, or 0 if it never can. */
static int64_t least_amount(const struct edge_try *t)
{
    const int64_t least = least_tokens(t);
    if (least == 0 || t->bound->cover.tokens <= least)
        return 0;
    return edge_cover_nanos(&t->bound->cover, least);
}

struct edge_repeats edge_remedy_announce(const struct edge_try *t, bool may_wait)
{
    if (t->constraints->last || t->level < PROTO_LEVEL_TENTATIVE)
        return (struct edge_repeats){0};
    if (counts_if_refused(t))
        return (struct edge_repeats){.waits = true, .least_amount = 1};
    return (struct edge_repeats){.waits = may_wait || t->constraints->lowered ||
                                          edge_hold_has_raised_bound(t),
                                 .least_amount = least_amount(t)};
}

/* SPDX-License-Identifier: Apache-2.0
 * The edge's rules for money. A try is one call at one target, and four functions decide about its
 * amounts. machine.h decides when each of them applies.
 *
 *   edge_hold     hold.h     What does the call hold?
 *   edge_remedy   remedy.h   What can help after the ledger has refused that?
 *   edge_grow     grow.h     Does the running stream grow, go on, or end?
 *   edge_charge   charge.h   What is the ended call charged?
 *
 * Each returns its reason as an enum, from which its caller makes messages, logs and metrics. The
 * rules know no exchange, socket, ledger or clock: their facts are this struct and that of answer.h.
 * So tests/sim/money_sim.c can run them against a provider with a bill of its own.
 * docs/reference/charging.md states the same rules for users.
 *
 * The strict ceiling assumes the worst of every provider. It differs from the standard one in three
 * rules: no provider stops at a close (edge_try_goes_on), only a refusal is free (error.h), and a
 * try without a report pays its hold (charge.h).
 *
 * Call the rules on the thread that owns `prices` and `profiles`.
 */
#ifndef HOLDFAST_EDGE_MONEY_TRY_H
#define HOLDFAST_EDGE_MONEY_TRY_H

#include "edge/cost/profile_table.h"
#include "edge/money/bound.h"
#include "proto/provider/own_server.h"

/* What refusals have taught one call. It starts as zeros, and lasts for all its tries. */
struct edge_constraints {
    int64_t output; /* The edge's output bound is at most this. 0: there is no such limit. */
    int64_t piece;  /* The same for a stream's first piece. */
    /* If lack of money has set `output`, a hold of this amount would have been needed for more. */
    int64_t wanted_nanos;
    bool lowered;        /* Lack of money has lowered one of those two. */
    unsigned in_a_row;   /* It has done so this often since the call's last wait. */
    bool waited;         /* The call has waited for open holds. */
    bool may_wait;       /* It has time left for that. */
    bool strict;         /* A strict limit on tokens counts the call. */
    bool unraised;       /* The hold has turned out not to grow, so no bound is raised. */
    bool counts;         /* The ledger has refused the uncounted call for money. */
    bool caps_hosts;     /* The edge adds OpenRouter's max_price (edge/dialect/hosts.h). */
    bool bounds_search;  /* The hold covers all rounds of Claude's tool search. */
    bool no_provisional; /* The org has no provisional prices. */
    bool repriced;       /* The call has waited for newer prices. */
    bool last;           /* The next reserve announces no further one. */
};

/* What the target's counter has said about the input. */
struct edge_count {
    int64_t tokens; /* The most tokens of the first round, with the margin. 0: there is no count. */
    bool asked;     /* The target was asked, or the call may ask no further one. */
    bool failed;    /* The target was asked, and has given no count so far. */
};

struct edge_try {
    const struct edge_call *call;
    const struct edge_route *route;
    const struct edge_dialect *upstream; /* The API in which the provider gets the call. */
    const struct edge_bound *bound;
    const struct edge_constraints *constraints;
    struct edge_count count;
    const struct edge_config *config;
    const struct edge_prices *prices;
    /* What earlier calls have shown. Only edge_learn changes it. */
    struct edge_profiles *profiles;
    struct edge_billed *billed;
    uint64_t caller;     /* The key with its root and children, as edge_request.caller. */
    uint64_t org;        /* It stands for the org. 0: the key is new to this worker. */
    bool strict_ceiling; /* The org has chosen that ceiling. */
    uint64_t now_ms;
};

/* Returns what is known of the model on its route. */
static inline const struct edge_profile *edge_try_profile(const struct edge_try *t)
{
    return edge_profiles_read(t->profiles, edge_bound_profile_name(t->bound));
}

/* Returns the same for a change, which edge_profiles_unlock ends. */
static inline struct edge_profile *edge_try_lock_profile(const struct edge_try *t)
{
    return edge_profiles_lock(t->profiles, edge_bound_profile_name(t->bound));
}

static inline struct edge_whose edge_try_whose(const struct edge_try *t)
{
    struct edge_whose whose = {t->org, t->caller, edge_speed_asked(t->call), t->bound->token_nanos,
                               t->bound->priority_by_default};
    if (whose.priority_by_default && whose.speed == EDGE_SPEED_PRIORITY) /* It has not asked. */
        whose.speed = EDGE_SPEED_STANDARD;
    return whose;
}

/* Returns the tokens a second that the call's hold must keep ahead of. */
static inline int64_t edge_try_top_pace(const struct edge_try *t)
{
    return edge_profile_top_pace(edge_try_profile(t), edge_try_whose(t));
}

/* Returns whether the provider is taken to bill the whole answer, even after a break of its own. Such a
 * call gets no discount for an early end (broken.h). */
static inline bool edge_try_goes_on(const struct edge_try *t)
{
    return t->strict_ceiling || t->route->provider->bills_all;
}

/* Returns whether the provider may finish a stream after a close (edge/target/stopping.h). Whatever
 * Google does, the rest of a stored interaction is free to fetch. */
static inline bool edge_try_may_go_on(const struct edge_try *t)
{
    if (t->call->stores && t->call->dialect->schema == EDGE_SCHEMA_INTERACTIONS)
        return true;
    switch (t->route->provider->stopping) {
    case EDGE_STOPS:
        return false;
    case EDGE_STOPS_OWN_MODELS:
        return provider_is_ollama_cloud("", edge_route_model(t->route, t->call->model));
    case EDGE_STOPS_BY_HOST:
        return !t->bound->host_cancels;
    default:
        return true;
    }
}

/* Returns whether the call is a stream whose first event names its host, which may stop at a close. */
static inline bool edge_try_names_host(const struct edge_try *t)
{
    return t->call->stream && t->route->provider->stopping == EDGE_STOPS_BY_HOST;
}

/* Returns whether the call is a stream that may be billed in full after the edge has closed it.
 * Only its output bound can keep it within a budget. */
static inline bool edge_try_is_unstoppable(const struct edge_try *t)
{
    return t->call->stream && (t->strict_ceiling || edge_try_may_go_on(t));
}

/* Returns whether the output bound must be one that the money buys even after a cache miss: the edge
 * has chosen it, or nothing else can stop the call. */
static inline bool edge_try_must_buy_bound(const struct edge_try *t)
{
    return t->call->max_output == 0 || !t->call->stream || edge_try_is_unstoppable(t);
}

/* Returns whether the call's hold can grow, if the call has a price and an upper bound. */
static inline bool edge_try_may_grow(const struct edge_try *t)
{
    return t->call->stream && t->call->choices == 1 && !edge_try_is_unstoppable(t);
}

/* Returns whether the provider's own choices set a part of the cost, which only the end of its answer
 * reports: the queries of Gemini's grounding, or the host that OpenRouter takes. */
static inline bool edge_try_has_open_cost(const struct edge_try *t)
{
    const struct edge_parts *parts = &t->call->parts;
    return parts->by_search || parts->by_maps || t->route->provider->kind->chooses_hosts;
}

static inline bool edge_try_is_translated(const struct edge_try *t)
{
    return edge_call_upstream(t->call, t->route) != t->call->dialect;
}

/* Returns the least that an error costs, if the provider bills it. */
static inline int64_t edge_try_error_fee(const struct edge_try *t)
{
    const bool applies = t->upstream->schema == EDGE_SCHEMA_RESPONSES;
    return applies ? t->route->provider->kind->error_fee_nanos : 0;
}

#endif

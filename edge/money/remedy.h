/* SPDX-License-Identifier: Apache-2.0
 * What can help after the ledger has refused a reserve? The first row of one table that applies.
 *
 * An output bound that the edge chooses is at most what the money buys. So the provider stops the
 * call in time, whatever its pace is. A hold that starts small can be granted although its whole
 * bound could not be. edge_remedy_granted therefore lowers such a bound before the call is sent.
 *
 * It also lowers a stream's own bound to what the money buys. The provider then stops a lone call,
 * and no estimate cuts it. In Messages, a billed prefix counts as a cache read for this. After a cache
 * miss, the bound cannot be held in full, and the estimate cuts the stream (grow.h). Other APIs report
 * their cache too late, so their input counts as it is held. A client's bound stays if the lower one
 * would not be above its thinking budget, or if the estimate may leave more room: if it would let
 * more prose pass, were all of the input read from the cache. A refusal lowers a client's bound only
 * in a call that cannot be stopped, which includes every non-streaming call.
 *
 * A call that only open holds keep out waits for them: up to hold_wait_ms if its hold can grow, and
 * otherwise up to hold_wait_max_ms. It waits for a fixed bound, and not for whatever is free at its
 * turn, because the rest of a full budget would cut its answer short. That bound is its minimum
 * (limit.h), or what the unspent money buys if that is less. Only a call that has waited in vain gets
 * the bound that it would get if the open holds were spent.
 *
 * Remedies end. Each one either tightens the call's constraints, which never loosen at one target, or
 * uses up something that its caller counts: a target, or the time to wait. If the caller has none
 * left, it asks for the remedy after that one.
 */
#ifndef HOLDFAST_EDGE_MONEY_REMEDY_H
#define HOLDFAST_EDGE_MONEY_REMEDY_H

#include "edge/money/try.h"

enum {
    EDGE_LOWERED_LEAST = 1024, /* A lower output bound would cut too many answers short. */
    /* For a stream with billed earlier turns. They are probably cached, so a try costs little. */
    EDGE_LOWERED_TURN_LEAST = 512,
    EDGE_LOWERINGS_MAX = 4, /* After so many lower bounds in a row, the refusal stands. */
    /* A stream at OpenRouter waits this long for other streams to name their hosts (grow.h). */
    EDGE_HOST_WAIT_MS = 30000,
};

/* In the order in which they are tried. The ledger has tried the cheaper models before it refuses. */
#define EDGE_REMEDIES(X)                                                                           \
    X(other_provider) /* This provider's budget or limit refuses, and another one's may not. */    \
    X(count)          /* The provider's count of the input may need less money. */                 \
    X(wait)           /* Only open holds keep the call out. */                                     \
    X(last_reserve)   /* Nothing helps, so the ledger must get a reserve whose refusal counts. */  \
    X(top_up)         /* Auto-topup may bring credit. If it does not, the next two still apply. */ \
    X(lower_bound)    /* The output bound becomes what the money buys. */                          \
    X(smaller_piece)  /* A stream's first piece does. */                                           \
    X(strict_limit)   /* A strict limit on tokens counts the call, so its bound is not raised. */  \
    X(fit_limit)      /* The edge's own output bound becomes one that fits that limit. */          \
    X(cap_hosts)      /* Caps on the prices of OpenRouter's hosts give the call a bound. */        \
    X(bound_search)   /* So does a hold for all rounds of Claude's tool search. */                 \
    X(new_rules)      /* The edge's copy of the org's rules is old. */                             \
    X(unpriced)       /* The org has no provisional prices, so the model has no price. */          \
    X(guardrail)      /* The rules are confirmed, so the guardrails' refusal stands. */            \
    X(other_target)   /* Another target may have another row in the catalogue. */                  \
    X(new_prices)     /* The edge's copy of the catalogue may be old. */                           \
    X(none)

enum edge_remedy_kind {
#define X(name) EDGE_REMEDY_##name,
    EDGE_REMEDIES(X)
#undef X
        EDGE_REMEDY_FIRST = 0
};

struct edge_remedy {
    enum edge_remedy_kind kind;
    int64_t tokens;       /* The new output bound or first piece, if the remedy has one. */
    int64_t wanted_nanos; /* For a lower bound, as in struct edge_constraints. */
};

/* After which refusals the call will ask again. The ledger does not count those
 * (proto/message/tentative.h). */
struct edge_repeats {
    bool waits;           /* It asks again if only open holds keep it out. */
    int64_t least_amount; /* It asks for less if so much is unspent. 0: it does not. */
    bool reroutes; /* It has another target, should this provider's budget or limit refuse. */
};

/* A refused reserve. */
struct edge_denial {
    const struct proto_result *result;
    const struct edge_error *error; /* It tells that result. */
    struct edge_repeats announced;
    bool raised;        /* The reserve has claimed unlimited tokens for a raised bound. */
    bool failed_before; /* An earlier try has failed, so the client would get that error. */
    bool guard_refuses; /* The reserve has only asked whether the guardrails are current. */
    bool lacked_notes;  /* The reserve was sized without a bill or count that the next may use. */
};

/* Has another edge's bill shown that a reserve has asked for too much? */
enum edge_excess {
    EDGE_EXCESS_NONE,
    EDGE_EXCESS_HELD,       /* The hold can shrink. */
    EDGE_EXCESS_DOWNGRADED, /* The excess may have caused a downgrade, so the hold is replaced. */
};

/* A granted reserve. The first two amounts include the fee. */
struct edge_grant {
    int64_t nanos;
    int64_t most_nanos;        /* As proto_reserved.most. */
    int64_t without_fee_nanos; /* As proto_reserved.without_fee. */
    enum edge_excess excess;
};

/* Returns the first remedy that applies, beginning with `from`. */
struct edge_remedy edge_remedy(const struct edge_try *t, const struct edge_denial *d,
                               enum edge_remedy_kind from);
/* The ledger has granted the hold, and tells how large it can become. Returns `count`,
 * `lower_bound` or `none`. */
struct edge_remedy edge_remedy_granted(const struct edge_try *t, const struct edge_grant *grant);
/* Returns whether `nanos` would serve a call whose reserve has needed `needed_nanos`, if need be with
 * less output. */
bool edge_remedy_would_fit(const struct edge_try *t, int64_t needed_nanos, int64_t nanos);
/* Tightens the constraints for the next reserve. */
void edge_remedy_take(struct edge_constraints *k, struct edge_remedy remedy);
/* Returns what a reserve announces, but for `reroutes`. */
struct edge_repeats edge_remedy_announce(const struct edge_try *t);
/* Returns how much longer a call that has waited so long may wait for open holds. */
uint64_t edge_remedy_patience_ms(const struct edge_try *t, uint64_t waited_ms);
/* The call's hold has ended, and a new reserve follows. It may wait for newer prices again. */
void edge_remedy_renew(struct edge_constraints *k);
/* The same after a wait for open holds. Its output may also be lowered again. */
void edge_remedy_waited(struct edge_constraints *k);
/* The call goes on to another target, where its money buys another bound. */
void edge_remedy_leave_target(struct edge_constraints *k);

/* Returns whether lack of money has set the output bound. To reach it is then no success. */
static inline bool edge_remedy_has_lowered(const struct edge_constraints *k,
                                           const struct edge_bound *b)
{
    return k->wanted_nanos > 0 && b->max_output == k->output;
}

#endif

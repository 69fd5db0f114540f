/* SPDX-License-Identifier: Apache-2.0
 * What providers have billed for the input of earlier calls, by the prefixes of their requests. A
 * new call with a known prefix costs at most the least of that, and a token a byte of what is new.
 * So a conversation, which comes back whole in each turn, is held at little more than its cost.
 * The table also knows how dense a caller's texts are (density.h). That is no bound, only an estimate.
 * It also keeps each caller's margin (margin.h), and what providers have cached (cached.h).
 *
 * All workers of an edge share one table, because a conversation's next turn may reach any of them.
 * Any thread may use it. The oldest entries make room for new ones. The tags
 * are keyed by a secret of the table, the credential, the API, the route and the model. So nobody
 * can make two texts that look alike, and no holder of a key learns what others have sent.
 */
#ifndef HOLDFAST_EDGE_COST_BILLED_H
#define HOLDFAST_EDGE_COST_BILLED_H

#include "edge/cost/cached.h"
#include "edge/cost/density.h"
#include "edge/dialect/cloud.h"

enum {
    EDGE_BILLED_ENTRIES = 1 << 18, /* of 16 bytes */
    EDGE_BILLED_DENSITIES = 4096,  /* of 528 bytes: one for a credential, API, route and model */
    EDGE_BILLED_FIRST = 4,         /* prefixes of a call that are learnt: so many of the first, */
    EDGE_BILLED_LAST = 2,          /* ... and of the last */
    EDGE_BILLED_NAME_MAX = 48,     /* bytes of a client's name in `obstacle` */
};

/* Where and how a call is forwarded. */
struct edge_billed_target {
    size_t route;
    const struct edge_cloud_terms *terms;
    bool lossy; /* The edge may leave out thinking, or the setting that keeps it. */
    /* The rest only tells how the call uses the provider's cache. */
    const char *const *headers; /* The client's headers that the provider gets, or NULL. */
    bool chooses_hosts;         /* The provider routes each request by its fields. */
    bool needs_marks;           /* The model caches only up to a mark, as Claude does. */
    bool is_translated;
    bool edits_thinking; /* The edge lowers the thinking budget, which empties the cache. */
};

/* Of one call, until its bill is known. */
struct edge_billed_call {
    unsigned n;      /* 0: nothing can be learnt of the call */
    struct edge_billed_prefix {
        uint64_t tag;
        int64_t unsteady, shown; /* as in struct edge_prefix */
    } prefixes[EDGE_BILLED_FIRST + EDGE_BILLED_LAST];
    /* The field or type that prevents the saving, for the call or for a message; "": none. */
    char obstacle[sizeof "message." + EDGE_BILLED_NAME_MAX];
    int64_t least; /* tokens; a report of fewer is not believed */
    int64_t bound; /* 0: nothing was known */
    int64_t known; /* part of it: tokens of an earlier call, which the provider may have cached */
    size_t known_messages; /* `known` covers so many messages. */
    int64_t rest;          /* The part of `bound` for the others, as the client wrote them. */
    struct edge_cache_use cache;
    int64_t text_bound; /* the bound without the new messages that have files; 0: not known */
    uint64_t density_tag;
    int64_t text_bytes; /* of the body; 0: it is too short for a mix, or is not only text */
    struct edge_mix mix;
};

struct edge_billed;
/* The table has EDGE_BILLED_ENTRIES for each worker, rounded down to a power of two. NULL: no memory. */
struct edge_billed *edge_billed_new(unsigned workers);
void edge_billed_free(struct edge_billed *t);
/* Returns the models that have cost more than their price (surcharge.h). */
struct edge_surcharges *edge_billed_surcharges(struct edge_billed *t);
/* Returns the models that were answered with more expensive ones (redirect.h). */
struct edge_redirects *edge_billed_redirects(struct edge_billed *t);
struct edge_cached *edge_billed_cached(struct edge_billed *t);

/* The most input tokens that the call can cost by what is known; INT64_MAX: nothing is. The call
 * must be open. cred: the hash of the caller's key. */
int64_t edge_billed_bound(struct edge_billed *t, const struct edge_call *call,
                          const struct proto_hash *cred, const struct edge_billed_target *target,
                          struct edge_billed_call *out);
/* The input tokens that the call's body probably has, rather too many, by the bills for this
 * credential's texts. INT64_MAX: nothing is known. */
int64_t edge_billed_estimate(struct edge_billed *t, const struct edge_billed_call *call);
/* A whole answer has reported so many tokens of input. */
void edge_billed_learn(struct edge_billed *t, const struct edge_billed_call *call, int64_t tokens);

/* `caller` is edge_request.caller, so a key has one margin together with its children. */
void edge_billed_note_excess(struct edge_billed *t, uint64_t caller, size_t route, int64_t nanos,
                             uint64_t now_ms);
int64_t edge_billed_margin(struct edge_billed *t, uint64_t caller, size_t route, uint64_t now_ms);

#endif

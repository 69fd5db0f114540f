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
 * Edges with the same secret get the same tags, and share their bills (turn_note.h).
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
    EDGE_BILLED_RECENT = 8,        /* Other edges are asked for so many of the last prefixes, */
    EDGE_BILLED_ANSWERS = 32,      /* ... and for the prompts of so many of the last answers. */
    EDGE_BILLED_UNKNOWN = EDGE_BILLED_RECENT + EDGE_BILLED_ANSWERS + 1,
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

/* A bill that another edge has got for a prefix. */
struct edge_shared_bill {
    uint64_t tag;
    int64_t tokens; /* 0: there is none. */
};

struct edge_numbered_prefix {
    uint64_t tag;
    size_t number; /* The count of its messages. */
};

/* The prefixes of a request that are longer than any with a known bill. Only those are kept at which
 * an earlier request may have ended. */
struct edge_unknown_prefixes {
    size_t first, end;
    uint64_t recent[EDGE_BILLED_RECENT]; /* A ring of the last tags, by their numbers. */
    /* A ring of the last prefixes that an answer of the model follows. */
    struct edge_numbered_prefix prompts[EDGE_BILLED_ANSWERS];
    size_t answers;
    uint64_t stem; /* The last prompt without its last message, which a client may have changed. */
    /* The numbers of the last prefixes that end with such a message. */
    size_t last_opaque, last_image, last_rewrite;
    size_t last_answer; /* The same for the first message of the model's last answer. */
    bool in_answer;     /* The last message is the model's. */
    bool bounds_images; /* The call's image_tokens covers all its images. */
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
    bool has_unknown_field; /* That obstacle is a field of the request itself. */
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
    bool is_shared; /* The edge has the shared secret, and the prompt is long enough for notes. */
    struct edge_unknown_prefixes unknown; /* It is set only if is_shared is. */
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

struct vault;
/* Derives the table's secret from one that other edges have, too. Call it before any other use. */
void edge_billed_share(struct edge_billed *t, const struct vault *secret);
const struct edge_turn_keys *edge_billed_keys(const struct edge_billed *t); /* NULL: not shared. */
/* Returns the most tokens of the prefix with this tag, or 0 if they are not known. */
int64_t edge_billed_tokens(struct edge_billed *t, uint64_t tag);
/* Writes the prefixes for which other edges may have a bill, the longest first, and returns their
 * count. There are none if the bill of the previous turn is known. */
unsigned edge_billed_wanted(const struct edge_billed_call *c, uint64_t tags[EDGE_BILLED_UNKNOWN]);
/* Returns whether the tag is that of one of the call's unknown prefixes. */
bool edge_billed_lacks(const struct edge_billed_call *c, uint64_t tag);
/* Uses a bill for such a prefix as if it had been in the table. Returns whether that has set
 * c->bound, which may then be higher than before. The call must be open. */
bool edge_billed_adopt(struct edge_billed_call *c, const struct edge_call *call,
                       struct edge_shared_bill bill);

/* `caller` is edge_request.caller, so a key has one margin together with its children. */
void edge_billed_note_excess(struct edge_billed *t, uint64_t caller, size_t route, int64_t nanos,
                             uint64_t now_ms);
int64_t edge_billed_margin(struct edge_billed *t, uint64_t caller, size_t route, uint64_t now_ms);

#endif

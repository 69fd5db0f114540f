/* SPDX-License-Identifier: Apache-2.0
 * Does a running stream grow, go on, or end? Its hold stays ahead of what the stream has cost (F53).
 * If the hold cannot grow, the stream is cut while there is still time to stop the provider. Once
 * its whole output bound is held, no estimate cuts it. The hold also stays ahead of the stream's hosted
 * tools (rounds.h). If the ledger refuses that, the stream is cut at once.
 *
 * What one stream holds in advance, another one may lack. So a step is five seconds of output. It is
 * longer for a long stream, or while money is ample, which saves commands and lets the stream outlast
 * a longer outage of the ledger. If the ledger lacks the money, the stream at once asks for half.
 *
 * A stream at OpenRouter starts with its whole bound, because some hosts bill all of an answer. If
 * it names a host that cancels, its hold shrinks to a first piece, and grows like any other.
 */
#ifndef HOLDFAST_EDGE_MONEY_GROW_H
#define HOLDFAST_EDGE_MONEY_GROW_H

#include "edge/money/answer.h"

enum {
    EDGE_GROW_ASK_MS = 5000,   /* The hold is extended when it lasts only so long at the pace. */
    EDGE_GROW_CUT_MS = 2500,   /* If that fails, the stream is cut when it lasts only so long. */
    EDGE_GROW_ANSWER_MS = 500, /* An extend without an answer has failed after this time. */
    EDGE_GROW_RETRY_MS = 250,  /* A failed extend is repeated after this time. */
    /* A stream waits so long for a silent ledger, while its hold has the tools that have begun. */
    EDGE_GROW_ROUND_MS = 2000,
};

/* How the last extend of a hold has fared. */
struct edge_extension {
    uint64_t asked_ms;
    bool under_way;
    bool failed;         /* It was not granted, */
    bool refused;        /* ... and no later one will be. */
    int64_t most_tokens; /* After a refusal for money, a step adds at most so many. 0: no limit. */
};

enum edge_growth {
    EDGE_GROW_COVERED, /* The hold is far enough ahead. */
    EDGE_GROW_WAITS,   /* It is not, but an extend is under way, or has just failed. */
    EDGE_GROW_EXTENDS, /* Ask the ledger for edge_grow_next. */
    EDGE_GROW_SHRINKS, /* Ask the ledger to lower the hold to what edge_grow_shrink returns. */
    EDGE_GROW_REFUSED, /* Cut the stream, because its key or org may no longer spend. */
    EDGE_GROW_USED_UP, /* Cut the stream, because its hold ends soon and cannot grow. */
};

/* Decides about a running stream. It may move money within `b`, which is the try's bound.
 * same_prices: the catalogue is still that of the hold. */
enum edge_growth edge_grow(const struct edge_try *t, const struct edge_answer *a,
                           const struct edge_extension *last, bool same_prices,
                           struct edge_bound *b);
/* A stream that holds its whole bound is read on after its client has left, and that client's next call
 * may need the money. Returns true once, when a report or a count shows that the input needs less than is
 * held. The cover of `b` then has the lower cost. The catalogue must still be that of the hold. */
bool edge_grow_spares_input(const struct edge_try *t, const struct edge_answer *a,
                            struct edge_bound *b);
/* Returns whether edge_grow has anything to decide. */
static inline bool edge_grow_applies(const struct edge_bound *b)
{
    return edge_bound_can_grow(b) || (b->host_cancels && b->flags == 0);
}

/* Returns whether the hold can grow, and the stream will use it up within this time. */
bool edge_grow_runs_out(const struct edge_bound *b, const struct edge_answer *a, int64_t ms);
/* Returns whether an extend that was refused with this code may be granted later. */
bool edge_grow_refusal_may_pass(unsigned code);
/* Returns whether the last extend counts as failed. */
bool edge_grow_fails(const struct edge_extension *last, uint64_t now_ms);

/* What a hold covers after an extend. */
struct edge_step {
    int64_t tokens, tools, nanos;
    bool whole; /* The hold needs no further step. */
};
/* Returns the step to so many tokens of output and calls of hosted tools. */
struct edge_step edge_grow_step(const struct edge_bound *b, int64_t tokens, int64_t tools);
/* Returns the step to the calls that the hold lacks, or else to more output. unspent_nanos is the
 * money that the ledger has named with the grant, or 0 if nothing limits the call. */
struct edge_step edge_grow_next(const struct edge_bound *b, const struct edge_answer *a,
                                const struct edge_extension *last, int64_t unspent_nanos);
/* The money has not bought the step `asked`. Halves the next one. Returns whether it is smaller. */
bool edge_grow_ask_less(const struct edge_bound *b, const struct edge_answer *a,
                        struct edge_step asked, struct edge_extension *last);
/* The ledger has granted a step, so the next one may be twice as large. */
void edge_grow_ask_more(const struct edge_bound *b, struct edge_extension *last);
/* Lets a whole hold start small. `b` has the step at once, because a larger hold does no harm. */
struct edge_step edge_grow_shrink(const struct edge_try *t, const struct edge_answer *a,
                                  struct edge_bound *b);
/* The ledger has granted the step. */
void edge_grow_take(struct edge_bound *b, struct edge_step step);

/* The stream has ended, and its output or its tools may have come faster than its hold could grow.
 * Returns whether the hold must take `step` for the charge. stuck: the stream was cut, or its last
 * extend has failed. Only tools that have begun are then worth another extend. */
bool edge_grow_catch_up(const struct edge_try *t, const struct edge_answer *a, bool stuck,
                        struct edge_step *step);
/* Returns whether the text is surely more than the hold can ever cover. */
bool edge_grow_is_past_hold(const struct edge_call *call, const struct edge_bound *b,
                            const struct edge_meter *meter);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * How many calls of hosted tools must a stream hold? A stream of Messages or Responses announces each
 * call before the model reads its result. So a hold that can grow stays one call ahead of those that
 * have begun. Summaries are not announced, so they are held from the start.
 *
 * The edge sees no call begin while it waits for the provider's headers, which a relay may keep back,
 * or while it does not read because of a slow client. If either lasts, the stream must hold all calls.
 *
 * Such a stream needs no limit on its calls, so the edge adds none, unless the operator has set
 * hosted_calls. That number of calls then only stands in for "all calls": in a hold whose headers are
 * late, and in an estimate. A client can lag at will, so its stream also holds one more call for every
 * EDGE_ROUNDS_TOOL_MS of lag. Images of a tool and fallback models are held from the start, so a stream
 * with those keeps the limit.
 *
 * grow.h extends the hold, or cuts the stream. Calls that begin before the provider has stopped can
 * exceed the hold. That is an exception to the standard ceiling.
 */
#ifndef HOLDFAST_EDGE_MONEY_ROUNDS_H
#define HOLDFAST_EDGE_MONEY_ROUNDS_H

#include "edge/money/answer.h"

enum {
    EDGE_ROUNDS_LATE_MS = 10000, /* Headers are late after this time. */
    EDGE_ROUNDS_LAG_MS = 2000,   /* A client lags once it has paused its stream so long in all. */
    EDGE_ROUNDS_TOOL_MS = 5000,  /* A hosted tool and the model's next round usually take longer. */
};

/* Returns whether the call is a stream whose hosted tools get no limit from the edge. */
bool edge_rounds_may_uncap(const struct edge_try *t);
/* Returns the output that the calls beyond those which the stream was sized for have allowed. */
int64_t edge_rounds_added_output(const struct edge_call *call, const struct edge_bound *b,
                                 const struct edge_meter *meter);
/* Returns the calls with which a hold that can grow starts. */
int64_t edge_rounds_first(const struct edge_try *t);
/* Returns the calls that the stream has announced. */
int64_t edge_rounds_begun(const struct edge_answer *a);
/* Returns the calls that the stream has announced or reported. */
int64_t edge_rounds_shown(const struct edge_usage *u);
/* Returns the calls that the running stream must hold now. Call it on every tick, because it keeps
 * the times of b->watch. */
int64_t edge_rounds_watch(const struct edge_answer *a, struct edge_bound *b);
/* Returns the most tokens of output that the rounds so far allow. */
int64_t edge_rounds_output(const struct edge_answer *a, const struct edge_bound *b);
/* Returns the calls that the ended stream must hold for its charge, beside `tokens` of output. */
int64_t edge_rounds_charged(const struct edge_try *t, const struct edge_answer *a, int64_t tokens);

#endif

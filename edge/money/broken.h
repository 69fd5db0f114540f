/* SPDX-License-Identifier: Apache-2.0
 * What does the input cost if a try ends before its provider has reported it? A hold assumes a cache
 * miss, and that every hosted tool runs. Two rules make the charge more realistic. Neither applies if
 * the client has read slowly, if a proxy has given up, or if the provider is taken to go on
 * (edge_try_goes_on).
 *
 * 1. Hosted tools. A stream of Messages or Responses announces each hosted tool that begins. Those
 *    that have not begun cost nothing. Each one that has begun adds the input again, with the most
 *    that it can find. Summaries are not announced, so they count as begun. This does not apply after
 *    30 seconds without a head, or after 10 if the edge has closed the call.
 *    A non-streaming call announces nothing. If its provider breaks off, one tool counts as begun for
 *    every five seconds that have passed.
 *
 * 2. The cache. The tokens that this key's last call in the conversation has reported as read from
 *    or written to this target's cache are charged as cache reads. The rest pays a cache miss. This
 *    applies in two cases:
 *    - The provider has broken off: the connection has ended early, or an error event is late or
 *      names a fault of the server. Any other error may be a refusal, which a client can choose. If
 *      the same request breaks off again, all its input is charged as cache reads, also if it is a
 *      first prompt.
 *    - The client has left. A client can do that at will, so only a complete report counts.
 *    edge/cost/cached.h has the further conditions, which keep a client from causing a miss.
 *
 * Rule 2 is an exception to the standard ceiling, because the cache may have missed after all. The
 * bill then exceeds the charge by at most a cache miss less a cache read, for the tokens of one
 * request. At $5 and $0.50 for a million, that is $0.45 for 100,000 tokens. The hold always covers
 * the miss.
 */
#ifndef HOLDFAST_EDGE_MONEY_BROKEN_H
#define HOLDFAST_EDGE_MONEY_BROKEN_H

#include "edge/money/answer.h"

/* Returns whether a client may have caused the lack of a report: it has left, was slow or was
 * refused, or has chosen a provider that answers without reports. */
bool edge_may_be_provoked(const struct edge_answer *a);
/* Returns whether the provider has broken off, as rule 2 defines it. */
bool edge_is_providers_break(const struct edge_answer *a);

/* Returns the calls of hosted tools that may have begun unseen. Where rule 1 does not apply, those are
 * all that the call was sized for. */
int64_t edge_broken_unseen_tools(const struct edge_try *t, const struct edge_answer *a);
/* Returns whether the provider has broken off before it reported its cache. */
bool edge_broken_is_unreported(const struct edge_try *t, const struct edge_answer *a);
/* The client has just left. Returns the tokens that rule 2 will charge as cache reads.
 * Call it once for a try, and keep the result in a->left_cached. */
int64_t edge_broken_claim(const struct edge_try *t, const struct edge_answer *a);
/* Returns how many of the input tokens rule 2 charges as cache reads, at most. */
int64_t edge_broken_cached(const struct edge_try *t, const struct edge_answer *a);
/* Notes what an ended try shows about the cache. `units` are those of its report. */
void edge_broken_learn(const struct edge_try *t, const struct edge_answer *a,
                       const struct proto_units *units);

#endif

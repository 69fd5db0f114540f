/* SPDX-License-Identifier: Apache-2.0
 * The beginning and the end of a try, and whether another one follows.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RETRY_H
#define HOLDFAST_EDGE_EXCHANGE_RETRY_H

#include "edge/exchange/relay.h"

void exchange_try_begins(struct edge_exchange *x);
/* Whether another target could get the call if this one failed now. */
bool exchange_may_retry(const struct edge_exchange *x);
/* Marks the try as timed out, if the next target should not wait longer for its headers. */
void exchange_watch_headers(struct edge_exchange *x);
/* The provider has missed a deadline. True: stop the call, for the next target will get it. */
bool exchange_try_is_late(struct edge_exchange *x);
/* Before x->reply.fetch is freed. Sets x->plan.failure if the next target is to get the call. */
void exchange_try_ends(struct edge_exchange *x, bool settles);
/* Returns whether the call gets another try, now that its hold has ended. */
bool exchange_tries_again(const struct edge_exchange *x);
void exchange_new_hold(struct edge_exchange *x);       /* for a try, or for a count */
void exchange_new_try(struct edge_exchange *x);        /* the next try has its hold */
void exchange_recall_failure(struct edge_exchange *x); /* it got none: the failure is the answer */
/* Frees the answer's memory. The call must have ended. */
void exchange_close_reply(struct exchange_reply *reply);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Where a call meets its guardrails.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_GUARD_H
#define HOLDFAST_EDGE_EXCHANGE_GUARD_H

#include "edge/exchange/step.h"
#include "edge/guard/stream.h"

struct exchange_guard {
    struct edge_guard is;
    struct proto_str original; /* the client's body */
    struct base_buf body;      /* what the guard has made of it; empty: the same */
    struct edge_check check;   /* used if a checker thread checks the request */
    size_t scanned, checked;   /* bytes of its texts; the second with those that were remembered */
    struct {
        unsigned for_ranges, for_verdicts;
    } asked; /* guardrails whose moderators have had their turn with the request */
    struct edge_guard_stream *stream; /* NULL: no event has come */
    char summary[EDGE_GUARD_SUMMARY];
};

/* Checks the request, unless that was done by the same rules. A call that the guard refuses goes on:
 * the ledger has to confirm the rules first. While EX_GUARD waits, another thread uses x->guard and
 * x->request.call. */
enum exchange_state exchange_guard(struct edge_exchange *x, void (*on_checked)(void *arg));
enum exchange_state exchange_guarded(struct edge_exchange *x);
/* The client has left. A check that has begun ends after its present text. */
enum exchange_state exchange_guard_left(struct edge_exchange *x);
bool exchange_guard_refuses(const struct edge_exchange *x);
/* Redacts the ranges that moderators have named in the request. True: x->request.call has changed. */
bool exchange_guard_redact(struct edge_exchange *x);
bool exchange_guards_answer(const struct edge_exchange *x);
void exchange_guard_try(struct edge_exchange *x); /* an answer begins */
/* Makes of x->reply.out what the client may have now. last: the stream has no more text. */
void exchange_guard_events(struct edge_exchange *x, bool last);
bool exchange_guard_answer(struct edge_exchange *x); /* x->reply.answer. False: refused */
/* What was found so far, for a header field. NULL: nothing. */
const char *exchange_guard_field(const struct edge_exchange *x);
void exchange_guard_close(struct edge_exchange *x);

#endif

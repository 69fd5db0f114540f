/* SPDX-License-Identifier: Apache-2.0
 * An answer that reaches an output bound which the edge has chosen or lowered (edge_bound_shortens).
 * Its client does not expect that bound, and would take the fragment for the answer. So the call ends
 * with an error. It is still charged its report, and is no failure of its target.
 *
 * A stream keeps its text and its usage, loses what tells of a regular end, and ends like one that a
 * budget cuts (early_end.h). A whole answer passes the guardrails, and becomes a part of the error.
 *
 * A full context window ends an answer with the same reason. Only the report tells the two apart, and
 * a chat's report follows its reason. Such a stream gets its reason back before the report.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_SHORTENED_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_SHORTENED_H

#include "edge/exchange/step.h"
#include "proto/base/buf.h"

/* Judges a metered event in the client's API, and may add events to x->reply.out. Returns whether
 * the event must not follow them. */
bool exchange_hide_end(struct edge_exchange *x, struct proto_str data);
/* The answer has ended as x->finish says. Sets x->reply.at_bound, and cuts such a stream. */
void exchange_judge_end(struct edge_exchange *x);
/* Returns whether the stream has reached a bound that lack of money has set. */
bool exchange_ends_for_money(const struct edge_exchange *x);
/* Returns whether the edge has cut the stream only because its provider has ignored a bound that is
 * not the edge's. Such an answer is not shortened. */
bool exchange_cuts_at_limit(const struct edge_exchange *x);
/* Returns the status under which reports list a whole answer at the bound. They count a charged 402
 * as cut short by a budget. */
uint16_t exchange_shortened_status(const struct edge_exchange *x);
/* Replaces FINISH_ANSWER by FINISH_ERROR if the answer has reached the bound. */
void exchange_refuse_shortened(struct edge_exchange *x);
/* Writes the body of that error to `out`, with the answer inside. `error` is the body without it.
 * False: the answer is no valid JSON, or memory has run out. */
bool exchange_write_partial(struct edge_exchange *x, struct proto_str error, struct base_buf *out);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * The events that end a stream early, for x->error. They are those of the client's API.
 *
 * Coding agents repeat a call after an error event. If the edge itself has ended the answer, each
 * repeat would be paid for and would end in the same way. So they get an end that they accept:
 *
 *   Claude Code  repeats the call unless a content block is complete, so it gets one. It also runs a
 *                truncated tool call once its block is complete, and then calls the model again.
 *                It repeats a non-streaming call after a 400, unless the type is billing_error.
 *   Cline        repeats the call after any error event, and after a broken connection without text.
 *                It gets the message as text, and then a broken connection.
 *   opencode     repeats the call if the error has digits such as 500 anywhere, even in an amount.
 *
 * tests/e2e/agents/shortened.test.mjs checks this with the real programs.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_EARLY_END_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_EARLY_END_H

#include "edge/exchange/step.h"

/* Withholds the end of a tool call from Claude Code, until the next event shows that the call is
 * whole. Takes each event after exchange_hide_end, and may add one to x->reply.out. Returns whether
 * the event is withheld. */
bool exchange_withhold_tool_end(struct edge_exchange *x, struct proto_str data);

/* Returns the status by which the body of x->error gets its type. */
int exchange_status_of_body(const struct edge_exchange *x);

/* Tells the client why its stream ends. Returns false if its connection must be cut after that. */
bool exchange_write_early_end(struct edge_exchange *x);
/* Sends Cline the text that precedes its broken connection. Other clients get nothing. */
void exchange_write_notice(struct edge_exchange *x);

#endif

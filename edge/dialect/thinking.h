/* SPDX-License-Identifier: Apache-2.0
 * Claude refuses a call whose thinking budget is not below its output bound. So if the edge chooses
 * the bound of a stream (edge/money/remedy.h), it also lowers that budget.
 */
#ifndef HOLDFAST_EDGE_DIALECT_THINKING_H
#define HOLDFAST_EDGE_DIALECT_THINKING_H

#include "edge/dialect/body.h"

/* Returns the thinking budget that edge_thinking_fit would lower, or 0. The call must be open. */
int64_t edge_thinking_budget(const struct edge_call *call);
/* Lowers a thinking budget that does not fit max_output, unless the client has chosen that bound.
 * The call must be open. */
void edge_thinking_fit(const struct edge_call *call, int64_t max_output,
                       const struct edge_members *fields, struct edge_edits *edits);

#endif

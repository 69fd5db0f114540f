/* SPDX-License-Identifier: Apache-2.0
 * The end of an answer whose output bound was lowered for lack of money (edge/money/remedy.h). Its
 * client has not chosen that bound. So a stream that reaches it ends like one that a budget cuts.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_LOWERED_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_LOWERED_H

#include "edge/exchange/step.h"

/* Judges an event in the client's API. Returns whether the cut's own events will replace it. */
bool exchange_hide_lowered_end(struct edge_exchange *x, const char *data, size_t n);
/* The answer has ended as x->finish says. Changes that if it has reached the bound. */
void exchange_end_lowered(struct edge_exchange *x);

#endif

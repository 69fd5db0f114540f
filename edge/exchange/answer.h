/* SPDX-License-Identifier: Apache-2.0
 * EX_DELAY and EX_DONE: what the client gets at the end.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_ANSWER_H
#define HOLDFAST_EDGE_EXCHANGE_ANSWER_H

#include "edge/exchange/step.h"

/* Completes the client's request as x->finish says, unless that was done before. */
void exchange_answer(struct edge_exchange *x);
/* Waits before that, if the client needs time to read its last text. */
enum exchange_state exchange_delay(struct edge_exchange *x);

#endif

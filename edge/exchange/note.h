/* SPDX-License-Identifier: Apache-2.0
 * What the journal keeps for the next process, should this one die.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_NOTE_H
#define HOLDFAST_EDGE_EXCHANGE_NOTE_H

#include "edge/exchange/step.h"

void exchange_note_sent(void *exchange);          /* before the first byte leaves */
void exchange_note_cost(struct edge_exchange *x); /* what the answer has shown so far */
void exchange_note_time(struct edge_exchange *x); /* nothing came, but time has passed */
/* The call has ended, and its settlement has to wait. */
void exchange_note_charge(struct edge_exchange *x);

#endif

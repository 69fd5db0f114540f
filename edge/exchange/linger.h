/* SPDX-License-Identifier: Apache-2.0
 * Looks after a running call, also when its client has left or the edge ends.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_LINGER_H
#define HOLDFAST_EDGE_EXCHANGE_LINGER_H

#include "edge/exchange/step.h"

/* The client has left: the call goes on without it, or is stopped. */
enum exchange_state exchange_left(struct edge_exchange *x);
/* The edge ends: sets the error that tells the client so. No further target is tried. */
void exchange_blame_shutdown(struct edge_exchange *x);
/* The same for a call at its provider, which is stopped. */
enum exchange_state exchange_shut_down(struct edge_exchange *x);
/* Looks after a running call: its deadlines, and its hold. Called on every sweep. */
enum exchange_state exchange_watch(struct edge_exchange *x);

#endif

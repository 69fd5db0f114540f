/* SPDX-License-Identifier: Apache-2.0
 * A busy worker reads each fast stream only once in EDGE_SWEEP_MS. The events that have gathered then
 * share one wake-up, one pricing and one write to the client. All runs on the worker's thread.
 *
 * Such a stream leaves the worker's sweep for one of several slices, which a timer visits in turn, so
 * other calls never wait for all streams. A visit reads the stream and then sweeps it. So the rules
 * for money run as often as for any stream, and see all that has arrived. Whatever stops a stream
 * between two visits must call exchange_gather_flush first.
 *
 * A worker is busy by the number of its fast streams. Its CPU time would be a bad measure, because
 * gathering lowers it.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_GATHER_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_GATHER_H

#include "edge/exchange/exchange.h"

/* `sweep` does for one exchange what edge_exchange_sweep does for all. NULL: no memory. */
struct edge_gather *edge_gather_new(uv_loop_t *loop, void (*sweep)(struct edge_exchange *x));
/* No stream may be left. The loop frees `g`. */
void edge_gather_close(struct edge_gather *g);

/* Decides whether the worker is busy, and lets streams begin to gather. Call it after each sweep. */
void edge_gather_choose(struct edge_context *ctx);
/* Calls exchange_gather_flush for every stream that gathers. */
void edge_gather_flush(struct edge_gather *g);

/* Relays what has gathered, and ends the gathering. Returns false if that has ended the call to the
 * provider, in which case x may be gone. */
bool exchange_gather_flush(struct edge_exchange *x);
/* Ends the gathering, if there is any, without reading. */
void exchange_gather_end(struct edge_exchange *x);

#endif

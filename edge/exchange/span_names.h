/* SPDX-License-Identifier: Apache-2.0
 * Adds the names of a call, such as its customer, to its spans, and exports them.
 *
 * A key's fixed names replace those of the call, and only the ledger knows them. The spans wait here
 * for its answer, so the call itself never does. Without an answer, they get none of the names that
 * the key may have fixed.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_SPAN_NAMES_H
#define HOLDFAST_EDGE_EXCHANGE_SPAN_NAMES_H

#include "edge/stage/stage.h"
#include "edge/trace/exporter.h"
#include "proto/client/client.h"

/* A worker has at most this many questions open, so that they do not crowd out its other queries. */
enum { TRACE_QUESTIONS_MAX = 256 };
/* Most keys fix no name. A worker remembers this many of them, and asks again after this time. */
enum { TRACE_PLAIN_KEYS = 256, TRACE_PLAIN_KEY_MS = 1000 };

struct trace_names;

/* Copies the request's names. Returns NULL if memory runs out. */
struct trace_names *trace_names_new(struct trace_exporter *exporter, const struct edge_request *r);
/* Asks for the fixed names of the request's key. Call it once, before the first span. */
void trace_names_ask(struct trace_names *n, struct ledger_client *ledger,
                     const struct edge_request *r);
/* Ends the span, and exports it as soon as the names are known. */
void trace_names_export(struct trace_names *n, struct otlp_message *span);
/* Returns whether no span of this worker waits for the ledger. */
bool trace_names_are_known(void);
/* Gives up `n`, which may be NULL. Spans that wait are still exported. */
void trace_names_release(struct trace_names *n);

#endif

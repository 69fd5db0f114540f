/* SPDX-License-Identifier: Apache-2.0
 * The exporter sends a worker's trace spans to an OpenTelemetry collector over OTLP/HTTP, on the
 * worker's thread. It never delays an LLM call. Only one export request is in flight at a time, and
 * new spans wait in a buffer. Spans that do not fit into the buffer are dropped and counted.
 */
#ifndef HOLDFAST_EDGE_TRACE_EXPORTER_H
#define HOLDFAST_EDGE_TRACE_EXPORTER_H

#include "edge/base/otel_config.h"
#include "edge/service/counter.h"
#include "edge/trace/otlp.h"

enum {
    /* This many bytes of spans may wait for the next request. */
    TRACE_WAITING_MAX = 2 * 1024 * 1024,
    /* A request to the collector is attempted at most this many times. */
    TRACE_TRIES_MAX = 5,
};

struct trace_exporter;

/* Returns a new exporter, or NULL if memory runs out. */
struct trace_exporter *trace_exporter_new(const struct edge_otel_config *config, uv_loop_t *loop,
                                          struct fetcher *fetcher);
void trace_exporter_add(struct trace_exporter *e, const struct otlp_message *span);

/* The next three functions accept NULL as the exporter. */
/* Sends the spans that have waited long enough. Set `ending` at shutdown to send all spans now,
 * without retries. */
void trace_exporter_tick(struct trace_exporter *e, bool ending);
bool trace_exporter_is_idle(const struct trace_exporter *e);
/* Frees the exporter. Call it before closing the fetcher that was passed to trace_exporter_new. */
void trace_exporter_free(struct trace_exporter *e);

/* This metric counts the spans of all exporters. Any thread may read it. */
extern struct edge_counter trace_spans;

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Brings a worker's spans to the collector, over OTLP/HTTP. No call ever waits for it: one request is
 * under way at a time, and spans that find no room meanwhile are dropped and counted. On the worker's
 * loop thread.
 */
#ifndef HOLDFAST_EDGE_TRACE_EXPORTER_H
#define HOLDFAST_EDGE_TRACE_EXPORTER_H

#include "edge/base/otel_config.h"
#include "edge/service/counter.h"
#include "edge/trace/otlp.h"

enum {
    TRACE_WAITING_MAX = 2 * 1024 * 1024, /* bytes of spans that wait for the next request */
    TRACE_TRIES_MAX = 5,                 /* of one request */
};

struct trace_exporter;

/* NULL: no memory. */
struct trace_exporter *trace_exporter_new(const struct edge_otel_config *config, uv_loop_t *loop,
                                          struct fetcher *fetcher);
void trace_exporter_add(struct trace_exporter *e, const struct otlp_message *span);

/* These accept NULL. */
/* Sends what is due. ending: the edge stops, so everything is due, and nothing is tried again. */
void trace_exporter_tick(struct trace_exporter *e, bool ending);
bool trace_exporter_is_idle(const struct trace_exporter *e);
void trace_exporter_free(struct trace_exporter *e); /* before its fetcher */

/* The metrics of all exporters. Any thread. */
extern struct edge_counter trace_spans;

#endif

/* SPDX-License-Identifier: Apache-2.0
 * This file parses the W3C Trace Context headers traceparent and tracestate.
 */
#ifndef HOLDFAST_EDGE_TRACE_PARENT_H
#define HOLDFAST_EDGE_TRACE_PARENT_H

#include <stdbool.h>
#include <stdint.h>

enum { TRACE_ID_BYTES = 16, TRACE_SPAN_ID_BYTES = 8, TRACE_STATE_MAX = 512 };

/* This struct identifies the trace and the parent of a new span. */
struct trace_parent {
    uint8_t trace[TRACE_ID_BYTES];
    uint8_t span[TRACE_SPAN_ID_BYTES];
    bool has_span; /* This is false if the new span is the root of its trace. */
    bool sampled;
    /* The tracestate is "" if the header is missing, too long or not ASCII. */
    char state[TRACE_STATE_MAX + 1];
};

/* Parses the two headers, either of which may be NULL. Returns false, with *out zeroed, if there
 * is no valid traceparent. */
bool trace_parent_read(const char *traceparent, const char *tracestate, struct trace_parent *out);

#endif

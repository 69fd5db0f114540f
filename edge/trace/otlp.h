/* SPDX-License-Identifier: Apache-2.0
 * These functions write spans in OTLP's protobuf encoding
 * (opentelemetry/proto/trace/v1/trace.proto), because some collectors do not accept OTLP's JSON.
 * They do no I/O.
 */
#ifndef HOLDFAST_EDGE_TRACE_OTLP_H
#define HOLDFAST_EDGE_TRACE_OTLP_H

#include "edge/trace/parent.h"

#include <stddef.h>

/* This many bytes hold one encoded span, even if all names in it (such as the model's) have their
 * maximum length. */
enum { OTLP_BYTES_MAX = 6144 };

struct otlp_message {
    size_t n;
    bool full; /* The buffer has overflowed, so the message must not be sent. */
    uint8_t bytes[OTLP_BYTES_MAX];
};

enum otlp_kind { OTLP_SERVER = 2, OTLP_CLIENT = 3 };

struct otlp_span {
    const struct trace_parent *parent;
    const uint8_t *id; /* The span's id has TRACE_SPAN_ID_BYTES bytes. */
    const char *name;
    enum otlp_kind kind;
    int64_t start_us, end_us; /* These times are microseconds since the Unix epoch. */
    bool failed;
};

/* To write a span, call otlp_span_begin, add the attributes, and call otlp_span_end. */
void otlp_span_begin(struct otlp_message *m, const struct otlp_span *span);
/* Adds a string attribute. A value that is NULL, empty or invalid UTF-8 is omitted; invalid
 * UTF-8 would make the collector reject all spans. */
void otlp_text(struct otlp_message *m, const char *key, const char *value);
/* Adds an array of n strings. Each must be valid UTF-8, and must not be empty. */
void otlp_texts(struct otlp_message *m, const char *key, const char *const *values, size_t n);
void otlp_int(struct otlp_message *m, const char *key, int64_t value);
void otlp_bool(struct otlp_message *m, const char *key, bool value);
void otlp_double(struct otlp_message *m, const char *key, double value);
void otlp_span_end(struct otlp_message *m);

/* Writes the start of an export request. The caller must append exactly span_bytes bytes of
 * encoded spans. */
void otlp_request_head(struct otlp_message *m, const char *service, const char *host,
                       size_t span_bytes);

#endif

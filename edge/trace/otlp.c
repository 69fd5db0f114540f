/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/trace/otlp.h"

#include "proto/wire/wire.h"

#include <endian.h>

enum wire_type { VARINT = 0, FIXED64 = 1, BYTES = 2 };

/* The numbers of the fields, by their message. */
enum {
    REQUEST_RESOURCE_SPANS = 1,
    RESOURCE_SPANS_RESOURCE = 1,
    RESOURCE_SPANS_SCOPE_SPANS = 2,
    RESOURCE_ATTRIBUTES = 1,
    SCOPE_SPANS_SCOPE = 1,
    SCOPE_SPANS_SPANS = 2,
    SCOPE_NAME = 1,
    SPAN_TRACE_ID = 1,
    SPAN_ID = 2,
    SPAN_TRACE_STATE = 3,
    SPAN_PARENT_ID = 4,
    SPAN_NAME = 5,
    SPAN_KIND = 6,
    SPAN_START = 7,
    SPAN_END = 8,
    SPAN_ATTRIBUTES = 9,
    SPAN_STATUS = 15,
    STATUS_CODE = 3,
    ATTRIBUTE_KEY = 1,
    ATTRIBUTE_VALUE = 2,
    VALUE_STRING = 1,
    VALUE_BOOL = 2,
    VALUE_INT = 3,
    VALUE_DOUBLE = 4,
    VALUE_ARRAY = 5,
    ARRAY_VALUES = 1,
};
enum { STATUS_ERROR = 2, VARINT_MAX = 10 };

/* ---- protobuf ---- */

static void insert(struct otlp_message *m, size_t at, const void *p, size_t n)
{
    m->full = m->full || n > sizeof m->bytes - m->n;
    if (m->full)
        return;
    memmove(m->bytes + at + n, m->bytes + at, m->n - at);
    memcpy(m->bytes + at, p, n);
    m->n += n;
}

/* A field's tag, and the number that follows it. No field here has a number above 15. */
static void insert_field(struct otlp_message *m, size_t at, unsigned field, enum wire_type type,
                         uint64_t value)
{
    uint8_t head[1 + VARINT_MAX] = {(uint8_t)(field << 3 | type)};
    size_t n = 1;
    if (type == FIXED64) {
        value = htole64(value);
        memcpy(head + n, &value, sizeof value);
        n += sizeof value;
    } else {
        for (; value >= 0x80; value >>= 7)
            head[n++] = (uint8_t)(value | 0x80);
        head[n++] = (uint8_t)value;
    }
    insert(m, at, head, n);
}

static void put_number(struct otlp_message *m, unsigned field, enum wire_type type, uint64_t value)
{
    insert_field(m, m->n, field, type, value);
}

static void put_bytes(struct otlp_message *m, unsigned field, const void *p, size_t n)
{
    put_number(m, field, BYTES, n);
    insert(m, m->n, p, n);
}

static void put_string(struct otlp_message *m, unsigned field, const char *s)
{
    if (s[0] != '\0' && proto_utf8_clean(proto_str_of(s)))
        put_bytes(m, field, s, strlen(s));
}

/* Makes a field of what was written from `at` on, and of so many bytes that will follow. */
static void wrap(struct otlp_message *m, size_t at, unsigned field, size_t following)
{
    insert_field(m, at, field, BYTES, m->n - at + following);
}

/* ---- attributes ---- */

/* Its value was written from `at` on. */
static void end_attribute(struct otlp_message *m, size_t at, unsigned field, const char *key)
{
    if (m->n == at)
        return;
    wrap(m, at, ATTRIBUTE_VALUE, 0);
    put_string(m, ATTRIBUTE_KEY, key);
    wrap(m, at, field, 0);
}

static void text_attribute(struct otlp_message *m, unsigned field, const char *key,
                           const char *value)
{
    const size_t at = m->n;
    put_string(m, VALUE_STRING, value != NULL ? value : "");
    end_attribute(m, at, field, key);
}

static void number_attribute(struct otlp_message *m, const char *key, unsigned field,
                             uint64_t value)
{
    const size_t at = m->n;
    put_number(m, field, field == VALUE_DOUBLE ? FIXED64 : VARINT, value);
    end_attribute(m, at, SPAN_ATTRIBUTES, key);
}

void otlp_text(struct otlp_message *m, const char *key, const char *value)
{
    text_attribute(m, SPAN_ATTRIBUTES, key, value);
}

void otlp_texts(struct otlp_message *m, const char *key, const char *const *values, size_t n)
{
    const size_t at = m->n;
    for (size_t i = 0; i < n; i++) {
        const size_t item = m->n;
        put_string(m, VALUE_STRING, values[i]);
        wrap(m, item, ARRAY_VALUES, 0);
    }
    wrap(m, at, VALUE_ARRAY, 0);
    end_attribute(m, at, SPAN_ATTRIBUTES, key);
}

void otlp_int(struct otlp_message *m, const char *key, int64_t value)
{
    number_attribute(m, key, VALUE_INT, (uint64_t)value);
}

void otlp_bool(struct otlp_message *m, const char *key, bool value)
{
    number_attribute(m, key, VALUE_BOOL, value);
}

void otlp_double(struct otlp_message *m, const char *key, double value)
{
    uint64_t bits;
    memcpy(&bits, &value, sizeof bits);
    number_attribute(m, key, VALUE_DOUBLE, bits);
}

/* ---- spans and requests ---- */

void otlp_span_begin(struct otlp_message *m, const struct otlp_span *span)
{
    m->n = 0;
    m->full = false;
    if (span->failed) {
        put_number(m, STATUS_CODE, VARINT, STATUS_ERROR);
        wrap(m, 0, SPAN_STATUS, 0);
    }
    put_bytes(m, SPAN_TRACE_ID, span->parent->trace, TRACE_ID_BYTES);
    put_bytes(m, SPAN_ID, span->id, TRACE_SPAN_ID_BYTES);
    put_string(m, SPAN_TRACE_STATE, span->parent->state);
    if (span->parent->has_span)
        put_bytes(m, SPAN_PARENT_ID, span->parent->span, TRACE_SPAN_ID_BYTES);
    put_string(m, SPAN_NAME, span->name);
    put_number(m, SPAN_KIND, VARINT, span->kind);
    put_number(m, SPAN_START, FIXED64, (uint64_t)span->start_us * 1000);
    put_number(m, SPAN_END, FIXED64, (uint64_t)span->end_us * 1000);
}

void otlp_span_end(struct otlp_message *m)
{
    wrap(m, 0, SCOPE_SPANS_SPANS, 0);
}

void otlp_request_head(struct otlp_message *m, const char *service, const char *host,
                       size_t span_bytes)
{
    m->n = 0;
    m->full = false;
    text_attribute(m, RESOURCE_ATTRIBUTES, "service.name", service);
    text_attribute(m, RESOURCE_ATTRIBUTES, "service.version", HOLDFAST_VERSION);
    text_attribute(m, RESOURCE_ATTRIBUTES, "host.name", host);
    wrap(m, 0, RESOURCE_SPANS_RESOURCE, 0);
    const size_t scope = m->n;
    put_string(m, SCOPE_NAME, "holdfast");
    wrap(m, scope, SCOPE_SPANS_SCOPE, 0);
    wrap(m, scope, RESOURCE_SPANS_SCOPE_SPANS, span_bytes);
    wrap(m, 0, REQUEST_RESOURCE_SPANS, span_bytes);
}

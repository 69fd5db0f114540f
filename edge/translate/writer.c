/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/translate/writer.h"

#include "edge/dialect/unescape.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

static void put(struct edge_writer *w, const char *p, size_t n)
{
    w->failed = w->failed || (n > 0 && base_buf_add(w->out, p, n) < 0);
}

static void put_value(struct edge_writer *w, const yyjson_val *value)
{
    size_t n = 0;
    if (value == NULL) {
        put(w, "null", 4);
        return;
    }
    char *text = yyjson_val_write(value, 0, &n);
    w->failed = w->failed || text == NULL;
    put(w, text, n);
    free(text);
}

static void put_escaped(struct edge_writer *w, struct proto_str s)
{
    if (!w->failed && s.n > 0)
        w->failed = !edge_is_utf8(s.p, s.n) || edge_json_escape(w->out, s) < 0;
}

static void put_string(struct edge_writer *w, struct proto_str s)
{
    put(w, "\"", 1);
    put_escaped(w, s);
    put(w, "\"", 1);
}

static void put_argument(struct edge_writer *w, char kind, va_list *args)
{
    char digits[24];
    if (kind == 'v') {
        put_value(w, va_arg(*args, yyjson_val *));
    } else if (kind == 's') {
        put_string(w, va_arg(*args, struct proto_str));
    } else if (kind == 'e') {
        put_escaped(w, va_arg(*args, struct proto_str));
    } else if (kind == 'd') {
        put(w, digits,
            (size_t)snprintf(digits, sizeof digits, "%lld", (long long)va_arg(*args, int64_t)));
    } else {
        const struct proto_str raw = va_arg(*args, struct proto_str);
        put(w, raw.p, raw.n);
    }
}

/* Writes a pattern up to its next argument, but at most one block. Returns how many bytes it took. */
static size_t put_literal(struct edge_writer *w, const char *pattern)
{
    enum { BLOCK_BYTES = 64 };
    char block[BLOCK_BYTES] = {0};
    const size_t length = (size_t)(strchrnul(pattern, '%') - pattern);
    const size_t n = MIN(length, sizeof block);
    memcpy(block, pattern, n);
    for (size_t i = 0; i < sizeof block; i++) /* With a fixed count, the compiler uses vectors. */
        block[i] = (char)(block[i] == '\'' ? '"' : block[i]);
    put(w, block, n);
    return n;
}

static bool is_first(const struct base_buf *out)
{
    return base_buf_len(out) == 0 || out->base[out->end - 1] == '{' ||
           out->base[out->end - 1] == '[';
}

void edge_write(struct edge_writer *w, const char *pattern, ...)
{
    va_list args;
    va_start(args, pattern);
    for (const char *p = pattern + (*pattern == ',' && is_first(w->out)); *p != '\0';) {
        if (*p == '%') {
            put_argument(w, p[1], &args);
            p += 2;
        } else {
            p += put_literal(w, p);
        }
    }
    va_end(args);
}

void edge_write_member(struct edge_writer *w, const char *name, yyjson_val *value)
{
    if (edge_json_given(value))
        edge_write(w, ",'%r':%v", proto_str_of(name), value);
}

void edge_write_copy(struct edge_writer *w, yyjson_val *object, const char *name)
{
    edge_write_member(w, name, yyjson_obj_get(object, name));
}

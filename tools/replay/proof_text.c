/* SPDX-License-Identifier: Apache-2.0
 * A proof as text. Its lines are so short that no mail program wraps them. Each value has one
 * spelling, and all go into a hash: only empty lines and blanks around lines can change unnoticed.
 */
#include "proto/text/printed.h"
#include "proto/text/str.h"
#include "tools/replay/proof.h"

#include <inttypes.h>
#include <stdio.h>

enum { FORMAT = 1, LINE_BYTES = 32 };
#define TIME_MAX_US UINT64_C(253402300799999999) /* 9999-12-31 */

/* ---- printing ---- */

static void put_number(struct proto_text *t, const char *name, uint64_t v)
{
    proto_text_printf(t, "%s %" PRIu64 "\n", name, v);
}

static void put_bytes(struct proto_text *t, const char *name, const uint8_t *p, size_t n)
{
    for (size_t at = 0; at < n; at += LINE_BYTES) {
        proto_text_put(t, name);
        proto_text_put(t, " ");
        proto_text_hex(t, p + at, n - at < LINE_BYTES ? n - at : LINE_BYTES);
        proto_text_put(t, "\n");
    }
}
#define PUT_ARRAY(t, name, v) put_bytes(t, name, (v).b, sizeof(v).b)

static void put_path(struct proto_text *t, const struct proto_path *path)
{
    for (uint32_t i = 0; i < path->n; i++)
        PUT_ARRAY(t, path->step[i].left ? "left" : "right", path->step[i].hash);
}

void proof_print(struct proto_text *t, const struct proof *p)
{
    put_number(t, "holdfast-proof", FORMAT);
    if (p->by_ledger) {
        PUT_ARRAY(t, "org", p->ending.org);
        PUT_ARRAY(t, "hold", p->ending.hold);
        put_number(t, "cost", (uint64_t)p->ending.cost);
        put_number(t, "fee", (uint64_t)p->ending.fee);
    } else {
        put_bytes(t, "command", p->command, p->command_n);
        put_bytes(t, "result", p->result, p->result_n);
        put_path(t, &p->to_entry);
        PUT_ARRAY(t, "before", p->before);
        put_number(t, "term", p->term);
        put_number(t, "clock", (uint64_t)p->clock_us);
    }
    put_number(t, "index", p->ending.index);
    put_number(t, "time", (uint64_t)p->ending.time_us);
    put_path(t, &p->to_head);
    PUT_ARRAY(t, "cluster", p->head[0].cluster);
    PUT_ARRAY(t, "previous", p->head[0].previous);
    put_number(t, "head", p->head[0].number);
    put_number(t, "first", p->head[0].first);
    for (uint32_t i = 0; i < p->heads; i++) {
        if (i > 0)
            PUT_ARRAY(t, "root", p->head[i].root);
        put_number(t, "last", p->head[i].last);
        put_number(t, "made", (uint64_t)p->head[i].time_us);
    }
    PUT_ARRAY(t, "end", p->end);
}

/* ---- reading ---- */

/* After its first failure it reads nothing more. */
struct reader {
    struct proto_str rest;
    struct proto_str line; /* empty: the text has ended */
    unsigned number;
    char *why; /* "": no failure yet */
};

static bool is_blank(char c)
{
    return c == ' ' || c == '\t';
}

static void next_line(struct reader *r)
{
    struct proto_str line = {"", 0};
    while (line.n == 0 && r->rest.n > 0) {
        line = proto_str_take(&r->rest, '\n');
        r->number++;
        while (line.n > 0 && is_blank(line.p[line.n - 1]))
            line.n--;
        for (; line.n > 0 && is_blank(line.p[0]); line.n--)
            line.p++;
    }
    r->line = line;
}

static void expected(struct reader *r, const char *name, const char *value)
{
    if (r->why[0] != '\0')
        return;
    if (r->line.n == 0)
        (void)snprintf(r->why, PROOF_WHY, "the proof is cut off: the line '%s' is missing", name);
    else
        (void)snprintf(r->why, PROOF_WHY, "line %u: expected '%s' and %s", r->number, name, value);
}

/* The value of the present line, if it has this name; else empty. */
static struct proto_str value_of(const struct reader *r, const char *name)
{
    const uint32_t n = (uint32_t)strlen(name);
    if (r->why[0] != '\0' || r->line.n <= n || memcmp(r->line.p, name, n) != 0 ||
        r->line.p[n] != ' ')
        return (struct proto_str){"", 0};
    return (struct proto_str){r->line.p + n + 1, r->line.n - n - 1};
}

static bool is_at(const struct reader *r, const char *name)
{
    return value_of(r, name).n > 0;
}

static uint64_t get_number(struct reader *r, const char *name, uint64_t max)
{
    const struct proto_str s = value_of(r, name);
    uint64_t v = 0;
    bool ok = s.n > 0 && s.n <= 19 && (s.p[0] != '0' || s.n == 1);
    for (uint32_t i = 0; ok && i < s.n; i++) {
        ok = s.p[i] >= '0' && s.p[i] <= '9';
        v = v * 10 + (uint8_t)(s.p[i] - '0');
    }
    if (!ok || v > max) {
        expected(r, name, "a number");
        return 0;
    }
    next_line(r);
    return v;
}

static int64_t get_signed(struct reader *r, const char *name, uint64_t max)
{
    return (int64_t)get_number(r, name, max);
}

static void get_array(struct reader *r, const char *name, uint8_t *out, size_t n)
{
    const struct proto_str s = value_of(r, name);
    bool small = true;
    for (uint32_t i = 0; i < s.n; i++)
        small = small && (s.p[i] < 'A' || s.p[i] > 'F');
    if (n > 0 && small && proto_hex_parse(s, out, n))
        next_line(r);
    else
        expected(r, name, "its hex digits, in lower case");
}
#define GET_ARRAY(r, name, v) get_array(r, name, (v).b, sizeof(v).b)

/* Only the last line may be short. max: a multiple of LINE_BYTES. */
static uint32_t get_bytes(struct reader *r, const char *name, uint8_t *out, uint32_t max)
{
    uint32_t n = 0, part;
    do {
        part = value_of(r, name).n / 2;
        part = part < LINE_BYTES ? part : LINE_BYTES;
        get_array(r, name, out + n, part);
        n += part;
    } while (part == LINE_BYTES && n < max && is_at(r, name));
    return n;
}

static void get_path(struct reader *r, struct proto_path *path)
{
    for (path->n = 0; path->n < PROTO_TREE_HEIGHT; path->n++) {
        const bool left = is_at(r, "left");
        if (!left && !is_at(r, "right"))
            return;
        path->step[path->n].left = left;
        GET_ARRAY(r, left ? "left" : "right", path->step[path->n].hash);
    }
}

static void get_charge(struct reader *r, struct proof *p)
{
    p->by_ledger = is_at(r, "org");
    if (p->by_ledger) {
        GET_ARRAY(r, "org", p->ending.org);
        GET_ARRAY(r, "hold", p->ending.hold);
        p->ending.cost = get_signed(r, "cost", INT64_MAX);
        p->ending.fee = get_signed(r, "fee", INT64_MAX);
    } else {
        p->command_n = get_bytes(r, "command", p->command, sizeof p->command);
        p->result_n = get_bytes(r, "result", p->result, sizeof p->result);
        get_path(r, &p->to_entry);
        GET_ARRAY(r, "before", p->before);
        p->term = get_number(r, "term", INT64_MAX);
        p->clock_us = get_signed(r, "clock", INT64_MAX);
    }
    p->ending.index = get_number(r, "index", INT64_MAX);
    p->ending.time_us = get_signed(r, "time", TIME_MAX_US);
    get_path(r, &p->to_head);
}

static void get_heads(struct reader *r, struct proof *p)
{
    GET_ARRAY(r, "cluster", p->head[0].cluster);
    GET_ARRAY(r, "previous", p->head[0].previous);
    p->head[0].number = (uint32_t)get_number(r, "head", INT32_MAX);
    p->head[0].first = get_number(r, "first", INT64_MAX);
    p->heads = 0;
    do {
        struct proto_head_row *h = &p->head[p->heads];
        if (p->heads > 0)
            GET_ARRAY(r, "root", h->root);
        h->last = get_number(r, "last", INT64_MAX);
        h->time_us = get_signed(r, "made", TIME_MAX_US);
    } while (++p->heads < PROOF_HEADS_MAX && is_at(r, "root"));
    GET_ARRAY(r, "end", p->end);
}

bool proof_read(struct proof *p, struct proto_str text, char why[PROOF_WHY])
{
    struct reader r = {.rest = text, .why = why};
    why[0] = '\0';
    next_line(&r);
    const uint64_t format = get_number(&r, "holdfast-proof", INT64_MAX);
    if (format != FORMAT)
        (void)snprintf(why, PROOF_WHY, "%s",
                       format > FORMAT ? "the proof has a later format: run a newer version"
                                       : "this is no proof: its first line is not "
                                         "'holdfast-proof 1'");
    get_charge(&r, p);
    get_heads(&r, p);
    if (why[0] == '\0' && r.line.n > 0)
        (void)snprintf(why, PROOF_WHY, "line %u: there is text after the line 'end'", r.number);
    return why[0] == '\0';
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/replay/spend_print.h"

#include "ledger/core/record.h"
#include "proto/base/check.h"
#include "proto/base/csv.h"
#include "proto/text/printed.h"
#include "tools/replay/lines.h"

#include <inttypes.h>

enum { ESCAPED_MAX = 6 * PROTO_NAME_MAX + 8, MODEL_COLUMNS = 24 };

struct escaped {
    char text[ESCAPED_MAX];
};

static bool has_numbers(const struct replay_options *o)
{
    return o->by == PROTO_BY_team || o->by == PROTO_BY_key;
}

/* Returns NULL behind the last one. */
static const struct spend_period *period_at(const struct replay *r, size_t i)
{
    const struct spend_period *periods = (const void *)r->spend.periods.base;
    return i < r->spend.periods.end / sizeof *periods ? &periods[i] : NULL;
}

/* ---- remarks ---- */

static bool is_silent(const struct core_restore *one, struct proto_span span)
{
    return one->from_us < span.end_us && (one->until_us == 0 || one->until_us > span.start_us);
}

/* Returns what the reader must know about the period's totals, or NULL. */
static const char *remark_on(const struct replay *r, const struct spend_period *p)
{
    const struct core_restore *restores = (const void *)r->restores.list.base;
    for (size_t i = 0; i < r->restores.list.end / sizeof *restores; i++)
        if (is_silent(&restores[i], p->span))
            return "The cluster was restored, so the log may lack calls of this period. Statements "
                   "lack them too.";
    if (!p->final && (p->month[0] != '\0' || r->o->has_at))
        return "The log ends before the period does. These are its figures so far.";
    return NULL;
}

/* ---- text ---- */

/* The ledger refuses names with ASCII's control characters, but a terminal also obeys those from
 * U+0080 to U+009F. */
static struct escaped printable(struct proto_str s)
{
    struct escaped out;
    struct proto_text t = proto_text_over(out.text, sizeof out.text);
    for (uint32_t i = 0; i < s.n; i++) {
        const uint8_t c = (uint8_t)s.p[i];
        if (c == 0xc2 && i + 1 < s.n && (uint8_t)s.p[i + 1] < 0xa0)
            proto_text_printf(&t, "\\u%04x", (uint8_t)s.p[++i]);
        else
            proto_text_printf(&t, "%c", c);
    }
    return out;
}

static void print_sum(const struct spend_sum *sum)
{
    const struct replay_charges *c = &sum->charges;
    (void)printf("%7" PRId64 " %14s %12s %12s %14s", sum->calls, proto_dollars(c->spend).text,
                 proto_dollars(c->fee).text, proto_dollars(c->given_back).text,
                 proto_dollars(spend_net(sum)).text);
}

/* Names come last, because they have any length. */
static void print_names(const struct replay_options *o, const char *model, const char *name)
{
    if (o->by_model)
        (void)printf("  %-*s", o->by != 0 ? MODEL_COLUMNS : 0, model);
    if (o->by != 0)
        (void)printf("  %s", name);
}

static void print_line(const struct replay *r, const struct spend_period *period,
                       const struct spend_line *line, bool first)
{
    (void)period;
    (void)first;
    struct escaped name = printable(line->name);
    if (line->name.n == 0 && line->number == 0)
        name = printable(proto_str_of("(none)"));
    print_sum(&line->sum);
    print_names(r->o, printable(line->model).text, name.text);
    if (line->number != 0)
        (void)printf(" #%" PRIu32, line->number);
    (void)putchar('\n');
}

static void print_period(struct replay *r, const struct spend_period *p)
{
    const char *remark = remark_on(r, p);
    lines_print("org      %s (%s)\n", p->book->name, proto_uuid_string(&p->book->org).text);
    if (p->month[0] != '\0')
        lines_print("month    %s\n", p->month);
    lines_print("period   %s to %s\n", proto_timestamp(p->span.start_us).text,
                proto_timestamp(p->span.end_us).text);
    if (remark)
        lines_print("note     %s\n", remark);
    (void)printf("\n%7s %14s %12s %12s %14s", "calls", "spend", "fee", "given_back", "total");
    print_names(r->o, "model", proto_dimension_name(r->o->by));
    (void)putchar('\n');
    const bool has_lines = r->o->by != 0 || r->o->by_model;
    if (has_lines)
        spend_read(r, p, print_line);
    print_sum(&p->total);
    (void)printf("%s\n\n", has_lines ? "  (all)" : "");
}

void spend_text(struct replay *r)
{
    const struct spend_period *p;
    for (size_t i = 0; (p = period_at(r, i)) != NULL; i++)
        print_period(r, p);
}

/* ---- JSON ---- */

static void put_string(const char *name, struct proto_str s)
{
    struct escaped out;
    struct proto_text t = proto_text_over(out.text, sizeof out.text);
    proto_text_json(&t, s);
    (void)printf(",\"%s\":%s", name, out.text);
}

static void put_sum(const struct spend_sum *sum)
{
    const struct replay_charges *c = &sum->charges;
    (void)printf("{\"calls\":%" PRId64 ",\"input_tokens\":%" PRId64 ",\"output_tokens\":%" PRId64
                 ",\"spend_nanos\":%" PRId64 ",\"fee_nanos\":%" PRId64
                 ",\"given_back_nanos\":%" PRId64 ",\"total_nanos\":%" PRId64,
                 sum->calls, sum->input_tokens, sum->output_tokens, c->spend, c->fee, c->given_back,
                 spend_net(sum));
}

static void put_line(const struct replay *r, const struct spend_period *period,
                     const struct spend_line *line, bool first)
{
    const char *by = proto_dimension_name(r->o->by);
    (void)period;
    if (!first)
        (void)putchar(',');
    put_sum(&line->sum);
    if (r->o->by != 0)
        put_string(by, line->name);
    if (has_numbers(r->o))
        (void)printf(",\"%s_number\":%" PRIu32, by, line->number);
    if (r->o->by_model)
        put_string("model", line->model);
    (void)putchar('}');
}

void spend_json(struct replay *r)
{
    (void)printf(",\"spend\":[");
    const struct spend_period *p;
    for (size_t i = 0; (p = period_at(r, i)) != NULL; i++) {
        const char *remark = remark_on(r, p);
        if (i > 0)
            (void)putchar(',');
        put_sum(&p->total);
        put_string("org", proto_str_of(proto_uuid_string(&p->book->org).text));
        put_string("name", proto_str_of(p->book->name));
        put_string("month", proto_str_of(p->month));
        put_string("since", proto_str_of(proto_timestamp(p->span.start_us).text));
        put_string("until", proto_str_of(proto_timestamp(p->span.end_us).text));
        if (remark)
            put_string("notice", proto_str_of(remark));
        (void)printf(",\"final\":%s,\"lines\":[", p->final ? "true" : "false");
        spend_read(r, p, put_line);
        (void)printf("]}");
    }
    (void)putchar(']');
}

/* ---- CSV ---- */

static void write_cell(struct proto_str s)
{
    char text[PROTO_NAME_MAX + 1];
    struct base_buf cell = {0};
    (void)snprintf(text, sizeof text, "%.*s", (int)s.n, s.n > 0 ? s.p : "");
    CHECK(base_csv_put(&cell, text, true) && base_buf_add(&cell, ",", 1) == 0);
    (void)fwrite(cell.base, 1, cell.end, stdout);
    base_buf_close(&cell);
}

static void write_line(const struct replay *r, const struct spend_period *p,
                       const struct spend_line *line, bool first)
{
    const struct spend_sum *sum = &line->sum;
    (void)first;
    (void)printf("%s,", proto_uuid_string(&p->book->org).text);
    write_cell(proto_str_of(p->book->name));
    (void)printf("%s,%s,%s,%s,", p->month, proto_timestamp(p->span.start_us).text,
                 proto_timestamp(p->span.end_us).text, p->final ? "true" : "false");
    if (r->o->by != 0)
        write_cell(line->name);
    if (has_numbers(r->o))
        (void)printf("%" PRIu32 ",", line->number);
    if (r->o->by_model)
        write_cell(line->model);
    (void)printf("%" PRId64 ",%" PRId64 ",%" PRId64 ",%s,%s,%s,%s\n", sum->calls, sum->input_tokens,
                 sum->output_tokens, proto_dollars(sum->charges.spend).text,
                 proto_dollars(sum->charges.fee).text, proto_dollars(sum->charges.given_back).text,
                 proto_dollars(spend_net(sum)).text);
}

void spend_csv(struct replay *r)
{
    const char *by = proto_dimension_name(r->o->by);
    (void)printf("org,org_name,month,since,until,final,");
    if (r->o->by != 0)
        (void)printf("%s,", by);
    if (has_numbers(r->o))
        (void)printf("%s_number,", by);
    if (r->o->by_model)
        (void)printf("model,");
    (void)printf("calls,input_tokens,output_tokens,spend,fee,given_back,total\n");
    const struct spend_period *p;
    for (size_t i = 0; (p = period_at(r, i)) != NULL; i++) {
        const char *remark = remark_on(r, p);
        spend_read(r, p, write_line);
        if (remark)
            (void)fprintf(stderr, "holdfast-replay: %s: %s\n", p->book->name, remark);
    }
}

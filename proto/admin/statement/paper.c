/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/statement/paper.h"

#include "proto/admin/json.h"
#include "proto/base/check.h"
#include "proto/text/printed.h"

#include <inttypes.h>
#include <stdio.h>
#include <utf8proc.h>

enum { NUMBER_TEXT = 48, LABEL_WIDTH = 16, NANO_DIGITS = 9 };

/* The page has no margin, so browsers print no address there. An invoice's address has its markup. */
static const char style[] =
    "@page{margin:0}"
    "body{margin:0;background:#fff;color:#16181d;font:10pt/1.45 system-ui,sans-serif}"
    "section{box-sizing:border-box;max-width:210mm;margin:auto;padding:18mm 16mm;"
    "-webkit-box-decoration-break:clone;box-decoration-break:clone}"
    "section+section{break-before:page}"
    "h1{margin:0 0 7mm;font-size:20pt;font-weight:600}"
    "dl{display:grid;grid-template-columns:32mm 1fr;gap:1.5mm 4mm;margin:0}"
    "dt,p,thead{color:#565c68}dd{margin:0}"
    "dd,p,.name{overflow-wrap:anywhere}.name{min-width:27mm}p{margin:6mm 0 0}"
    "table{width:100%;margin-top:9mm;border-collapse:collapse;font-variant-numeric:tabular-nums}"
    "th,td{padding:1.4mm 0 1.4mm 4mm;border-bottom:1px solid #dfe2e8;text-align:left;"
    "vertical-align:top}"
    "th:first-child,td:first-child{padding-left:0}th{font-weight:600}tr{break-inside:avoid}"
    ".number{text-align:right;white-space:nowrap}"
    "table:has(th:nth-child(9)){font-size:7.5pt;th{white-space:normal}.number{padding-left:2mm}}"
    ".total{break-before:avoid;font-weight:600}.total td{border-top:2px solid;border-bottom:0}"
    "@media screen{section+section{border-top:1px solid #dfe2e8}}";

/* ---- bytes ---- */

static void put_bytes(struct paper *p, const char *bytes, size_t n)
{
    p->failed |= n > 0 && base_buf_add(p->out, bytes, n) != 0;
}

static void put(struct paper *p, const char *markup)
{
    put_bytes(p, markup, strlen(markup));
}

static void put_either(struct paper *p, const char *html, const char *plain)
{
    put(p, p->html ? html : plain);
}

static void put_part(struct paper *p, const char *text, size_t n)
{
    static const char special[] = "&<>\"'";
    static const char *const entities[] = {"&amp;", "&lt;", "&gt;", "&quot;", "&#39;"};
    for (size_t i = 0; i < n; i++) {
        const char *which = p->html ? strchr(special, text[i]) : NULL;
        if (which)
            put(p, entities[which - special]);
        else
            put_bytes(p, text + i, 1);
    }
}

static void put_text(struct paper *p, const char *text)
{
    put_part(p, text, strlen(text));
}

static void pad(struct paper *p, int blanks)
{
    for (; blanks > 0 && !p->html; blanks--)
        put(p, " ");
}

int paper_width(const char *s)
{
    int n = 0;
    for (ptrdiff_t size; *s; s += size > 0 ? size : 1) {
        int32_t code;
        size = utf8proc_iterate((const uint8_t *)s, -1, &code);
        n += size > 0 ? utf8proc_charwidth(code) : 1;
    }
    return n;
}

/* ---- numbers ---- */

static uint64_t ten_to(unsigned power)
{
    return power == 0 ? 1 : 10 * ten_to(power - 1);
}

/* Half a cent is always rounded up, so an amount of whole cents stays as it is after any sum. */
static uint64_t to_cents(int64_t nanos)
{
    const int64_t rest = (nanos % PAPER_CENT + PAPER_CENT) % PAPER_CENT;
    return (uint64_t)nanos - (uint64_t)(rest < PAPER_CENT / 2 ? rest : rest - PAPER_CENT);
}

int64_t paper_cents(int64_t *sum, int64_t nanos)
{
    const uint64_t before = to_cents(*sum);
    *sum = (int64_t)((uint64_t)*sum + (uint64_t)nanos);
    return (int64_t)(to_cents(*sum) - before);
}

yyjson_mut_val *paper_round(yyjson_mut_doc *doc, const struct paper_column *columns,
                            yyjson_mut_val *rows, int64_t first)
{
    yyjson_mut_val *total = yyjson_mut_obj(doc);
    yyjson_mut_obj_add_str(doc, total, columns->member, "Total");
    for (const struct paper_column *c = columns; c->title; c++) {
        int64_t sum = first;
        if (c->cell != PAPER_DOLLARS)
            continue;
        JSON_EACH (row, rows) {
            yyjson_mut_val *v = yyjson_mut_obj_get(row, c->member);
            yyjson_mut_set_sint(v, paper_cents(&sum, yyjson_mut_get_sint(v)));
        }
        yyjson_mut_obj_add_sint(doc, total, c->member, (int64_t)(to_cents(sum) - to_cents(first)));
    }
    return total;
}

int64_t paper_amount(const struct paper *p, int64_t rounded, int64_t exact)
{
    if (p->small_amounts && rounded == 0)
        return exact;
    return rounded;
}

void paper_restore_small(const struct paper *p, const struct paper_column *columns,
                         yyjson_mut_val *rounded, yyjson_mut_val *exact)
{
    if (yyjson_mut_is_arr(rounded)) {
        yyjson_mut_arr_iter exact_rows = yyjson_mut_arr_iter_with(exact);
        JSON_EACH (row, rounded)
            paper_restore_small(p, columns, row, yyjson_mut_arr_iter_next(&exact_rows));
        return;
    }
    for (const struct paper_column *c = columns; c->title; c++) {
        yyjson_mut_val *cell = yyjson_mut_obj_get(rounded, c->member);
        const int64_t nanos = yyjson_mut_get_sint(yyjson_mut_obj_get(exact, c->member));
        if (c->cell == PAPER_DOLLARS)
            yyjson_mut_set_sint(cell, paper_amount(p, yyjson_mut_get_sint(cell), nanos));
    }
}

void paper_print_grouped(struct proto_text *t, uint64_t n)
{
    char group[8];
    if (n >= 1000)
        paper_print_grouped(t, n / 1000);
    (void)snprintf(group, sizeof group, n >= 1000 ? ",%03u" : "%u", (unsigned)(n % 1000));
    proto_text_put(t, group);
}

static void print_number(const struct paper *p, enum paper_cell cell, int64_t n,
                         struct proto_text *t)
{
    const uint64_t size = n < 0 ? 0 - (uint64_t)n : (uint64_t)n;
    const uint64_t unit = ten_to(NANO_DIGITS - p->decimals), units = (size + unit / 2) / unit;
    char fraction[NUMBER_TEXT];
    const bool shows_zero = cell == PAPER_DOLLARS && units == 0 && !p->small_amounts;
    if (n < 0 && !shows_zero)
        proto_text_put(t, "-");
    else if (n > 0 && cell == PAPER_CHANGE)
        proto_text_put(t, "+");
    if (cell == PAPER_COUNT) {
        paper_print_grouped(t, size);
        return;
    }
    proto_text_put(t, "$");
    if (p->small_amounts && size > 0 && size < unit) {
        proto_text_put(t, proto_dollars((int64_t)size).text);
        return;
    }
    paper_print_grouped(t, units / ten_to(p->decimals));
    (void)snprintf(fraction, sizeof fraction, ".%0*" PRIu64, (int)p->decimals,
                   units % ten_to(p->decimals));
    proto_text_put(t, fraction);
}

/* ---- tables ---- */

/* row NULL: the head. A member that the row lacks is an empty cell. */
static const char *text_of(const struct paper *p, const struct paper_column *c, yyjson_mut_val *row,
                           char room[NUMBER_TEXT])
{
    if (!row)
        return c->title;
    yyjson_mut_val *v = yyjson_mut_obj_get(row, c->member);
    struct proto_text t = proto_text_over(room, NUMBER_TEXT);
    if (yyjson_mut_is_str(v))
        return yyjson_mut_get_len(v) == 0 && c->if_empty ? c->if_empty : yyjson_mut_get_str(v);
    if (yyjson_mut_is_int(v))
        print_number(p, c->cell, yyjson_mut_get_sint(v), &t);
    return room;
}

static void put_html_cell(struct paper *p, const struct paper_column *c, const char *text,
                          bool head)
{
    put(p, head ? "<th scope=col" : "<td");
    put(p, c->cell == PAPER_NAME ? " class=name>" : " class=number>");
    put_text(p, text);
    put(p, head ? "</th>" : "</td>");
}

static void put_row(struct paper *p, const struct paper_column *columns, const int *width,
                    yyjson_mut_val *row)
{
    char room[NUMBER_TEXT];
    int blanks = 0; /* they wait, so that no line ends with one */
    for (const struct paper_column *c = columns; c->title; c++, width++) {
        const char *text = text_of(p, c, row, room);
        const int left = *width - paper_width(text), before = c->cell == PAPER_NAME ? 0 : left;
        if (p->html) {
            put_html_cell(p, c, text, !row);
        } else if (text[0]) {
            pad(p, blanks + before);
            put(p, text);
            blanks = left - before + 2;
        } else {
            blanks += left + 2;
        }
    }
    put_either(p, "</tr>\n", "\n");
}

static void measure(const struct paper *p, const struct paper_column *columns, yyjson_mut_val *row,
                    int *width)
{
    char room[NUMBER_TEXT];
    for (unsigned i = 0; columns[i].title; i++) {
        const int n = paper_width(text_of(p, &columns[i], row, room));
        CHECK(i < PAPER_COLUMNS_MAX);
        width[i] = n > width[i] ? n : width[i];
    }
}

void paper_table(struct paper *p, const struct paper_column *columns, yyjson_mut_val *rows,
                 yyjson_mut_val *total)
{
    int width[PAPER_COLUMNS_MAX] = {0};
    measure(p, columns, NULL, width);
    measure(p, columns, total, width);
    JSON_EACH (row, rows)
        measure(p, columns, row, width);
    put_either(p, "<table><thead><tr>", "\n");
    put_row(p, columns, width, NULL);
    put_either(p, "</thead><tbody>\n", "");
    JSON_EACH (row, rows) {
        put_either(p, "<tr>", "");
        put_row(p, columns, width, row);
    }
    if (total) {
        put_either(p, "<tr class=total>", "");
        put_row(p, columns, width, total);
    }
    put_either(p, "</tbody></table>\n", "");
}

/* ---- the rest ---- */

void paper_begin(struct paper *p, const char *title)
{
    if (!p->html)
        return;
    put(p, "<!doctype html>\n<html lang=en><head><meta charset=utf-8>"
           "<meta name=viewport content=\"width=800\"><title>");
    put_text(p, title);
    put(p, "</title>\n<style>");
    put(p, style);
    put(p, "</style></head><body><main>\n");
}

void paper_sheet(struct paper *p, const char *heading)
{
    if (p->sheets++ > 0)
        put_either(p, "</section>\n", "\n\n");
    put_either(p, "<section><h1>", "");
    put_text(p, heading);
    put_either(p, "</h1>\n", "\n\n");
}

static void put_lines(struct paper *p, const char *text, int indent)
{
    for (const char *end; (end = strchr(text, '|')) != NULL; text = end + 1) {
        put_part(p, text, (size_t)(end - text));
        put_either(p, "<br>", "\n");
        pad(p, indent);
        end += strspn(end + 1, " ");
    }
    put_text(p, text);
}

void paper_facts(struct paper *p, const struct paper_fact *facts)
{
    put_either(p, "<dl>", "");
    for (const struct paper_fact *f = facts; f->label; f++) {
        if (!f->text || !f->text[0])
            continue;
        put_either(p, "<dt>", "");
        put_text(p, f->label);
        pad(p, LABEL_WIDTH - paper_width(f->label));
        put_either(p, "</dt><dd>", "");
        if (f->lines)
            put_lines(p, f->text, LABEL_WIDTH);
        else
            put_text(p, f->text);
        put_either(p, "</dd>\n", "\n");
    }
    put_either(p, "</dl>\n", "");
}

void paper_note(struct paper *p, const char *text)
{
    if (!text)
        return;
    put_either(p, "<p>", "\n");
    put_lines(p, text, 0);
    put_either(p, "</p>\n", "\n");
}

void paper_end(struct paper *p)
{
    put_either(p, p->sheets > 0 ? "</section>\n" : "", "");
    put_either(p, "</main></body></html>\n", "");
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/ctl/terminal/table.h"

#include "proto/admin/statement/paper.h"
#include "proto/base/check.h"

#include <ctype.h>

enum { GAP = 2, NAME_WIDTH_MIN = 12 };

static const char sentences[] =
    "advice causes change checks detail error failure mail_failure note notice "
    "reason remark source text why";
/* These texts are clear without their column's title. */
static const char untitled[] = "advice change detail link notice remark text why";
/* These switches get a column only if one row has them. */
static const char rare_switches[] =
    "blocked deleted other paused removed retired revoked stopped stuck";
static const char never_shortened[] = "action address base_url file hash hold intent limit public "
                                      "state time uuid";

void table_add(struct table *t, const char *field, bool optional)
{
    for (unsigned i = 0; i < t->n; i++)
        if (strcmp(t->columns[i].field, field) == 0)
            return;
    CHECK(t->n < TABLE_COLUMNS_MAX && strlen(field) < TABLE_FIELD_MAX);
    struct table_column *c = &t->columns[t->n++];
    *c = (struct table_column){.optional = optional, .widest = (int)strlen(field)};
    (void)snprintf(c->field, sizeof c->field, "%s", field);
}

/* A list may have millions of rows, so the strings of each row are freed with that row. */
static struct screen with_own_memory(const struct screen *s)
{
    struct screen own = *s;
    own.doc = yyjson_mut_doc_new(NULL);
    CHECK(own.doc != NULL);
    return own;
}

/* ---- layout ---- */

static void measure(struct table_column *c, const struct screen *s, yyjson_mut_val *row)
{
    const enum value_kind kind = value_kind(row, c->field);
    const char *text = screen_escape(s, value_cell(s, row, c->field));
    const int width = paper_width(text);
    const bool is_number = kind == VALUE_NUMBER || kind == VALUE_MONEY;
    const bool zero_counts = !c->optional && !fields_have(rare_switches, c->field);
    if (width > c->widest)
        c->widest = width;
    c->has_value |= value_is_set(row, c->field) || (width > 0 && zero_counts);
    c->has_numbers |= is_number;
    c->has_secrets |= screen_has_secret(text);
    c->has_times |= kind == VALUE_UTC_TIME || kind == VALUE_LOCAL_TIME;
    c->has_utc |= kind == VALUE_UTC_TIME;
}

static int least_width(const struct table_column *c)
{
    const int title = (int)strlen(c->field);
    if (c->has_numbers || c->has_times || c->widest < NAME_WIDTH_MIN ||
        fields_have(never_shortened, c->field))
        return c->widest;
    return title > NAME_WIDTH_MIN ? title : NAME_WIDTH_MIN;
}

static int present_width(const struct table_column *c)
{
    return c->width;
}

static int total(const struct table *t, int (*width_of)(const struct table_column *))
{
    int sum = -GAP;
    for (unsigned i = 0; i < t->n; i++)
        if (t->columns[i].place == TABLE_IN_ROW)
            sum += GAP + width_of(&t->columns[i]);
    return sum;
}

static bool narrow_widest(struct table *t)
{
    struct table_column *widest = NULL;
    for (struct table_column *c = t->columns; c < t->columns + t->n; c++)
        if (c->place == TABLE_IN_ROW && c->width > least_width(c) &&
            (widest == NULL || c->width >= widest->width))
            widest = c;
    if (widest != NULL)
        widest->width--;
    return widest != NULL;
}

static void lay_out(struct table *t, int window)
{
    struct table_column *const first = t->columns, *const last = first + t->n - 1;
    for (struct table_column *c = first; c <= last; c++) {
        c->width = c->widest;
        c->place = c->has_value || c == first ? TABLE_IN_ROW : TABLE_EMPTY;
    }
    for (struct table_column *c = last; c > first && total(t, present_width) > window; c--)
        if (c->place == TABLE_IN_ROW && (c->has_secrets || fields_have(sentences, c->field)))
            c->place = TABLE_BELOW;
    for (struct table_column *c = last; c > first && total(t, present_width) > window; c--)
        if (c->place == TABLE_IN_ROW && c->optional)
            c->place = TABLE_LEFT_OUT;
    for (struct table_column *c = last; c > first && total(t, least_width) > window; c--)
        if (c->place == TABLE_IN_ROW)
            c->place = TABLE_BELOW;
    while (total(t, present_width) > window)
        if (!narrow_widest(t))
            break;
}

static int width_in_row(const struct table_column *c)
{
    return c->place == TABLE_IN_ROW ? c->width : 0;
}

bool table_fit(struct table *t, const struct screen *s, yyjson_mut_val *rows)
{
    CHECK(t->n > 0);
    const struct table before = *t;
    JSON_EACH (row, rows) {
        const struct screen own = with_own_memory(s);
        for (unsigned i = 0; i < t->n; i++)
            measure(&t->columns[i], &own, row);
        yyjson_mut_doc_free(own.doc);
    }
    lay_out(t, s->width);
    for (unsigned i = 0; i < t->n; i++)
        if (width_in_row(&t->columns[i]) != width_in_row(&before.columns[i]))
            return true;
    return false;
}

/* ---- printing ---- */

/* Without a row, this returns the column's title. */
static const char *cell_of(const struct table_column *c, const struct screen *s,
                           yyjson_mut_val *row)
{
    char title[TABLE_FIELD_MAX];
    if (row != NULL) {
        const char *text = value_cell(s, row, c->field);
        return text[0] != '\0' ? screen_escape(s, text) : "-";
    }
    for (size_t i = 0; i < sizeof title; i++)
        title[i] = (char)toupper((uint8_t)c->field[i]);
    return value_words(s, title);
}

static void print_line(const struct table *t, const struct screen *s, yyjson_mut_val *row)
{
    const char *first = cell_of(t->columns, s, row);
    int column = paper_width(first), start = t->columns[0].width + GAP;
    (void)fputs(first, s->out);
    for (const struct table_column *c = t->columns + 1; c < t->columns + t->n; c++) {
        if (c->place != TABLE_IN_ROW)
            continue;
        const char *text = screen_shorten(s, cell_of(c, s, row), c->width);
        int at = start;
        if (c->has_numbers)
            at += c->width - paper_width(text);
        if (column + GAP > at) {
            (void)fputc('\n', s->out);
            column = 0;
        }
        (void)fprintf(s->out, "%*s%s", at - column, "", text);
        column = at + paper_width(text);
        start += c->width + GAP;
    }
    (void)fputc('\n', s->out);
}

static void print_below(const struct table_column *c, const struct screen *s, yyjson_mut_val *row)
{
    const char *text = value_text(s, row, c->field);
    if (text[0] != '\0' && !fields_have(untitled, c->field))
        text = screen_join(s, value_words(s, c->field), ": ", text);
    screen_wrap(s, "    ", text);
}

void table_print_head(const struct table *t, const struct screen *s)
{
    print_line(t, s, NULL);
}

void table_print_rows(const struct table *t, const struct screen *s, yyjson_mut_val *rows)
{
    JSON_EACH (row, rows) {
        const struct screen own = with_own_memory(s);
        print_line(t, &own, row);
        for (unsigned i = 0; i < t->n; i++)
            if (t->columns[i].place == TABLE_BELOW)
                print_below(&t->columns[i], &own, row);
        yyjson_mut_doc_free(own.doc);
    }
}

const char *table_legend(const struct table *t, const struct screen *s)
{
    const char *zone = "", *more = "";
    for (const struct table_column *c = t->columns; c < t->columns + t->n; c++) {
        if (c->place == TABLE_IN_ROW && c->has_utc)
            zone = "Times are in UTC.";
        else if (c->place == TABLE_IN_ROW && c->has_times)
            zone = "Times are in the organisation's time zone.";
        if (c->place == TABLE_LEFT_OUT || (c->place == TABLE_IN_ROW && c->width < c->widest))
            more = "A wider window, or --json, shows more.";
    }
    return screen_join(s, zone, " ", more);
}

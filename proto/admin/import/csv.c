/* SPDX-License-Identifier: Apache-2.0
 * libcsv parses the cells. While a text is split, *csv->end is the row that is being read.
 */
#include "proto/admin/import/csv.h"

#include <csv.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <utf8proc.h>

#define SEPARATORS ",;\t|"

/* ---- the file ---- */

static char *from_windows_1252(const char *text, size_t n)
{
    static const uint16_t from_0x80[32] = {
        0x20ac, 0xfffd, 0x201a, 0x0192, 0x201e, 0x2026, 0x2020, 0x2021, 0x02c6, 0x2030, 0x0160,
        0x2039, 0x0152, 0xfffd, 0x017d, 0xfffd, 0xfffd, 0x2018, 0x2019, 0x201c, 0x201d, 0x2022,
        0x2013, 0x2014, 0x02dc, 0x2122, 0x0161, 0x203a, 0x0153, 0xfffd, 0x017e, 0x0178};
    uint8_t *out = calloc(n + 1, 3), *to = out;
    for (size_t i = 0; out && i < n; i++) {
        const uint8_t c = (uint8_t)text[i];
        to += utf8proc_encode_char(c >= 0x80 && c < 0xa0 ? from_0x80[c - 0x80] : c, to);
    }
    return (char *)out;
}

char *admin_csv_file(const char *path, size_t max, char why[BASE_TYPED_WHY])
{
    size_t n;
    char *text = base_typed_read_loose(path, max, &n, why);
    if (!text || base_typed_utf8(text, n) == n)
        return text;
    char *converted = from_windows_1252(text, n);
    (void)snprintf(why, BASE_TYPED_WHY, "out of memory");
    free(text);
    return converted;
}

/* ---- splitting ---- */

static void on_cell(void *bytes, size_t n, void *arg)
{
    struct admin_csv *csv = arg;
    struct admin_csv_row *row = csv->end;
    struct proto_str s = proto_plain_trim((struct proto_str){n > 0 ? bytes : "", (uint32_t)n});
    if (csv->sql_nulls &&
        (proto_str_eq(s, proto_str_of("\\N")) || proto_str_eq(s, proto_str_of("NULL"))))
        s.n = 0;
    if (csv->cell_max > 0 && s.n > csv->cell_max)
        s.n = (uint32_t)base_typed_utf8(s.p, csv->cell_max);
    row->filled += s.n > 0;
    if (row->cells == csv->columns_max)
        return;
    row->cell[row->cells++] = csv->text + csv->used;
    for (uint32_t i = 0; i < s.n; i++)
        csv->text[csv->used++] =
            (char)(csv->cell_max > 0 && iscntrl((unsigned char)s.p[i]) ? ' ' : s.p[i]);
    csv->text[csv->used++] = '\0';
}

static void on_row(int terminator, void *arg)
{
    struct admin_csv *csv = arg;
    const struct admin_csv_row next = {.cell = csv->end->cell + csv->end->cells};
    const bool is_fence = csv->end->cells == 1 && strncmp(csv->end->cell[0], "```", 3) == 0;
    (void)terminator;
    if (csv->end->filled > 0 && !is_fence)
        csv->end++;
    *csv->end = next;
}

static bool is_full(const struct admin_csv *csv)
{
    return csv->rows_max > 0 && (size_t)(csv->end - csv->rows) >= csv->rows_max;
}

/* The parser gets one line at a time, so that each row knows its line. */
static void split(struct admin_csv *csv, const char *text, char separator)
{
    struct csv_parser parser;
    bool good = true;
    csv->separator = separator;
    csv->used = 0;
    csv->end = csv->rows;
    *csv->end = (struct admin_csv_row){.cell = csv->cells};
    (void)csv_init(&parser, CSV_STRICT | CSV_STRICT_FINI | CSV_REPALL_NL);
    csv_set_delim(&parser, (unsigned char)separator);
    for (size_t n, line = 1; good && *text != '\0' && !is_full(csv); text += n, line++) {
        n = strcspn(text, "\r\n");
        n += text[n] != '\0';
        if (csv->end->line == 0)
            csv->end->line = line;
        good = csv_parse(&parser, text, n, on_cell, on_row, csv) == n;
    }
    good = good && csv_fini(&parser, on_cell, on_row, csv) == 0;
    csv->broken_line = good ? 0 : csv->end->line;
    csv->top_end =
        csv->end - csv->rows > ADMIN_CSV_TOP_ROWS ? csv->rows + ADMIN_CSV_TOP_ROWS : csv->end;
    csv_free(&parser);
}

/* The number of pieces into which any of these bytes cut the text. */
static size_t count_pieces(const char *text, const char *ends)
{
    size_t n = 1;
    for (; (text = strpbrk(text, ends)) != NULL; text++)
        n++;
    return n;
}

bool admin_csv_read(struct admin_csv *csv, const char *text, size_t (*rate)(void *arg), void *arg)
{
    csv->size = strlen(text) + 1; /* a cell's NUL takes the place of the byte that ends it */
    csv->text = malloc(csv->size);
    csv->cells = (const char **)calloc(count_pieces(text, SEPARATORS "\r\n"), sizeof *csv->cells);
    csv->rows = calloc(count_pieces(text, "\r\n") + 1, sizeof *csv->rows);
    if (!csv->text || !csv->cells || !csv->rows)
        return false;
    const char *named = text + (text[0] == '"');
    if (strncasecmp(named, "sep=", 4) == 0 && strspn(named + 4, SEPARATORS) > 0) {
        text = strchrnul(text, '\n');
        split(csv, text, named[4]);
        if (rate(arg) > 0)
            return true;
    }
    size_t highest = 0;
    char best = ',';
    for (const char *p = SEPARATORS; *p != '\0' && highest != ADMIN_CSV_SURE; p++) {
        if (*p != ',' && !strchr(text, *p))
            continue;
        split(csv, text, *p);
        const size_t rating = rate(arg);
        if (rating > highest) {
            highest = rating;
            best = *p;
        }
    }
    if (csv->separator != best) {
        split(csv, text, best);
        (void)rate(arg);
    }
    return true;
}

void admin_csv_close(struct admin_csv *csv)
{
    if (csv->text)
        explicit_bzero(csv->text, csv->size);
    free(csv->text);
    free((void *)csv->cells);
    free(csv->rows);
}

/* ---- cells ---- */

const char *admin_csv_cell(const struct admin_csv_row *row, size_t column)
{
    return row && column >= 1 && column <= row->cells ? row->cell[column - 1] : "";
}

bool admin_csv_is_wider(const struct admin_csv_row *row, const struct admin_csv_row *header)
{
    for (size_t i = header->cells; i < row->cells; i++)
        if (row->cell[i][0] != '\0')
            return true;
    return false;
}

const char *admin_csv_name(struct proto_str name, char out[PROTO_PLAIN_MAX])
{
    (void)proto_plain(name, out);
    for (char *p = out; (p = strpbrk(p, " -")) != NULL;)
        *p = '_';
    return out;
}

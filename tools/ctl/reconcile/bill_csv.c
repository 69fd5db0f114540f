/* SPDX-License-Identifier: Apache-2.0
 * Reads an export from CSV, as providers write it and spreadsheets save it.
 *
 * - The head line is the first that has the column of the day, and one with figures. The separator
 *   is the one of , ; tab and | that gives such a line. What is above it is skipped.
 * - Blank rows, repeated head lines, sums, notes and other columns are skipped.
 * - The first number that shows a decimal mark decides it for the whole file.
 */
#include "proto/admin/csv.h"
#include "proto/text.h"
#include "tools/ctl/reconcile/bill.h"
#include "tools/ctl/reconcile/cell.h"

enum {
    CELLS_MAX = 256, /* of a row; further ones are skipped */
    CELL_MAX = 160,  /* bytes; a longer cell is cut, and is still too long for its column */
};

/* Each is also the name of its column, unless the map has another one that the file has. */
static const char *const fields[BILL_FIELDS] = {"day",
                                                "model",
                                                "service_tier",
                                                "input_tokens",
                                                "uncached_tokens",
                                                "cached_tokens",
                                                "cache_write_tokens",
                                                "cache_write_1h_tokens",
                                                "output_tokens",
                                                "cost",
                                                "cents"};

struct sheet {
    struct bill *b;
    const char *file;
    char mark;
    uint64_t hash;
    struct admin_csv csv;
    const struct admin_csv_row *head, *row; /* `row` is being read */
    size_t column[BILL_FIELDS];             /* from 1; 0: it has none */
};

/* ---- the map ---- */

/* The field whose name and "=" begin the text; BILL_FIELDS: none. */
static enum bill_field field_at(const char *text)
{
    const struct proto_str name = {text, (uint32_t)strcspn(text, "=,")};
    enum bill_field f = 0;
    while (f < BILL_FIELDS && (text[name.n] != '=' || proto_plain_word(fields[f], name).n == 0))
        f++;
    return f;
}

/* The name of a column may have commas, but none before the next "=". */
static const char *end_of_name(const char *name)
{
    const char *next = strchr(name, '='),
               *comma = next ? memrchr(name, ',', (size_t)(next - name)) : NULL;
    return comma ? comma : name + strlen(name);
}

bool bill_map(struct bill *b, const char *text)
{
    while (*text) {
        const enum bill_field field = field_at(text);
        if (field == BILL_FIELDS) {
            char room[256];
            struct proto_text all = proto_text_over(room, sizeof room);
            for (unsigned f = 0; f < BILL_FIELDS; f++) {
                proto_text_put(&all, f > 0 ? ", " : "");
                proto_text_put(&all, fields[f]);
            }
            return bill_fail(b, "--map: expected FIELD=COLUMN at '%s'. The fields are %s", text,
                             room);
        }
        if (b->mapped == BILL_MAP_MAX)
            return bill_fail(b, "--map names more than %d columns", BILL_MAP_MAX);
        const char *name = strchr(text, '=') + 1, *end = end_of_name(name);
        b->map[b->mapped++] =
            (struct bill_column){.field = field, .name = {name, (uint32_t)(end - name)}};
        text = end + (*end == ',');
    }
    return true;
}

/* ---- the head line ---- */

/* The first column after `after` with that name; 0: none. */
static size_t column_named(const struct sheet *s, struct proto_str name, size_t after)
{
    char wanted[PROTO_PLAIN_MAX], found[PROTO_PLAIN_MAX];
    (void)admin_csv_name(name, wanted);
    for (size_t i = after; *wanted && i < s->head->cells; i++)
        if (strcmp(admin_csv_name(proto_str_of(s->head->cell[i]), found), wanted) == 0)
            return i + 1;
    return 0;
}

static bool has_tokens(const struct sheet *s)
{
    return s->column[BILL_FIELD_input] || s->column[BILL_FIELD_uncached] ||
           s->column[BILL_FIELD_output];
}

static bool has_cost(const struct sheet *s)
{
    return s->column[BILL_FIELD_cost] || s->column[BILL_FIELD_cents];
}

static void find_columns(struct sheet *s)
{
    for (unsigned f = 0; f < BILL_FIELDS; f++)
        s->column[f] = column_named(s, proto_str_of(fields[f]), 0);
    for (const struct bill_column *c = s->b->map; c < s->b->map + s->b->mapped; c++) {
        const size_t column = column_named(s, c->name, 0);
        for (unsigned f = 0; f < BILL_FIELDS && column != 0; f++)
            s->column[f] = f == c->field ? column : s->column[f] == column ? 0 : s->column[f];
    }
}

static size_t find_head(void *arg)
{
    struct sheet *s = arg;
    for (s->head = s->csv.rows; s->head < s->csv.top_end; s->head++) {
        find_columns(s);
        if (s->column[BILL_FIELD_day] && (has_tokens(s) || has_cost(s)))
            return ADMIN_CSV_SURE;
    }
    return 0;
}

static bool check_head(const struct sheet *s)
{
    struct bill *b = s->b;
    if (s->head == s->csv.top_end)
        return bill_fail(b,
                         "%s has no head line with the column 'day', and 'cost' or 'input_tokens'. "
                         "Name its columns, as --map 'day=Date,model=Model,input_tokens=Input,"
                         "output_tokens=Output,cost=Amount'",
                         s->file);
    for (struct bill_column *c = b->map; c < b->map + b->mapped; c++)
        c->found |= column_named(s, c->name, 0) != 0;
    for (unsigned f = 0; f < BILL_FIELDS; f++) {
        const char *name = admin_csv_cell(s->head, s->column[f]);
        if (column_named(s, proto_str_of(name), s->column[f]))
            return bill_fail(b, "%s has the column '%s' twice", s->file, name);
    }
    if (has_tokens(s) && !s->column[BILL_FIELD_model])
        return bill_fail(b, "%s has tokens, but no column 'model': name it with --map model=COLUMN",
                         s->file);
    return true;
}

/* ---- figures ---- */

static const char *cell_of(const struct sheet *s, enum bill_field f)
{
    return admin_csv_cell(s->row, s->column[f]);
}

/* In a row with a date, "Total Rewards" is a project. To skip it would make the bill too small. */
static bool is_skipped(const struct sheet *s)
{
    int64_t time_us;
    const char *day = cell_of(s, BILL_FIELD_day);
    const bool dated = cell_time(proto_str_of(day), s->b->first, &time_us);
    const bool is_total = cell_is_total(day, " :") ||
                          cell_is_total(s->row->cell[0], dated ? ":" : " :") ||
                          cell_is_total(cell_of(s, BILL_FIELD_model), " :");
    const bool is_head = strcmp(day, admin_csv_cell(s->head, s->column[BILL_FIELD_day])) == 0;
    return is_total || is_head || (s->row->filled == 1 && !dated);
}

static bool refuse(const struct sheet *s, enum bill_field f, const char *why)
{
    return bill_fail(s->b, "%s, line %zu: %s '%s' %s", s->file, s->row->line, fields[f],
                     cell_of(s, f), why);
}

/* An empty cell is 0. */
static bool read_figure(const struct sheet *s, enum bill_field f, int64_t *figure)
{
    char number[PROTO_PLAIN_MAX];
    const struct proto_str cell = proto_str_of(cell_of(s, f));
    const bool money = f >= BILL_FIELD_cost;
    if (cell.n == 0)
        return true;
    if (cell_number(cell, s->mark, number) &&
        (money ? cell_money(proto_str_of(number), f == BILL_FIELD_cents, figure)
               : cell_count(proto_str_of(number), figure)))
        return true;
    if (!s->mark && strpbrk(cell.p, ".,") && cell_number(cell, '.', number))
        return refuse(s, f, "can be read in two ways: give --decimal point or --decimal comma");
    if (s->mark && strchr(cell.p, s->mark == '.' ? ',' : '.'))
        return refuse(s, f,
                      s->mark == '.' ? "is no number with a decimal point, as the others are"
                                     : "is no number with a decimal comma, as the others are");
    return refuse(s, f, money ? "is no amount of US dollars" : "is no whole number of tokens");
}

static bool read_tokens(const struct sheet *s, const int64_t *figure, struct bill_row *row)
{
    static const int64_t none[PROTO_UNIT_request];
    const bool sum = !s->column[BILL_FIELD_uncached];
    row->tokens[PROTO_UNIT_input] = figure[sum ? BILL_FIELD_input : BILL_FIELD_uncached];
    row->tokens[PROTO_UNIT_cache_read] = figure[BILL_FIELD_cached];
    row->tokens[PROTO_UNIT_cache_write] = figure[BILL_FIELD_cache_write];
    row->tokens[PROTO_UNIT_cache_write_1h] = figure[BILL_FIELD_cache_write_1h];
    row->tokens[PROTO_UNIT_output] = figure[BILL_FIELD_output];
    row->any_input = sum && !s->column[BILL_FIELD_cached] && !s->column[BILL_FIELD_cache_write];
    row->class = bill_class(cell_of(s, BILL_FIELD_tier));
    row->has_tokens = memcmp(row->tokens, none, sizeof none) != 0;
    if (sum && !bill_take_parts(row))
        return refuse(s, BILL_FIELD_input,
                      "is less than its cached part. If the column leaves that out, map it as "
                      "uncached_tokens");
    return !row->has_tokens || bill_set_model(row, proto_str_of(cell_of(s, BILL_FIELD_model))) ||
           refuse(s, BILL_FIELD_model, "is no name of a model");
}

static bool read_row(struct sheet *s)
{
    int64_t figure[BILL_FIELDS] = {0};
    struct bill_row row = {.file = s->file, .source = s->hash | BILL_CSV, .has_cost = has_cost(s)};
    if (is_skipped(s))
        return true;
    if (admin_csv_is_wider(s->row, s->head))
        return bill_fail(s->b,
                         "%s, line %zu, has more cells than the head line. A number with a "
                         "comma needs quotation marks",
                         s->file, s->row->line);
    if (!cell_time(proto_str_of(cell_of(s, BILL_FIELD_day)), s->b->first, &row.time_us))
        return refuse(s, BILL_FIELD_day,
                      "is no date as 2027-01-31. For dates as 01/02/2027, give --dates dmy or mdy");
    for (unsigned f = BILL_FIELD_input; f < BILL_FIELDS; f++)
        if (!read_figure(s, f, &figure[f]))
            return false;
    const enum bill_field cost = s->column[BILL_FIELD_cost] ? BILL_FIELD_cost : BILL_FIELD_cents;
    row.cost = figure[cost];
    if (!read_tokens(s, figure, &row))
        return false;
    if (row.has_tokens && row.has_cost && !cell_of(s, cost)[0])
        return refuse(s, cost, "is empty, but the row has tokens");
    return bill_add(s->b, &s->b->rows, &row, sizeof row);
}

static bool read_rows(struct sheet *s)
{
    for (s->row = s->head + 1; s->row < s->csv.end; s->row++)
        for (unsigned f = BILL_FIELD_input; f < BILL_FIELDS && !s->mark && !is_skipped(s); f++)
            s->mark = cell_mark(proto_str_of(cell_of(s, f)), f < BILL_FIELD_cost);
    for (s->row = s->head + 1; s->row < s->csv.end; s->row++)
        if (!read_row(s))
            return false;
    return s->csv.broken_line == 0 ||
           bill_fail(s->b, "%s, line %zu: a quotation mark is not closed, or stands inside a cell",
                     s->file, s->csv.broken_line);
}

bool bill_read_csv(struct bill *b, const char *file, const char *text)
{
    struct sheet s = {.b = b, .file = file, .mark = b->decimal, .hash = bill_hash(text)};
    for (size_t at = 0; at < b->sheets.end; at += sizeof s.hash)
        if (memcmp(b->sheets.base + at, &s.hash, sizeof s.hash) == 0)
            return true;
    s.csv = (struct admin_csv){.columns_max = CELLS_MAX, .cell_max = CELL_MAX};
    const bool good = admin_csv_read(&s.csv, text, find_head, &s) ? check_head(&s) && read_rows(&s)
                                                                  : bill_fail(b, "no memory");
    admin_csv_close(&s.csv);
    return good && bill_add(b, &b->sheets, &s.hash, sizeof s.hash);
}

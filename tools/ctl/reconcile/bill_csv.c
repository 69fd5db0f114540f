/* SPDX-License-Identifier: Apache-2.0
 * Reads an export from CSV, as providers write it and spreadsheets save it.
 *
 * - The head line is the first that has the column of the day, and one with figures. The separator
 *   is the one of , ; tab and | that gives such a line. What is above it is skipped.
 * - Blank rows, repeated head lines, sums, notes and other columns are skipped.
 * - The file is read twice: first its numbers tell its decimal mark.
 */
#include "proto/base/typed.h"
#include "proto/text.h"
#include "proto/wire.h"
#include "tools/ctl/reconcile/bill.h"
#include "tools/ctl/reconcile/cell.h"

#include <csv.h>
#include <ctype.h>

enum {
    CELLS_MAX = 256, /* of a row; further ones are skipped */
    CELL_MAX = 160,  /* bytes; a longer cell is cut, and is still too long for its column */
    TOP_MAX = 50,    /* lines that may be the head line */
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
    const char *file, *text;
    char separator, mark;
    uint64_t hash;
    size_t head_line, head_cells;
    size_t column[BILL_FIELDS]; /* from 1; 0: it has none */
    char day_head[CELL_MAX + 1];
    /* One pass over the text. `on_row` returns false to end it. */
    bool (*on_row)(struct sheet *s);
    bool ended;
    size_t line, cells, filled;
    char cell[CELLS_MAX + 1][CELL_MAX + 1]; /* from 1 */
};

/* ---- the map ---- */

static void put_fields(struct proto_text *t)
{
    for (unsigned f = 0; f < BILL_FIELDS; f++) {
        proto_text_put(t, f > 0 ? ", " : "");
        proto_text_put(t, fields[f]);
    }
}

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
            put_fields(&all);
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

/* ---- rows of cells ---- */

static void on_cell(void *bytes, size_t n, void *arg)
{
    struct sheet *s = arg;
    struct proto_str text = proto_plain_trim((struct proto_str){n > 0 ? bytes : "", (uint32_t)n});
    if (s->ended || s->cells == CELLS_MAX)
        return;
    char *cell = s->cell[++s->cells];
    if (text.n > CELL_MAX)
        text.n = (uint32_t)base_typed_utf8(text.p, CELL_MAX);
    for (uint32_t i = 0; i < text.n; i++)
        cell[i] = iscntrl((unsigned char)text.p[i]) ? ' ' : text.p[i];
    cell[text.n] = '\0';
    s->filled += text.n > 0;
}

static void on_end(int end, void *arg)
{
    struct sheet *s = arg;
    (void)end;
    if (!s->ended && s->filled > 0 && s->line > s->head_line)
        s->ended = !s->on_row(s);
    s->cells = s->filled = 0;
}

/* Line by line, so that each row knows its line. False: `on_row` has ended it, or quotes are wrong. */
static bool walk(struct sheet *s, bool (*on_row)(struct sheet *s))
{
    struct csv_parser parser;
    bool quoted_well = true;
    s->on_row = on_row;
    s->ended = false;
    s->line = s->cells = s->filled = 0;
    (void)csv_init(&parser, CSV_STRICT_FINI | CSV_STRICT);
    csv_set_delim(&parser, (unsigned char)s->separator);
    for (const char *p = s->text; *p && quoted_well && !s->ended;) {
        size_t n = strcspn(p, "\n");
        n += p[n] == '\n';
        s->line++;
        quoted_well = csv_parse(&parser, p, n, on_cell, on_end, s) == n;
        p += n;
    }
    quoted_well = quoted_well && csv_fini(&parser, on_cell, on_end, s) == 0;
    csv_free(&parser);
    if (!quoted_well && !s->ended)
        return bill_fail(s->b,
                         "%s, line %zu: a quotation mark is not closed, or stands inside a cell",
                         s->file, s->line);
    return !s->ended;
}

static const char *cell_of(const struct sheet *s, enum bill_field f)
{
    return s->column[f] != 0 && s->column[f] <= s->cells ? s->cell[s->column[f]] : "";
}

/* ---- the head line ---- */

/* Letter case does not count, and blank, "-" and "_" are the same. */
static bool is_named(const char *cell, struct proto_str name)
{
    char a[PROTO_PLAIN_MAX], b[PROTO_PLAIN_MAX];
    (void)proto_plain(proto_str_of(cell), a);
    (void)proto_plain(name, b);
    size_t i = 0;
    while (a[i] && b[i] && (a[i] == b[i] || (strchr(" -_", a[i]) && strchr(" -_", b[i]))))
        i++;
    return i > 0 && !a[i] && !b[i];
}

/* The first column after `after` with that name; 0: none. */
static size_t column_named(const struct sheet *s, struct proto_str name, size_t after)
{
    for (size_t i = after + 1; i <= s->cells; i++)
        if (is_named(s->cell[i], name))
            return i;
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

static bool seek_head(struct sheet *s)
{
    find_columns(s);
    if (!s->column[BILL_FIELD_day] || !(has_tokens(s) || has_cost(s)))
        return s->line < TOP_MAX;
    s->head_line = s->line;
    s->head_cells = s->cells;
    return false;
}

/* The cells of the head line are still there. */
static bool check_head(struct sheet *s)
{
    struct bill *b = s->b;
    const size_t *column = s->column;
    s->cells = s->head_cells;
    for (struct bill_column *c = b->map; c < b->map + b->mapped; c++)
        c->found |= column_named(s, c->name, 0) != 0;
    for (unsigned f = 0; f < BILL_FIELDS; f++)
        if (column[f] && column_named(s, proto_str_of(cell_of(s, f)), column[f]))
            return bill_fail(b, "%s has the column '%s' twice", s->file, cell_of(s, f));
    if (has_tokens(s) && !column[BILL_FIELD_model])
        return bill_fail(b, "%s has tokens, but no column 'model': name it with --map model=COLUMN",
                         s->file);
    const char *day = cell_of(s, BILL_FIELD_day);
    memcpy(s->day_head, day, strlen(day) + 1);
    return true;
}

static bool find_head(struct sheet *s)
{
    for (const char *separator = ",;\t|"; *separator && s->head_line == 0; separator++) {
        s->separator = *separator;
        (void)walk(s, seek_head);
    }
    if (s->head_line != 0)
        return check_head(s);
    return bill_fail(
        s->b,
        "%s has no head line with the column 'day', and 'cost' or 'input_tokens'. Name "
        "its columns, as --map 'day=Date,model=Model,input_tokens=Input,"
        "output_tokens=Output,cost=Amount'",
        s->file);
}

/* ---- figures ---- */

/* ends: the signs at which the word ends. */
static bool is_sum(const char *cell, const char *ends)
{
    const struct proto_str word = {cell, (uint32_t)strcspn(cell, ends)};
    return proto_plain_word("total|totals|subtotal|grand|grand total|sum|summe|gesamt", word).n > 0;
}

/* In a row with a date, "Total Rewards" is a project. To skip it would make the bill too small. */
static bool is_skipped(const struct sheet *s)
{
    int64_t time_us;
    const char *day = cell_of(s, BILL_FIELD_day);
    const bool dated = cell_time(proto_str_of(day), s->b->first, &time_us);
    if (is_sum(day, " :") || is_sum(s->cell[1], dated ? ":" : " :") ||
        is_sum(cell_of(s, BILL_FIELD_model), " :") || strcmp(day, s->day_head) == 0)
        return true;
    return s->filled == 1 && !dated;
}

static bool learn_mark(struct sheet *s)
{
    for (unsigned f = BILL_FIELD_input; f < BILL_FIELDS && !s->mark && !is_skipped(s); f++)
        s->mark = cell_mark(proto_str_of(cell_of(s, f)), f < BILL_FIELD_cost);
    return !s->mark;
}

static bool refuse(const struct sheet *s, enum bill_field f, const char *why)
{
    return bill_fail(s->b, "%s, line %zu: %s '%s' %s", s->file, s->line, fields[f], cell_of(s, f),
                     why);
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
    for (size_t i = s->head_cells + 1; i <= s->cells; i++)
        if (s->cell[i][0])
            return bill_fail(s->b,
                             "%s, line %zu, has more cells than the head line. A number with a "
                             "comma needs quotation marks",
                             s->file, s->line);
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

bool bill_read_csv(struct bill *b, const char *file, const char *text)
{
    struct sheet s = {
        .b = b, .file = file, .text = text, .mark = b->decimal, .hash = bill_hash(text)};
    for (size_t at = 0; at < b->sheets.end; at += sizeof s.hash)
        if (memcmp(b->sheets.base + at, &s.hash, sizeof s.hash) == 0)
            return true;
    if (!find_head(&s) || !bill_add(b, &b->sheets, &s.hash, sizeof s.hash))
        return false;
    (void)walk(&s, learn_mark);
    return walk(&s, read_row);
}

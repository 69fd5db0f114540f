/* SPDX-License-Identifier: Apache-2.0
 * Reads an export from CSV, as providers write it and spreadsheets save it.
 *
 * - The head line is the first that has the column of the day, and one with figures. The separator
 *   is the one of , ; tab and | that gives such a line. What is above it is skipped.
 * - The files of OpenAI's and Anthropic's consoles are known by their head line.
 * - Blank rows, repeated head lines, sums, notes and other columns are skipped.
 * - The first number that shows a decimal mark decides it for the whole file. So does the first
 *   date that shows the order of day and month.
 */
#include "proto/admin/import/csv.h"
#include "proto/message/billing.h"
#include "proto/text/text.h"
#include "tools/ctl/reconcile/bill.h"
#include "tools/ctl/reconcile/cell.h"

enum {
    CELLS_MAX = 256, /* of a row; further ones are skipped */
    CELL_MAX = 160,  /* bytes; a longer cell is cut, and is still too long for its column */
};

enum layout { OWN, OPENAI, ANTHROPIC, LAYOUTS };

/* A field's column is the one that the map names, or else the one with the field's own name, or
 * else the one of the file's layout. */
static const char *const names[BILL_FIELDS][LAYOUTS] = {
#define X(field, ...) {__VA_ARGS__},
    BILL_COLUMNS(X)
#undef X
};

struct sheet {
    struct bill *b;
    const char *file;
    char mark, first; /* These are like `decimal` and `first` of struct bill. */
    enum layout layout;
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
    while (f < BILL_FIELDS && (text[name.n] != '=' || proto_plain_word(names[f][OWN], name).n == 0))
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
                proto_text_put(&all, f > 0 && names[f][OWN][0] ? ", " : "");
                proto_text_put(&all, names[f][OWN]);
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

static size_t column_of(const struct sheet *s, enum bill_field f, enum layout layout)
{
    return column_named(s, proto_str_of(names[f][layout]), 0);
}

/* For a kind of usage that was not used, OpenAI writes only the four columns of the times. */
static bool is_unused(const struct sheet *s)
{
    return s->layout == OPENAI && s->head->filled == 4 && !has_tokens(s) && !has_cost(s);
}

static void find_columns(struct sheet *s)
{
    s->layout = column_of(s, BILL_FIELD_day, ANTHROPIC) ? ANTHROPIC : OWN;
    if (column_of(s, BILL_FIELD_start, OPENAI) && column_of(s, BILL_FIELD_day, OPENAI))
        s->layout = OPENAI;
    for (unsigned f = 0; f < BILL_FIELDS; f++)
        s->column[f] = column_of(s, f, column_of(s, f, OWN) ? OWN : s->layout);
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
        if (s->column[BILL_FIELD_day] && (has_tokens(s) || has_cost(s) || is_unused(s)))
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

/* OpenAI's seconds come first, because a spreadsheet may have rewritten the date. */
static bool read_time(const struct sheet *s, char first, int64_t *us)
{
    return cell_time(proto_str_of(cell_of(s, BILL_FIELD_start)), first, us) ||
           cell_time(proto_str_of(cell_of(s, BILL_FIELD_day)), first, us);
}

/* Files that were joined have several head lines, and each may begin with a byte order mark. */
static bool is_head(const struct sheet *s)
{
    const char *day = cell_of(s, BILL_FIELD_day);
    day += strncmp(day, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
    return strcmp(day, admin_csv_cell(s->head, s->column[BILL_FIELD_day])) == 0;
}

/* In a row with a date, "Total Rewards" is a project. To skip it would make the bill too small. */
static bool is_skipped(const struct sheet *s)
{
    int64_t time_us;
    const char *day = cell_of(s, BILL_FIELD_day);
    const bool dated = read_time(s, s->first, &time_us);
    const bool is_total = cell_is_total(day, " :") ||
                          cell_is_total(s->row->cell[0], dated ? ":" : " :") ||
                          cell_is_total(cell_of(s, BILL_FIELD_model), " :");
    return is_total || is_head(s) || (s->row->filled == 1 && !dated);
}

static bool refuse(const struct sheet *s, enum bill_field f, const char *why)
{
    const char *name = names[f][names[f][s->layout][0] ? s->layout : OWN];
    return bill_fail(s->b, "%s, line %zu: %s '%s' %s", s->file, s->row->line, name, cell_of(s, f),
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
    char number[PROTO_PLAIN_MAX];
    const bool sum = !s->column[BILL_FIELD_uncached];
    const bool batch = proto_plain_word("true", proto_str_of(cell_of(s, BILL_FIELD_batch))).n > 0;
    row->tokens[PROTO_UNIT_input] = figure[sum ? BILL_FIELD_input : BILL_FIELD_uncached];
    row->tokens[PROTO_UNIT_cache_read] = figure[BILL_FIELD_cached];
    row->tokens[PROTO_UNIT_cache_write] = figure[BILL_FIELD_cache_write];
    row->tokens[PROTO_UNIT_cache_write_1h] = figure[BILL_FIELD_cache_write_1h];
    row->tokens[PROTO_UNIT_output] = figure[BILL_FIELD_output];
    row->tokens[PROTO_UNIT_audio_input] = figure[BILL_FIELD_audio_input];
    row->tokens[PROTO_UNIT_audio_cache_read] = figure[BILL_FIELD_audio_cached];
    row->tokens[PROTO_UNIT_audio_output] = figure[BILL_FIELD_audio_output];
    row->tokens[PROTO_UNIT_image_input] = figure[BILL_FIELD_image_input];
    row->tokens[PROTO_UNIT_image_output] = figure[BILL_FIELD_image_output];
    if (!cell_number(proto_str_of(cell_of(s, BILL_FIELD_requests)), s->mark, number) ||
        !cell_count(proto_str_of(number), &row->calls))
        row->calls = 0;
    row->any_input = sum && !s->column[BILL_FIELD_cached] && !s->column[BILL_FIELD_cache_write];
    bill_set_terms(row, batch ? "batch" : cell_of(s, BILL_FIELD_tier),
                   cell_of(s, BILL_FIELD_window), cell_of(s, BILL_FIELD_speed),
                   cell_of(s, BILL_FIELD_geo));
    row->has_tokens = memcmp(row->tokens, none, sizeof none) != 0;
    if (sum && !bill_take_parts(row, s->layout == OPENAI))
        return refuse(s, BILL_FIELD_input,
                      "is less than its cached part. If the column leaves that out, map it as "
                      "uncached_tokens");
    return !row->has_tokens || bill_set_model(row, proto_str_of(cell_of(s, BILL_FIELD_model))) ||
           refuse(s, BILL_FIELD_model,
                  "is no name of a model: download the usage grouped by model");
}

/* The rows of OpenAI's files must add up to whole days. */
static bool check_bucket(const struct sheet *s, int64_t start_us)
{
    int64_t end_us;
    if (!cell_time(proto_str_of(cell_of(s, BILL_FIELD_end)), 0, &end_us))
        return true;
    if (start_us / BILL_DAY_US != (end_us - 1) / BILL_DAY_US)
        return refuse(s, BILL_FIELD_end, "is on another day (UTC): download it by day or by hour");
    return s->row > s->head + 1 || start_us % BILL_DAY_US == 0 || start_us < s->b->since_us ||
           refuse(s, BILL_FIELD_day, "is not midnight (UTC): give the next day as --since");
}

/* A cell of cached tokens or of sound is often empty, and so are those of a row with only a cost. */
static void note_empty_cell(const struct sheet *s, const struct bill_row *row)
{
    static const enum bill_field needed[] = {BILL_FIELD_input, BILL_FIELD_uncached,
                                             BILL_FIELD_output};
    bool empty = false;
    if (!row->has_tokens && !cell_of(s, BILL_FIELD_model)[0])
        return;
    for (size_t i = 0; i < sizeof needed / sizeof *needed; i++)
        empty |= s->column[needed[i]] && !cell_of(s, needed[i])[0];
    if (empty && s->b->empty_cells++ == 0) {
        s->b->empty_file = s->file;
        s->b->empty_line = s->row->line;
    }
}

static bool read_row(struct sheet *s)
{
    int64_t figure[BILL_FIELDS] = {0};
    struct bill_row row = {
        .file = s->file, .source = s->hash | BILL_CSV, .saved_us = s->b->saved_us};
    const char *workspace = cell_of(s, BILL_FIELD_workspace);
    const struct proto_str currency = proto_str_of(cell_of(s, BILL_FIELD_currency));
    if (is_skipped(s))
        return true;
    if (admin_csv_is_wider(s->row, s->head))
        return bill_fail(s->b,
                         "%s, line %zu, has more cells than the head line. A number with a "
                         "comma needs quotation marks",
                         s->file, s->row->line);
    if (!read_time(s, s->first, &row.time_us))
        return refuse(s, BILL_FIELD_day,
                      "is no date as 2027-01-31. For dates as 01/02/2027, give --dates dmy or mdy");
    if (has_cost(s) && currency.n > 0 && proto_plain_word("usd|$|us$", currency).n == 0)
        return refuse(s, BILL_FIELD_currency, "is not USD, the only one that Holdfast has");
    for (unsigned f = BILL_FIELD_input; f < BILL_FIELDS; f++)
        if (!read_figure(s, f, &figure[f]))
            return false;
    const enum bill_field cost = s->column[BILL_FIELD_cost] ? BILL_FIELD_cost : BILL_FIELD_cents;
    row.cost = figure[cost];
    /* OpenAI writes a row with empty cells for a time without use. */
    row.has_cost = has_cost(s) && (s->layout != OPENAI || cell_of(s, cost)[0]);
    row.workspace = workspace[0] ? bill_hash(workspace) : 0;
    if (!check_bucket(s, row.time_us) || !read_tokens(s, figure, &row))
        return false;
    if ((row.has_tokens || currency.n > 0) && has_cost(s) && !cell_of(s, cost)[0])
        return refuse(s, cost, row.has_tokens ? "is empty, but the row has tokens" : "is empty");
    note_empty_cell(s, &row);
    return bill_add(s->b, &s->b->rows, &row, sizeof row);
}

static void detect_formats(struct sheet *s)
{
    int64_t us;
    for (s->row = s->head + 1; s->row < s->csv.end; s->row++) {
        if (!s->first && read_time(s, 'd', &us) != read_time(s, 'm', &us))
            s->first = read_time(s, 'd', &us) ? 'd' : 'm';
        for (unsigned f = BILL_FIELD_input; f < BILL_FIELDS && !s->mark && !is_skipped(s); f++)
            s->mark = cell_mark(proto_str_of(cell_of(s, f)), f < BILL_FIELD_cost);
    }
}

/* The rows from `first` on are one download. If all its costs are whole cents, they are rounded.
 * Returns the index of the next row. */
static size_t end_download(const struct sheet *s, size_t first)
{
    size_t n;
    struct bill_row *rows = bill_rows(s->b, &n);
    int64_t seen_us = 0, rounding = PROTO_CENT / 2;
    for (size_t i = first; i < n; i++) {
        if ((rows[i].has_tokens || rows[i].cost > 0) && rows[i].time_us > seen_us)
            seen_us = rows[i].time_us;
        rounding = rows[i].cost % PROTO_CENT == 0 ? rounding : 0;
    }
    for (size_t i = first; i < n; i++) {
        rows[i].seen_us = seen_us;
        rows[i].rounding = rows[i].has_cost ? rounding : 0;
    }
    return n;
}

static bool read_rows(struct sheet *s)
{
    size_t first;
    (void)bill_rows(s->b, &first);
    detect_formats(s);
    for (s->row = s->head + 1; s->row < s->csv.end && !is_unused(s); s->row++) {
        if (!read_row(s))
            return false;
        if (is_head(s) || s->row + 1 == s->csv.end)
            first = end_download(s, first);
    }
    return s->csv.broken_line == 0 ||
           bill_fail(s->b, "%s, line %zu: a quotation mark is not closed, or stands inside a cell",
                     s->file, s->csv.broken_line);
}

bool bill_read_csv(struct bill *b, const char *file, const char *text)
{
    struct sheet s = {
        .b = b, .file = file, .mark = b->decimal, .first = b->first, .hash = bill_hash(text)};
    for (size_t at = 0; at < b->sheets.end; at += sizeof s.hash)
        if (memcmp(b->sheets.base + at, &s.hash, sizeof s.hash) == 0)
            return true;
    s.csv = (struct admin_csv){.columns_max = CELLS_MAX, .cell_max = CELL_MAX};
    const bool good = admin_csv_read(&s.csv, text, find_head, &s) ? check_head(&s) && read_rows(&s)
                                                                  : bill_fail(b, "no memory");
    admin_csv_close(&s.csv);
    return good && bill_add(b, &b->sheets, &s.hash, sizeof s.hash);
}

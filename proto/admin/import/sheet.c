/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/import/sheet.h"

#include "proto/admin/import/csv.h"
#include "proto/admin/import/sheet_words.h"
#include "proto/secret/address.h"
#include "proto/text/text.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

enum {
    CELLS_MAX = 256, /* of a row; further ones are skipped */
    CELL_MAX = 320,  /* bytes; a longer cell is cut, and is still too long for its column */
    QUOTE_MAX = 48,  /* bytes of a cell in a message */
    ROWS_READ = 2 * ADMIN_SHEET_ROWS_MAX + 1, /* a file that has so many rows is refused */
};
enum column { EMAIL, ROLE, TEAM, STATUS, COLUMNS };
_Static_assert((int)STATUS == SHEET_STATUS && (int)COLUMNS == ADMIN_SHEET_COLUMNS, "one order");

static const char *const column_names[COLUMNS] = {"email", "role", "team", "status"};

char *admin_sheet_file(const char *path, char why[BASE_TYPED_WHY])
{
    return admin_csv_file(path, ADMIN_SHEET_FILE_MAX, why);
}

/* ---- cells ---- */

/* What the rows mean, if the text is split at one separator. */
struct grid {
    const struct admin_sheet *sheet;
    const struct admin_csv *csv;
    const struct admin_csv_row *head; /* NULL: there is none */
    size_t column[COLUMNS];           /* from 1; 0: there is none */
    const char *twice;                /* a column that the head line has twice */
    const char *absent;               /* a chosen column that the file does not have */
    size_t addresses;                 /* in the column that has most */
    struct sheet_name name[CELLS_MAX + 1];
    uint16_t addresses_in[CELLS_MAX + 1];
};

static bool tells_status(const struct grid *g, size_t column)
{
    return g->name[column].kind >= SHEET_STATUS && g->name[column].kind <= SHEET_END;
}

static bool is_address(const char *cell)
{
    char address[PROTO_ADDRESS_MAX + 1];
    return address_read(proto_str_of(cell), address) == NULL;
}

/* ---- the head line ---- */

static size_t first_address(const struct admin_csv_row *row)
{
    for (size_t i = 1; i <= row->cells; i++)
        if (is_address(admin_csv_cell(row, i)))
            return i;
    return 0;
}

/* The index of the cell that has this text; 0: none. */
static size_t index_of(const struct admin_csv_row *row, const char *text)
{
    for (size_t i = 1; row && text && i <= row->cells; i++)
        if (strcasecmp(admin_csv_cell(row, i), text) == 0)
            return i;
    return 0;
}

/* How much the row looks like a head line. 0: it names neither an address nor a role. */
static unsigned likeness(const struct grid *g, const struct admin_csv_row *row)
{
    unsigned sure = index_of(row, g->sheet->chosen[EMAIL]) ? CELLS_MAX : 0, others = 0;
    for (size_t i = 1; i <= row->cells; i++) {
        const struct sheet_name name = sheet_name_of(admin_csv_cell(row, i));
        if (name.kind == SHEET_EMAIL || name.kind == SHEET_ROLE)
            sure += name.kind == SHEET_EMAIL && name.rank < SHEET_RANK_VAGUE ? 3 : 1;
        else
            others += name.kind != SHEET_UNKNOWN;
    }
    return sure > 0 ? sure + others : 0;
}

/* The likeliest row above the addresses. A title may have an address, too, so a row that surely is a
 * head line also counts below one. */
static void find_head(struct grid *g)
{
    unsigned best = 1;
    for (const struct admin_csv_row *row = g->csv->rows; row < g->csv->top_end; row++) {
        const bool has_address = first_address(row) != 0;
        if (has_address && g->head)
            break;
        const unsigned like = has_address ? 0 : likeness(g, row);
        if (has_address) {
            best = 3;
        } else if (like >= best) {
            best = like;
            g->head = row;
        }
    }
}

/* Returns the number of columns that have addresses. */
static size_t count_addresses(struct grid *g)
{
    size_t columns = 0;
    for (const struct admin_csv_row *row = g->head ? g->head + 1 : g->csv->rows; row < g->csv->end;
         row++) {
        for (size_t k = 1; k <= row->cells; k++) {
            if (!is_address(admin_csv_cell(row, k)))
                continue;
            columns += g->addresses_in[k]++ == 0;
            g->addresses = g->addresses_in[k] > g->addresses ? g->addresses_in[k] : g->addresses;
        }
    }
    return columns;
}

/* Without a known name, the row above the first address is the head line if it tells addresses apart.
 * Without a head line, two addresses side by side are unclear. */
static void guess_head(struct grid *g, size_t columns)
{
    const struct admin_csv_row *row = g->csv->rows, *above = NULL;
    size_t at = 0;
    while (row < g->csv->end && (at = first_address(row)) == 0)
        above = row++;
    const char *name = admin_csv_cell(above, at);
    if (name[0] != '\0' && !strchr(name, '@') &&
        (columns > 1 || sheet_name_of(name).kind == SHEET_NOT_OWN)) {
        g->head = above;
    } else if (at != 0 && !is_address(admin_csv_cell(row, at + 1))) {
        g->column[EMAIL] = at;
    }
}

/* The lowest rank wins, but a column with addresses wins over one without. A column of an unknown name
 * counts only if it has addresses. UINT32_MAX: the column is not of this kind. */
static uint32_t rank_of(const struct grid *g, size_t index, enum column c)
{
    enum { EMPTY = 256, UNKNOWN = 512, VAGUE_AND_EMPTY = 768 };
    const struct sheet_name name = g->name[index];
    if (c == EMAIL && name.kind == SHEET_UNKNOWN && g->addresses_in[index] > 0)
        return UNKNOWN;
    if (name.kind != c)
        return UINT32_MAX;
    if (c != EMAIL || g->addresses_in[index] > 0)
        return name.rank;
    return (uint32_t)(name.rank + (name.rank < SHEET_RANK_VAGUE ? EMPTY : VAGUE_AND_EMPTY));
}

static void find_column(struct grid *g, enum column c)
{
    uint32_t best = UINT32_MAX;
    bool twice = false;
    for (size_t i = 1; i <= CELLS_MAX; i++) {
        const uint32_t rank = rank_of(g, i, c);
        twice = rank < best ? false : twice || (rank == best && rank != UINT32_MAX);
        g->column[c] = rank < best ? i : g->column[c];
        best = rank < best ? rank : best;
    }
    if (twice && g->name[g->column[c]].kind == c)
        g->twice = column_names[c];
    if (twice && c == EMAIL)
        g->column[c] = 0;
}

static void choose_column(struct grid *g, enum column c, const char *chosen)
{
    int64_t number;
    g->column[c] = index_of(g->head, chosen);
    if (g->column[c] == 0 && proto_plain_integer(proto_str_of(chosen), &number) && number > 0 &&
        number <= CELLS_MAX)
        g->column[c] = (size_t)number;
    if (g->column[c] == 0 && (c == EMAIL || strcasecmp(chosen, "none") != 0))
        g->absent = chosen;
    for (size_t i = 1; c == STATUS && i <= CELLS_MAX; i++)
        if (i != g->column[c])
            g->name[i].kind = SHEET_UNKNOWN;
        else if (!tells_status(g, i))
            g->name[i].kind = SHEET_STATUS;
}

/* Rates a separator: first by the number of addresses, then by a head line, then by its quotes. */
static size_t find_columns(void *arg)
{
    struct grid *g = arg;
    *g = (struct grid){.sheet = g->sheet, .csv = g->csv};
    find_head(g);
    const size_t columns = count_addresses(g);
    if (!g->head)
        guess_head(g, columns);
    for (size_t i = 1; i <= CELLS_MAX; i++)
        g->name[i] = g->head && i <= g->head->cells ? sheet_name_of(admin_csv_cell(g->head, i))
                                                    : (struct sheet_name){SHEET_UNKNOWN, 0};
    for (enum column c = EMAIL; c < COLUMNS; c++)
        if (g->sheet->chosen[c])
            choose_column(g, c, g->sheet->chosen[c]);
        else if (g->head && c != STATUS)
            find_column(g, c);
        else if (c != EMAIL && c != STATUS && g->column[EMAIL] != 0)
            g->column[c] = g->column[EMAIL] + c;
    return g->addresses * 4 + (g->head ? 2 : 0) + (g->csv->broken_line == 0);
}

/* ---- the sheet ---- */

static void put_cut(struct proto_text *t, const char *before, const char *cell, const char *after)
{
    proto_text_put(t, before);
    proto_text_raw(t, cell, base_typed_utf8(cell, strnlen(cell, QUOTE_MAX)));
    proto_text_put(t, after);
}

/* Writes nothing if no cell says that the person has left. */
static void put_left(struct proto_text *t, const struct grid *g, const struct admin_csv_row *row)
{
    for (size_t i = 1; t->n == 0 && i <= CELLS_MAX; i++) {
        if (!sheet_says_left(g->name[i].kind, admin_csv_cell(row, i), g->sheet->now_us))
            continue;
        put_cut(t, "is not active: '", admin_csv_cell(g->head, i), "' is ");
        put_cut(t, "'", admin_csv_cell(row, i), "'");
    }
}

static yyjson_mut_val *people_of(yyjson_mut_doc *doc, const struct grid *g)
{
    yyjson_mut_val *people = yyjson_mut_arr(doc);
    const char *head = admin_csv_cell(g->head, g->column[EMAIL]);
    char why[4 * QUOTE_MAX];
    for (const struct admin_csv_row *row = g->csv->rows; row < g->csv->end; row++) {
        const bool above = g->head && row <= g->head;
        const size_t at = above ? first_address(row) : g->column[EMAIL];
        const bool repeats_head = head[0] && strcmp(head, admin_csv_cell(row, at)) == 0;
        if (above ? at == 0 : repeats_head)
            continue;
        yyjson_mut_val *to = yyjson_mut_arr_add_obj(doc, people);
        yyjson_mut_obj_add_uint(doc, to, "line", row->line);
        yyjson_mut_obj_add_strcpy(doc, to, column_names[EMAIL], admin_csv_cell(row, at));
        for (unsigned c = ROLE; c <= TEAM; c++)
            yyjson_mut_obj_add_strcpy(doc, to, column_names[c],
                                      above ? "" : admin_csv_cell(row, g->column[c]));
        struct proto_text t = proto_text_over(why, sizeof why);
        if (above)
            proto_text_put(&t, "stands above the head line");
        else
            put_left(&t, g, row);
        if (t.n > 0)
            yyjson_mut_obj_add_strcpy(doc, to, "why", why);
    }
    return people;
}

/* `status` has all columns that can say that a person has left. */
static yyjson_mut_val *columns_of(yyjson_mut_doc *doc, const struct grid *g)
{
    yyjson_mut_val *columns = yyjson_mut_obj(doc);
    char names[(QUOTE_MAX + 2) * CELLS_MAX + 1];
    for (unsigned c = 0; c < COLUMNS; c++) {
        struct proto_text t = proto_text_over(names, sizeof names);
        for (size_t i = 1; i <= CELLS_MAX; i++)
            if (c == STATUS ? tells_status(g, i) : i == g->column[c])
                put_cut(&t, t.n > 0 ? ", " : "", admin_csv_cell(g->head, i), "");
        if (t.n > 0)
            yyjson_mut_obj_add_strcpy(doc, columns, column_names[c], names);
    }
    return columns;
}

/* Names the first columns that have addresses. */
static void put_candidates(struct proto_text *t, const struct grid *g)
{
    const char *before = ". Addresses are in '";
    for (size_t i = 1, n = 0; i <= CELLS_MAX && n < 5; i++) {
        if (g->addresses_in[i] == 0)
            continue;
        put_cut(t, before, admin_csv_cell(g->head ? g->head : g->csv->rows, i), "' (column ");
        proto_text_uint(t, i);
        proto_text_put(t, ")");
        before = ", '";
        n++;
    }
    proto_text_put(t, ". Choose the email column");
}

static bool is_usable(const struct grid *g, size_t people, struct admin_sheet *sheet)
{
    char *why = sheet->why;
    struct proto_text t = proto_text_over(why, ADMIN_SHEET_WHY);
    const bool unclear = g->column[EMAIL] == 0 && g->addresses > 0;
    if (g->csv->broken_line != 0)
        (void)snprintf(why, ADMIN_SHEET_WHY,
                       "line %zu: a quotation mark is not closed, or stands inside a cell. Write "
                       "such a cell as \"Ann \"\"Annie\"\" Lee\"",
                       g->csv->broken_line);
    else if (g->absent)
        put_cut(&t, "the head line has no column '", g->absent, "'");
    else if (g->twice)
        put_cut(&t, "the head line has the column '", g->twice, "' twice");
    else if (unclear)
        proto_text_put(&t, "no column surely has the people's own work addresses");
    else if (g->column[EMAIL] == 0 || people == 0)
        (void)snprintf(why, ADMIN_SHEET_WHY,
                       "it has no email address. Expected rows of email, role and team, as "
                       "ann@example.com,member,research");
    else if (people > ADMIN_SHEET_ROWS_MAX || g->csv->end - g->csv->rows == ROWS_READ)
        (void)snprintf(why, ADMIN_SHEET_WHY, "it has more than %d rows: split it",
                       ADMIN_SHEET_ROWS_MAX);
    else
        return true;
    sheet->needs_email_column = unclear && g->csv->broken_line == 0;
    if (sheet->needs_email_column)
        put_candidates(&t, g);
    return false;
}

yyjson_mut_val *admin_sheet_read(yyjson_mut_doc *doc, struct proto_str text,
                                 struct admin_sheet *sheet)
{
    char *plain = base_typed_value(text.p, text.n, NULL, sheet->why);
    if (!plain)
        return NULL;
    struct admin_csv csv = {.columns_max = CELLS_MAX, .rows_max = ROWS_READ, .cell_max = CELL_MAX};
    struct grid g = {.sheet = sheet, .csv = &csv};
    yyjson_mut_val *people =
        admin_csv_read(&csv, plain, find_columns, &g) ? people_of(doc, &g) : NULL;
    if (!people)
        (void)snprintf(sheet->why, sizeof sheet->why, "out of memory");
    const bool usable = people && is_usable(&g, yyjson_mut_arr_size(people), sheet);
    sheet->columns = columns_of(doc, &g);
    for (size_t i = 1; usable && g.head && i <= g.head->cells; i++)
        sheet->has_flags |= sheet_names_flag(admin_csv_cell(g.head, i));
    admin_csv_close(&csv);
    free(plain);
    return usable ? people : NULL;
}

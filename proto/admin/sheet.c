/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/admin/sheet.h"

#include "proto/address.h"
#include "proto/plain.h"

#include <csv.h>
#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <strings.h>
#include <utf8proc.h>

enum {
    CELLS_MAX = 256, /* of a row; further ones are skipped */
    CELL_MAX = 320,  /* bytes; a longer cell is cut, and is still too long for its column */
    HEAD_MAX = 64,
    TOP_MAX = 50, /* rows above the first address that may be the head line */
};
enum column { EMAIL, ROLE, TEAM, COLUMNS };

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

char *admin_sheet_file(const char *path, char why[BASE_TYPED_WHY])
{
    return admin_sheet_text(path, ADMIN_SHEET_FILE_MAX, why);
}

char *admin_sheet_text(const char *path, size_t max, char why[BASE_TYPED_WHY])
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

/* ---- cells ---- */

/* The text, split at one separator. */
struct grid {
    yyjson_mut_doc *doc;
    yyjson_mut_val *rows;   /* that are not blank: [[line, cell, ...], ...] */
    yyjson_mut_val *row;    /* that is being read; NULL: the next line begins one */
    bool filled;            /* it has a cell that is not empty */
    size_t broken;          /* the line of a row whose quotes are wrong; 0: none */
    size_t column[COLUMNS]; /* indexes in a row; 0: there is none */
    size_t skipped;         /* rows up to the head line */
    const char *twice;      /* a column that the head line has twice */
    size_t addresses;
};

static void on_cell(void *bytes, size_t n, void *arg)
{
    struct grid *g = arg;
    char cell[CELL_MAX];
    struct proto_str s = proto_plain_trim((struct proto_str){n > 0 ? bytes : "", (uint32_t)n});
    if (s.n > CELL_MAX)
        s.n = (uint32_t)base_typed_utf8(s.p, CELL_MAX);
    for (uint32_t i = 0; i < s.n; i++)
        cell[i] = iscntrl((unsigned char)s.p[i]) ? ' ' : s.p[i];
    g->filled = g->filled || s.n > 0;
    if (yyjson_mut_arr_size(g->row) <= CELLS_MAX)
        yyjson_mut_arr_add_strncpy(g->doc, g->row, cell, s.n);
}

static void on_row(int end, void *arg)
{
    struct grid *g = arg;
    (void)end;
    if (g->filled)
        yyjson_mut_arr_append(g->rows, g->row);
    g->row = NULL;
    g->filled = false;
}

/* Line by line, so that each row knows its line. It stops where there are too many rows. */
static void split(struct grid *g, const char *text, size_t line, char separator)
{
    struct csv_parser parser;
    bool whole = true;
    (void)csv_init(&parser, CSV_STRICT | CSV_STRICT_FINI | CSV_REPALL_NL);
    csv_set_delim(&parser, (unsigned char)separator);
    for (size_t n; whole && *text != '\0'; text += n, line++) {
        if (!g->row && yyjson_mut_arr_size(g->rows) > 2 * (size_t)ADMIN_SHEET_ROWS_MAX)
            break;
        n = strcspn(text, "\n");
        n += text[n] == '\n';
        if (!g->row) {
            g->row = yyjson_mut_arr(g->doc);
            yyjson_mut_arr_add_uint(g->doc, g->row, line);
        }
        whole = csv_parse(&parser, text, n, on_cell, on_row, g) == n;
    }
    if (!whole || csv_fini(&parser, on_cell, on_row, g) != 0)
        g->broken = g->row ? yyjson_mut_get_uint(yyjson_mut_arr_get_first(g->row)) : line;
    csv_free(&parser);
}

static const char *cell_of(yyjson_mut_val *row, size_t index)
{
    const char *text = yyjson_mut_get_str(yyjson_mut_arr_get(row, index));
    return text ? text : "";
}

static bool is_address(const char *cell)
{
    char address[PROTO_ADDRESS_MAX + 1];
    return address_read(proto_str_of(cell), address) == NULL;
}

/* ---- the head line ---- */

/* The first of each is its name. If a file has several, the earlier word wins. */
static const char *const heads[COLUMNS][24] = {
    [EMAIL] = {"email", "emailaddress", "workemail", "businessemail", "primaryemail", "useremail",
               "emails", "emailaddresses", "mail", "mailaddress", "emailadresse", "adresseemail",
               "courriel", "correo", "correoelectronico", "userprincipalname", "address"},
    [ROLE] = {"role", "userrole", "roles", "rolle", "rol", "permission", "permissions",
              "accesslevel", "access"},
    [TEAM] = {"team", "teamname", "teams", "equipe", "equipo", "group", "gruppe", "department",
              "abteilung"}};

/* "E-Mail Address (required)" is "emailaddress". */
static void head_word(const char *cell, char word[HEAD_MAX])
{
    uint8_t *plain = strlen(cell) < HEAD_MAX ? utf8proc_NFKD((const uint8_t *)cell) : NULL;
    size_t n = 0;
    for (const uint8_t *p = plain; p && *p && *p != '(' && *p != '[' && n + 1 < HEAD_MAX; p++)
        if (isalnum(*p) || *p == '@')
            word[n++] = (char)tolower(*p);
    word[n] = '\0';
    free(plain);
}

/* False: the row is no head line. That of the addresses may have any name if there is a role. */
static bool read_head(struct grid *g, yyjson_mut_val *row)
{
    size_t column[COLUMNS] = {0}, rank[COLUMNS] = {0}, i, n;
    bool twice[COLUMNS] = {false};
    char word[HEAD_MAX];
    yyjson_mut_val *cell;
    yyjson_mut_arr_foreach(row, i, n, cell)
    {
        head_word(i > 0 ? yyjson_mut_get_str(cell) : "", word);
        for (unsigned c = 0; c < COLUMNS; c++)
            for (size_t k = 0; heads[c][k]; k++) {
                if (strcmp(heads[c][k], word) != 0 || (column[c] != 0 && k > rank[c]))
                    continue;
                twice[c] = column[c] != 0 && k == rank[c];
                column[c] = i;
                rank[c] = k;
            }
    }
    if (column[EMAIL] == 0 && column[ROLE] == 0)
        return false;
    memcpy(g->column, column, sizeof column);
    for (unsigned c = 0; c < COLUMNS; c++)
        g->twice = twice[c] ? heads[c][0] : g->twice;
    return true;
}

static size_t first_address(yyjson_mut_val *row)
{
    size_t i, n;
    yyjson_mut_val *cell;
    yyjson_mut_arr_foreach(row, i, n, cell)
    {
        if (i > 0 && is_address(yyjson_mut_get_str(cell)))
            return i;
    }
    return 0;
}

static void find_columns(struct grid *g)
{
    size_t i, n, at = 0;
    yyjson_mut_val *row;
    yyjson_mut_arr_foreach(g->rows, i, n, row)
    {
        at = first_address(row);
        if (g->column[EMAIL] != 0 || at != 0)
            break;
        if (i < TOP_MAX && read_head(g, row))
            g->skipped = i + 1;
    }
    if (g->column[EMAIL] == 0)
        g->column[EMAIL] = at;
    if (g->skipped == 0 && at != 0) {
        g->column[ROLE] = at + 1;
        g->column[TEAM] = at + 2;
    }
    yyjson_mut_arr_foreach(g->rows, i, n, row)
    {
        g->addresses += is_address(cell_of(row, g->column[EMAIL]));
    }
}

/* ---- the sheet ---- */

static struct grid grid_of(const char *text, size_t line, char separator)
{
    struct grid g = {.doc = yyjson_mut_doc_new(NULL)};
    g.rows = yyjson_mut_arr(g.doc);
    split(&g, text, line, separator);
    find_columns(&g);
    return g;
}

static size_t merit(const struct grid *g)
{
    return g->addresses * 4 + (g->skipped > 0 ? 2 : 0) + (g->broken == 0);
}

static struct grid best_grid(const char *text)
{
    const char *named = text + (text[0] == '"');
    if (strncasecmp(named, "sep=", 4) == 0 && named[4] != '\0' && strchr(",;\t|", named[4]))
        return grid_of(strchrnul(text, '\n'), 1, named[4]);
    struct grid best = grid_of(text, 1, ',');
    for (const char *separator = ";\t|"; *separator != '\0'; separator++) {
        if (!strchr(text, *separator))
            continue;
        const struct grid other = grid_of(text, 1, *separator);
        const bool better = merit(&other) > merit(&best);
        yyjson_mut_doc_free(better ? best.doc : other.doc);
        if (better)
            best = other;
    }
    return best;
}

static yyjson_mut_val *people_of(yyjson_mut_doc *doc, const struct grid *g)
{
    yyjson_mut_val *people = yyjson_mut_arr(doc), *row;
    const char *head = g->skipped > 0
                           ? cell_of(yyjson_mut_arr_get(g->rows, g->skipped - 1), g->column[EMAIL])
                           : "";
    size_t i, n;
    yyjson_mut_arr_foreach(g->rows, i, n, row)
    {
        if (i < g->skipped || (head[0] && strcmp(head, cell_of(row, g->column[EMAIL])) == 0))
            continue;
        yyjson_mut_val *to = yyjson_mut_arr_add_obj(doc, people);
        yyjson_mut_obj_add_uint(doc, to, "line",
                                yyjson_mut_get_uint(yyjson_mut_arr_get_first(row)));
        for (unsigned c = 0; c < COLUMNS; c++)
            yyjson_mut_obj_add_strcpy(doc, to, heads[c][0], cell_of(row, g->column[c]));
    }
    return people;
}

static bool is_usable(const struct grid *g, size_t people, char why[BASE_TYPED_WHY])
{
    if (g->broken != 0)
        (void)snprintf(why, BASE_TYPED_WHY,
                       "line %zu: a quotation mark is not closed, or stands inside a cell. Write "
                       "such a cell as \"Ann \"\"Annie\"\" Lee\"",
                       g->broken);
    else if (g->twice)
        (void)snprintf(why, BASE_TYPED_WHY, "the head line has the column '%s' twice", g->twice);
    else if (g->column[EMAIL] == 0 || people == 0)
        (void)snprintf(why, BASE_TYPED_WHY,
                       "it has no e-mail address. Expected rows of email, role and team, as "
                       "ann@example.com,member,research");
    else if (people > ADMIN_SHEET_ROWS_MAX ||
             yyjson_mut_arr_size(g->rows) > 2 * (size_t)ADMIN_SHEET_ROWS_MAX)
        (void)snprintf(why, BASE_TYPED_WHY, "it has more than %d rows: split it",
                       ADMIN_SHEET_ROWS_MAX);
    else
        return true;
    return false;
}

yyjson_mut_val *admin_sheet_read(yyjson_mut_doc *doc, struct proto_str text,
                                 char why[BASE_TYPED_WHY])
{
    char *plain = base_typed_value(text.p, text.n, NULL, why);
    if (!plain)
        return NULL;
    const struct grid g = best_grid(plain);
    yyjson_mut_val *people = people_of(doc, &g);
    const bool usable = is_usable(&g, yyjson_mut_arr_size(people), why);
    yyjson_mut_doc_free(g.doc);
    free(plain);
    return usable ? people : NULL;
}

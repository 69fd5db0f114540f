/* SPDX-License-Identifier: Apache-2.0
 * Formats a report, such as an invoice, as plain text or as a printable HTML page. The page has no
 * script and loads no other resource. These functions escape all text, so callers pass it
 * unescaped.
 *
 * Call paper_begin() first and paper_end() last. In between, write the *sheets*: sections that each
 * begin on a new printed page. Start a sheet with paper_sheet(), and fill it with *facts* (labelled
 * values), tables and *notes* (paragraphs).
 */
#ifndef HOLDFAST_PROTO_ADMIN_STATEMENT_PAPER_H
#define HOLDFAST_PROTO_ADMIN_STATEMENT_PAPER_H

#include "proto/base/buf.h"
#include "proto/text/text.h"

#include <stdbool.h>
#include <yyjson.h>

enum { PAPER_COLUMNS_MAX = 9, PAPER_CENT = 10000000 /* nano-dollars */ };

struct paper {
    struct base_buf *out;
    bool html;
    unsigned decimals;  /* Amounts are rounded to this many decimals, from 2 to 9. */
    bool small_amounts; /* An amount that would be rounded to zero is shown exactly. */
    unsigned sheets;
    bool failed; /* Memory has run out, so the output is incomplete. */
};

/* Selects how the cells of a table's column are formatted. PAPER_DOLLARS shows an integer of
 * nano-dollars as dollars. PAPER_CHANGE does the same, with a plus sign before a positive
 * amount. */
enum paper_cell { PAPER_NAME, PAPER_WORD, PAPER_COUNT, PAPER_DOLLARS, PAPER_CHANGE };

/* Describes a column of a table. Each row is a JSON object, and `member` names the field that the
 * column shows. An array of columns ends with {0}. */
struct paper_column {
    const char *title, *member;
    enum paper_cell cell;
    /* If `if_empty` is not NULL, it is shown in cells whose string is empty. */
    const char *if_empty;
};

struct paper_fact {
    const char *label;
    /* If `text` is NULL or empty, the fact is left out. If `lines` is set, each '|' in `text`
     * starts a new line. */
    const char *text;
    bool lines;
};

void paper_begin(struct paper *p, const char *title);
/* Starts a sheet, which is printed on a new page. */
void paper_sheet(struct paper *p, const char *heading);
/* Writes each fact as a label and its text. The array ends with {0}. */
void paper_facts(struct paper *p, const struct paper_fact *facts);
/* Writes a table from a JSON array of objects. `total` is an extra last row, or NULL. */
void paper_table(struct paper *p, const struct paper_column *columns, yyjson_mut_val *rows,
                 yyjson_mut_val *total);
/* Writes a paragraph, unless `text` is NULL. Each '|' in it starts a new line. */
void paper_note(struct paper *p, const char *text);
void paper_end(struct paper *p);

/* Rounds one amount of a column to cents, so that the column adds up to its rounded sum. It adds
 * `nanos` to the exact *sum, and returns by how much the rounded sum has changed. That differs from
 * `nanos` by less than a cent, and never has the opposite sign. */
int64_t paper_cents(int64_t *sum, int64_t nanos);
/* Rounds the amounts in `rows` like this, from the sum `first` on. Returns the row of totals. */
yyjson_mut_val *paper_round(yyjson_mut_doc *doc, const struct paper_column *columns,
                            yyjson_mut_val *rows, int64_t first);
/* Returns the amount to show: `rounded`, unless that hides a small amount that `p` wants. */
int64_t paper_amount(const struct paper *p, int64_t rounded, int64_t exact);
/* Applies paper_amount() to the amounts of a rounded row, or of an array of such rows. */
void paper_restore_small(const struct paper *p, const struct paper_column *columns,
                         yyjson_mut_val *rounded, yyjson_mut_val *exact);
/* Returns how many columns of a terminal the string takes. A combining accent takes none, and a
 * Chinese character takes two. */
int paper_width(const char *s);
/* Appends a number with thousands separators, as in "1,200". */
void paper_print_grouped(struct proto_text *t, uint64_t n);

#endif

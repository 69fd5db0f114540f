/* SPDX-License-Identifier: Apache-2.0
 * Lays a document out for people, as plain text or as a printable HTML page. The page has no script
 * and loads nothing. All text is escaped here, so callers pass names unchanged.
 *
 * Call paper_begin() first and paper_end() last. In between, start each sheet with paper_sheet(),
 * and fill it with facts, tables and notes.
 */
#ifndef HOLDFAST_PROTO_ADMIN_PAPER_H
#define HOLDFAST_PROTO_ADMIN_PAPER_H

#include "proto/base/buf.h"
#include "proto/text.h"

#include <stdbool.h>
#include <yyjson.h>

enum { PAPER_COLUMNS_MAX = 8 };

struct paper {
    struct base_buf *out;
    bool html;
    unsigned decimals; /* Amounts are rounded to this many decimals, from 2 to 9. */
    unsigned sheets;
    bool failed; /* Memory has run out, so the output is incomplete. */
};

/* PAPER_DOLLARS shows an integer of nano-dollars as dollars. PAPER_CHANGE does the same, with a
 * plus sign before a positive amount. */
enum paper_cell { PAPER_NAME, PAPER_WORD, PAPER_COUNT, PAPER_DOLLARS, PAPER_CHANGE };

/* A column shows the JSON field `member` of each row. An array of columns ends with {0}. */
struct paper_column {
    const char *title, *member;
    enum paper_cell cell;
    const char *if_empty; /* This text is shown instead of an empty string, unless it is NULL. */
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

/* Raises p->decimals until this amount is shown exactly. */
void paper_fit(struct paper *p, int64_t nanos);
/* Returns how many columns of a terminal the string takes. A combining accent takes none, and a
 * Chinese character takes two. */
int paper_width(const char *s);
/* Appends a number with thousands separators, as in "1,200". */
void paper_print_grouped(struct proto_text *t, uint64_t n);

#endif

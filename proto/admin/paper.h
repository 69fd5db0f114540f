/* SPDX-License-Identifier: Apache-2.0
 * Lays a document out for people: as plain text, or as an HTML page to print. The page has no script
 * and loads nothing. Every text is escaped here, so callers pass names as they are.
 *
 *   begin, then for each sheet: sheet, facts, tables and notes; end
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
    unsigned decimals; /* of amounts: 2 to 9. They are rounded to so many */
    unsigned sheets;
    bool failed; /* no memory */
};

/* DOLLARS reads an integer of nano-dollars. CHANGE does, too, and always shows the sign. */
enum paper_cell { PAPER_NAME, PAPER_WORD, PAPER_COUNT, PAPER_DOLLARS, PAPER_CHANGE };

/* A list ends with {0}. */
struct paper_column {
    const char *title, *member;
    enum paper_cell cell;
    const char *if_empty; /* for an empty text */
};

struct paper_fact {
    const char *label;
    const char
        *text; /* NULL or "": the fact is left out. A | begins a new line, if `lines` is set */
    bool lines;
};

void paper_begin(struct paper *p, const char *title);
/* A sheet begins on a new page. */
void paper_sheet(struct paper *p, const char *heading);
/* The list ends with {0}. */
void paper_facts(struct paper *p, const struct paper_fact *facts);
/* rows: an array of objects. total: its last row; NULL: none. */
void paper_table(struct paper *p, const struct paper_column *columns, yyjson_mut_val *rows,
                 yyjson_mut_val *total);
/* NULL: nothing. A | begins a new line. */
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

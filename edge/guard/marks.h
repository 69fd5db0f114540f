/* SPDX-License-Identifier: Apache-2.0
 * Which bytes of one text are replaced, and by what. The text may come in pieces: the parts of a
 * message, or the events of a stream. Each piece is written by itself. A replacement stands in the
 * piece where its finding begins.
 */
#ifndef HOLDFAST_EDGE_GUARD_MARKS_H
#define HOLDFAST_EDGE_GUARD_MARKS_H

#include "edge/dialect/edit.h"
#include "edge/guard/guard.h"

struct edge_mark {
    uint32_t at, end;
    unsigned kind;          /* of its placeholder */
    struct proto_str value; /* that is restored here; empty: the bytes are redacted */
};

/* All zero: none. The owner frees `e`. */
struct edge_marks {
    struct edge_mark *e;
    size_t n, room;
    size_t written; /* so many lie before the next piece */
    size_t read;    /* of a text that is JSON: quotes are counted up to here, */
    bool quoted;    /* ... and this place is inside a string */
};

/* Scans the bytes `read` of t->text, and acts on the findings that end in the bytes `judge`. One that
 * goes on behind them is left for later. Returns up to where all is judged. */
uint32_t edge_marks_scan(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                         struct edge_span read, struct edge_span judge);
/* Scans the whole text. It leaves out a finding that touches a mark of its own kind: an address at the
 * end of a part would take in the next part's first word. Listed words are always added. */
void edge_marks_scan_rest(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t);
/* Marks what moderators want redacted in a text, which stands `at` bytes into the whole one. */
void edge_marks_add_ranges(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                           uint32_t at);
/* Takes over the next marks of a sorted list that begin before `end`. */
void edge_marks_take(struct edge_marks *m, struct edge_guard *g, struct edge_marks *from,
                     uint32_t end);
/* Marks the placeholders that begin in these bytes, if the policy restores them there. more: the text
 * goes on later. Returns up to where that is decided. */
uint32_t edge_marks_restore(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                            struct edge_span bytes, bool more);
/* Puts the marks in order, and unites those that overlap. */
void edge_marks_sort(struct edge_marks *m);

/* Adds a piece of the text to `out`, as inside a JSON string and with a NUL. False: the piece has no
 * mark, or the guard has refused. The marks must be sorted, and pieces written in their order. */
bool edge_marks_write(struct edge_marks *m, struct edge_guard *g, const struct edge_text *t,
                      struct edge_span piece, struct base_buf *out);

/* Returns the kinds of findings for which this text is scanned. */
uint32_t edge_marks_kinds(const struct edge_guard *g, const struct edge_text *t);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Presidio is an external service that finds personal data in text. This code writes one request to
 * Presidio's analyzer (POST /analyze), and reads the reply. It does no I/O.
 *
 * An LLM call has many texts, called passages (passages.h). The analyzer takes only one text, so
 * the passages are joined by empty lines. The analyzer reports each match as a range of code
 * points, and the ranges may overlap. This code converts them to byte ranges within the passages.
 *
 * A range that crosses the end of a passage is split there. A range is also split to exclude JSON
 * syntax and the placeholders of earlier redactions, such as <EMAIL_1>. So redaction damages
 * neither the JSON nor the placeholders.
 *
 * An LLM call is refused if its joined text has more than EDGE_PRESIDIO_CHARACTERS_MAX characters.
 * The analyzer's library, spaCy, has the same limit.
 */
#ifndef HOLDFAST_EDGE_GUARD_PRESIDIO_H
#define HOLDFAST_EDGE_GUARD_PRESIDIO_H

#include "edge/guard/guard.h"

enum { EDGE_PRESIDIO_CHARACTERS_MAX = 1000000 };

/* This is the state of one request to the analyzer. Zero it before the first passage is added. */
struct edge_presidio {
    /* Each entry maps one code point of the joined text back to its passage. */
    struct edge_presidio_point *points;
    size_t n_points, room;
    uint32_t n; /* This many passages have been added. */
    /* After edge_presidio_read, found[i] has the ranges that were found in passage i. */
    struct edge_ranges *found;
};

/* Appends one passage to `body`, the request to the analyzer. Returns false if the LLM call is
 * refused; g->error then says why. */
bool edge_presidio_add(struct edge_presidio *q, struct edge_guard *g, const struct edge_text *t,
                       struct base_buf *body);
/* Completes `body`, the request to the analyzer, after the last passage. Returns false if the LLM
 * call is refused; g->error then says why. */
bool edge_presidio_end(struct edge_guard *g, const struct edge_moderator *m, struct base_buf *body);
/* Reads the analyzer's reply into q->found. If the reply is not a list of ranges within the text,
 * the function refuses the LLM call and returns false. */
bool edge_presidio_read(struct edge_presidio *q, struct edge_guard *g, struct proto_str reply);
void edge_presidio_close(struct edge_presidio *q);

/* Applies the guardrail's action to the ranges found in a passage: it flags the call, blocks it, or
 * adds the ranges to passage->redact. */
void edge_presidio_act(struct edge_guard *g, const struct edge_guardrail *rail,
                       struct edge_passage *passage, const struct edge_ranges *found);

#endif

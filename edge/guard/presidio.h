/* SPDX-License-Identifier: Apache-2.0
 * Writes one request to Presidio's analyzer (POST /analyze), and reads its reply. This code does no
 * I/O.
 *
 * The analyzer takes one text, so the passages (passages.h) are joined by empty lines. It replies
 * with ranges of code points, which may overlap. These are converted to byte ranges within the
 * passages. A range is split at a placeholder, at the end of a passage, and at JSON syntax, so
 * redaction never breaks those.
 *
 * A call with more than EDGE_PRESIDIO_CHARACTERS_MAX characters is refused. The analyzer's library,
 * spaCy, has the same limit.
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

/* Appends one passage to the request's `body`. Returns false if the guard has refused the call. */
bool edge_presidio_add(struct edge_presidio *q, struct edge_guard *g, const struct edge_text *t,
                       struct base_buf *body);
/* Completes the request's `body`. Returns false if the guard has refused the call. */
bool edge_presidio_end(struct edge_guard *g, const struct edge_moderator *m, struct base_buf *body);
/* Reads the analyzer's reply into q->found. If the reply is not a list of ranges within the text,
 * it refuses the call and returns false. */
bool edge_presidio_read(struct edge_presidio *q, struct edge_guard *g, struct proto_str reply);
void edge_presidio_close(struct edge_presidio *q);

/* Applies the guardrail's action to the ranges found in a passage: it flags the call, blocks it, or
 * adds the ranges to passage->redact. */
void edge_presidio_act(struct edge_guard *g, const struct edge_guardrail *rail,
                       struct edge_passage *passage, const struct edge_ranges *found);

#endif

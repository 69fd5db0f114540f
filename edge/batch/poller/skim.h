/* SPDX-License-Identifier: Apache-2.0
 * Reads JSON lines that come in pieces, and keeps only the fields that determine each line's cost.
 * One line of embeddings or images can have 100 MB; what is kept of it has a few hundred bytes.
 *
 * Each field that is not needed becomes "":0, so valid JSON stays valid. The result does not depend
 * on how the text is cut into pieces. This code does no I/O, and may run on any thread.
 */
#ifndef HOLDFAST_EDGE_POLLER_SKIM_H
#define HOLDFAST_EDGE_POLLER_SKIM_H

#include "proto/base/buf.h"

#include <stdbool.h>

/* At most this many bytes of a line are kept. If it needs more, `full` is set. */
enum { POLLER_KEPT_MAX = 1024 * 1024 };

/* The caller sets keeps_ids, and closes `kept` at the end. The other fields start as zero. */
struct poller_skim {
    struct base_buf kept; /* This is the shortened line so far, without white space. */
    bool full;
    bool keeps_ids; /* If this is true, the field custom_id is kept, too. */
    /* The remaining fields are private. */
    bool quoted, escaped;
    /* The reader chooses fields by their names, or keeps or drops one field's whole value. */
    enum { SKIM_CHOOSE, SKIM_KEEP, SKIM_DROP } mode;
    size_t depth;   /* This is the nesting depth within the value that is kept or dropped. */
    size_t name_at; /* The last string begins at this offset of `kept`. */
};

/* Adds bytes of the present line. They must not contain a line feed. */
void poller_skim_add(struct poller_skim *s, const char *p, size_t n);
/* Begins the next line. */
void poller_skim_next(struct poller_skim *s);

#endif

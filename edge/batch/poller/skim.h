/* SPDX-License-Identifier: Apache-2.0
 * Shortens the JSON lines of a batch's results while they arrive in pieces. Only the fields that
 * determine each line's cost are kept. One line of embeddings or images can have 100 MB; what is
 * kept of it has a few hundred bytes.
 *
 * Each field that is not needed becomes "":0, so valid JSON stays valid. The result does not depend
 * on how the text is cut into pieces. This code does no I/O, and may run on any thread.
 */
#ifndef HOLDFAST_EDGE_POLLER_SKIM_H
#define HOLDFAST_EDGE_POLLER_SKIM_H

#include "proto/base/buf.h"

#include <stdbool.h>

/* A shortened line has at most this many bytes. If it would be longer, poller_skim.full is set. */
enum { POLLER_KEPT_MAX = 1024 * 1024 };

/* The caller sets keeps_ids, and closes `kept` at the end. The other fields start as zero. */
struct poller_skim {
    struct base_buf kept; /* This is the shortened line so far, without white space. */
    bool full;
    bool keeps_ids; /* If this is true, the field custom_id is kept, too. */
    /* The remaining fields are private. */
    bool quoted, escaped;
    /* In SKIM_CHOOSE, the parser looks at each field's name to decide whether the field is needed.
     * In SKIM_KEEP it copies the current field's whole value, and in SKIM_DROP it skips that
     * value. */
    enum { SKIM_CHOOSE, SKIM_KEEP, SKIM_DROP } mode;
    size_t depth; /* This is the nesting depth within the value that is kept or dropped. */
    /* The most recent string, which may be a field name, begins at this offset in `kept`. */
    size_t name_at;
};

/* Adds bytes of the present line. They must not contain a line feed. */
void poller_skim_add(struct poller_skim *s, const char *p, size_t n);
/* Begins the next line. */
void poller_skim_next(struct poller_skim *s);

#endif

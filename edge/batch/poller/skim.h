/* SPDX-License-Identifier: Apache-2.0
 * Reads JSON lines that come in pieces, and keeps of each only what its cost depends on. One line of
 * embeddings or images can have 100 MB; what is kept of it has a few hundred bytes.
 *
 * A member with another name becomes "":0, whatever its value is. So JSON stays JSON. The result does not
 * depend on how the text is cut into pieces. Pure; any thread.
 */
#ifndef HOLDFAST_EDGE_POLLER_SKIM_H
#define HOLDFAST_EDGE_POLLER_SKIM_H

#include "proto/base/buf.h"

#include <stdbool.h>

enum {
    POLLER_KEPT_MAX = 1024 * 1024
}; /* bytes that are kept of one line; with more it is `full` */

struct poller_skim {
    struct base_buf kept; /* of the present line, without blanks between its values */
    bool full;
    bool keeps_ids; /* custom_id */
    /* private */
    bool quoted, escaped;
    enum { SKIM_CHOOSE, SKIM_KEEP, SKIM_DROP } mode; /* the last two: a member's whole value */
    size_t depth;                                    /* in that value */
    size_t name_at;                                  /* of the last string in `kept` */
};

/* Adds bytes of the present line. They have no line feed. */
void poller_skim_add(struct poller_skim *s, const char *p, size_t n);
/* Begins the next line. */
void poller_skim_next(struct poller_skim *s);

#endif

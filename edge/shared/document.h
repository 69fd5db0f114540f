/* SPDX-License-Identifier: Apache-2.0
 * Reads the text of the shared providers' document. It has the syntax of edge.conf, with secrets
 * inline. It comes from the network, so it may name no file and no variable of the edge's machine.
 */
#ifndef HOLDFAST_EDGE_SHARED_DOCUMENT_H
#define HOLDFAST_EDGE_SHARED_DOCUMENT_H

#include "edge/shared/merge.h"
#include "proto/provider/sections.h"

/* Messages begin with this word, in the place of a file's name. */
#define EDGE_DOCUMENT_NAME "document"

struct edge_document {
    const char *text;
    uint32_t version;
    base_conf_listener *on_warning; /* If this is NULL, warnings are dropped. */
    void *arg;
};

/* Both functions return 0, or a negative errno with the cause in `error`. */

/* Reads the document, which must be valid alone, and merges it with `file`, which may be NULL. */
__attribute__((warn_unused_result)) int edge_document_merge(const struct edge_document *d,
                                                            const struct edge_targets *file,
                                                            struct edge_merged **out,
                                                            char error[BASE_CONF_ERROR]);
/* Adds its sections to `out`, for editing. This checks the keys, but not their values. */
__attribute__((warn_unused_result)) int edge_document_sections(const struct edge_document *d,
                                                               struct sections *out,
                                                               char error[BASE_CONF_ERROR]);

#endif

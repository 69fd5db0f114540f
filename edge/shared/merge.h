/* SPDX-License-Identifier: Apache-2.0
 * Merges the providers, routes and aliases of an edge's file with the shared ones.
 *
 * The file wins, by whole names: its provider replaces the shared provider of that name, and its
 * targets or alias for a model replace all shared ones for that model. Settings are never mixed.
 *
 * The document can take a section from the files of all edges, which no edge can edit:
 * [ignore provider NAME], [ignore target MODEL PROVIDER] or [ignore alias NAME]. The file's other
 * targets at an ignored provider go to the shared one of that name. Without one, they are dropped.
 *
 * Merging reads no file and no variable, and does not change the file's targets. So any thread may
 * merge, and a half-edited edge.conf or an expired certificate cannot stop a new version.
 */
#ifndef HOLDFAST_EDGE_SHARED_MERGE_H
#define HOLDFAST_EDGE_SHARED_MERGE_H

#include "edge/target/targets.h"
#include "proto/provider/sections.h"

struct edge_merged {
    uint32_t version; /* The version of the document. */
    struct edge_targets document;
    struct sections ignored; /* The [ignore] sections of the document. */
    /* The result. Its providers and routes are shallow copies, so the file's targets must outlive
     * it. Only a provider's `former` belongs to the copy. */
    struct edge_targets all;
};

/* Returns one that is empty and `pending`, or NULL if memory runs out. */
struct edge_merged *edge_merged_new(void);
/* Fills m->all, once, from m->document and the file. It fails if the two exceed a limit together,
 * or if one needs a provider or route that neither has. Returns 0, -EINVAL or -ENOMEM. */
__attribute__((warn_unused_result)) int edge_merged_join(struct edge_merged *m,
                                                         const struct edge_targets *file,
                                                         char error[BASE_CONF_ERROR]);
/* Returns whether the document ignores the files' section, such as "provider" "local". */
bool edge_merged_ignores(const struct edge_merged *m, const char *kind, const char *name);
bool edge_merged_ignores_target(const struct edge_merged *m, const char *model,
                                const char *provider);
void edge_merged_free(struct edge_merged *m); /* `m` may be NULL. */

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Decides which version of the shared providers an edge runs. The edge loads all of a version or
 * nothing, and never a lower version than it has. If a version does not load, the one before it goes
 * on serving, and the status says why.
 *
 * One thread at a time uses a loader: first the main thread, and then the reload thread.
 */
#ifndef HOLDFAST_EDGE_SHARED_LOADER_H
#define HOLDFAST_EDGE_SHARED_LOADER_H

#include "edge/base/config.h"
#include "edge/shared/inbox.h"
#include "edge/shared/merge.h"

enum { EDGE_LOADER_FIRST_MS = 2000 }; /* edge_loader_start waits so long for the ledger. */

struct edge_loader {
    struct edge_shared inbox;
    const struct vault *key;
    char *text; /* The document that runs; NULL: none is loaded yet. */
};

/* Puts the merged providers into service, and takes them over even if it fails. Returns 0 or a
 * negative errno. */
typedef int edge_loader_use(void *arg, struct edge_merged *merged);

/* Initialises the loader, asks the ledger once, and returns what the edge starts with. That is
 * `pending` if no version has loaded, and NULL if memory runs out. `config` must outlive both. */
struct edge_merged *edge_loader_start(struct edge_loader *l, const struct edge_config *config);
/* Loads the version that waits in the inbox, if there is one. */
void edge_loader_update(struct edge_loader *l, const struct edge_targets *file,
                        edge_loader_use *use, void *arg);
/* Merges the running version with a file that was reloaded. Returns 0 or a negative errno. */
__attribute__((warn_unused_result)) int edge_loader_merge(struct edge_loader *l,
                                                          const struct edge_targets *file,
                                                          struct edge_merged **out,
                                                          char error[BASE_CONF_ERROR]);
void edge_loader_close(struct edge_loader *l);

/* Returns the text of a version, to be freed with base_typed_free. That of version 0 is empty.
 * Returns NULL with the cause in `error` if it does not open, or if it is older than `at_least`. */
char *edge_loader_open(const struct vault *key, uint32_t version, struct proto_str sealed,
                       uint32_t at_least, char error[BASE_CONF_ERROR]);

#endif

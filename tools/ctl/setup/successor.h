/* SPDX-License-Identifier: Apache-2.0
 * `setup --restore` and `setup --survivor` both make a *successor*: a cluster with a new UUID, whose
 * only node is this one. So it does not matter what the machines' files say about the other nodes.
 *
 * The next configuration is first written as two drafts, with which `holdfast-ledger restore` makes
 * the data. The installation's own files change only after that.
 */
#ifndef HOLDFAST_TOOLS_CTL_SETUP_SUCCESSOR_H
#define HOLDFAST_TOOLS_CTL_SETUP_SUCCESSOR_H

#include "proto/client/former.h"
#include "tools/ctl/setup/setup.h"

struct successor {
    /* The caller sets these. */
    struct setup *s;
    const char *next_cluster, *next_node; /* the names of the drafts */
    /* These describe the installation as it was found. */
    struct cluster_conf cluster;
    struct former former; /* It includes that cluster. */
    uint32_t id;
    struct disk_path data;
};

int successor_read(struct successor *v);
/* Finds another node of the old cluster whose port is open. `backup` may know further addresses, and
 * may be NULL. Returns the node's id, or 0 if all are silent. */
uint32_t successor_find_running(const struct successor *v, const char *backup,
                                struct disk_path *address);
/* Writes the drafts, for a node with the directory `data`. If `shared_uuid` is not NULL, the cluster
 * gets that UUID, and keeps all its nodes. */
int successor_draft(struct successor *v, const char *data, const char *shared_uuid);
/* Replaces cluster.conf by its draft, and lets the node retire the former clusters. A cluster.conf
 * with several nodes stays as cluster.before-UUID.conf. The call can be repeated. */
int successor_install(struct successor *v);
void successor_remove_drafts(const struct successor *v);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Keeps what gossip has taught a program (gossip.h) in a file, for its next start. The file holds
 * one message of gossip, and is replaced atomically. All functions block.
 *
 * Services cannot write their configuration. So a node has the file in its data directory, and an
 * edge in its state_dir. A tool reads the files of the node.conf and edge.conf beside its
 * cluster.conf. If there are no such services, it keeps a file of its own in that folder.
 *
 * The file's roster counts only for the cluster with its UUID. Its revocations belong to the CA, so
 * they also hold for a restored cluster. A missing or damaged file is learned again.
 */
#ifndef HOLDFAST_PROTO_CLIENT_RECALL_H
#define HOLDFAST_PROTO_CLIENT_RECALL_H

#include "proto/client/cluster_conf.h"

#define RECALL_FILE "roster"
/* A reboot empties the state_dir of a system's edge, so that edge uses the second folder. */
#define RECALL_VOLATILE_DIR "/run/holdfast-edge"
#define RECALL_LASTING_DIR "/var/lib/holdfast-edge"

struct recall;
struct roster_claim;

/* Returns the folder for those files of an edge that should outlast a reboot. */
const char *recall_lasting_dir(const char *state_dir);

/* Each reads the remembered state into `g`, which must outlive the result. They return NULL if the
 * program has no file of its own to write, or if there is no memory.
 * *own gets the claim of the node's last start, or zeros. state_dir may be NULL. */
struct recall *recall_for_node(struct gossip *g, const char *data, struct roster_claim *own);
struct recall *recall_for_edge(struct gossip *g, const struct cluster_conf *conf,
                               const char *state_dir);
struct recall *recall_for_tool(struct gossip *g, const struct cluster_conf *conf,
                               const char *cluster_file);
/* Merges the file of the node whose node.conf is beside `conf_file`, if there is such a node. A
 * single node that has moved has no other way to tell a running edge its new address. */
void recall_local_node(struct gossip *g, const char *conf_file);
/* Writes the file if something has changed. An edge or a tool makes no file while cluster.conf says
 * the same. Services log a failure, and the next call tries again. Any thread; r may be NULL. */
void recall_save(struct recall *r);
void recall_free(struct recall *r);

/* Brings `conf`, which was loaded from cluster_file, up to what this machine remembers: it adds the
 * nodes that have joined, drops the removed ones, and sets the announced addresses. `revoked` gets
 * the remembered revocations, and may be NULL. */
void cluster_conf_recall(struct cluster_conf *conf, const char *cluster_file,
                         struct net_revoked *revoked);
/* The same, but it also reads this data directory, whatever the name of its node's configuration. */
void cluster_conf_recall_with(struct cluster_conf *conf, const char *cluster_file, const char *data,
                              struct net_revoked *revoked);

#endif

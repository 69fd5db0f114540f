/* SPDX-License-Identifier: Apache-2.0
 * cluster.conf, the same for all nodes, edges and tools of a cluster; and the section [ledger], by
 * which the files of edges and tools name it.
 *
 *   [cluster]
 *   uuid = 018f...            the cluster's id, in every request and every message between nodes
 *   group = 0                 of orgs; 0 is the only one today
 *   seed = <64 hex digits>    where the hash chain begins
 *   operator_hash = <64 hex digits>       SHA-256 of SHA-256 of the operator token
 *   [node 1]                  a section for each node; the number is its id
 *   peer = HOST:PORT          where the other nodes reach it
 *   client = HOST:PORT        where edges and tools reach it
 *   peer_name = node-1.peer.holdfast      names in its certificates; these are the defaults
 *   client_name = node-1.ledger.holdfast
 */
#ifndef HOLDFAST_PROTO_CLIENT_CLUSTER_CONF_H
#define HOLDFAST_PROTO_CLIENT_CLUSTER_CONF_H

#include "proto/base/conf.h"
#include "proto/client/client.h"

struct cluster_node {
    uint32_t id;
    char peer[PROTO_NAME_MAX + 1];
    char client[PROTO_NAME_MAX + 1];
    char peer_name[PROTO_NAME_MAX + 1];
    char client_name[PROTO_NAME_MAX + 1];
    /* cluster_conf_follow sets each if the node announces another address than the above. */
    char announced_peer[PROTO_NAME_MAX + 1], announced_client[PROTO_NAME_MAX + 1];
};

struct cluster_conf {
    struct proto_uuid uuid;
    uint16_t group;
    struct proto_hash seed, operator_hash;
    struct cluster_node nodes[LEDGER_NODES_MAX]; /* ascending by id */
    unsigned n_nodes;
};

__attribute__((warn_unused_result)) int
cluster_conf_load(struct cluster_conf *out, const char *path, char error[BASE_CONF_ERROR]);
const struct cluster_node *cluster_conf_node(const struct cluster_conf *c, uint32_t id);
/* Adds a node that the ledger client has learned, without its peer address. false: it is there
 * already, or there are LEDGER_NODES_MAX. */
bool cluster_conf_learn(struct cluster_conf *c, const struct ledger_node *node);
/* Adds the roster's members, drops its removed nodes, and sets the announced addresses. One node
 * always stays. Returns whether the roster says anything that the file does not. */
struct roster;
bool cluster_conf_follow(struct cluster_conf *c, const struct roster *roster);

/* The section [ledger]: cluster = cluster.conf, ca = client-ca.crt, cert = edge-1.pem, and, if there
 * is a list of revoked keys (proto/net/revoked.h), revoked = FILE. Relative paths are relative to
 * the file with the section. */
struct ledger_conf {
    struct cluster_conf cluster;
    char *cluster_file, *ca_file, *cert_file;
    struct net_revoked *revoked;
    struct gossip *gossip;
    struct recall *recall; /* The program opens and frees it (recall.h); may be NULL. */
};
/* 0, or a negative code. Close *out in either case. */
__attribute__((warn_unused_result)) int
ledger_conf_read(struct ledger_conf *out, struct base_conf *c, char error[BASE_CONF_ERROR]);
void ledger_conf_close(struct ledger_conf *c);
/* Sets cluster, nodes and files in *out, which points into *c from then on. */
void ledger_conf_apply(const struct ledger_conf *c, struct ledger_client_config *out);

#endif

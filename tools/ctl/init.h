/* SPDX-License-Identifier: Apache-2.0
 * The plan of a new cluster, and the texts of its files. For `init`, and for `setup`, which
 * makes a cluster of one node.
 */
#ifndef HOLDFAST_TOOLS_CTL_INIT_H
#define HOLDFAST_TOOLS_CTL_INIT_H

#include "proto/secret/key.h"
#include "tools/certs/layout.h"
#include "tools/ctl/ctl.h"

#include <stdio.h>

enum {
    INIT_EDGES_MAX = CERTS_EDGES_MAX,
    INIT_PORTS_MAX = 2 * LEDGER_NODES_MAX + INIT_EDGES_MAX,
    INIT_LIST_MAX = INIT_PORTS_MAX, /* items of a list on the command line */
    INIT_LIST_TEXT = 4096,
    INIT_TEXT_MAX = 16 * 1024, /* bytes of one file */
};

struct init_plan {
    const char *out;
    unsigned nodes, edges;
    const char *node_host[LEDGER_NODES_MAX];
    const char *edge_host;
    uint16_t peer_port[LEDGER_NODES_MAX], client_port[LEDGER_NODES_MAX], edge_port[INIT_EDGES_MAX];
    uint16_t web_port; /* of edge 1, on loopback; 0: it serves no dashboard */
    const char *data;
    const char *spool_dir; /* NULL: the edge's default */
    const char *provider, *provider_url, *provider_key_env;
    bool trust_cost, plain_http;
    bool shares_providers; /* The edge gets providers.key. */
    struct proto_uuid cluster;
    struct proto_hash seed, operator_hash;
};

/* The plan of a command line, without identity and token. hosts: memory that the plan points to.
 * CTL_OK, or CTL_USAGE with the error set. */
int init_plan_read(struct ctl *c, const struct args *a, struct init_plan *p,
                   char hosts[INIT_LIST_TEXT]);
/* Splits "a,b,c" (NULL: nothing) into items, which point into `text`. Returns how many; -1: too
 * many. */
int init_split(const char *list, char text[INIT_LIST_TEXT], const char *items[INIT_LIST_MAX]);

/* Finds at most INIT_PORTS_MAX ports of 127.0.0.1 that are free now. 0, or a negative errno. */
int init_free_ports(uint16_t *ports, unsigned n);
/* Gives the plan its identity, and the hash of a new operator token. */
void init_identity(struct init_plan *p, char token[PROTO_OPERATOR_TEXT_LEN + 1]);

/* Each writes the whole text of a file; i counts from 1. */
void init_text_cluster(FILE *f, const struct init_plan *p);
void init_text_node(FILE *f, const struct init_plan *p, unsigned i);
void init_text_edge(FILE *f, const struct init_plan *p, unsigned i);
void init_text_ctl(FILE *f, const struct init_plan *p);
/* Parts of these texts: [node i] of cluster.conf; a node's file with this data directory; [edge],
 * [tls] and [ledger] of an edge's file; [ledger] and [operator] of ctl.conf. */
void init_text_member(FILE *f, const struct init_plan *p, unsigned i);
void init_text_node_at(FILE *f, unsigned i, const char *data);
void init_text_edge_head(FILE *f, const struct init_plan *p, unsigned i, const char *state_dir);
void init_text_ctl_head(FILE *f);
/* "HOST:PORT", "[v6]:PORT" */
void init_address(char *out, size_t cap, const char *host, uint16_t port);

#endif

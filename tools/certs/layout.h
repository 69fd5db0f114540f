/* SPDX-License-Identifier: Apache-2.0
 * Which certificates a cluster has, and in which files. Each of a node's two ports trusts one CA,
 * which tells the roles apart:
 *
 *   peer-ca.crt/.key        for the port on which nodes talk to each other
 *     node-N.pem            a node, as client and server: node-N.peer.holdfast
 *   client-ca.crt/.key      for the port for edges and tools
 *     node-N-client.pem     a node, as server: node-N.ledger.holdfast
 *     edge-N.pem            an edge: edge-N.edge.holdfast
 *     ctl.pem               an operator: ctl.ctl.holdfast
 *   web-ca.crt/.key         for API clients; a public CA can take its place
 *     edge-N-web.crt/.key   an edge, as server: localhost, 127.0.0.1, ::1 and the given hosts
 *   revoked.txt             the keys that nodes and edges refuse (revoke.h)
 *
 * A .pem file holds the certificate and then its key, as proto/net reads them. Files with keys have
 * the mode 0600. A CA's .key is needed only to issue certificates: keep it off the machines that
 * serve.
 */
#ifndef HOLDFAST_TOOLS_CERTS_LAYOUT_H
#define HOLDFAST_TOOLS_CERTS_LAYOUT_H

#include "tools/certs/certs.h"

#include <stdbool.h>

#define CERTS_NODES_MAX 9
#define CERTS_EDGES_MAX 64
#define CERTS_FILE_MAX (CERTS_NAME_MAX + 16)
#define CERTS_OLD_FILES_MAX 1024 /* in a folder that gets new CAs */
#define CERTS_FILES_MAX (6 + 2 * CERTS_NODES_MAX + 3 * CERTS_EDGES_MAX + 2 + CERTS_OLD_FILES_MAX)
#define CERTS_DAYS_DEFAULT 825

enum certs_kind { CERTS_KIND_NODE, CERTS_KIND_EDGE, CERTS_KIND_CTL, CERTS_KIND_WEB };

struct certs_options {
    const char *dir;
    const char *const *hosts; /* for web certificates, besides localhost */
    size_t n_hosts;
    int days;   /* validity of certificates; that of CAs is CERTS_CA_DAYS */
    bool force; /* replace files that exist */
};

/* The files that were written: their names in dir, in order. */
struct certs_files {
    char name[CERTS_FILES_MAX][CERTS_FILE_MAX];
    size_t n;
};

/* Makes the folder, three CAs, and all certificates for nodes (1..CERTS_NODES_MAX) and edges
 * (0..CERTS_EDGES_MAX). Without force it writes nothing if one of the files exists, and removes
 * after a failure what it has written. With force, it also issues each other certificate of the
 * folder again. A web certificate then keeps its hosts, unless the options have some. */
int certs_layout_init(const struct certs_options *options, int nodes, int edges,
                      struct certs_files *files, struct certs_error *error)
    __attribute__((warn_unused_result));

/* Makes one more certificate with the CAs in the folder; for CERTS_KIND_NODE the two of a node. */
int certs_layout_issue(const struct certs_options *options, enum certs_kind kind, const char *name,
                       struct certs_files *files, struct certs_error *error)
    __attribute__((warn_unused_result));

/* name: "node", "edge", "ctl" or "web". -EINVAL: another one. */
int certs_kind_parse(const char *name, enum certs_kind *kind) __attribute__((warn_unused_result));

#endif

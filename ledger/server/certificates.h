/* SPDX-License-Identifier: Apache-2.0
 * Holds a node's TLS certificates in two *keyrings*: one for connections to other nodes, and one
 * for the client port. Each keyring is loaded from a certificate file and a CA file. A reload reads
 * these four files again, and replaces either both keyrings or neither. A reload does not affect
 * open connections.
 */
#ifndef HOLDFAST_LEDGER_SERVER_CERTIFICATES_H
#define HOLDFAST_LEDGER_SERVER_CERTIFICATES_H

#include "ledger/node/config.h"
#include "proto/metrics/reloads.h"
#include "proto/net/tls.h"

#include <limits.h>

/* This struct keeps its own copies of the paths and names, because the signal thread that reloads
 * the certificates outlives the configuration. */
struct server_certificates {
    struct server_certificate {
        char ca_file[PATH_MAX], cert_file[PATH_MAX], name[PROTO_NAME_MAX + 1];
        struct net_keyring *ring; /* The keyring lives as long as the process. */
    } peer, client;
    struct metrics_reloads reloads;
};

/* Loads both keyrings. A certificate that is expired or not yet valid is logged, but accepted.
 * Returns 0, or a negative errno with the file and the cause in `error`. */
__attribute__((warn_unused_result)) int server_certificates_open(struct server_certificates *c,
                                                                 const struct node_config *config,
                                                                 char error[256]);
/* Reloads both keyrings, and logs the result. Call it from one thread only, and not from the event
 * loop. `revoked` is the list of revoked certificates, and may be NULL. */
void server_certificates_reload(struct server_certificates *c, struct net_revoked *revoked);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * A node's certificates and CAs: one keyring for the other nodes, one for the client port. A reload
 * reads the same four files again, and replaces both or none. Open connections stay as they are.
 */
#ifndef HOLDFAST_LEDGER_SERVER_CERTIFICATES_H
#define HOLDFAST_LEDGER_SERVER_CERTIFICATES_H

#include "ledger/node/config.h"
#include "proto/metrics/reloads.h"
#include "proto/net/tls.h"

#include <limits.h>

/* It has its own copy of each name: the signal thread outlives the configuration. */
struct server_certificates {
    struct server_certificate {
        char ca_file[PATH_MAX], cert_file[PATH_MAX], name[PROTO_NAME_MAX + 1];
        struct net_keyring *ring; /* lives as long as the process */
    } peer, client;
    struct metrics_reloads reloads;
};

/* Logs a certificate that is not valid today, and goes on. 0, or a negative errno with file and
 * cause in `error`. */
__attribute__((warn_unused_result)) int server_certificates_open(struct server_certificates *c,
                                                                 const struct node_config *config,
                                                                 char error[256]);
/* On one thread, not the loop's. Logs how it has ended. revoked may be NULL. */
void server_certificates_reload(struct server_certificates *c, struct net_revoked *revoked);

#endif

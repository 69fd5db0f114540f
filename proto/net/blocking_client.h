/* SPDX-License-Identifier: Apache-2.0
 * Sends one request and waits for its answer. For tools and for seeding a node; edges use the
 * ledger client (proto/client). It has its own loop, which runs only inside these calls. One
 * thread.
 */
#ifndef HOLDFAST_PROTO_NET_BLOCKING_CLIENT_H
#define HOLDFAST_PROTO_NET_BLOCKING_CLIENT_H

#include "proto/net/frame.h"
#include "proto/net/tls.h"

#include <stdatomic.h>

struct net_blocking_client;

struct net_blocking_client_config {
    const char *address;     /* "host:port" */
    const char *announced;   /* a second address (dialer.h); may be NULL */
    const char *server_name; /* that the server's certificate must have */
    struct net_tls_files tls;
    enum net_pattern pattern;
    size_t frame_max; /* bytes of an answer */
};

/* Does not connect yet. 0, or a negative code with the cause in `error`. */
__attribute__((warn_unused_result)) int
net_blocking_client_new(struct net_blocking_client **out,
                        const struct net_blocking_client_config *config, char error[256]);
void net_blocking_client_free(struct net_blocking_client *c);
/* Once another thread has set *flag, every request times out within 100 ms. */
void net_blocking_client_cancel_by(struct net_blocking_client *c, const atomic_bool *flag);

/* Takes the request, and connects first if necessary. 0: *reply is the answer, which the caller
 * frees. -ETIMEDOUT or -ECONNRESET with the cause in `error`: the request may have been
 * executed. */
__attribute__((warn_unused_result)) int
net_blocking_client_ask(struct net_blocking_client *c, struct net_frame *request,
                        unsigned timeout_ms, struct net_frame **reply, char error[256]);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Why a request has not reached its server, for code that acts on the cause. The text beside it is
 * for people, and may be reworded.
 */
#ifndef HOLDFAST_EDGE_FETCH_FAULT_H
#define HOLDFAST_EDGE_FETCH_FAULT_H

#include <stdbool.h>

struct fetch_fault {
    enum fetch_cause {
        FETCH_OTHER_CAUSE,
        FETCH_PROXY_LOGIN,    /* The proxy has answered 401 or 407. */
        FETCH_PROXY_FORBIDS,  /* 403 */
        FETCH_PROXY_NO_ROUTE, /* 5xx */
        FETCH_NO_HANDSHAKE,   /* TLS has failed, and not because of a certificate. */
        FETCH_OTHER_NAME,     /* The certificate is for another host. */
        FETCH_UNTRUSTED,      /* The certificate has another fault. */
        FETCH_BAD_CA_FILE,
        FETCH_UNRESOLVED, /* DNS does not know the server's name. */
    } cause;
    bool at_proxy;
};

static inline bool fetch_blames_certificate(struct fetch_fault fault)
{
    return fault.cause == FETCH_OTHER_NAME || fault.cause == FETCH_UNTRUSTED ||
           fault.cause == FETCH_BAD_CA_FILE;
}

#endif

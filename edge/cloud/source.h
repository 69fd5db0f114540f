/* SPDX-License-Identifier: Apache-2.0
 * Some cloud providers need a temporary token or a signature instead of a fixed API key. A source
 * describes how the edge (the gateway process) obtains such a credential. Some sources use a
 * workload identity token: a token with which the hosting platform, such as Kubernetes, proves the
 * edge's identity.
 */
#ifndef HOLDFAST_EDGE_CLOUD_SOURCE_H
#define HOLDFAST_EDGE_CLOUD_SOURCE_H

#include <stdbool.h>
#include <stdint.h>

enum cloud_kind {
    /* The edge reads a token from a file, which another program keeps up to date. */
    CLOUD_KEY_FILE,
    /* Microsoft Entra ID issues a token in exchange for a client secret or a workload identity
     * token. */
    CLOUD_ENTRA,
    /* Google issues a token in exchange for a JWT that is signed with a service account's private
     * key. */
    CLOUD_GOOGLE_KEY,
    /* Google issues a token in exchange for a workload identity token, which the edge reads from a
     * file. */
    CLOUD_GOOGLE_WORKLOAD,
    /* Each request is signed with AWS keys, which are fixed or come from a file. */
    CLOUD_AWS,
};

/* Each of these strings is allocated on the heap, or is NULL if the source does not need it. */
#define CLOUD_SOURCE_TEXTS(X)                                                                      \
    X(file)              /* This file has an API key, a workload token or AWS keys. */             \
    X(part)              /* This names the JSON field or AWS profile to read from `file`. */       \
    X(client)            /* This is the client id, account email or AWS key id. */                 \
    X(secret)            /* This is the client's secret or PEM key. Never log it. */               \
    X(scope)             /* This is Entra's scope, or Google's workload audience. */               \
    X(token_type)        /* This is the OAuth type of the workload token. */                       \
    X(url)               /* This is the token server's URL. */                                     \
    X(impersonation_url) /* Here the token from `url` is exchanged for a service account's. */     \
    X(region) X(service) /* AWS signatures name this region and service. */

struct cloud_source {
    enum cloud_kind kind;
#define CLOUD_SOURCE_TEXT(name) char *name;
    CLOUD_SOURCE_TEXTS(CLOUD_SOURCE_TEXT)
#undef CLOUD_SOURCE_TEXT
    /* The edge asks impersonation_url for a token that is valid for this many seconds. */
    int64_t impersonation_s;
};

/* Returns true if both sources yield interchangeable tokens. */
bool cloud_source_same(const struct cloud_source *a, const struct cloud_source *b);
void cloud_source_close(struct cloud_source *s); /* Wipes and frees the source's strings. */

#endif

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
     * file. With CLOUD_GOOGLE_METADATA, the metadata server makes that exchange. */
    CLOUD_GOOGLE_WORKLOAD,
    /* Each request is signed with AWS keys, which are fixed or come from a file or a server. */
    CLOUD_AWS,
};

/* These are the values of the setting `identity`: the ways in which a platform vouches for the
 * edge. From CLOUD_AWS_CONTAINER on, the edge asks a metadata server on its own machine. */
enum cloud_identity {
    CLOUD_NO_IDENTITY,
    CLOUD_AWS_WEB_IDENTITY,
    CLOUD_AZURE_WORKLOAD,
    CLOUD_AWS_CONTAINER,
    CLOUD_AWS_INSTANCE,
    CLOUD_AZURE_MANAGED,
    CLOUD_GOOGLE_METADATA,
};

/* Each of these strings is allocated on the heap, or is NULL if the source does not need it. */
#define CLOUD_SOURCE_TEXTS(X)                                                                      \
    X(file)              /* This file has an API key, a workload token or AWS keys. */             \
    X(part)              /* This names the JSON field or AWS profile to read from `file`. */       \
    X(client)            /* This is the client id, account email, AWS key id or role. */           \
    X(secret)            /* This is the client's secret or PEM key. Never log it. */               \
    X(scope)             /* This is Entra's scope, or Google's workload audience. */               \
    X(token_type)        /* This is the OAuth type of the workload token. */                       \
    X(url)               /* This is the token server's URL. */                                     \
    X(path)              /* A metadata server is asked for this path. Never log it. */             \
    X(header)            /* A metadata server gets this header line. Never log it. */              \
    X(session)           /* This is the name of the session of an AWS role. */                     \
    X(impersonation_url) /* Here the token from `url` is exchanged for a service account's. */     \
    X(region) X(service) /* AWS signatures name this region and service. */

struct cloud_source {
    enum cloud_kind kind;
    enum cloud_identity identity;
#define CLOUD_SOURCE_TEXT(name) char *name;
    CLOUD_SOURCE_TEXTS(CLOUD_SOURCE_TEXT)
#undef CLOUD_SOURCE_TEXT
    /* The edge asks impersonation_url for a token that is valid for this many seconds. */
    int64_t impersonation_s;
};

static inline bool cloud_source_asks_metadata(const struct cloud_source *s)
{
    return s->identity >= CLOUD_AWS_CONTAINER;
}

/* While AWS cannot renew an instance's keys, it accepts them after their Expiration. */
static inline bool cloud_source_outlasts_end(const struct cloud_source *s)
{
    return s->identity == CLOUD_AWS_INSTANCE;
}

/* Returns true if both sources yield interchangeable tokens. */
bool cloud_source_same(const struct cloud_source *a, const struct cloud_source *b);
void cloud_source_close(struct cloud_source *s); /* Wipes and frees the source's strings. */

#endif

/* SPDX-License-Identifier: Apache-2.0
 * A source describes how the edge obtains a provider's credential, when that is not a fixed API
 * key.
 */
#ifndef HOLDFAST_EDGE_CLOUD_SOURCE_H
#define HOLDFAST_EDGE_CLOUD_SOURCE_H

#include <stdbool.h>
#include <stdint.h>

enum cloud_kind {
    CLOUD_KEY_FILE, /* Another program renews a token in a file. */
    /* Microsoft Entra ID issues a token for a client secret or a workload identity token. */
    CLOUD_ENTRA,
    CLOUD_GOOGLE_KEY,      /* Google issues a token for a service account's key. */
    CLOUD_GOOGLE_WORKLOAD, /* Google issues a token for a workload identity token in a file. */
    /* Each request is signed with AWS keys, which are fixed or come from a file. */
    CLOUD_AWS,
};

/* Each of these strings is allocated on the heap, or is NULL if the source does not need it. */
#define CLOUD_SOURCE_TEXTS(X)                                                                      \
    X(file)              /* This file has a key, a workload token or AWS keys. */                  \
    X(part)              /* This JSON field or AWS profile is read from the file. */               \
    X(client)            /* This is the client id, account email or AWS key id. */                 \
    X(secret)            /* This is the client's secret or PEM key. Never log it. */               \
    X(scope)             /* This is Entra's scope, or Google's workload audience. */               \
    X(token_type)        /* This is the OAuth type of the workload token. */                       \
    X(url)               /* This is the token server's URL. */                                     \
    X(impersonation_url) /* This URL trades the token for a service account's token. */            \
    X(region) X(service) /* AWS signatures name this region and service. */

struct cloud_source {
    enum cloud_kind kind;
#define CLOUD_SOURCE_TEXT(name) char *name;
    CLOUD_SOURCE_TEXTS(CLOUD_SOURCE_TEXT)
#undef CLOUD_SOURCE_TEXT
    /* This lifetime is requested for the impersonated service account's token. */
    int64_t impersonation_s;
};

/* Returns true if both sources yield interchangeable tokens. */
bool cloud_source_same(const struct cloud_source *a, const struct cloud_source *b);
void cloud_source_close(struct cloud_source *s); /* Wipes and frees the source's strings. */

#endif

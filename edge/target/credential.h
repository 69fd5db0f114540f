/* SPDX-License-Identifier: Apache-2.0
 * Holds a provider credential that changes over time, unlike a fixed API key. The credential has a
 * source, such as an OAuth token server or a file. It also has the latest secret from that source:
 * an access token, or AWS keys. The renewer thread (renewer.h) updates the secret.
 * Any thread may read the secret, and never has to wait for a renewal.
 *
 * A credential is reference-counted. The provider's struct and the renewer each hold a reference. A
 * configuration reload creates a new credential, which takes over the state of the old one
 * (edge_credential_inherit). All times use the monotonic clock.
 */
#ifndef HOLDFAST_EDGE_TARGET_CREDENTIAL_H
#define HOLDFAST_EDGE_TARGET_CREDENTIAL_H

#include "edge/cloud/answer.h"
#include "edge/cloud/source.h"
#include "edge/fetch/fetch.h"

#include <pthread.h>

enum {
    /* The edge searches responses for a substring of the provider's API key, to detect a leak
     * (edge_key_part). These are the minimum and maximum lengths of the substring. An API key below
     * the minimum length, such as the placeholder "EMPTY", is not treated as a secret. */
    EDGE_KEY_PART_MIN = 16,
    EDGE_KEY_PART_MAX = 32,
    /* A credential remembers this many of its latest tokens. The edge searches the provider's
     * responses for them, so that no token leaks to a client. */
    EDGE_TOKENS_KEPT = 8,
    /* A token is not used for new calls if it expires within this margin. For a short-lived token,
     * the margin is a tenth of its lifetime. */
    EDGE_TOKEN_MARGIN_MS = 30000,
};

struct edge_credential_state {
    bool has_secret;
    /* These tell when the secret was received and when it expires. ends_ms is UINT64_MAX if the
     * expiry is unknown. */
    uint64_t got_ms, ends_ms;
    struct cloud_fault fault; /* This tells why the last renewal failed, if it did. */
    uint64_t renewals, failures;
};

struct edge_credential {
    /* The next three fields do not change after the configuration is read. */
    char provider[PROTO_NAME_MAX + 1];
    struct cloud_source source;
    /* These are the connection settings for the token server. Its URL is in `source`. */
    struct fetch_server token_server;
    /* Any thread may use the two atomic fields. */
    _Atomic unsigned references;
    /* This is the start time of the last call that the provider answered with status 401. The HTTP
     * client writes it through the pointer refused_ms in struct fetch_server. */
    _Atomic uint64_t refused_ms;
    /* Only credential.c uses the remaining fields. */
    pthread_rwlock_t lock;
    struct edge_credential_state state;
    struct cloud_secret secret;
    /* The edge searches responses for these parts of the latest tokens (edge_key_part), to detect a
     * leak. The newest token comes first. */
    char parts[EDGE_TOKENS_KEPT][EDGE_KEY_PART_MAX + 1];
};

/* Returns a new credential with one reference, or NULL if memory ran out. */
struct edge_credential *edge_credential_new(const char *provider);
void edge_credential_release(struct edge_credential *c); /* Drops one reference. `c` may be NULL. */
/* Lets `c` take over from `before`, the credential that a reload replaces. Copies the counts of
 * renewals and failures. Also copies the secret, if `c` has no secret yet and both credentials have
 * the same source. Call this before other threads can see `c`. */
void edge_credential_inherit(struct edge_credential *c, struct edge_credential *before);

/* Records a successful renewal, and stores its secret. Returns whether that secret differs from the
 * previous one. */
bool edge_credential_put(struct edge_credential *c, const struct cloud_secret *secret);
/* Records a failed renewal. The previous secret is kept. */
void edge_credential_fail(struct edge_credential *c, const struct cloud_fault *fault);

struct edge_credential_state edge_credential_state(struct edge_credential *c);
/* Returns whether the first attempt to get a secret is still running. `c` may be NULL. */
bool edge_credential_is_pending(struct edge_credential *c);
/* Returns whether there is a secret that stays valid long enough to send a call. */
bool edge_credential_lasts(struct edge_credential *c);
/* Copies the current secret to *out. Returns false if there is none, or if it has expired (but see
 * cloud_source_outlasts_end). */
bool edge_credential_get(struct edge_credential *c, struct cloud_secret *out);

/* Returns the part of an API key or token that the edge searches for in responses, to detect a
 * leak. That part is the longest run of characters that JSON, HTML and URL escaping leave
 * unchanged, cut to its last EDGE_KEY_PART_MAX bytes. The result is empty if that run is shorter
 * than EDGE_KEY_PART_MIN. */
struct proto_str edge_key_part(const char *key);
/* Returns whether `bytes` would leak one of the credential's latest tokens. It searches for the
 * part of each token that edge_key_part returns. */
bool edge_credential_in(struct edge_credential *c, const char *bytes, size_t n);

#endif

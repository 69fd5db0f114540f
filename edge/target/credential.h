/* SPDX-License-Identifier: Apache-2.0
 * Holds a provider's credential that is not a fixed API key. It consists of a source, such as a
 * token server or a file, and the latest "pass" from that source: a token, or AWS keys. The renewer
 * (renewer.h) updates the pass. Any thread may read it, and none waits for a renewal.
 *
 * The provider and the renewer each hold a reference. A reload creates a new credential, which
 * inherits from the old one. All times use the monotonic clock.
 */
#ifndef HOLDFAST_EDGE_TARGET_CREDENTIAL_H
#define HOLDFAST_EDGE_TARGET_CREDENTIAL_H

#include "edge/cloud/answer.h"
#include "edge/cloud/source.h"
#include "edge/fetch/fetch.h"

#include <pthread.h>

enum {
    /* An API key with fewer bytes, such as "EMPTY", is not treated as a secret. */
    EDGE_KEY_PART_MIN = 16,
    EDGE_KEY_PART_MAX = 32,
    /* Responses are searched for this many of the latest tokens, so that none leaks to a client. */
    EDGE_TOKENS_KEPT = 8,
    /* A token is not used for new calls if it expires within this margin. For a short-lived token,
     * the margin is a tenth of its lifetime. */
    EDGE_TOKEN_MARGIN_MS = 30000,
};

struct edge_credential_state {
    bool has_pass;
    /* These tell when the pass was received and when it expires. ends_ms is UINT64_MAX if the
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
    /* This is when the provider last refused the credential; see struct fetch_server. */
    _Atomic uint64_t refused_ms;
    /* Only credential.c uses the remaining fields. */
    pthread_rwlock_t lock;
    struct edge_credential_state state;
    struct cloud_pass pass;
    /* These are the results of edge_key_part for the latest tokens, newest first. */
    char parts[EDGE_TOKENS_KEPT][EDGE_KEY_PART_MAX + 1];
};

/* Returns a new credential with one reference, or NULL if memory ran out. */
struct edge_credential *edge_credential_new(const char *provider);
void edge_credential_release(struct edge_credential *c); /* Drops one reference. `c` may be NULL. */
/* Copies the counters from `before`, the credential that a reload replaces. Also copies its pass if
 * `c` has none and both have the same source. Call this before other threads can see `c`. */
void edge_credential_inherit(struct edge_credential *c, struct edge_credential *before);

/* Records a successful renewal, and stores its pass. Returns whether that pass differs from the
 * previous one. */
bool edge_credential_put(struct edge_credential *c, const struct cloud_pass *pass);
/* Records a failed renewal. The previous pass is kept. */
void edge_credential_fail(struct edge_credential *c, const struct cloud_fault *fault);

struct edge_credential_state edge_credential_state(struct edge_credential *c);
/* Returns whether the first attempt to get a pass is still running. `c` may be NULL. */
bool edge_credential_is_pending(struct edge_credential *c);
/* Returns whether there is a pass that stays valid long enough to send a call. */
bool edge_credential_lasts(struct edge_credential *c);
/* Copies the current pass to *out. Returns false if there is none, or if it has expired. */
bool edge_credential_get(struct edge_credential *c, struct cloud_pass *out);

/* Returns the part of an API key or token that the edge searches for in responses, to detect a
 * leak. That part is the longest run of characters that JSON, HTML and URL escaping leave
 * unchanged, cut to its last EDGE_KEY_PART_MAX bytes. The result is empty if that run is shorter
 * than EDGE_KEY_PART_MIN. */
struct proto_str edge_key_part(const char *key);
/* Returns whether the bytes contain the edge_key_part of one of the latest tokens. */
bool edge_credential_in(struct edge_credential *c, const char *bytes, size_t n);

#endif

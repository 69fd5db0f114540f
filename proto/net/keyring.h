/* SPDX-License-Identifier: Apache-2.0
 * A certificate with its key and the CAs to trust, which can be replaced while connections run.
 *
 * A ring holds one set of keys. Each TLS session takes a reference to the set when its handshake
 * begins, and releases it when it ends. So a replaced set lives until its last session has ended.
 * Any thread. The ring's lock is taken once for each handshake, never for a message.
 */
#ifndef HOLDFAST_PROTO_NET_KEYRING_H
#define HOLDFAST_PROTO_NET_KEYRING_H

#include "proto/net/identity.h"

#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

/* Read-only. */
struct net_keys {
    atomic_uint references;
    struct net_identity identity;
    struct net_anchors anchors;
};

struct net_keyring;

/* ca_file NULL: no CA. 0, or a negative errno with file and cause in `error`. */
__attribute__((warn_unused_result)) int net_keyring_new(struct net_keyring **out,
                                                        const char *chain_file,
                                                        const char *key_file, const char *ca_file,
                                                        char *error, size_t cap);
/* Accepts NULL. Sessions may outlive it. */
void net_keyring_free(struct net_keyring *ring);

/* From now on `ring` holds the keys of `from`, too. Returns whether the chain is another one. */
bool net_keyring_adopt(struct net_keyring *ring, struct net_keyring *from);
/* When the first certificate of its chain expires, in Unix time. */
int64_t net_keyring_ends_s(struct net_keyring *ring);

struct net_keys *net_keyring_take(struct net_keyring *ring);
/* The last release wipes the private key. */
void net_keys_release(struct net_keys *keys);

#endif

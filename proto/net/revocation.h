/* SPDX-License-Identifier: Apache-2.0
 * A revocation is the id of a key (revoked.h) with a signature of the client CA, which every node,
 * edge and tool trusts. So anybody may pass it on. The signature is ECDSA on P-256 with SHA-256.
 */
#ifndef HOLDFAST_PROTO_NET_REVOCATION_H
#define HOLDFAST_PROTO_NET_REVOCATION_H

#include "proto/net/identity.h"

#include <stdbool.h>
#include <stdint.h>

enum { NET_KEY_ID_BYTES = 32, NET_SIGNATURE_BYTES = 64 };

/* These bytes are also sent and stored. */
struct net_revocation {
    uint8_t key[NET_KEY_ID_BYTES];
    uint8_t signature[NET_SIGNATURE_BYTES];
};

/* Signs r->key, always with the same result (RFC 6979). Returns false if the CA is not on P-256. */
bool net_revocation_sign(struct net_revocation *r, const struct net_identity *ca);
/* Returns whether one of the CAs has signed it. */
bool net_revocation_verify(const struct net_revocation *r, const struct net_anchors *cas);

#endif

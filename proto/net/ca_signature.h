/* SPDX-License-Identifier: Apache-2.0
 * Signs bytes with the key of a CA, for one *purpose*. The signature is ECDSA on P-256 with SHA-256.
 */
#ifndef HOLDFAST_PROTO_NET_CA_SIGNATURE_H
#define HOLDFAST_PROTO_NET_CA_SIGNATURE_H

#include "proto/net/revocation.h"

/* The same bytes always get the same signature (RFC 6979). Returns false if the CA is not on P-256. */
bool net_ca_sign(const struct net_identity *ca, const char *purpose, const void *p, size_t n,
                 uint8_t signature[NET_SIGNATURE_BYTES]);
/* Returns whether one of the CAs has signed the bytes for this purpose. */
bool net_ca_verify(const struct net_anchors *cas, const char *purpose, const void *p, size_t n,
                   const uint8_t signature[NET_SIGNATURE_BYTES]);

#endif

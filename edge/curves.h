/* SPDX-License-Identifier: Apache-2.0
 * Faster elliptic curves for the TLS handshakes of clients. BearSSL runs the handshake, but X25519
 * comes from libsodium, and the signature of a P-256 key from libcrypto. BearSSL still computes all
 * other curves, and RSA.
 */
#ifndef HOLDFAST_EDGE_CURVES_H
#define HOLDFAST_EDGE_CURVES_H

struct http_tls;

/* Call it once, before `tls` serves a connection or is adopted. `tls` may be NULL. */
void edge_curves_install(struct http_tls *tls);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Mutual TLS: our certificate, and the CA that we trust. Each side checks the other's certificate
 * against its CA. The side that dials also checks the name in it: otherwise any certificate of the
 * CA would do for a server. A listener accepts every certificate of its CA, so each role has its
 * own CA.
 *
 * TLS 1.2 (RFC 5246) by BearSSL, ECDHE with AEAD suites only (RFC 9325), no renegotiation.
 * Threads may share it.
 */
#ifndef HOLDFAST_PROTO_NET_TLS_H
#define HOLDFAST_PROTO_NET_TLS_H

#include <stdint.h>

/* The cipher suites of nodes, edges and tools, the preferred ones first. */
enum { NET_TLS_SUITES = 6 };
extern const uint16_t net_tls_suites[NET_TLS_SUITES];

struct net_tls_files {
    const char *ca_file;   /* PEM: the CA that signed the other side's certificate */
    const char *cert_file; /* PEM: our certificate (with its chain) and its key, in one file */
    struct net_revoked *revoked; /* keys to refuse (revoked.h), NULL: none; must outlive the TLS */
    /* If set, it is used instead of the two files (keyring.h). Must outlive the TLS. */
    struct net_keyring *keyring;
};

struct net_tls;

/* 0, or a negative code with file and cause in `error`, which never has bytes of a key. */
__attribute__((warn_unused_result)) int
net_tls_load(struct net_tls **out, const struct net_tls_files *files, char error[256]);
/* For --check. The files can be read and belong together; the certificate is signed by the CA,
 * valid now, and for `name`. name NULL: any name will do, as for a side that only dials. */
__attribute__((warn_unused_result)) int net_tls_check(const struct net_tls_files *files,
                                                      const char *name, char error[256]);
/* For a reload: the same check, and the keys that have passed it. A revoked certificate fails. */
__attribute__((warn_unused_result)) int net_tls_read_checked(struct net_keyring **out,
                                                             const struct net_tls_files *files,
                                                             const char *name, char error[256]);
struct net_keyring *net_tls_keyring(const struct net_tls *tls);
/* Wipes the key. Call it after the last connection that uses it has closed. */
void net_tls_free(struct net_tls *tls);

#endif

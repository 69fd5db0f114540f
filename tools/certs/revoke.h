/* SPDX-License-Identifier: Apache-2.0
 * Writes the list of revoked keys, which nodes and edges read (proto/net/revoked.h has its format).
 * It is a file of the folder with the CAs. Its signed lines spread by gossip.
 */
#ifndef HOLDFAST_TOOLS_CERTS_REVOKE_H
#define HOLDFAST_TOOLS_CERTS_REVOKE_H

#include "proto/net/revocation.h"
#include "tools/certs/store.h"

#define CERTS_REVOKED "revoked.txt"
#define CERTS_KEY_TEXT 65 /* bytes of a key's name: 64 hex digits and the end */

struct certs_keys {
    struct {
        char file[CERTS_PATH_MAX]; /* "": it was named by its digits */
        char key[CERTS_KEY_TEXT];
        struct net_revocation revocation;
    } one[2]; /* a node has two certificates */
    size_t n;
    char not_signed[CERTS_ERROR_MAX]; /* why the revocations have no signature, or "" */
};

/* what: the name of a certificate in the folder, as edge-3 (node-2: both of its certificates), a
 * PEM file, or the 64 digits of a key. -ENOENT: there is no such file. The revocations are signed
 * if the folder has the client CA's key. */
int certs_keys_find(const char *dir, const char *what, struct certs_keys *keys,
                    struct certs_error *error) __attribute__((warn_unused_result));

/* Adds the keys that are not in the list yet. */
int certs_keys_revoke(const char *dir, const struct certs_keys *keys, struct certs_error *error)
    __attribute__((warn_unused_result));

/* The text of a list without keys. */
extern const char certs_revoked_head[];

#endif

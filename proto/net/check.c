/* SPDX-License-Identifier: Apache-2.0
 * Finds, for --check and for a reload, what would make every handshake fail: checks our own
 * certificate as the other side will, with the same engine.
 */
#include "proto/net/dates.h"
#include "proto/net/keyring.h"
#include "proto/net/revoked.h"
#include "proto/net/tls.h"

#include <errno.h>
#include <stdio.h>

enum { ERR_REVOKED = 100 }; /* a code that BearSSL does not use */

static int verify(const struct net_keys *keys, struct net_revoked *revoked, const char *name)
{
    const struct net_identity *id = &keys->identity;
    br_x509_minimal_context x509;
    const br_x509_class **engine = &x509.vtable;
    br_x509_minimal_init_full(&x509, keys->anchors.anchor, keys->anchors.n);
    (*engine)->start_chain(engine, name);
    for (size_t i = 0; i < id->chain_len; i++) {
        (*engine)->start_cert(engine, (uint32_t)id->chain[i].data_len);
        (*engine)->append(engine, id->chain[i].data, id->chain[i].data_len);
        (*engine)->end_cert(engine);
    }
    const int code = (int)(*engine)->end_chain(engine);
    return code == 0 && net_revoked_has(revoked, &x509.pkey) ? ERR_REVOKED : code;
}

static int explain(const struct net_tls_files *files, const char *name, int code, char error[256])
{
    switch (code) {
    case 0:
        return 0;
    case BR_ERR_X509_BAD_SERVER_NAME:
        (void)snprintf(error, 256, "%s is not for the name %s: is it another node's?",
                       files->cert_file, name);
        break;
    case BR_ERR_X509_EXPIRED:
        (void)snprintf(error, 256, "%s has expired or is not valid yet", files->cert_file);
        break;
    case ERR_REVOKED:
        (void)snprintf(error, 256, "%s is revoked", files->cert_file);
        break;
    case BR_ERR_X509_NOT_TRUSTED:
    case BR_ERR_X509_BAD_SIGNATURE:
    case BR_ERR_X509_DN_MISMATCH:
    case BR_ERR_X509_NOT_CA:
        (void)snprintf(error, 256, "%s is not signed by the CA in %s", files->cert_file,
                       files->ca_file);
        break;
    default:
        (void)snprintf(error, 256, "%s would be refused by the other side (code %d)",
                       files->cert_file, code);
    }
    return -EINVAL;
}

int net_tls_read_checked(struct net_keyring **out, const struct net_tls_files *files,
                         const char *name, char error[256])
{
    struct net_keyring *ring;
    if (!files->ca_file || !files->cert_file) {
        (void)snprintf(error, 256, "a CA file and a certificate file are needed");
        return -EINVAL;
    }
    int rv = net_keyring_new(&ring, files->cert_file, files->cert_file, files->ca_file, error, 256);
    if (rv != 0)
        return rv;
    struct net_keys *keys = net_keyring_take(ring);
    rv = net_dates_check(files->cert_file, NET_DATES_CHAIN, error, 256);
    if (rv == 0)
        rv = net_dates_check(files->ca_file, NET_DATES_AUTHORITIES, error, 256);
    if (rv == 0) /* without the name first: a wrong CA is the more important message */
        rv = explain(files, name, verify(keys, files->revoked, NULL), error);
    if (rv == 0 && name)
        rv = explain(files, name, verify(keys, files->revoked, name), error);
    net_keys_release(keys);
    if (rv == 0)
        *out = ring;
    else
        net_keyring_free(ring);
    return rv;
}

int net_tls_check(const struct net_tls_files *files, const char *name, char error[256])
{
    struct net_keyring *ring = NULL;
    const int rv = net_tls_read_checked(&ring, files, name, error);
    net_keyring_free(ring);
    return rv;
}

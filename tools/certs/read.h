/* SPDX-License-Identifier: Apache-2.0
 * Reads certificates and keys into OpenSSL's objects, which the caller frees. Each function returns
 * NULL if it cannot read one. None asks for a passphrase.
 */
#ifndef HOLDFAST_TOOLS_CERTS_READ_H
#define HOLDFAST_TOOLS_CERTS_READ_H

#include "proto/net/dates.h"

#include <openssl/x509.h>
#include <stdbool.h>

/* These take the first object of their kind in a PEM text. */
X509 *certs_parse(const char *pem);
EVP_PKEY *certs_parse_key(const char *pem);
/* Takes the first certificate of a PEM file. */
X509 *certs_read(const char *file);

struct net_dates certs_dates_of(const X509 *cert);
/* Returns whether one of the certificates in a PEM text has signed `cert`. Dates do not count. */
bool certs_is_signed_by(X509 *cert, const char *ca_pem);

#endif

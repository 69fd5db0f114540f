/* SPDX-License-Identifier: Apache-2.0
 * The text of a certificate, as every TLS client accepts it.
 */
#ifndef HOLDFAST_TOOLS_CERTS_WRITE_H
#define HOLDFAST_TOOLS_CERTS_WRITE_H

#include <mbedtls/x509_crt.h>

/* Gives mbedTLS random bytes. It needs no context, and returns 0. */
int certs_random(void *context, unsigned char *to, size_t n);
/* Signs the certificate with the key of its issuer. 0, or an error of mbedTLS. */
__attribute__((warn_unused_result)) int
certs_write(mbedtls_x509write_cert *cert, mbedtls_pk_context *issuer_key, char *pem, size_t cap);

#endif

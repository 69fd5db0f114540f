/* SPDX-License-Identifier: Apache-2.0
 * mbedTLS 2.28 names the signature's algorithm with a NULL parameter. RFC 5758 (section 3.2) forbids
 * that for ECDSA, and clients built on rustls refuse such certificates. So it is taken out here, and
 * the certificate is signed again. mbedTLS has mended it in 3.5.
 */
#include "tools/certs/write.h"

#include "proto/base/random.h"

#include <string.h>

#include <mbedtls/asn1write.h>
#include <mbedtls/pem.h>
#include <mbedtls/sha256.h>
#include <mbedtls/version.h>

int certs_random(void *context, unsigned char *to, size_t n)
{
    (void)context;
    base_random(to, n);
    return 0;
}

#if MBEDTLS_VERSION_NUMBER >= 0x03000000

int certs_write(mbedtls_x509write_cert *cert, mbedtls_pk_context *issuer_key, char *pem, size_t cap)
{
    (void)issuer_key; /* cert knows it */
    return mbedtls_x509write_crt_pem(cert, (unsigned char *)pem, cap, certs_random, NULL);
}

#else

enum { DER_MAX = 4096, HASH_BYTES = 32 };

/* ecdsa-with-SHA256 as an AlgorithmIdentifier, and what it is with that parameter. */
static const unsigned char right[] = {0x30, 0x0a, 0x06, 0x08, 0x2a, 0x86,
                                      0x48, 0xce, 0x3d, 0x04, 0x03, 0x02};
static const unsigned char wrong[] = {0x30, 0x0c, 0x06, 0x08, 0x2a, 0x86, 0x48,
                                      0xce, 0x3d, 0x04, 0x03, 0x02, 0x05, 0x00};

/* These write backwards, as mbedTLS does: what they write ends at *at, which then is its begin.
 * Negative: an error of mbedTLS. */

static int put_sequence(unsigned char **at, unsigned char *start, const unsigned char *end)
{
    int rc = mbedtls_asn1_write_len(at, start, (size_t)(end - *at));
    return rc < 0 ? rc
                  : mbedtls_asn1_write_tag(at, start,
                                           MBEDTLS_ASN1_CONSTRUCTED | MBEDTLS_ASN1_SEQUENCE);
}

/* The part of a certificate that is signed; `der` is the whole. */
static int put_signed_part(unsigned char **at, unsigned char *start, unsigned char *der,
                           size_t der_len)
{
    const int tag = MBEDTLS_ASN1_CONSTRUCTED | MBEDTLS_ASN1_SEQUENCE;
    unsigned char *p = der, *const end = *at;
    size_t len;
    int rc = mbedtls_asn1_get_tag(&p, der + der_len, &len, tag);
    if (rc == 0)
        rc = mbedtls_asn1_get_tag(&p, der + der_len, &len, tag);
    if (rc != 0)
        return rc;
    const unsigned char *found = memmem(p, len, wrong, sizeof wrong);
    if (found == NULL)
        return MBEDTLS_ERR_X509_INVALID_ALG;
    const unsigned char *rest = found + sizeof wrong;
    if ((rc = mbedtls_asn1_write_raw_buffer(at, start, rest, (size_t)(p + len - rest))) < 0 ||
        (rc = mbedtls_asn1_write_raw_buffer(at, start, right, sizeof right)) < 0 ||
        (rc = mbedtls_asn1_write_raw_buffer(at, start, p, (size_t)(found - p))) < 0)
        return rc;
    return put_sequence(at, start, end);
}

static int sign(mbedtls_pk_context *key, const unsigned char *text, size_t n,
                unsigned char *signature, size_t *len)
{
    unsigned char hash[HASH_BYTES];
    int rc = mbedtls_sha256_ret(text, n, hash, 0);
    return rc != 0 ? rc
                   : mbedtls_pk_sign(key, MBEDTLS_MD_SHA256, hash, sizeof hash, signature, len,
                                     certs_random, NULL);
}

int certs_write(mbedtls_x509write_cert *cert, mbedtls_pk_context *issuer_key, char *pem, size_t cap)
{
    unsigned char der[DER_MAX], part[DER_MAX], whole[DER_MAX];
    unsigned char signature[MBEDTLS_PK_SIGNATURE_MAX_SIZE];
    unsigned char *at = part + sizeof part, *const end = whole + sizeof whole;
    size_t len, written;
    int rc = mbedtls_x509write_crt_der(cert, der, sizeof der, certs_random, NULL);
    if (rc < 0 || (rc = put_signed_part(&at, part, der + sizeof der - rc, (size_t)rc)) < 0)
        return rc;
    const unsigned char *text = at;
    size_t n = (size_t)(part + sizeof part - at);
    if ((rc = sign(issuer_key, text, n, signature, &len)) != 0)
        return rc;
    at = end;
    if ((rc = mbedtls_asn1_write_bitstring(&at, whole, signature, len * 8)) < 0 ||
        (rc = mbedtls_asn1_write_raw_buffer(&at, whole, right, sizeof right)) < 0 ||
        (rc = mbedtls_asn1_write_raw_buffer(&at, whole, text, n)) < 0 ||
        (rc = put_sequence(&at, whole, end)) < 0)
        return rc;
    return mbedtls_pem_write_buffer("-----BEGIN CERTIFICATE-----\n", "-----END CERTIFICATE-----\n",
                                    at, (size_t)(end - at), (unsigned char *)pem, cap, &written);
}

#endif

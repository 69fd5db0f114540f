/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/read.h"

#include "proto/net/pem.h"
#include "tools/certs/context.h"

#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <time.h>

/* Without a passphrase, OpenSSL would ask for one on the terminal. */
static char no_passphrase[] = "";

static X509 *next_certificate(BIO *text)
{
    return text != NULL ? PEM_read_bio_X509(text, NULL, NULL, no_passphrase) : NULL;
}

X509 *certs_parse(const char *pem)
{
    OSSL_LIB_CTX *earlier = certs_context_enter();
    BIO *text = BIO_new_mem_buf(pem, -1);
    X509 *cert = next_certificate(text);
    BIO_free(text);
    certs_context_leave(earlier);
    return cert;
}

EVP_PKEY *certs_parse_key(const char *pem)
{
    OSSL_LIB_CTX *earlier = certs_context_enter();
    BIO *text = BIO_new_mem_buf(pem, -1);
    EVP_PKEY *key = text != NULL ? PEM_read_bio_PrivateKey(text, NULL, NULL, no_passphrase) : NULL;
    BIO_free(text);
    certs_context_leave(earlier);
    return key;
}

X509 *certs_read(const char *file)
{
    char why[BASE_TYPED_WHY], *pem = pem_text_read(file, PEM_FILE_BYTES_MAX, why);
    X509 *cert = pem != NULL ? certs_parse(pem) : NULL;
    base_typed_free(pem);
    return cert;
}

static int64_t unix_time(const ASN1_TIME *when)
{
    struct tm tm;
    return ASN1_TIME_to_tm(when, &tm) == 1 ? timegm(&tm) : 0;
}

struct net_dates certs_dates_of(const X509 *cert)
{
    return (struct net_dates){.begins_s = unix_time(X509_get0_notBefore(cert)),
                              .ends_s = unix_time(X509_get0_notAfter(cert))};
}

bool certs_is_signed_by(X509 *cert, const char *ca_pem)
{
    OSSL_LIB_CTX *earlier = certs_context_enter();
    BIO *text = BIO_new_mem_buf(ca_pem, -1);
    bool is_signed = false;
    for (X509 *ca; !is_signed && (ca = next_certificate(text)) != NULL; X509_free(ca))
        is_signed = X509_check_ca(ca) != 0 && X509_check_issued(ca, cert) == X509_V_OK &&
                    X509_verify(cert, X509_get0_pubkey(ca)) == 1;
    BIO_free(text);
    certs_context_leave(earlier);
    return is_signed;
}

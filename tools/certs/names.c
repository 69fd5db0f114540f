/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/names.h"

#include "proto/net/pem.h"

#include <arpa/inet.h>
#include <mbedtls/x509_crt.h>
#include <string.h>
#include <strings.h>

static bool is_text(const unsigned char *p, size_t n, const char *text)
{
    return text && strlen(text) == n && strncasecmp((const char *)p, text, n) == 0;
}

static bool is_address(const mbedtls_x509_buf *name, const unsigned char *ip, size_t n)
{
    return (name->tag & MBEDTLS_ASN1_TAG_VALUE_MASK) == MBEDTLS_X509_SAN_IP_ADDRESS &&
           name->len == n && memcmp(name->p, ip, n) == 0;
}

/* mbedTLS 2.28 compares no IP addresses. */
static bool matches(const mbedtls_x509_buf *name, const char *host)
{
    unsigned char ip[sizeof(struct in6_addr)];
    if (inet_pton(AF_INET, host, ip) == 1)
        return is_address(name, ip, sizeof(struct in_addr));
    if (inet_pton(AF_INET6, host, ip) == 1)
        return is_address(name, ip, sizeof ip);
    if ((name->tag & MBEDTLS_ASN1_TAG_VALUE_MASK) != MBEDTLS_X509_SAN_DNS_NAME || name->len == 0)
        return false;
    if (name->p[0] == '*')
        return is_text(name->p + 1, name->len - 1, strchr(host, '.'));
    return is_text(name->p, name->len, host);
}

/* The caller frees `chain`, also after a failure. */
static bool read_chain(const char *file, mbedtls_x509_crt *chain)
{
    char why[BASE_TYPED_WHY], *text = pem_text_read(file, PEM_FILE_BYTES_MAX, why);
    mbedtls_x509_crt_init(chain);
    const bool read =
        text && mbedtls_x509_crt_parse(chain, (unsigned char *)text, strlen(text) + 1) >= 0;
    base_typed_free(text);
    return read;
}

bool certs_has_name(const char *file, const char *host)
{
    mbedtls_x509_crt chain;
    bool has = false;
    if (read_chain(file, &chain))
        for (const mbedtls_x509_sequence *at = &chain.subject_alt_names; at; at = at->next)
            has = has || matches(&at->buf, host);
    mbedtls_x509_crt_free(&chain);
    return has;
}

static bool print_name(const mbedtls_x509_buf *name, char out[CERTS_HOST_MAX + 1])
{
    const int kind = name->tag & MBEDTLS_ASN1_TAG_VALUE_MASK;
    if (kind == MBEDTLS_X509_SAN_IP_ADDRESS && name->len == sizeof(struct in_addr))
        return inet_ntop(AF_INET, name->p, out, CERTS_HOST_MAX) != NULL;
    if (kind == MBEDTLS_X509_SAN_IP_ADDRESS && name->len == sizeof(struct in6_addr))
        return inet_ntop(AF_INET6, name->p, out, CERTS_HOST_MAX) != NULL;
    if (kind != MBEDTLS_X509_SAN_DNS_NAME || name->len > CERTS_HOST_MAX)
        return false;
    memcpy(out, name->p, name->len);
    out[name->len] = '\0';
    return true;
}

void certs_read_names(const char *file, struct certs_names *out)
{
    mbedtls_x509_crt chain;
    out->n = 0;
    if (read_chain(file, &chain))
        for (const mbedtls_x509_sequence *at = &chain.subject_alt_names; at; at = at->next)
            if (out->n < CERTS_HOSTS_MAX && print_name(&at->buf, out->name[out->n]))
                out->n++;
    mbedtls_x509_crt_free(&chain);
}

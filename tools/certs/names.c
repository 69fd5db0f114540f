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

bool certs_has_name(const char *file, const char *host)
{
    char why[BASE_TYPED_WHY], *text = pem_text_read(file, PEM_FILE_BYTES_MAX, why);
    mbedtls_x509_crt chain;
    bool has = false;
    mbedtls_x509_crt_init(&chain);
    if (text && mbedtls_x509_crt_parse(&chain, (unsigned char *)text, strlen(text) + 1) >= 0)
        for (const mbedtls_x509_sequence *at = &chain.subject_alt_names; at; at = at->next)
            has = has || matches(&at->buf, host);
    mbedtls_x509_crt_free(&chain);
    base_typed_free(text);
    return has;
}

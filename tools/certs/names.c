/* SPDX-License-Identifier: Apache-2.0 */
#include "tools/certs/names.h"

#include "tools/certs/read.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <errno.h>
#include <openssl/x509v3.h>
#include <stdio.h>
#include <string.h>

static bool is_address(const char *host)
{
    struct in6_addr address;
    return inet_pton(AF_INET, host, &address) == 1 || inet_pton(AF_INET6, host, &address) == 1;
}

/* ---- the names of a new certificate ---- */

/* Labels of letters, digits and inner hyphens, 1..63 bytes; the first may be "*". */
static bool is_dns_name(const char *host)
{
    size_t label = 0;
    size_t len = strlen(host);
    if (len == 0 || len > CERTS_HOST_MAX)
        return false;
    for (size_t i = strncmp(host, "*.", 2) == 0 ? 2 : 0; i <= len; i++) {
        unsigned char c = (unsigned char)host[i];
        if (c == '.' || c == '\0') {
            if (label == 0 || label > 63 || host[i - 1] == '-')
                return false;
            label = 0;
        } else if (isalnum(c) || (c == '-' && label > 0)) {
            label++;
        } else {
            return false;
        }
    }
    return true;
}

/* Refuses mistyped addresses such as "1.2.3" and "300.1.1.1": the last label of a name has letters.
 */
static bool ends_in_number(const char *host)
{
    const char *last = strrchr(host, '.');
    last = last != NULL ? last + 1 : host;
    return last[strspn(last, "0123456789")] == '\0';
}

int certs_san_make(const char *const *hosts, size_t n_hosts, struct certs_san *san,
                   struct certs_error *error)
{
    size_t used = 0;
    if (n_hosts == 0 || n_hosts > CERTS_HOSTS_MAX)
        return certs_fail(error, -EINVAL, "a certificate takes 1 to %d host names, not %zu",
                          CERTS_HOSTS_MAX, n_hosts);
    for (size_t i = 0; i < n_hosts; i++) {
        const char *kind = "DNS";
        if (is_address(hosts[i]))
            kind = "IP";
        else if (!is_dns_name(hosts[i]) || ends_in_number(hosts[i]))
            return certs_fail(error, -EINVAL, "'%.80s' is neither a DNS name nor an IP address",
                              hosts[i]);
        used += (size_t)snprintf(san->text + used, sizeof san->text - used, "%s%s:%s",
                                 i > 0 ? "," : "", kind, hosts[i]);
        if (used >= sizeof san->text)
            return certs_fail(error, -EINVAL, "the host names together are too long");
    }
    return 0;
}

/* ---- the names of a file ---- */

bool certs_has_name(const char *file, const char *host)
{
    const unsigned as_browsers =
        X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS;
    if (host[0] == '.') /* OpenSSL would take it for any subdomain. */
        return false;
    X509 *cert = certs_read(file);
    if (cert == NULL)
        return false;
    const int found = is_address(host) ? X509_check_ip_asc(cert, host, 0)
                                       : X509_check_host(cert, host, 0, as_browsers, NULL);
    X509_free(cert);
    return found == 1;
}

static bool print_name(const GENERAL_NAME *name, char out[CERTS_HOST_MAX + 1])
{
    int kind;
    const ASN1_STRING *value = GENERAL_NAME_get0_value(name, &kind);
    if (kind != GEN_IPADD && kind != GEN_DNS)
        return false;
    const unsigned char *bytes = ASN1_STRING_get0_data(value);
    const size_t n = (size_t)ASN1_STRING_length(value);
    if (kind == GEN_IPADD && n == sizeof(struct in_addr))
        return inet_ntop(AF_INET, bytes, out, CERTS_HOST_MAX) != NULL;
    if (kind == GEN_IPADD && n == sizeof(struct in6_addr))
        return inet_ntop(AF_INET6, bytes, out, CERTS_HOST_MAX) != NULL;
    if (kind != GEN_DNS || n == 0 || n > CERTS_HOST_MAX)
        return false;
    memcpy(out, bytes, n);
    out[n] = '\0';
    return true;
}

void certs_read_names(const char *file, struct certs_names *out)
{
    X509 *cert = certs_read(file);
    out->n = 0;
    if (cert == NULL)
        return;
    GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);
    for (int i = 0; i < sk_GENERAL_NAME_num(names) && out->n < CERTS_HOSTS_MAX; i++)
        if (print_name(sk_GENERAL_NAME_value(names, i), out->name[out->n]))
            out->n++;
    GENERAL_NAMES_free(names);
    X509_free(cert);
}

/* SPDX-License-Identifier: Apache-2.0
 * The hosts for which a certificate is valid: its subject alternative names (RFC 5280, 4.2.1.6).
 */
#ifndef HOLDFAST_TOOLS_CERTS_NAMES_H
#define HOLDFAST_TOOLS_CERTS_NAMES_H

#include "tools/certs/certs.h"

#include <stdbool.h>

/* With this many bytes of names, a certificate still fits into CERTS_PEM_MAX. */
#define CERTS_SAN_MAX 5120

struct certs_san {
    char text[CERTS_SAN_MAX]; /* In OpenSSL's notation: "DNS:a.example,IP:10.0.0.1". */
};

/* -EINVAL: a host is neither an address nor a DNS name, or there are none or too many. */
int certs_san_make(const char *const *hosts, size_t n_hosts, struct certs_san *san,
                   struct certs_error *error) __attribute__((warn_unused_result));

/* Returns whether the first certificate in the file has this DNS name or IP address among its
 * subject alternative names. A wildcard stands for one label. An unreadable file has no name. */
bool certs_has_name(const char *file, const char *host);

struct certs_names {
    char name[CERTS_HOSTS_MAX][CERTS_HOST_MAX + 1];
    size_t n;
};
/* Lists the DNS names and IP addresses of the file's first certificate, as far as they fit. A file
 * that cannot be read has none. */
void certs_read_names(const char *file, struct certs_names *out);

#endif

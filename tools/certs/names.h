/* SPDX-License-Identifier: Apache-2.0
 * Tells for which hosts a server's certificate is valid.
 */
#ifndef HOLDFAST_TOOLS_CERTS_NAMES_H
#define HOLDFAST_TOOLS_CERTS_NAMES_H

#include "tools/certs/certs.h"

#include <stdbool.h>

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

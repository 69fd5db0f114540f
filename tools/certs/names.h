/* SPDX-License-Identifier: Apache-2.0
 * Tells for which hosts a server's certificate is valid.
 */
#ifndef HOLDFAST_TOOLS_CERTS_NAMES_H
#define HOLDFAST_TOOLS_CERTS_NAMES_H

#include <stdbool.h>

/* Returns whether the first certificate in the file has this DNS name or IP address among its
 * subject alternative names. A wildcard stands for one label. An unreadable file has no name. */
bool certs_has_name(const char *file, const char *host);

#endif

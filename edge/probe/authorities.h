/* SPDX-License-Identifier: Apache-2.0
 * Checks the CA files that the configuration names, without any network request. A running edge
 * reads such a file only when a connection needs it, so it would notice a bad one late.
 */
#ifndef HOLDFAST_EDGE_PROBE_AUTHORITIES_H
#define HOLDFAST_EDGE_PROBE_AUTHORITIES_H

struct edge_config;

/* Returns why the CA file cannot be used. Returns NULL if it is usable, or if `file` is NULL. */
const char *probe_authorities_fault(const char *file);
/* Prints a warning to stderr for each CA file of the configuration that cannot be used. */
void probe_authorities_warn(const struct edge_config *config);

#endif

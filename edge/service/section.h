/* SPDX-License-Identifier: Apache-2.0
 * These functions help the edge's services (service.h) to read their configuration sections.
 */
#ifndef HOLDFAST_EDGE_SERVICE_SECTION_H
#define HOLDFAST_EDGE_SERVICE_SECTION_H

#include "edge/target/connection.h"

bool edge_section_exists(struct base_conf *conf, const char *section);
/* Reads into *s the CA, proxy and timeout settings for an external server that a service calls, and
 * checks the CA file. The setting timeout_ms defaults to `ms`, and must not exceed `max_ms`.
 * Returns 0, or a negative errno with the cause in `error`. Call edge_connection_close in either
 * case. */
__attribute__((warn_unused_result)) int edge_section_read_server(struct fetch_server *s,
                                                                 struct base_conf *conf,
                                                                 const char *section, int64_t ms,
                                                                 int64_t max_ms, char *error);

#endif

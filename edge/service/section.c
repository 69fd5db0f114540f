/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/service/section.h"

#include "edge/fetch/trust.h"

bool edge_section_exists(struct base_conf *conf, const char *section)
{
    return base_conf_get(conf, section, "") != NULL; /* A section's first line has the empty key. */
}

int edge_section_read_server(struct fetch_server *s, struct base_conf *conf, const char *section,
                             int64_t ms, int64_t max_ms, char *error)
{
    int rc = edge_connection_read_way(s, conf, section, error);
    if (rc == 0)
        rc = base_conf_int(conf, section, "timeout_ms", 100, max_ms, &ms, error);
    s->connect_timeout_ms = s->first_byte_timeout_ms = ms;
    s->idle_timeout_ms = s->request_timeout_ms = ms;
    const char *fault = rc == 0 && s->ca_file != NULL ? fetch_trust_file_fault(s->ca_file) : NULL;
    return fault != NULL ? base_conf_fail(conf, section, "ca", error, "%s: %s", s->ca_file, fault)
                         : rc;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/edges.h"

#include <stdio.h>
#include <string.h>

PROTO_DEFINE(provider_report)
PROTO_DEFINE(edge_row)
PROTO_DEFINE(attention_row)
PROTO_DEFINE(outage)
PROTO_DEFINE(trouble)
PROTO_DEFINE_NAME(proto_edge_state_name, PROTO_EDGE_STATES)

bool proto_edge_is_before(const struct proto_edge_row *edge, const char *version)
{
    char build[PROTO_NAME_MAX + 1];
    (void)snprintf(build, sizeof build, "%.*s", (int)edge->build.n, edge->build.p);
    return strverscmp(build, version) < 0;
}

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/edges.h"

PROTO_DEFINE(provider_report)
PROTO_DEFINE(edge_row)
PROTO_DEFINE(attention_row)
PROTO_DEFINE(outage)
PROTO_DEFINE(trouble)
PROTO_DEFINE_NAME(proto_edge_state_name, PROTO_EDGE_STATES)

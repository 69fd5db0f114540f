/* SPDX-License-Identifier: Apache-2.0
 * The row of the query `scim_users`, and the names of SCIM's states.
 */
#include "proto/message/scim.h"

PROTO_DEFINE(scim_row)

PROTO_DEFINE_NAME(proto_scim_state_name, PROTO_SCIM_STATES)

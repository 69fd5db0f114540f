/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/ceiling.h"

PROTO_DEFINE_NAME(proto_ceiling_name, PROTO_CEILINGS)

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/rules/alert.h"

#include "proto/wire/fields.h"

PROTO_DEFINE_NAME(proto_alert_name, PROTO_ALERTS)
PROTO_DEFINE_NAME(proto_channel_name, PROTO_CHANNELS)
PROTO_DEFINE_NAME(proto_courier_name, PROTO_COURIERS)
PROTO_DEFINE_NAME(proto_channel_state_name, PROTO_CHANNEL_STATES)

/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/billing.h"

PROTO_DEFINE(payment_row)
PROTO_DEFINE(due_row)
PROTO_DEFINE(topup_row)
PROTO_DEFINE(plan_row)
PROTO_DEFINE(billing_row)
PROTO_DEFINE(stripe_row)

PROTO_DEFINE_NAME(proto_payment_state_name, PROTO_PAYMENT_STATES)
PROTO_DEFINE_NAME(proto_topup_state_name, PROTO_TOPUP_STATES)

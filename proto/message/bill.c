/* SPDX-License-Identifier: Apache-2.0 */
#include "proto/message/bill.h"

PROTO_DEFINE(bill_line)
PROTO_DEFINE(bill)

/* SPDX-License-Identifier: Apache-2.0
 * Itemises a charge for reports. It is done only if an observer asks, and changes no record.
 */
#ifndef HOLDFAST_LEDGER_CORE_BILL_H
#define HOLDFAST_LEDGER_CORE_BILL_H

#include "proto/message/bill.h"

struct core_charging;

/* Call this inside the observer's on_call, with the call's `payment`. The bill has views that are
 * valid until on_call returns. */
void core_bill_of(const struct core_charging *payment, struct proto_bill *bill);

#endif

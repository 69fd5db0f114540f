/* SPDX-License-Identifier: Apache-2.0
 * Blocked customers (F39). An org's are numbered from 1 without gaps: when one is unblocked, the last
 * one takes its number.
 */
#ifndef HOLDFAST_LEDGER_CORE_CUSTOMER_H
#define HOLDFAST_LEDGER_CORE_CUSTOMER_H

#include "ledger/core/state.h"

/* NULL: the customer is not blocked. */
uint32_t *core_blocked_number(struct core_machine *m, const struct proto_uuid *org,
                              struct proto_str name);

#endif

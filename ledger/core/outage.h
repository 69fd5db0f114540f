/* SPDX-License-Identifier: Apache-2.0
 * Tells the operator's org once that a provider fails, and once that it is healthy again.
 *
 * The courier judges the providers (proto/health.h), and sends its verdicts with its lease. A new
 * courier repeats them. So the ledger remembers which outages are open: their alerts form a list,
 * the latest first. An outage is forgotten with its alert.
 */
#ifndef HOLDFAST_LEDGER_CORE_OUTAGE_H
#define HOLDFAST_LEDGER_CORE_OUTAGE_H

#include "ledger/core/state.h"

/* The operator's org is the oldest whose name or UUID is `operator_org`, or else the first org. */
void core_outages_note(struct core_machine *m, const struct proto_outbox_lease *lease);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Tells the operator's org (operator_org.h) once that an *outage* has begun, and once that it has
 * ended. An outage is a failing provider, or a lasting trouble of the cluster.
 *
 * The courier judges the providers (proto/status/health.h), and the leader judges the troubles
 * (ledger/attention/troubles.h). Both verdicts come with the courier's lease, and may be repeated.
 * So the ledger remembers which outages are open: their alerts form a list, the latest first. An
 * outage is forgotten with its alert.
 */
#ifndef HOLDFAST_LEDGER_CORE_OUTAGE_H
#define HOLDFAST_LEDGER_CORE_OUTAGE_H

#include "ledger/core/state.h"

/* Writes the alerts for the lease's verdicts, and for its warning about a certificate. */
void core_outages_note(struct core_machine *m, const struct proto_outbox_lease *lease);
/* Writes the alert of a trouble that is a single event. It is never open, so no end follows. */
void core_outage_tell_event(struct core_machine *m, const struct proto_trouble *event);
/* Returns the org's open outage that follows `after`, the first one for NULL, or NULL at the end. */
const struct core_alert *core_outage_next(struct core_machine *m, const struct proto_uuid *org,
                                          const struct core_alert *after);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Keeps track of the org that gets the alerts about the cluster (ledger/core/operator_org.h), and
 * adds a line if there is none.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_RECIPIENT_H
#define HOLDFAST_LEDGER_ATTENTION_RECIPIENT_H

#include "ledger/core/state.h"
#include "proto/message/attention.h"

/* It begins all zero. */
struct recipient {
    struct proto_uuid org; /* all zero: none */
    uint64_t next_ms;      /* A search may read every org, so it rests a millisecond for each. */
};

void recipient_look(struct recipient *r, struct attention_list *list, struct core_machine *m,
                    uint64_t mono_ms);

#endif

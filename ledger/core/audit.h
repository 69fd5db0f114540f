/* SPDX-License-Identifier: Apache-2.0
 * The audit trail (F37): a record for each accepted administrative command, numbered per org, never
 * changed. Commands about the whole group are filed under the zero org.
 */
#ifndef HOLDFAST_LEDGER_CORE_AUDIT_H
#define HOLDFAST_LEDGER_CORE_AUDIT_H

#include "ledger/core/handler.h"

void core_audit_write(struct core_machine *m, struct core_command *x);
/* The same in the name of somebody who has sent an earlier command. */
void core_audit_write_for(struct core_machine *m, struct core_command *x,
                          const struct core_actor *by);
struct core_actor core_actor_of(struct core_machine *m, const struct core_command *x);

/* For its texts. label: as " amount=". */
void core_audit_number(struct proto_text *t, const char *label, uint64_t number);
void core_audit_money(struct proto_text *t, const char *label, int64_t amount);

#endif

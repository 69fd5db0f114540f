/* SPDX-License-Identifier: Apache-2.0
 * The audit trail (F37): a record for each accepted administrative command, numbered per org, never
 * changed. Commands about the whole group are filed under the zero org.
 */
#ifndef HOLDFAST_LEDGER_CORE_AUDIT_H
#define HOLDFAST_LEDGER_CORE_AUDIT_H

#include "ledger/core/handler.h"
#include "proto/message/query.h"

void core_audit_write(struct core_machine *m, struct core_command *x);
/* The same in the name of somebody who has sent an earlier command. */
void core_audit_write_for(struct core_machine *m, struct core_command *x,
                          const struct core_actor *by);
struct core_actor core_actor_of(struct core_machine *m, const struct core_command *x);

/* A record as a row of the query. The row's texts point into the record, or into this struct. */
struct core_audit_view {
    struct proto_audit_row row;
    char before[CORE_AUDIT_TEXT], after[CORE_AUDIT_TEXT];
};
/* Returns false if the trail has no such record. */
bool core_audit_read(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                     struct core_audit_view *view);

/* For its texts. label: as " amount=". */
void core_audit_number(struct proto_text *t, const char *label, uint64_t number);
void core_audit_money(struct proto_text *t, const char *label, int64_t amount);

#endif

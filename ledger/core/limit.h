/* SPDX-License-Identifier: Apache-2.0
 * Writing the limits on calls and tokens. rate.h checks them.
 */
#ifndef HOLDFAST_LEDGER_CORE_LIMIT_H
#define HOLDFAST_LEDGER_CORE_LIMIT_H

#include "ledger/core/handler.h"

/* NULL: the number has no limit any more, or a target limit. *of: whom it is for. */
const struct core_limit *core_limit_numbered(struct core_machine *m,
                                             const struct proto_uuid *org_id, struct core_org *org,
                                             uint32_t number, const struct core_limit_subject **of);
/* Returns whether the member has any limit of their own. */
bool core_limit_binds_member(struct core_machine *m, const struct proto_uuid *org, uint32_t member);
/* The limits of this key have counted in the org's quota until now (core_budget_scope_counts). */
void core_limit_free_key(struct core_machine *m, struct core_command *x, uint32_t number,
                         const struct core_apikey *key);
/* Deletes the limits of a team that is deleted, or of a member who is erased. */
void core_limit_delete_of(struct core_machine *m, struct core_command *x, uint8_t scope,
                          uint32_t subject);

#endif

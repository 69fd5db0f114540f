/* SPDX-License-Identifier: Apache-2.0
 * Writing budgets (F12-F16): the records, and the two indexes that find them: by whom they apply to
 * (table budget_index), and by their limits (limit_index.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_WRITE_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_WRITE_H

#include "ledger/core/handler.h"

/* Whether the team, key or member exists; other scopes have no such subject. */
enum proto_code core_budget_scope_check(struct core_machine *m, const struct proto_uuid *org,
                                        uint8_t scope, uint32_t subject);
/* Whether a budget or limit of this subject uses up the org's quota. One of a revoked key does not,
 * from PROTO_LEVEL_REVOKED_KEYS on: it can refuse nothing, and stays only to be read. */
bool core_budget_scope_counts(struct core_machine *m, const struct proto_uuid *org, uint8_t scope,
                              uint32_t subject);
/* The budgets of this key have counted until now. */
void core_budget_free_key(struct core_machine *m, struct core_command *x, uint32_t key);
/* Puts the budgets of a live key into the limit index of its team, or takes them out. */
void core_budget_index_key(struct core_machine *m, struct core_command *x, uint32_t key, bool live);
/* The budget of the key_create in x. _fits comes before the key is made; false: x is answered. */
bool core_budget_of_key_fits(struct core_machine *m, struct core_command *x, uint32_t team);
void core_budget_of_key_make(struct core_machine *m, struct core_command *x, uint32_t key);
/* Deletes the budgets of a team or member that goes, also a team's defaults for its members. Returns
 * how many there were. */
uint32_t core_budget_delete_all(struct core_machine *m, struct core_command *x, uint8_t scope,
                                uint32_t subject);

#endif

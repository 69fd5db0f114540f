/* SPDX-License-Identifier: Apache-2.0
 * Revokes API keys. The commands that remove a member from an org use this file to revoke that
 * member's keys.
 */
#ifndef HOLDFAST_LEDGER_CORE_APIKEY_H
#define HOLDFAST_LEDGER_CORE_APIKEY_H

#include "ledger/core/handler.h"

/* Revokes the API key of x->org whose numeric id is `number`. The key must not be revoked
 * already. */
void core_apikey_revoke(struct core_machine *m, struct core_command *x, uint32_t number);

#endif

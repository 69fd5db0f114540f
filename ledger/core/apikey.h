/* SPDX-License-Identifier: Apache-2.0
 * Virtual keys, as far as the commands of members need them.
 */
#ifndef HOLDFAST_LEDGER_CORE_APIKEY_H
#define HOLDFAST_LEDGER_CORE_APIKEY_H

#include "ledger/core/handler.h"

/* Revokes a key of x->org that is not revoked yet. */
void core_apikey_revoke(struct core_machine *m, struct core_command *x, uint32_t number);

#endif

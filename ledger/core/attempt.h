/* SPDX-License-Identifier: Apache-2.0
 * What strangers have tried with an address. Addresses with and without an account are treated alike.
 * All whose ids begin with the same 2 bytes share a record, so there are at most 65,536. Nobody
 * without the vault knows which addresses these are.
 *
 * After CORE_PASSWORD_TRIES wrong passwords, passwords are blocked for 30 seconds. Each further wrong
 * one doubles that, up to 15 minutes. A try during the block does not count. A day without a wrong
 * password, a right one or a new one begins the count again.
 */
#ifndef HOLDFAST_LEDGER_CORE_ATTEMPT_H
#define HOLDFAST_LEDGER_CORE_ATTEMPT_H

#include "ledger/core/state.h"

#define CORE_MAIL_PAUSE_US INT64_C(300000000) /* 5 min: between two mails to an address */

/* How long passwords are still blocked; 0: they are not. */
int64_t core_attempt_wait_us(struct core_machine *m, const struct proto_hash *person);
void core_attempt_fail(struct core_machine *m, const struct proto_hash *person);
void core_attempt_forgive(struct core_machine *m, const struct proto_hash *person);

/* When the last mail for signing up was allowed, on the clock; 0: never. */
int64_t core_attempt_mailed_us(struct core_machine *m, const struct proto_hash *person);
void core_attempt_mail(struct core_machine *m, const struct proto_hash *person);

#endif

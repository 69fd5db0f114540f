/* SPDX-License-Identifier: Apache-2.0
 * Throttles password attempts and sign-up mails for each e-mail address, whether or not the address
 * belongs to a registered user.
 *
 * The argument `person` identifies an address. It is a hash of the address, keyed with the vault
 * key (the secret with which the gateway protects personal data). Addresses whose hashes begin with
 * the same 2 bytes share one record, and are throttled together. So there are at most 65,536
 * records. Without the vault key, nobody can tell which addresses share a record.
 *
 * After CORE_PASSWORD_TRIES wrong passwords, sign-in by password is blocked for 30 seconds. Each
 * further wrong password doubles that time, up to 15 minutes. Attempts during a block are not
 * counted. The count is reset by a correct password, a new password, or a day without a wrong one.
 */
#ifndef HOLDFAST_LEDGER_CORE_PEOPLE_ATTEMPT_H
#define HOLDFAST_LEDGER_CORE_PEOPLE_ATTEMPT_H

#include "ledger/core/state.h"

/* Two mails with a sign-in or sign-up link to the same address must be at least 5 minutes apart. */
#define CORE_MAIL_PAUSE_US INT64_C(300000000)

/* Returns how much longer sign-in by password is blocked for this address, or 0 if it is not
 * blocked. */
int64_t core_attempt_wait_us(struct core_machine *m, const struct proto_hash *person);
void core_attempt_fail(struct core_machine *m, const struct proto_hash *person);
void core_attempt_forgive(struct core_machine *m, const struct proto_hash *person);

/* Returns when a sign-up mail to this address was last allowed, on the ledger's clock, or 0 if none
 * was. */
int64_t core_attempt_mailed_us(struct core_machine *m, const struct proto_hash *person);
void core_attempt_mail(struct core_machine *m, const struct proto_hash *person);

#endif

/* SPDX-License-Identifier: Apache-2.0
 * Booking money that comes from a payer, or goes back to one. All is about x->org.
 */
#ifndef HOLDFAST_LEDGER_CORE_DEPOSIT_H
#define HOLDFAST_LEDGER_CORE_DEPOSIT_H

#include "ledger/core/handler.h"

/* Whether all accounts stay int64 if so much is booked, taken back or restored. */
bool core_deposit_has_room(const struct core_org *org, int64_t amount);
/* Into `available`. */
void core_deposit_book(struct core_machine *m, struct core_command *x, int64_t amount,
                       enum core_transfer_kind kind);
/* As `chargeback` does. Returns the part that is written off. */
int64_t core_deposit_take_back(struct core_machine *m, struct core_command *x, int64_t amount);
/* The reverse of that. written_off: a part of the amount. */
void core_deposit_restore(struct core_machine *m, struct core_command *x, int64_t amount,
                          int64_t written_off);
/* The balance, for the audit trail. */
void core_deposit_print(const struct core_command *x, struct proto_text *t);

#endif

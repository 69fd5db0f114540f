/* SPDX-License-Identifier: Apache-2.0
 * An org's money. Double entry: core_transfer is the only function that writes an account.
 */
#ifndef HOLDFAST_LEDGER_CORE_ACCOUNT_H
#define HOLDFAST_LEDGER_CORE_ACCOUNT_H

#include "ledger/core/credit.h"
#include "ledger/core/handler.h"

/* Moves the amount; 0: does nothing. A transfer that the accounts do not allow means that the state
 * is damaged, because the handler has checked it before: the machine fails. ref: see core_transfer
 * in core.h. Money that arrives in `available` at once pays the debt (debt.h), and then repays the
 * credit line. */
void core_transfer(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                   enum core_account from, enum core_account to, int64_t amount,
                   enum core_transfer_kind kind, const struct proto_uuid *ref);

/* Draws on the credit line until `available` has the amount, which the caller then takes out. The
 * caller has checked that the org may draw so much. */
void core_provide(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                  int64_t amount, const struct proto_uuid *ref);

/* What must be held for a provider's cost of at most `cost`: the cost and the fee on it.
 * False: more than an int64 holds. */
bool core_with_fee(uint32_t fee_ppm, int64_t cost, int64_t *amount);
/* Whether available + promo + held can grow by the amount and stay an int64. */
bool core_balance_fits(const struct core_org *org, int64_t amount);

/* OK, with all accounts of the org. */
void core_answer_balances(struct core_command *x);
/* The balance and a credit line of `line` do not cover `needed`: whether waiting for the open holds
 * would help, and what there is. */
enum proto_code core_answer_short(struct core_command *x, int64_t needed, int64_t line);
/* OK, or the refusal, if the balance does not cover a hold of this amount. It must be the last check
 * of a hold: else a key finds out the balance with amounts that its budgets refuse anyway. A
 * refusal notes in x->topup_for whether a top-up would help. inside: the hold is on money that is
 * set aside (aside.h). */
enum proto_code core_credit_check(struct core_machine *m, struct core_command *x, int64_t amount,
                                  bool inside);

#endif

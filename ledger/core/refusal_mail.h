/* SPDX-License-Identifier: Apache-2.0
 * Mails a budget's refusal to whoever can raise that budget, and a raise to its member. This applies
 * to an org that has refusal_mail. alert.h chooses the readers.
 *
 * A refusal is mailed once for each budget, subject, window and limit. A call that is refused below
 * CORE_MAIL_PERCENT does not use up the mail that says that the budget has run out. The mark has a
 * record of its own, because a budget that has refused its very first call has no counter.
 *
 * Names are free to make up, and windows can be short, so the mails of a day are bounded. A refusal
 * above a bound is mailed on a later day, if the budget still refuses then.
 *
 * Programs must not miss a refusal, so a webhook gets it at once even above these bounds. The mark
 * then says that only webhooks have heard of it. These alerts have a daily bound of their own for
 * each scope: CORE_WEBHOOK_ALERTS_PER_KEY for each key, and at least CORE_ALERTS_MAX. So refusals,
 * which cost nothing, cannot use up the room for the alerts about thresholds.
 */
#ifndef HOLDFAST_LEDGER_CORE_REFUSAL_MAIL_H
#define HOLDFAST_LEDGER_CORE_REFUSAL_MAIL_H

#include "ledger/core/budget/budget_check.h"

enum {
    /* Mails a day about one budget. A default for members has this many for each member. */
    CORE_REFUSAL_MAILS_OF_BUDGET = 10,
    /* Mails a day about all budgets of a scope together, except those of the org, its teams and its
     * members. Below PROTO_LEVEL_ALERT_SHARES, these scopes have one such bound between them. */
    CORE_REFUSAL_MAILS_OF_PROGRAMS = 50,
};

/* x is refused. If x->r names one of these budgets as the cause, people may be told (threshold.h). */
void core_budget_tell_refusal(struct core_machine *m, struct core_command *x,
                              const struct core_budget_matches *matches);
/* x has raised the limit of `match`. If that is another member's budget, mails the member. */
void core_mail_raise(struct core_machine *m, struct core_command *x,
                     const struct core_budget_match *match);

#endif

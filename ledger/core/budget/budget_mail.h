/* SPDX-License-Identifier: Apache-2.0
 * Mails members about their own budgets, which have the scope `member`, if the org has turned on
 * budget_mails. The leads of the member's team get these mails in either case.
 * The owner of a personal key is mailed about its budget in the same way (key_owner.h).
 * The budget's thresholds play no part, and no channel gets these alerts.
 * In an org with refusal_mail, refusal_mail.h decides when a refusal is mailed.
 *
 * A counter goes through the steps of enum core_mailed, and each step is mailed at most once. It
 * starts again in a new window, and when a raise takes it well below CORE_MAIL_PERCENT.
 */
#ifndef HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MAIL_H
#define HOLDFAST_LEDGER_CORE_BUDGET_BUDGET_MAIL_H

#include "ledger/core/state.h"

enum {
    CORE_MAIL_PERCENT = 80,
    CORE_MAIL_REARM_PERCENT = 75,
};

enum core_mailed {
    CORE_MAILED_NOTHING,
    CORE_MAILED_LARGE_CALL, /* A call was refused while less than CORE_MAIL_PERCENT was spent. */
    CORE_MAILED_WARNING,
    CORE_MAILED_REFUSAL,
};

/* `a` describes the counter: its `percent` is spent, and `refused` says that a call was refused. */
enum core_mailed core_mail_step(const struct core_alert *a);
bool core_budget_mail_is_due(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_org *org, const struct core_counter *c,
                             const struct core_alert *a);
/* Notes the counter's step, and writes `a` as an alert to the member if a mail is due. */
void core_budget_mail(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      struct core_counter *c, const struct core_alert *a);
/* Has the next refusal mailed again. A lead's raise calls this, however small it is. */
void core_budget_mail_rearm(struct core_counter *c);

#endif

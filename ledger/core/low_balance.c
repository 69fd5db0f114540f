/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/low_balance.h"

#include "ledger/core/alert.h"
#include "ledger/core/credit.h"
#include "proto/rules/alert.h"

void core_low_balance_look(struct core_machine *m, const struct proto_uuid *org_id,
                           struct core_org *org)
{
    const int64_t line = org->low_balance;
    const int64_t balance = core_spendable(org) + org->account[CORE_HELD];
    if (balance < line && !org->low_told) {
        const struct core_alert alert = {
            .kind = PROTO_ALERT_low_balance, .spent = balance, .limit = line};
        org->low_told = 1;
        core_touch(m, org);
        (void)core_alert_write(m, org_id, org, &alert, 0);
    } else if (org->low_told && balance >= core_add_capped(line, line / 10)) {
        org->low_told = 0;
        core_touch(m, org);
    }
}

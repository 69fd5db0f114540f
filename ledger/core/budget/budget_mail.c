/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/budget/budget_mail.h"

#include "ledger/core/alert.h"
#include "ledger/core/lead_alert.h"
#include "ledger/core/people/user.h"

enum core_mailed core_mail_step(const struct core_alert *a)
{
    if (a->percent < CORE_MAIL_PERCENT)
        return a->refused ? CORE_MAILED_LARGE_CALL : CORE_MAILED_NOTHING;
    return a->refused ? CORE_MAILED_REFUSAL : CORE_MAILED_WARNING;
}

bool core_budget_mail_is_due(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_org *org, const struct core_counter *c,
                             const struct core_alert *a)
{
    if (core_mail_step(a) <= c->mailed)
        return false;
    /* A refusal without room waits for a later refusal. A warning is dropped, and counted as such. */
    const bool may_wait = a->refused || !core_has_shares(m);
    if (may_wait && !core_alert_has_room_for_mail(m, org_id, org, a->scope))
        return false;
    return core_people_get(m, org_id)->budget_mails || core_alert_led_team(m, org_id, a) != 0;
}

void core_budget_mail(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      struct core_counter *c, const struct core_alert *a)
{
    if (c->mailed >= CORE_MAILED_WARNING && a->percent < CORE_MAIL_REARM_PERCENT)
        c->mailed = CORE_MAILED_NOTHING;
    if (core_budget_mail_is_due(m, org_id, org, c, a)) {
        c->mailed = (uint8_t)core_mail_step(a);
        core_alert_member(m, org_id, org, a);
    }
    core_touch(m, c);
}

void core_budget_mail_rearm(struct core_counter *c)
{
    if (c->mailed == CORE_MAILED_REFUSAL)
        c->mailed = CORE_MAILED_WARNING;
    if (c->mailed == CORE_MAILED_LARGE_CALL)
        c->mailed = CORE_MAILED_NOTHING;
}

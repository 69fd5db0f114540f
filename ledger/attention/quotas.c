/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/attention/quotas.h"

#include "ledger/core/allowance.h"
#include "ledger/core/child/child.h"
#include "ledger/core/name.h"
#include "ledger/core/note.h"
#include "ledger/core/people/invite.h"
#include "ledger/core/people/user.h"
#include "ledger/core/quota.h"
#include "ledger/core/rules.h"

#define DELETE "Delete those that you no longer need."
#define REVOKE "Revoke those that you no longer need. Expired ones count, too."
#define DAILY "The count starts again tomorrow."

/* A new guardrail takes the lowest free number, so most orgs need only one read. */
static uint32_t count_guardrails(struct core_machine *m, const struct proto_uuid *id)
{
    if (core_get_numbered(m, CORE_TABLE_guardrail, id, 1) == NULL && core_rules_get(m, id) == NULL)
        return 0;
    uint32_t n = 0;
    for (uint32_t number = 1; number <= CORE_GUARDRAILS_MAX; number++)
        if (core_get_numbered(m, CORE_TABLE_guardrail, id, number) != NULL)
            n++;
    return n;
}

static uint32_t count_bindings(struct core_machine *m, const struct proto_uuid *id)
{
    const struct core_rules *rules = core_rules_get(m, id);
    if (rules == NULL)
        return 0;
    return rules->live_bindings;
}

struct quotas quotas_of(struct core_machine *m, const struct proto_uuid *id,
                        const struct core_org *org)
{
    const struct core_cuts *children = core_cuts_get(m, id, 0);
    const uint32_t invites_max = core_invites_max(m, id, org);
    return (struct quotas){{
        {"API keys", org->live_keys, core_keys_max(m), REVOKE},
        {"budgets", org->live_budgets, core_budgets_max(m),
         "Replace equal budgets by one default with 'holdfastctl budget put', or delete some."},
        {"teams", org->live_teams, CORE_TEAMS_MAX, DELETE},
        {"members", core_people_get(m, id)->live_users, CORE_USERS_MAX, "Remove those who left."},
        {"rate limits", org->live_limits, CORE_LIMITS_MAX, DELETE},
        {"blocked customers", org->blocked, CORE_BLOCKED_MAX, "Unblock those who left."},
        {"notes on customers", core_note_count(m, id, PROTO_NOTE_customer), CORE_NOTES_MAX, DELETE},
        {"budget templates", core_note_count(m, id, PROTO_NOTE_budget), CORE_NOTES_MAX, DELETE},
        {"guardrails", count_guardrails(m, id), CORE_GUARDRAILS_MAX, DELETE},
        {"teams and keys with their own guardrail or prompt", count_bindings(m, id),
         CORE_BINDINGS_MAX, "Give equal rules to a team, and not to each of its keys."},
        {"admin tokens", org->live_tokens, CORE_TOKENS_MAX, REVOKE},
        {"alert channels", org->live_channels, CORE_CHANNELS_MAX, DELETE},
        {"open holds", org->open_holds, CORE_OPEN_HOLDS_MAX,
         "Limit parallel calls with 'holdfastctl limit put'."},
        {"changes of this hour", core_changes_used(m, id, org), core_changes_max(m, id, org),
         "The count starts again in the next hour."},
        {"new names of today", core_names_today(m, org), core_names_max(org),
         "Further names will share one counter. The operator can raise the quota with "
         "'holdfastctl org set --new-names'."},
        {"invitations of today", invites_max - core_invites_left(m, id, org), invites_max, DAILY},
        {"new child keys of today", core_cuts_today(m, children), PROTO_CHILD_CUTS_MAX, DAILY},
        {"child keys with money set aside", children->queued, PROTO_CHILD_ASIDE_MAX,
         "End those that you no longer need with 'holdfastctl child revoke'."},
    }};
}

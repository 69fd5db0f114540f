/* SPDX-License-Identifier: Apache-2.0
 * Alerts: what people are told (F19). The command that is their cause writes them, together with an
 * item in the outbox for each channel of the org. So none is lost, and none is written twice.
 */
#ifndef HOLDFAST_LEDGER_CORE_ALERT_H
#define HOLDFAST_LEDGER_CORE_ALERT_H

#include "ledger/core/alert_share.h"
#include "proto/message/bounds.h"

/* Below PROTO_LEVEL_ALERT_SHARES, the cluster's troubles do not count towards CORE_ALERTS_MAX. So that
 * a faulty courier cannot fill the state, they wait after this many alerts of all kinds in a day. */
enum { CORE_ALERTS_WITH_TROUBLES_MAX = 2000 };
/* Alerts that are only mailed stop after so many alerts in a day. The rest is kept for the channels. */
enum { CORE_MAIL_ALERTS_MAX = CORE_ALERTS_MAX / 2 };
/* Customers' budgets cause many alerts that a program must not miss. So beyond CORE_ALERTS_MAX, the
 * alerts about budgets still go to webhooks, until their share has this many a day for each key. */
enum { CORE_WEBHOOK_ALERTS_PER_KEY = 3 };
/* An alert is mailed to at most this many leads: those who joined first. */
enum { CORE_LEADS_TOLD = 16 };

/* The sorts of channels, as bits of a set. Programs read webhooks, and people read the others. */
enum {
    CORE_WEBHOOKS = 1,
    CORE_CHANNELS_OF_PEOPLE = 2,
    CORE_ALL_CHANNELS = CORE_WEBHOOKS | CORE_CHANNELS_OF_PEOPLE,
};

/* NULL: there is none, or it is forgotten. */
static inline const struct core_alert *core_alert_get(struct core_machine *m,
                                                      const struct proto_uuid *org, uint32_t number)
{
    const struct core_alert *a = core_get_numbered(m, CORE_TABLE_alert, org, number);
    return a && a->keep_until_us >= m->at.clock_us ? a : NULL;
}
/* Writes the alert. a: from reset_us on, but without `last`. channel: the only one that it goes to;
 * 0: all that are confirmed. An alert about a team's budget is also mailed to its leads.
 * False: the alert's share has had all its alerts of this day. */
bool core_alert_write(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct core_alert *a, uint32_t channel);
/* Returns the sorts of the org's channels that must hear of this refusal. Channels hear of one below
 * CORE_REFUSED_FROM percent, where a refusal causes no alert about a threshold. */
unsigned core_alert_refusal_channels(struct core_machine *m, const struct proto_uuid *org_id,
                                     const struct core_org *org, const struct core_alert *a);
/* Writes an alert about a member. It is mailed to the leads of the member's
 * team, and to the member if the org has turned on budget_mails. A raise goes only to the member. */
void core_alert_member(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a);
/* Writes a refusal that a lead can end. It is mailed like core_alert_member, and sent to `channels`. */
void core_alert_leads(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct core_alert *a, unsigned channels);
/* Writes a refusal that only an admin can end. It goes out like core_alert_leads, and to the
 * CORE_OWNERS_TOLD owners and admins who joined first. Without any reader, nothing is written. */
void core_alert_admins(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a, unsigned channels);
/* Writes an alert only for webhooks. It uses up nothing of its share, so the caller must bound it. */
void core_alert_webhooks(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, const struct core_alert *a);
/* Returns whether today has room for an alert that is only mailed, about a budget of this scope. */
bool core_alert_has_room_for_mail(struct core_machine *m, const struct proto_uuid *org_id,
                                  const struct core_org *org, unsigned scope);
/* Returns whether an alert on a trouble, or on its end, could be written at this time. */
bool core_alert_has_room_for_trouble(struct core_machine *m, const struct proto_uuid *org_id,
                                     const struct core_org *org, int64_t now_us);
/* Whether the alert may be mailed to a user with this role. */
static inline bool core_alert_is_for(const struct core_alert *a, unsigned role)
{
    if (a->kind == PROTO_ALERT_own_budget || a->kind == PROTO_ALERT_raised)
        return role != PROTO_ROLE_none;
    return role == PROTO_ROLE_owner ||
           (role == PROTO_ROLE_admin && a->kind == PROTO_ALERT_maker_left);
}
/* Writes the alert to all channels, and by mail to the CORE_OWNERS_TOLD such users who joined first. */
void core_alert_owners(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a);
/* Returns the PROTO_TROUBLE_FIELDS of an alert that is not forgotten. Other kinds have empty ones. */
struct proto_trouble core_alert_trouble(struct core_machine *m, const struct proto_uuid *org,
                                        uint32_t number);

#endif

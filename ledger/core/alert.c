/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/alert.h"

#include "ledger/core/budget/threshold.h"
#include "ledger/core/key_owner.h"
#include "ledger/core/lead_alert.h"
#include "ledger/core/outbox.h"
#include "ledger/core/people/user.h"

#define DAY_US INT64_C(86400000000)

static bool counts_troubles(const struct core_machine *m)
{
    return core_machine_level(m) < PROTO_LEVEL_LOST_EDGES;
}

/* Counts one more alert of this day; false: there are enough. */
static bool count(struct core_machine *m, struct core_org *org)
{
    uint32_t day = (uint32_t)(core_now_us(m) / DAY_US);
    if (day != org->alerts_day) {
        org->alerts_day = day;
        org->alerts_today = 0;
        core_touch(m, org);
    }
    if (org->alerts_today >= CORE_ALERTS_MAX || org->alerts == UINT32_MAX)
        return false;
    org->alerts_today++;
    return true;
}

/* Alerts are numbered without gaps, so the date of an earlier one tells how many the day has had. */
bool core_alert_has_room_for_trouble(struct core_machine *m, const struct proto_uuid *org_id,
                                     const struct core_org *org, int64_t now_us)
{
    if (core_has_shares(m))
        return org->alerts < UINT32_MAX &&
               core_share_alerts(m, org_id, PROTO_SHARE_CLUSTER, now_us) < CORE_ALERTS_MAX;
    if (counts_troubles(m))
        return org->alerts_today < CORE_ALERTS_MAX || org->alerts_day < now_us / DAY_US;
    if (org->alerts < CORE_ALERTS_WITH_TROUBLES_MAX)
        return true;
    const struct core_alert *earlier =
        core_alert_get(m, org_id, org->alerts - CORE_ALERTS_WITH_TROUBLES_MAX + 1);
    return org->alerts < UINT32_MAX && (!earlier || earlier->time_us / DAY_US != now_us / DAY_US);
}

bool core_alert_has_room_for_mail(struct core_machine *m, const struct proto_uuid *org_id,
                                  const struct core_org *org, unsigned scope)
{
    const int64_t now_us = core_now_us(m);
    if (core_has_shares(m))
        return core_share_alerts(m, org_id, PROTO_SHARE_SCOPES + scope, now_us) <
               CORE_MAIL_ALERTS_MAX;
    return org->alerts_day != (uint32_t)(now_us / DAY_US) ||
           org->alerts_today < CORE_MAIL_ALERTS_MAX;
}

enum room { NO_ROOM, ROOM, LAST_ROOM, WEBHOOK_ROOM };

/* Returns 0 for a channel that is not confirmed. */
static unsigned sort_of(const struct core_channel *c)
{
    if (!c->confirmed)
        return 0;
    return c->kind == PROTO_CHANNEL_webhook ? CORE_WEBHOOKS : CORE_CHANNELS_OF_PEOPLE;
}

static unsigned channels_of(struct core_machine *m, const struct proto_uuid *org_id,
                            const struct core_org *org)
{
    unsigned sorts = 0;
    const struct core_channel *c;
    for (uint32_t i = org->first_channel; i != 0; i = c->next) {
        c = core_get_numbered(m, CORE_TABLE_channel, org_id, i);
        if (!c)
            break;
        sorts |= sort_of(c);
    }
    return sorts;
}

/* Counts the alert in the one limit that an org has below PROTO_LEVEL_ALERT_SHARES. */
static enum room count_in_org(struct core_machine *m, const struct proto_uuid *org_id,
                              struct core_org *org, const struct core_alert *a)
{
    const bool is_trouble = a->kind == PROTO_ALERT_trouble || a->kind == PROTO_ALERT_trouble_ended;
    if (is_trouble && !counts_troubles(m))
        return core_alert_has_room_for_trouble(m, org_id, org, core_now_us(m)) ? ROOM : NO_ROOM;
    if (!count(m, org))
        return NO_ROOM;
    return org->alerts_today == CORE_ALERTS_MAX ? LAST_ROOM : ROOM;
}

static bool has_webhook_room(struct core_machine *m, const struct proto_uuid *org_id,
                             const struct core_org *org, const struct core_alert *a, uint32_t used)
{
    const bool is_of_budget = a->kind == PROTO_ALERT_budget || a->kind == PROTO_ALERT_forecast;
    return is_of_budget && used / CORE_WEBHOOK_ALERTS_PER_KEY < org->live_keys &&
           (channels_of(m, org_id, org) & CORE_WEBHOOKS) != 0;
}

static enum room count_in_share(struct core_machine *m, const struct proto_uuid *org_id,
                                const struct core_org *org, const struct core_alert *a)
{
    const unsigned share = proto_share_of(a->kind, a->scope);
    const bool is_only_mailed = a->kind == PROTO_ALERT_own_budget ||
                                a->kind == PROTO_ALERT_refusal || a->kind == PROTO_ALERT_raised;
    const uint32_t most = is_only_mailed ? CORE_MAIL_ALERTS_MAX : CORE_ALERTS_MAX;
    const uint32_t used = core_share_alerts(m, org_id, share, core_now_us(m));
    if ((used >= most && !has_webhook_room(m, org_id, org, a, used)) || org->alerts == UINT32_MAX) {
        if (a->kind != PROTO_ALERT_test) /* The command that asks for a test is refused. */
            core_share_note_drop(m, org_id, share, CORE_DROP_DAILY_LIMIT);
        return NO_ROOM;
    }
    const uint32_t today = core_share_count_alert(m, org_id, share);
    if (used >= most)
        return WEBHOOK_ROOM;
    /* Troubles are not dropped: they wait for the next day. */
    return today == CORE_ALERTS_MAX && share != PROTO_SHARE_CLUSTER ? LAST_ROOM : ROOM;
}

static void send(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                 uint32_t only, unsigned channels)
{
    const struct core_channel *c;
    for (uint32_t i = org->first_channel; i != 0; i = c->next) {
        c = core_get_numbered(m, CORE_TABLE_channel, org_id, i);
        if (!c)
            return;
        if (only != 0 ? i == only : (sort_of(c) & channels) != 0)
            core_outbox_add(m, org_id, org, org->alerts, i);
    }
}

static struct core_alert *put(struct core_machine *m, const struct proto_uuid *org_id,
                              struct core_org *org, const struct core_alert *a)
{
    org->alerts++;
    m->group.alerts++;
    core_touch(m, org);
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_alert, org_id, org->alerts);
    struct core_alert *stored = core_put(m, &k, sizeof *stored);
    *stored = *a;
    stored->time_us = core_now_us(m);
    stored->keep_until_us = m->at.clock_us + CORE_ALERT_KEEP_US;
    return stored;
}

static enum room store(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a)
{
    const enum room room =
        core_has_shares(m) ? count_in_share(m, org_id, org, a) : count_in_org(m, org_id, org, a);
    if (room == NO_ROOM)
        return room;
    struct core_alert *stored = put(m, org_id, org, a);
    if (room == LAST_ROOM)
        stored->last = true;
    return room;
}

/* Mails the org's latest alert. `told` is a user who gets it already, or 0. */
static void mail_leads(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a, uint32_t told)
{
    if (core_alert_led_team(m, org_id, a) == 0)
        return;
    const uint32_t users = core_people_get(m, org_id)->users;
    uint32_t left = CORE_LEADS_TOLD;
    for (uint32_t user = 1; user <= users && left > 0; user++) {
        if (user == told || !core_alert_is_for_lead(m, org_id, a, user))
            continue;
        core_outbox_add_for_owner(m, org_id, org, org->alerts, user);
        left--;
    }
}

bool core_alert_write(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct core_alert *a, uint32_t channel)
{
    const enum room room = store(m, org_id, org, a);
    if (room == NO_ROOM)
        return false;
    send(m, org_id, org, channel, room == WEBHOOK_ROOM ? CORE_WEBHOOKS : CORE_ALL_CHANNELS);
    const bool has_own_mail = org->refusal_mail && a->kind == PROTO_ALERT_budget && a->refused;
    if (!has_own_mail && room != WEBHOOK_ROOM)
        mail_leads(m, org_id, org, a, 0);
    return true;
}

/* Returns the member who gets this alert about their own budget, or 0. */
static uint32_t mailed_member(struct core_machine *m, const struct proto_uuid *org_id,
                              const struct core_alert *a)
{
    if (a->kind != PROTO_ALERT_raised && !core_people_get(m, org_id)->budget_mails)
        return 0;
    if (a->scope == PROTO_SCOPE_member)
        return a->subject;
    return core_alert_key_owner(m, org_id, a);
}

static void mail_member_and_leads(struct core_machine *m, const struct proto_uuid *org_id,
                                  struct core_org *org, const struct core_alert *a)
{
    const uint32_t member = mailed_member(m, org_id, a);
    if (member != 0)
        core_outbox_add_for_owner(m, org_id, org, org->alerts, member);
    mail_leads(m, org_id, org, a, member);
}

unsigned core_alert_refusal_channels(struct core_machine *m, const struct proto_uuid *org_id,
                                     const struct core_org *org, const struct core_alert *a)
{
    if (core_machine_level(m) < PROTO_LEVEL_REFUSAL_ALERT || a->percent >= CORE_REFUSED_FROM)
        return 0;
    return channels_of(m, org_id, org);
}

void core_alert_member(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a)
{
    if (store(m, org_id, org, a) != NO_ROOM)
        mail_member_and_leads(m, org_id, org, a);
}

void core_alert_leads(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                      const struct core_alert *a, unsigned channels)
{
    if (store(m, org_id, org, a) == NO_ROOM)
        return;
    mail_member_and_leads(m, org_id, org, a);
    send(m, org_id, org, 0, channels);
}

void core_alert_admins(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a, unsigned channels)
{
    const uint32_t users = core_people_get(m, org_id)->users, member = mailed_member(m, org_id, a);
    uint32_t admins[CORE_OWNERS_TOLD], n = 0;
    for (uint32_t user = 1; user <= users && n < CORE_OWNERS_TOLD; user++)
        if (user != member && core_alert_is_for_admin(m, org_id, a, user) &&
            !core_alert_is_for_lead(m, org_id, a, user))
            admins[n++] = user;
    const bool has_reader = n > 0 || member != 0 || core_alert_led_team(m, org_id, a) != 0;
    if ((!has_reader && channels == 0) || store(m, org_id, org, a) == NO_ROOM)
        return;
    mail_member_and_leads(m, org_id, org, a);
    send(m, org_id, org, 0, channels);
    for (uint32_t i = 0; i < n; i++)
        core_outbox_add_for_owner(m, org_id, org, org->alerts, admins[i]);
}

void core_alert_webhooks(struct core_machine *m, const struct proto_uuid *org_id,
                         struct core_org *org, const struct core_alert *a)
{
    if (org->alerts == UINT32_MAX)
        return;
    (void)put(m, org_id, org, a);
    send(m, org_id, org, 0, CORE_WEBHOOKS);
}

void core_alert_owners(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, const struct core_alert *a)
{
    const struct core_people *people = core_people_get(m, org_id);
    uint32_t left = CORE_OWNERS_TOLD;
    if (people->owners < left && !core_alert_is_for(a, PROTO_ROLE_admin))
        left = people->owners;
    if (org->paused == CORE_ORG_DELETED || !core_alert_write(m, org_id, org, a, 0))
        return;
    for (uint32_t i = 0; i < people->users && left > 0; i++) {
        const struct core_user *u = core_user_get(m, org_id, i + 1);
        if (u && core_alert_is_for(a, u->role)) {
            core_outbox_add_for_owner(m, org_id, org, org->alerts, i + 1);
            left--;
        }
    }
}

struct proto_trouble core_alert_trouble(struct core_machine *m, const struct proto_uuid *org,
                                        uint32_t number)
{
    static const struct core_trouble none;
    const struct core_trouble *t = core_get_numbered(m, CORE_TABLE_trouble, org, number);
    if (t == NULL)
        t = &none;
    return (struct proto_trouble){.severity = t->severity,
                                  .since_us = t->since_us,
                                  .text = core_str(t->text, t->text_n),
                                  .advice = core_str(t->advice, t->advice_n)};
}

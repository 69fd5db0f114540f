/* SPDX-License-Identifier: Apache-2.0
 * The shadow's mails about refusals and raises (ledger/core/refusal_mail.h).
 */
#include "tests/sim/shadow_leads.h"

#include "proto/rules/alert.h"

#include <stdlib.h>

static unsigned users_from_rank(const struct shadow_org *o, unsigned rank)
{
    unsigned n = 0;
    for (uint32_t user = 1; user <= o->people.users; user++)
        n += shadow_role(o, user) && shadow_rank(shadow_role(o, user)) >= rank;
    return n;
}

static bool may_mail(const struct shadow_org *o)
{
    return o->refusal_mail && users_from_rank(o, 0) > 0;
}

enum audience { EVERYBODY, WEBHOOKS, PEOPLE };

/* From level 21 on, channels hear of a refusal below 90 percent. */
static bool hears(const struct shadow *s, const struct shadow_alert *a, uint32_t channel,
                  enum audience audience)
{
    const struct shadow_channel *c = &s->org[a->org].channel[channel];
    if (shadow_level(s) < 21 || a->percent >= 90 || !c->live || !c->confirmed)
        return false;
    return audience == EVERYBODY || (audience == WEBHOOKS) == (c->kind == PROTO_CHANNEL_webhook);
}

static bool is_for_channels(const struct shadow *s, const struct shadow_alert *a,
                            enum audience audience)
{
    for (uint32_t i = 1; i <= s->org[a->org].channels; i++)
        if (hears(s, a, i, audience))
            return true;
    return false;
}

/* `a` is the latest alert. */
static void send_to_channels(struct shadow *s, const struct shadow_alert *a, enum audience audience)
{
    for (uint32_t i = 1; i <= s->org[a->org].channels; i++)
        if (hears(s, a, i, audience))
            shadow_send(s, s->alerts - 1, i);
}

static struct shadow_mail_count *count_of(struct shadow *s, unsigned org, uint32_t budget,
                                          uint32_t subject)
{
    const int64_t day = shadow_now(s) / DAY;
    struct shadow_mail_count *c = s->mail_count;
    while (c < s->mail_count + s->mail_counts &&
           (c->org != org || c->budget != budget || c->subject != subject || c->day != day))
        c++;
    if (c == s->mail_count + SHADOW_COUNTERS)
        abort();
    if (c == s->mail_count + s->mail_counts)
        s->mail_count[s->mail_counts++] = (struct shadow_mail_count){
            .org = org, .budget = budget, .subject = subject, .day = day};
    if (c->used_us < s->clock_us - DAY)
        c->n = 0;
    return c;
}

static bool count(struct shadow *s, const struct shadow_alert *a)
{
    struct shadow_mail_count none = {0}, *all = &none;
    struct shadow_mail_count *own = count_of(s, a->org, a->budget, a->subject);
    if (a->scope != PROTO_SCOPE_org && a->scope != PROTO_SCOPE_team &&
        a->scope != PROTO_SCOPE_member)
        all = count_of(s, a->org, 0, shadow_level(s) >= 21 ? a->scope : 0);
    if (own->n == 10 || all->n == 50)
        return false;
    own->n++;
    all->n++;
    own->used_us = all->used_us = s->clock_us;
    return true;
}

/* No run reaches the daily bound of these alerts. */
static void send_to_webhooks(struct shadow *s, const struct shadow_alert *a)
{
    if (s->alerts == SHADOW_ALERTS)
        abort();
    s->org[a->org].alerts++;
    s->alert[s->alerts++] = *a;
    send_to_channels(s, a, WEBHOOKS);
}

static void send(struct shadow *s, const struct shadow_alert *a, bool to_admins,
                 enum audience audience)
{
    const struct shadow_org *o = &s->org[a->org];
    struct shadow_item item = shadow_item_about(a);
    const uint32_t member = o->people.budget_mails ? shadow_budget_person(s, a) : 0;
    bool has_reader = member || users_from_rank(o, 3) > 0 || is_for_channels(s, a, audience);
    for (item.owner = 1; item.owner <= o->people.users; item.owner++)
        has_reader |= shadow_lead_gets(o, &item);
    if (!has_reader || !shadow_alert_write(s, a, 0))
        return;
    send_to_channels(s, a, audience);
    if (!to_admins)
        return;
    unsigned told = 0;
    item.fresh = s->alerts;
    for (item.owner = 1; item.owner <= o->people.users && told < 16; item.owner++) {
        if (shadow_rank(shadow_role(o, item.owner)) < 3 || item.owner == member ||
            shadow_lead_gets(o, &item))
            continue;
        item.for_member = item.owner == item.about_member;
        shadow_item_add(s, item);
        told++;
    }
    shadow_seen.admin_told_of_refusal += told;
}

void shadow_mail_refusal(struct shadow *s, unsigned org, const struct shadow_line *l)
{
    const struct shadow_org *o = &s->org[org];
    const struct shadow_budget *b = l->budget;
    struct shadow_alert a;
    if (!o->refusal_mail || !shadow_alert_of(s, org, l, &a) || shadow_is_run_budget(o, b))
        return;
    if (!may_mail(o) && !is_for_channels(s, &a, EVERYBODY))
        return;
    struct shadow_streak *mark = shadow_mark_of(s, org, l);
    const unsigned step = a.percent < 80 ? 1 : 2;
    const bool is_known = mark->limit == a.limit && mark->mailed >= step;
    if (is_known && (!mark->people_wait || (!may_mail(o) && !is_for_channels(s, &a, PEOPLE))))
        return;
    const bool fits = !shadow_mails_are_full(s, org, a.scope) && count(s, &a);
    if (!fits && (is_known || !is_for_channels(s, &a, WEBHOOKS)))
        return;
    s->first_changes |= s->ordinal == 0;
    mark->limit = a.limit;
    mark->mailed = step;
    mark->people_wait = !fits;
    mark->used_us = shadow_on_clock(s, a.reset_us ? a.reset_us : INT64_MAX);
    a.kind = b->scope == PROTO_SCOPE_member ? PROTO_ALERT_own_budget : PROTO_ALERT_refusal;
    a.refused = true;
    if (!fits) {
        send_to_webhooks(s, &a);
        return;
    }
    const bool to_admins =
        b->scope != PROTO_SCOPE_member || !shadow_lead_may_raise(o, b, a.subject);
    send(s, &a, to_admins, is_known ? PEOPLE : EVERYBODY);
}

void shadow_mail_raise(struct shadow *s, unsigned org, const struct shadow_line *l, uint32_t by)
{
    const struct shadow_org *o = &s->org[org];
    struct shadow_alert a;
    if (!may_mail(o) || !shadow_alert_of(s, org, l, &a) || shadow_is_run_budget(o, l->budget))
        return;
    if (shadow_level(s) < 21 && shadow_mails_are_full(s, org, a.scope))
        return;
    const uint32_t member = shadow_budget_person(s, &a);
    if (!member || member == by || !shadow_role(o, member))
        return;
    a.kind = PROTO_ALERT_raised;
    shadow_seen.member_told_of_raise += shadow_alert_write(s, &a, 0);
}

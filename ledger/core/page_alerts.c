/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/account.h"
#include "ledger/core/alert.h"
#include "ledger/core/key_owner.h"
#include "ledger/core/lead_alert.h"
#include "ledger/core/budget/lead_raise.h"
#include "ledger/core/people/invitation.h"
#include "ledger/core/job.h"
#include "ledger/core/people/notice.h"
#include "ledger/core/name.h"
#include "ledger/core/outbox.h"
#include "ledger/core/page.h"
#include "ledger/core/people/user.h"

static struct proto_alert_row alert_fields(struct page *p, const struct proto_uuid *org,
                                           uint32_t number, const struct core_alert *a)
{
    const uint32_t user = a->scope == PROTO_SCOPE_member ? a->subject : 0;
    const struct proto_trouble trouble = core_alert_trouble(p->m, org, number);
    return (struct proto_alert_row){.alert = number,
                                    .address = core_user_address(p->m, org, user),
                                    .kind = a->kind,
                                    .time_us = a->time_us,
                                    .budget = a->budget,
                                    .label = core_str(a->label, a->label_n),
                                    .scope = a->scope,
                                    .subject = a->subject,
                                    .name = core_str(a->name, a->name_n),
                                    .window = a->window,
                                    .reset_us = a->reset_us,
                                    .percent = a->percent,
                                    .refused = a->refused,
                                    .spent = a->spent,
                                    .limit = a->limit,
                                    .last = a->last,
                                    .forecast = a->forecast,
                                    .runs_out_us = a->runs_out_us,
                                    .severity = trouble.severity,
                                    .since_us = trouble.since_us,
                                    .text = trouble.text,
                                    .advice = trouble.advice};
}

static bool alert_row(struct page *p, uint32_t number, const struct core_alert *a)
{
    struct proto_alert_row v = alert_fields(p, &p->q->org, number, a);
    RETURN_ROW(p, alert_row, &v)
}

/* The latest first. The oldest ones are forgotten, so the first gap is the end. */
static void alerts(struct page *p)
{
    uint32_t after = p->after, number = p->org->alerts;
    if (after != 0 && after <= number)
        number = after - 1;
    for (; number > 0; number--) {
        const struct core_alert *a = core_alert_get(p->m, &p->q->org, number);
        if (!a)
            return;
        if (!alert_row(p, number, a)) {
            p->next = number + 1;
            return;
        }
    }
}

/* Only a courier gets the mails of invitations. One that has ended comes
 * without address and link, and the courier reports it as dead. Else it would hide the others. */
static bool invite_item_row(struct page *p, const struct core_outbox_ref *i,
                            const struct core_org *org, const struct core_outbox_item *item)
{
    const struct core_invite *invite = core_invite_get(p->m, &i->org, item->alert);
    if (p->q->kind != PROTO_QUERY_outbox || !invite)
        return true;
    const bool pending = core_invite_state(p->m, &i->org, item->alert) == PROTO_INVITE_pending;
    const struct core_user *maker = core_user_get(p->m, &i->org, invite->user);
    const struct proto_item_row v = {
        .item = i->number,
        .org = i->org,
        .org_name = core_str(org->name, org->name_n),
        .title = core_people_title(p->m, &i->org),
        .attempts = item->attempts,
        .due_us = core_time_of_day(p->m, item->due_us),
        .note = core_str(item->note, item->note_n),
        .channel_kind = PROTO_CHANNEL_email,
        .sealed = pending ? core_address_of(p->m, &i->org, &invite->person) : core_str("", 0),
        .invite = item->alert,
        .role = invite->role,
        .seed = pending ? invite->seed : (struct proto_hash){{0}},
        .expires_us = core_time_of_day(p->m, invite->until_us),
        .address = core_user_address(p->m, &i->org, invite->user),
        .inviter = maker ? core_str((const char *)maker->name, maker->name_n) : core_str("", 0)};
    RETURN_ROW(p, item_row, &v)
}

/* The same for notices. `stop` marks the row as one, so one that has ended has a cause, too. */
static bool notice_item_row(struct page *p, const struct core_outbox_ref *i,
                            const struct core_org *org, const struct core_outbox_item *item)
{
    if (p->q->kind != PROTO_QUERY_outbox)
        return true;
    const struct core_notice notice = core_notice_of_item(p->m, &i->org, item);
    const bool due = notice.keys || notice.tokens;
    const struct proto_item_row v = {
        .item = i->number,
        .org = i->org,
        .org_name = core_str(org->name, org->name_n),
        .title = core_people_title(p->m, &i->org),
        .attempts = item->attempts,
        .due_us = core_time_of_day(p->m, item->due_us),
        .channel_kind = PROTO_CHANNEL_email,
        .sealed = due ? core_user_address(p->m, &i->org, item->channel) : core_str("", 0),
        .owner = item->channel,
        .expires_us = core_standing_date(p->m, notice.standing),
        .stop = due ? notice.standing.coming : (uint8_t)PROTO_KEY_STOP_idle,
        .keys = notice.keys,
        .tokens = notice.tokens};
    RETURN_ROW(p, item_row, &v)
}

/* These two add where the item goes. false: the asker does not get it. */
static bool to_channel(struct page *p, const struct core_outbox_item *item,
                       struct proto_item_row *v)
{
    const struct core_channel *c =
        core_get_numbered(p->m, CORE_TABLE_channel, &v->org, item->channel);
    if (!c)
        return false;
    v->channel = item->channel;
    v->channel_kind = c->kind;
    v->channel_label = core_str(c->label, c->label_n);
    v->hint = core_str(c->hint, c->hint_n);
    if (p->q->kind == PROTO_QUERY_outbox)
        v->sealed = core_str((const char *)c->sealed, c->sealed_n);
    return true;
}

/* As with an invitation, one that has ended comes without its address. */
static void to_owner(struct page *p, const struct core_outbox_item *item, struct proto_item_row *v)
{
    v->owner = item->channel;
    v->channel_kind = PROTO_CHANNEL_email;
    if (p->q->kind == PROTO_QUERY_outbox && !core_job_of(item)->ends(p->m, &v->org, item))
        v->sealed = core_user_address(p->m, &v->org, item->channel);
}

/* Adds what a mail says about leads. */
static void add_lead(struct page *p, const struct core_alert *a, const struct core_budget *b,
                     struct proto_item_row *v)
{
    if (core_alert_is_for_lead(p->m, &v->org, a, v->owner))
        v->led_team = core_name_of(p->m, &v->org, PROTO_SCOPE_team,
                                   core_alert_led_team(p->m, &v->org, a), core_str("", 0));
    if (b && a->kind == PROTO_ALERT_own_budget && a->scope == PROTO_SCOPE_member)
        v->lead_may_raise = core_lead_may_raise(p->m, &v->org, b, a->subject);
}

/* Adds the role of an admin who gets a refusal. */
static void add_admin(struct page *p, const struct core_alert *a, struct proto_item_row *v)
{
    const struct core_user *u = core_user_get(p->m, &v->org, v->owner);
    if (u && core_alert_is_for_admin(p->m, &v->org, a, v->owner))
        v->role = u->role;
}

static bool item_row(struct page *p, const struct core_outbox_ref *i)
{
    const struct core_outbox_item *item =
        core_get_numbered(p->m, CORE_TABLE_item, &i->org, i->number);
    const struct core_org *org = core_org_get(p->m, &i->org);
    if (item && org && item->kind == CORE_ITEM_INVITE)
        return invite_item_row(p, i, org, item);
    if (item && org && item->kind == CORE_ITEM_NOTICE)
        return notice_item_row(p, i, org, item);
    const struct core_alert *a = item ? core_alert_get(p->m, &i->org, item->alert) : NULL;
    if (!org || !a)
        return true;
    const struct core_budget *b =
        a->budget != 0 ? core_get_numbered(p->m, CORE_TABLE_budget, &i->org, a->budget) : NULL;
    const struct proto_alert_row alert = alert_fields(p, &i->org, item->alert, a);
    struct proto_item_row v = {.item = i->number,
                               .org = i->org,
                               .org_name = core_str(org->name, org->name_n),
                               .attempts = item->attempts,
                               .dead = item->dead,
                               .due_us = core_time_of_day(p->m, item->due_us),
                               .note = core_str(item->note, item->note_n),
                               .sealed = core_str("", 0),
                               .mode = b ? b->mode : 0,
                               .address = alert.address,
                               .forecast = a->forecast,
                               .runs_out_us = a->runs_out_us,
                               .title = core_people_title(p->m, &i->org)};
    if (item->kind == CORE_ITEM_OWNER)
        to_owner(p, item, &v);
    else if (!to_channel(p, item, &v))
        return true;
    if (v.owner != 0) {
        add_lead(p, a, b, &v);
        add_admin(p, a, &v);
    }
#define X(type, name, bound) v.name = alert.name;
    PROTO_ALERT_FIELDS(X)
    PROTO_TROUBLE_FIELDS(X)
#undef X
        RETURN_ROW(p, item_row, &v)
}

static void items(struct page *p)
{
    struct core_outbox_ref list[PROTO_ANSWER_ROWS];
    uint32_t n = core_outbox_list(p->m, &p->q->org, p->after, list, PROTO_ANSWER_ROWS);
    uint32_t i = 0;
    while (i < n && p->m->failed == 0 && item_row(p, &list[i]))
        i++;
    if (i > 0 && (i < n || n == PROTO_ANSWER_ROWS))
        p->next = list[i - 1].number;
}

static bool is_for_webhook(struct core_machine *m, const struct core_outbox_ref *i)
{
    const struct core_outbox_item *item = core_get_numbered(m, CORE_TABLE_item, &i->org, i->number);
    if (!item || item->kind != CORE_ITEM_ALERT)
        return false;
    const struct core_channel *c = core_get_numbered(m, CORE_TABLE_channel, &i->org, item->channel);
    return c && c->kind == PROTO_CHANNEL_webhook;
}

/* Adds the n items of a queue, or more if it is a webhook's. Returns false if the page is full. */
static bool queue_rows(struct page *p, const struct core_outbox_ref *queue, uint32_t n)
{
    struct core_outbox_ref longer[PROTO_WEBHOOK_ALERTS];
    if (n == CORE_DUE_PER_CHANNEL && is_for_webhook(p->m, queue)) {
        n = core_outbox_queue(p->m, queue->place, longer, PROTO_WEBHOOK_ALERTS);
        queue = longer;
    }
    for (uint32_t i = 0; i < n && p->m->failed == 0; i++)
        if (!item_row(p, &queue[i]))
            return false;
    return true;
}

/* A page ends between two queues, because one message may tell all of a queue's rows. Only a queue
 * that fills a page alone is cut short. */
static void due_items(struct page *p)
{
    struct core_outbox_ref list[PROTO_ANSWER_ROWS];
    const uint32_t n = core_outbox_due(p->m, p->after, list, PROTO_ANSWER_ROWS);
    for (uint32_t first = 0, end = 0; first < n; first = end) {
        while (end < n && list[end].place == list[first].place)
            end++;
        const struct page before = *p;
        if (end < PROTO_ANSWER_ROWS && queue_rows(p, &list[first], end - first))
            continue;
        if (first == 0) {
            p->next = list[0].place;
        } else {
            *p = before;
            p->next = list[first - 1].place;
        }
        return;
    }
}

const struct core_reader core_read_alerts = {.rows = alerts};
const struct core_reader core_read_items = {.rows = items};
const struct core_reader core_read_outbox = {.rows = due_items, .any_org = true, .log_time = true};

/* SPDX-License-Identifier: Apache-2.0
 * The shadow's channels and outbox: every alert is delivered to each confirmed channel, or dead.
 * One step may write several alerts in any order, so the machine says which number an alert and an
 * item have (shadow_alerts_differ, shadow_items_differ).
 */
#include "shadow.h"
#include "shadow_leads.h"

#include "ledger/core/record.h"
#include "proto/base/bytes.h"
#include "proto/rules/alert.h"

#include <stdio.h>
#include <stdlib.h>

enum { LIVE_CHANNELS = 20 };

/* ---- items ---- */
void shadow_item_add(struct shadow *s, struct shadow_item item)
{
    if (!shadow_share_takes(s, &item))
        return;
    if (s->items == SHADOW_ITEMS)
        abort();
    item.there = true;
    item.due_us = s->clock_us;
    item.keep_us = s->clock_us + 90 * DAY;
    s->item[s->items++] = item;
}

void shadow_send(struct shadow *s, unsigned alert, uint32_t only)
{
    const unsigned org = s->alert[alert].org;
    for (uint32_t i = 1; i <= s->org[org].channels; i++) {
        const struct shadow_channel *c = &s->org[org].channel[i];
        if (!c->live || (only ? i != only : !c->confirmed))
            continue;
        shadow_item_add(s, (struct shadow_item){.org = org, .fresh = alert + 1, .channel = i});
    }
}

static struct shadow_item *item_find(struct shadow *s, uint32_t number)
{
    for (unsigned i = 0; i < s->items && number; i++)
        if (s->item[i].there && s->item[i].number == number)
            return &s->item[i];
    return NULL;
}

/* An alert that nobody could be told is needed for 90 days. */
static bool is_needed(const struct shadow *s, const struct shadow_item *item)
{
    if (item->notice)
        return shadow_notice_is_needed(s, item);
    if (item->for_key_owner && shadow_level(s) >= 19 &&
        s->org[item->org].key[item->about_key].user == item->owner)
        return shadow_role(&s->org[item->org], item->owner) != PROTO_ROLE_none &&
               item->keep_us >= s->clock_us;
    if (item->for_member && shadow_role(&s->org[item->org], item->owner) == PROTO_ROLE_none)
        return false;
    if (item->of_refusal && s->org[item->org].refusal_mail &&
        shadow_rank(shadow_role(&s->org[item->org], item->owner)) >= 3)
        return item->keep_us >= s->clock_us;
    if ((item->of_refusal || item->about_team || item->about_key || item->about_member) &&
        !item->for_member)
        return shadow_lead_gets(&s->org[item->org], item) && item->keep_us >= s->clock_us;
    if (item->owner && !item->for_member &&
        shadow_rank(shadow_role(&s->org[item->org], item->owner)) < (item->for_admins ? 3 : 4))
        return false;
    return item->invite ? shadow_invite_state(s, item->org, item->invite) == PROTO_INVITE_pending
                        : item->keep_us >= s->clock_us;
}

/* Items that are due at the same time go by their numbers. Those of the current entry have no
 * number yet, and come last. */
static bool comes_before(const struct shadow_item *a, const struct shadow_item *b)
{
    if (a->due_us != b->due_us)
        return a->due_us < b->due_us;
    return a->number != 0 && (b->number == 0 || a->number < b->number);
}

/* At most 256 with each lease. */
static void forget(struct shadow *s)
{
    for (int n = 0; n < 256; n++) {
        struct shadow_item *first = NULL;
        for (unsigned i = 0; i < s->items; i++)
            if (s->item[i].there && (!first || comes_before(&s->item[i], first)))
                first = &s->item[i];
        if (!first || first->due_us > s->clock_us || is_needed(s, first))
            return;
        first->there = false;
    }
}

/* ---- the courier ---- */
static void leased(const struct shadow *s, unsigned code, struct proto_result *r)
{
    *r = (struct proto_result){.code = (uint16_t)code, .shape = PROTO_SHAPE_leased};
    r->body.leased = (struct proto_leased){s->holder, s->holder_until_us - s->behind_us};
}

static void lease(struct shadow *s, const struct proto_outbox_lease *v, struct proto_result *r)
{
    if (!proto_uuid_eq(&v->cluster, &s->outbox_cluster)) {
        shadow_code(r, PROTO_OUTBOX_STOPPED);
    } else if (v->holder != s->holder && s->holder_until_us > s->clock_us) {
        leased(s, PROTO_OUTBOX_LEASED, r);
    } else {
        s->holder = v->holder;
        s->holder_until_us = s->clock_us + v->ttl_us;
        if (v->posted > s->heads.posted && v->posted <= s->heads.last.number)
            s->heads.posted = v->posted;
        forget(s);
        if (v->notices)
            shadow_notices(s);
        shadow_outages(s, v);
        leased(s, PROTO_OK, r);
    }
}

/* Attempts: 10 s, 30 s, 2, 10 and 30 minutes after a failure, then each hour for a day. */
static void failed(const struct shadow *s, struct shadow_item *item, bool dead)
{
    static const int64_t seconds[] = {10, 30, 120, 600, 1800};
    const unsigned n = item->attempts++;
    item->dead = dead || n >= 5 + 24;
    item->there = !item->dead || item->channel;
    item->due_us = s->clock_us + (n < 5 ? seconds[n] : 3600) * 1000000;
    if (item->dead)
        item->due_us = (item->keep_us < s->clock_us ? s->clock_us : item->keep_us) + 1;
}

static void report_item(struct shadow *s, uint32_t number, unsigned outcome)
{
    struct shadow_item *item = item_find(s, number);
    if (item && outcome == PROTO_OUTCOME_DONE)
        item->there = false;
    else if (item && !item->dead)
        failed(s, item, outcome == PROTO_OUTCOME_DEAD);
}

static void report(struct shadow *s, const struct proto_outbox_report *v, struct proto_result *r)
{
    if (v->holder != s->holder) {
        leased(s, PROTO_OUTBOX_LEASED, r);
        return;
    }
    for (uint32_t i = 0; i < v->reports.n; i++)
        report_item(s, v->reports.e[i].item, v->reports.e[i].outcome);
    for (uint32_t at = 0; at < v->alike.n; at += 4)
        report_item(s, (uint32_t)base_get_be((const uint8_t *)v->alike.p + at, 4),
                    v->reports.e[v->reports.n - 1].outcome);
    shadow_code(r, PROTO_OK);
}

static void retry(struct shadow *s, unsigned org, const struct proto_outbox_retry *v,
                  struct proto_result *r)
{
    uint32_t found = 0;
    for (unsigned i = 0; i < s->items; i++) {
        struct shadow_item *item = &s->item[i];
        if (!item->there || item->org != org || (v->channel && item->channel != v->channel) ||
            (v->item ? item->number != v->item : !item->dead))
            continue;
        item->dead = false;
        item->attempts = 0;
        item->due_us = s->clock_us;
        found++;
    }
    shadow_created(r, found);
    if (v->item && !found)
        shadow_code(r, PROTO_NOT_FOUND);
}

/* ---- channels ---- */
/* A test alert, or the code of an address that is not confirmed. */
static bool send_to(struct shadow *s, unsigned org, uint32_t number)
{
    const bool confirmed = s->org[org].channel[number].confirmed;
    const struct shadow_alert a = {.org = org,
                                   .kind = confirmed ? PROTO_ALERT_test : PROTO_ALERT_confirm};
    return !shadow_outbox_is_full(s, org, 1) && shadow_alert_write(s, &a, number);
}

static void channel_put(struct shadow *s, unsigned org, const struct proto_channel_put *v,
                        struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    unsigned live = 0;
    for (uint32_t i = 1; i <= o->channels; i++)
        live += o->channel[i].live;
    if (!v->channel && live == LIVE_CHANNELS) {
        shadow_code(r, PROTO_QUOTA_EXCEEDED);
        return;
    }
    const uint32_t number = v->channel ? v->channel : ++o->channels;
    if (o->channels == SHADOW_CHANNELS)
        abort();
    if (v->sealed.n > 0) {
        o->channel[number] = (struct shadow_channel){
            .live = true, .confirmed = proto_hash_none(&v->code), .kind = v->kind, .code = v->code};
        if (!o->channel[number].confirmed)
            (void)send_to(s, org, number);
    } else if (o->channel[number].kind != v->kind) {
        shadow_code(r, PROTO_MALFORMED);
        return;
    }
    shadow_created(r, number);
}

static void channel_delete(struct shadow *s, unsigned org, uint32_t number)
{
    s->org[org].channel[number].live = false;
    for (unsigned i = 0; i < s->items; i++)
        if (s->item[i].org == org && s->item[i].channel == number)
            s->item[i].there = false;
}

static void channel(struct shadow *s, unsigned org, const struct proto_command *c,
                    struct proto_result *r)
{
    struct shadow_org *o = &s->org[org];
    const uint32_t number = c->body.channel_test.channel; /* the first field of all four */
    const bool make = c->head.kind == PROTO_CMD_channel_put && number == 0;
    if (!make && (number == 0 || number > o->channels || !o->channel[number].live)) {
        shadow_code(r, PROTO_NOT_FOUND);
        return;
    }
    struct shadow_channel *at = &o->channel[number];
    bool ok = true;
    switch (c->head.kind) {
    case PROTO_CMD_channel_put:
        channel_put(s, org, &c->body.channel_put, r);
        return;
    case PROTO_CMD_channel_delete:
        channel_delete(s, org, number);
        break;
    case PROTO_CMD_channel_confirm:
        ok = at->confirmed || shadow_hash_eq(&at->code, &c->body.channel_confirm.code);
        at->confirmed = ok;
        break;
    default:
        ok = send_to(s, org, number);
    }
    shadow_code(r, ok                                       ? PROTO_OK
                   : c->head.kind == PROTO_CMD_channel_test ? PROTO_QUOTA_EXCEEDED
                                                            : PROTO_FORBIDDEN);
}

void shadow_outbox(struct shadow *s, unsigned org, const struct proto_command *c,
                   struct proto_result *r)
{
    switch (c->head.kind) {
    case PROTO_CMD_outbox_lease:
        lease(s, &c->body.outbox_lease, r);
        break;
    case PROTO_CMD_outbox_report:
        report(s, &c->body.outbox_report, r);
        break;
    case PROTO_CMD_outbox_retry:
        retry(s, org, &c->body.outbox_retry, r);
        break;
    case PROTO_CMD_outbox_resume:
        s->outbox_cluster = c->body.outbox_resume.cluster;
        s->holder = 0;
        s->holder_until_us =
            shadow_level(s) >= PROTO_LEVEL_CREDIT && s->holder_until_us ? s->clock_us : 0;
        shadow_code(r, PROTO_OK);
        break;
    default:
        channel(s, org, c, r);
    }
}

/* ---- the comparison ---- */
struct search {
    struct shadow *s;
    unsigned found;
    const char *why;
};

static struct shadow_item *item_of(struct shadow *s, unsigned org, uint32_t number,
                                   const struct core_outbox_item *v)
{
    struct shadow_item *item = item_find(s, number);
    for (unsigned i = 0; i < s->items && !item; i++)
        if (s->item[i].there && !s->item[i].number && s->item[i].org == org &&
            (v->kind == CORE_ITEM_NOTICE) == (s->item[i].notice != 0) &&
            (v->kind >= CORE_ITEM_OWNER ? s->item[i].owner : s->item[i].channel) == v->channel &&
            (v->kind == CORE_ITEM_INVITE ? s->item[i].invite : s->item[i].alert) == v->alert)
            item = &s->item[i];
    return item;
}

static int compare_item(void *ctx, const void *key, size_t klen, const void *value, size_t vlen)
{
    struct search *f = ctx;
    const uint8_t *k = key;
    struct core_outbox_item v;
    struct proto_uuid org;
    if (k[0] != CORE_TABLE_item || !value)
        return 0;
    if (klen != 1 + sizeof org + 4 || vlen != sizeof v)
        abort();
    memcpy(&v, value, sizeof v);
    memcpy(org.b, k + 1, sizeof org.b);
    const uint32_t number =
        (uint32_t)k[17] << 24 | (uint32_t)k[18] << 16 | (uint32_t)k[19] << 8 | k[20];
    struct shadow_item *item = item_of(f->s, shadow_org_of(&org), number, &v);
    if (!item) {
        f->why = "the shadow has delivered or forgotten an item of the outbox";
        return 1;
    }
    item->number = number;
    f->found++;
    if (item->due_us != v.due_us || item->attempts != v.attempts || item->dead != v.dead)
        f->why = "an item of the outbox is due at another time than the shadow's";
    if (item->share != v.share)
        f->why = "an item of the outbox has another share than the shadow's";
    return f->why != NULL;
}

const char *shadow_items_differ(struct shadow *s, struct core_machine *m)
{
    struct search f = {.s = s};
    unsigned n = 0, kept = 0;
    bool look = s->index % 32 == 0; /* it takes a while */
    for (unsigned i = 0; i < s->items; i++) {
        struct shadow_item *item = &s->item[i];
        n += item->there && item->channel;
        look |= item->there && !item->number;
        if (item->there && item->fresh) {
            item->alert = s->alert[item->fresh - 1].number;
            item->fresh = 0;
        }
        if (item->there)
            s->item[kept++] = *item;
    }
    s->items = kept;
    const struct core_alert_counts counts = core_machine_alerts(m);
    if (counts.waiting + counts.dead != n)
        return "an item of the outbox is lost, or one too many is there";
    f.why = shadow_shares_differ(s, m);
    if (look && !f.why)
        (void)!core_machine_visit(m, compare_item, &f);
    return look && !f.why && f.found != kept ? "a mail to an owner or of an invitation is lost"
                                             : f.why;
}

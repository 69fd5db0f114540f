/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/outbox.h"

#include "ledger/core/alert.h"
#include "ledger/core/handler.h"
#include "ledger/core/job.h"
#include "ledger/core/people/notice.h"
#include "proto/base/bytes.h"

#include <errno.h>

#define SECOND_US INT64_C(1000000)

enum {
    FORGET_PER_LEASE = 256, /* items that one lease deletes */
    HOURLY_ATTEMPTS = 24,   /* after those in `pauses` */
};
/* Seconds from a failed attempt to the next. */
static const uint16_t pauses[] = {10, 30, 120, 600, 1800};
enum { PAUSES = sizeof pauses / sizeof pauses[0] };

static uint32_t channel_of(const struct core_open_hold *o)
{
    return (uint32_t)base_get_be(o->id.b, 4);
}

static uint32_t share_of(const struct core_open_hold *o)
{
    return o->id.b[4];
}

/* ---- items ---- */
/* Then its `channel` is a user's number. */
static bool is_for_user(const struct core_outbox_item *item)
{
    return item->kind == CORE_ITEM_OWNER || item->kind == CORE_ITEM_NOTICE;
}

static struct core_open_hold entry(const struct proto_uuid *org, uint32_t number,
                                   const struct core_outbox_item *item)
{
    struct core_open_hold o = {.deadline_us = item->due_us, .index = number, .org = *org};
    base_put_be(o.id.b, is_for_user(item) ? ~item->channel : item->channel, 4);
    o.id.b[4] = item->share;
    return o;
}

bool core_outbox_has_room(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_org *org, unsigned share)
{
    return org->items < CORE_ITEMS_MAX || core_share_has_reserve(m, org_id, share);
}

static uint8_t share_for(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_outbox_item *job)
{
    if (!core_has_shares(m))
        return PROTO_SHARE_NONE;
    if (job->kind == CORE_ITEM_INVITE || job->kind == CORE_ITEM_NOTICE)
        return PROTO_SHARE_LETTERS;
    const struct core_alert *a = core_alert_get(m, org_id, job->alert);
    return (uint8_t)(a ? proto_share_of(a->kind, a->scope) : PROTO_SHARE_GENERAL);
}

static uint32_t add(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                    struct core_outbox_item job)
{
    job.share = share_for(m, org_id, &job);
    if (!core_outbox_has_room(m, org_id, org, job.share) || m->group.items == UINT32_MAX) {
        if (job.share != PROTO_SHARE_LETTERS) /* An invitation shows that it was not mailed. */
            core_share_note_drop(m, org_id, job.share, CORE_DROP_FULL_OUTBOX);
        return 0;
    }
    if (core_expiry_queue_grow(&m->outbox)) {
        core_fail(m, -ENOMEM, "no memory for the outbox");
        return 0;
    }
    struct core_key k;
    core_key_org_number(&k, CORE_TABLE_item, org_id, ++m->group.items);
    struct core_outbox_item *item = core_put(m, &k, sizeof *item);
    *item = job;
    item->due_us = m->at.clock_us;
    struct core_open_hold o = entry(org_id, m->group.items, item);
    core_expiry_queue_add(&m->outbox, &o);
    m->outbox_others += item->kind != CORE_ITEM_ALERT;
    core_share_count_item(m, org_id, item->share, 1);
    org->items++;
    core_touch(m, org);
    return m->group.items;
}

void core_outbox_add(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                     uint32_t alert, uint32_t channel)
{
    (void)add(m, org_id, org, (struct core_outbox_item){.alert = alert, .channel = channel});
}

void core_outbox_add_for_owner(struct core_machine *m, const struct proto_uuid *org_id,
                               struct core_org *org, uint32_t alert, uint32_t user)
{
    (void)add(m, org_id, org,
              (struct core_outbox_item){.kind = CORE_ITEM_OWNER, .alert = alert, .channel = user});
}

uint32_t core_outbox_add_job(struct core_machine *m, const struct proto_uuid *org_id,
                             struct core_org *org, enum core_item_kind kind, uint32_t subject)
{
    return add(m, org_id, org, (struct core_outbox_item){.kind = (uint8_t)kind, .alert = subject});
}

static bool add_notice(struct core_machine *m, const struct proto_uuid *org_id,
                       struct core_org *org, uint32_t user, uint32_t serial)
{
    const struct core_outbox_item job = {
        .kind = CORE_ITEM_NOTICE, .alert = serial, .channel = user};
    return add(m, org_id, org, job) != 0;
}

int core_outbox_restore(struct core_machine *m, const uint8_t *key, size_t klen, const void *value,
                        size_t vlen)
{
    struct core_outbox_item item;
    struct proto_uuid org;
    if (klen != 1 + sizeof org.b + 4 || vlen != sizeof item) {
        core_fail(m, -EIO, "a stored item of the outbox has the wrong size");
        return m->failed;
    }
    if (core_expiry_queue_grow(&m->outbox)) {
        core_fail(m, -ENOMEM, "no memory for the outbox");
        return m->failed;
    }
    memcpy(&item, value, sizeof item); /* the store's bytes need not be aligned */
    memcpy(org.b, key + 1, sizeof org.b);
    struct core_open_hold o = entry(&org, (uint32_t)base_get_be(key + klen - 4, 4), &item);
    if (!core_expiry_queue_find(&m->outbox, o.index, 0))
        m->outbox_others += item.kind != CORE_ITEM_ALERT;
    core_expiry_queue_remove(&m->outbox, o.index, 0); /* if the host gives it twice */
    core_expiry_queue_add(&m->outbox, &o);
    return m->failed;
}

static struct core_outbox_item *item_get(struct core_machine *m, const struct proto_uuid *org,
                                         uint32_t number)
{
    struct core_outbox_item *item = core_get_numbered(m, CORE_TABLE_item, org, number);
    if (!item)
        core_fail(m, -EIO, "an item of the outbox has no record: the state is damaged");
    return item;
}

static void schedule(struct core_machine *m, uint32_t number, struct core_outbox_item *item,
                     int64_t due_us)
{
    item->due_us = due_us;
    core_touch(m, item);
    core_expiry_queue_move(&m->outbox, number, 0, due_us);
}

static void set_dead(struct core_machine *m, struct core_outbox_item *item, bool dead)
{
    m->group.dead_items += (dead ? 1u : 0u) - item->dead;
    item->dead = dead;
}

static void drop(struct core_machine *m, const struct proto_uuid *org_id, struct core_org *org,
                 uint32_t number, struct core_outbox_item *item)
{
    core_share_count_item(m, org_id, item->share, -1);
    set_dead(m, item, false);
    core_expiry_queue_remove(&m->outbox, number, 0);
    m->outbox_others -= item->kind != CORE_ITEM_ALERT;
    core_drop(m, item);
    org->items--;
    core_touch(m, org);
}

void core_outbox_cancel(struct core_machine *m, const struct proto_uuid *org_id,
                        struct core_org *org, uint32_t number)
{
    struct core_outbox_item *item = item_get(m, org_id, number);
    if (item)
        drop(m, org_id, org, number, item);
}

/* ---- lists ---- */
/* A hash (FNV-1a), never 0. Two queues may have the same place; then they count as one. */
static uint32_t place_of(const struct core_open_hold *o)
{
    uint32_t hash = 2166136261U;
    for (size_t i = 0; i < sizeof o->org.b; i++)
        hash = (hash ^ o->org.b[i]) * 16777619U;
    hash += channel_of(o) * CORE_SHARES + share_of(o);
    return hash != 0 ? hash : 1;
}

static uint64_t rank_of(const struct core_outbox_ref *r)
{
    return (uint64_t)r->place << 32 | r->number;
}

/* The index of the first entry with this rank or a higher one. */
static uint32_t index_of(const struct core_outbox_ref *list, uint32_t n, uint64_t rank)
{
    uint32_t low = 0;
    while (low < n) {
        const uint32_t middle = (low + n) / 2;
        if (rank_of(&list[middle]) < rank)
            low = middle + 1;
        else
            n = middle;
    }
    return low;
}

/* Keeps the list sorted. If the queue or the list has no room, its last entry gives way. Returns
 * the new length. */
static uint32_t insert(struct core_outbox_ref *list, uint32_t n, uint32_t most, uint32_t per_queue,
                       const struct core_outbox_ref *r)
{
    const uint32_t at = index_of(list, n, rank_of(r));
    uint32_t last = index_of(list, n, (uint64_t)r->place << 32) + per_queue - 1;
    if (last >= n || list[last].place != r->place)
        last = n < most ? n++ : n - 1;
    if (at <= last) {
        memmove(&list[at + 1], &list[at], (last - at) * sizeof *list);
        list[at] = *r;
    }
    return n;
}

/* Lists the due items of the queues whose places are above `after`, and at most `last`. */
static uint32_t list_due(const struct core_machine *m, uint32_t after, uint32_t last,
                         uint32_t per_queue, struct core_outbox_ref *list, uint32_t most)
{
    /* The heap from its top: what is below an item is due later than it. */
    enum { DEPTH = 64 };
    const struct core_expiry_queue *q = &m->outbox;
    uint32_t todo[DEPTH] = {0}, todo_n = q->n > 0, n = 0;
    while (todo_n > 0) {
        const uint32_t at = todo[--todo_n];
        const struct core_open_hold *o = &q->nodes[q->heap[at]];
        if (o->deadline_us > m->at.clock_us)
            continue;
        const struct core_outbox_ref r = {o->org, (uint32_t)o->index, place_of(o)};
        if (r.place > after && r.place <= last)
            n = insert(list, n, most, per_queue, &r);
        for (uint32_t child = at * 2 + 2; child > at * 2; child--)
            if (child < q->n && todo_n < DEPTH)
                todo[todo_n++] = child;
    }
    return n;
}

uint32_t core_outbox_due(const struct core_machine *m, uint32_t after, struct core_outbox_ref *list,
                         uint32_t most)
{
    return list_due(m, after, UINT32_MAX, CORE_DUE_PER_CHANNEL, list, most);
}

uint32_t core_outbox_queue(const struct core_machine *m, uint32_t place,
                           struct core_outbox_ref *list, uint32_t most)
{
    return list_due(m, place - 1, place, most, list, most);
}

uint32_t core_outbox_list(const struct core_machine *m, const struct proto_uuid *org,
                          uint32_t after, struct core_outbox_ref *list, uint32_t most)
{
    const struct core_expiry_queue *q = &m->outbox;
    uint32_t n = 0;
    for (uint32_t i = 0; i < q->n; i++) {
        const struct core_open_hold *o = &q->nodes[q->heap[i]];
        uint32_t number = (uint32_t)o->index;
        if (!proto_uuid_eq(&o->org, org) || number <= after ||
            (n == most && number > list[n - 1].number))
            continue;
        uint32_t at = n < most ? n++ : n - 1;
        for (; at > 0 && number < list[at - 1].number; at--)
            list[at] = list[at - 1];
        list[at] = (struct core_outbox_ref){.org = o->org, .number = number};
    }
    return n;
}

/* All items of an org, in no order. The list stays valid until the next query. */
static const uint32_t *all_of(struct core_machine *m, const struct proto_uuid *org, uint32_t *n)
{
    _Static_assert(CORE_ITEMS_WITH_SHARES_MAX * sizeof(uint32_t) <= PROTO_ANSWER_MAX,
                   "room in m->rows");
    const struct core_expiry_queue *q = &m->outbox;
    uint32_t *numbers = (uint32_t *)(void *)m->rows;
    *n = 0;
    for (uint32_t i = 0; i < q->n && *n < CORE_ITEMS_WITH_SHARES_MAX; i++) {
        const struct core_open_hold *o = &q->nodes[q->heap[i]];
        if (proto_uuid_eq(&o->org, org))
            numbers[(*n)++] = (uint32_t)o->index;
    }
    return numbers;
}

void core_outbox_drop_channel(struct core_machine *m, const struct proto_uuid *org_id,
                              struct core_org *org, uint32_t channel)
{
    uint32_t n = 0;
    const uint32_t *numbers = org->items > 0 ? all_of(m, org_id, &n) : NULL;
    for (uint32_t i = 0; i < n && m->failed == 0; i++) {
        struct core_outbox_item *item = item_get(m, org_id, numbers[i]);
        if (item && !is_for_user(item) && item->channel == channel)
            drop(m, org_id, org, numbers[i], item);
    }
}

void core_outbox_answer(struct core_machine *m, struct core_command *x, enum proto_code code)
{
    const struct core_group *g = &m->group;
    *x->r = (struct proto_result){.code = (uint16_t)code, .shape = PROTO_SHAPE_leased};
    x->r->body.leased =
        (struct proto_leased){g->outbox_holder, core_time_of_day(m, g->outbox_until_us)};
}

/* Deletes items that are not needed any more. */
static void forget(struct core_machine *m)
{
    for (unsigned i = 0; i < FORGET_PER_LEASE && m->failed == 0; i++) {
        const struct core_open_hold *o = core_expiry_queue_first(&m->outbox);
        if (!o || o->deadline_us > m->at.clock_us)
            return;
        const struct proto_uuid org_id = o->org;
        const uint32_t number = (uint32_t)o->index;
        struct core_outbox_item *item = item_get(m, &org_id, number);
        struct core_org *org = core_org_get(m, &org_id);
        if (!item || !org || !core_job_of(item)->ends(m, &org_id, item))
            return;
        drop(m, &org_id, org, number, item);
    }
}

void core_outbox_tend(struct core_machine *m, bool notices)
{
    forget(m);
    if (notices)
        core_notice_search(m, add_notice);
}

/* ---- report ---- */
static enum proto_code report_check(const struct proto_command *c)
{
    const struct proto_outbox_report *v = &c->body.outbox_report;
    for (uint32_t i = 0; i < v->reports.n; i++)
        if (v->reports.e[i].outcome < PROTO_OUTCOME_DONE ||
            v->reports.e[i].outcome > PROTO_OUTCOME_DEAD)
            return PROTO_MALFORMED;
    return core_valid_if(v->reports.n > 0 && v->holder != 0 && v->alike.n % 4 == 0);
}

static bool gives_up(const struct core_outbox_item *item, const struct proto_report *r)
{
    return r->outcome == PROTO_OUTCOME_DEAD || item->attempts >= PAUSES + HOURLY_ATTEMPTS;
}

static void put_off(struct core_machine *m, const struct proto_uuid *org, uint32_t number,
                    struct core_outbox_item *item, const struct proto_report *r)
{
    const bool dead = gives_up(item, r);
    uint32_t failed = ++item->attempts;
    int64_t pause_us = (failed <= PAUSES ? pauses[failed - 1] : 3600) * SECOND_US;
    item->note_n = (uint8_t)r->note.n;
    memset(item->note, 0, sizeof item->note);
    memcpy(item->note, r->note.p, r->note.n);
    set_dead(m, item, dead);
    schedule(m, number, item,
             dead ? core_job_of(item)->kept_until(m, org, item) + 1 : m->at.clock_us + pause_us);
}

static void report_one(struct core_machine *m, const struct proto_report *r)
{
    const struct core_open_hold *o = core_expiry_queue_find(&m->outbox, r->item, 0);
    if (!o)
        return; /* its channel was deleted */
    const struct proto_uuid org_id = o->org;
    struct core_outbox_item *item = item_get(m, &org_id, r->item);
    struct core_org *org = core_org_get(m, &org_id);
    if (!item || !org)
        return;
    const struct core_job *job = core_job_of(item);
    if (job->note)
        job->note(m, &org_id, item, r, gives_up(item, r));
    if (r->outcome == PROTO_OUTCOME_DONE || (gives_up(item, r) && !job->kept_until))
        drop(m, &org_id, org, r->item, item);
    else if (!item->dead)
        put_off(m, &org_id, r->item, item, r);
}

static void report_run(struct core_machine *m, struct core_command *x)
{
    const struct proto_outbox_report *v = &x->c->body.outbox_report;
    if (v->holder != m->group.outbox_holder) {
        core_outbox_answer(m, x, PROTO_OUTBOX_LEASED);
        return;
    }
    if (core_trial_ends(x))
        return;
    for (uint32_t i = 0; i < v->reports.n && m->failed == 0; i++)
        report_one(m, &v->reports.e[i]);
    struct proto_report alike = v->reports.e[v->reports.n - 1];
    for (uint32_t at = 0; at < v->alike.n && m->failed == 0; at += 4) {
        alike.item = (uint32_t)base_get_be((const uint8_t *)v->alike.p + at, 4);
        report_one(m, &alike);
    }
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_outbox_report = {
    .check = report_check, .run = report_run, .org = CORE_ORG_NONE};

/* ---- for the operator ---- */
static void retry_one(struct core_machine *m, uint32_t number, struct core_outbox_item *item)
{
    set_dead(m, item, false);
    item->attempts = 0;
    schedule(m, number, item, m->at.clock_us);
}

static void retry_run(struct core_machine *m, struct core_command *x)
{
    const uint32_t wanted = x->c->body.outbox_retry.item, channel = x->c->body.outbox_retry.channel;
    uint32_t n = 0, found = 0;
    const uint32_t *numbers = x->org->items > 0 ? all_of(m, &x->org_id, &n) : NULL;
    for (uint32_t i = 0; i < n && m->failed == 0; i++) {
        struct core_outbox_item *item = item_get(m, &x->org_id, numbers[i]);
        if (!item || (wanted != 0 ? numbers[i] != wanted : !item->dead) ||
            (channel != 0 && (is_for_user(item) || item->channel != channel)))
            continue;
        retry_one(m, numbers[i], item);
        found++;
    }
    proto_text_put(&x->after, "items=");
    proto_text_uint(&x->after, found);
    if (wanted != 0 && found == 0)
        core_answer(x, PROTO_NOT_FOUND);
    else
        core_answer_created(x, found);
}

const struct core_handler core_handle_outbox_retry = {.run = retry_run};

static enum proto_code resume_check(const struct proto_command *c)
{
    return core_valid_if(!proto_uuid_none(&c->body.outbox_resume.cluster));
}

static void resume_run(struct core_machine *m, struct core_command *x)
{
    struct core_group *g = &m->group;
    proto_text_uuid(&x->before, &g->outbox_cluster);
    g->outbox_cluster = x->c->body.outbox_resume.cluster;
    g->outbox_holder = 0;
    m->duty.heard_us = 0;
    /* If there was a courier, it needs some time to ask again. That is no fault (courier.h). */
    const bool awaited = core_machine_level(m) >= PROTO_LEVEL_CREDIT && g->outbox_until_us != 0;
    g->outbox_until_us = awaited ? m->at.clock_us : 0;
    g->outbox_lease_s = g->outbox_no_mail = 0;
    g->outbox_service = 0;
    proto_text_uuid(&x->after, &g->outbox_cluster);
    core_answer(x, PROTO_OK);
}

const struct core_handler core_handle_outbox_resume = {
    .check = resume_check, .run = resume_run, .org = CORE_ORG_NONE};

/* SPDX-License-Identifier: Apache-2.0
 * The queries about batches.
 */
#include "ledger/core/batch/batch.h"
#include "ledger/core/catalogue.h"
#include "ledger/core/hold.h"
#include "ledger/core/key_block.h"
#include "ledger/core/page.h"

static bool must_cancel(struct core_machine *m, const struct core_batching *y)
{
    const struct core_org *org = core_org_get(m, &y->org_id);
    const struct core_apikey *key = core_get_numbered(m, CORE_TABLE_key, &y->org_id, y->b->key);
    return (org && org->paused) || (key && core_key_is_given_up(key));
}

static void add_price(struct core_machine *m, const struct core_batching *y,
                      struct proto_batch_row *v)
{
    const struct core_hold *h = core_hold_get(m, &y->org_id, &y->b->hold);
    const bool has_price = h && h->price_row != 0 && h->price_row != CORE_ROW_TOLD;
    const struct core_price *price =
        has_price ? core_price_get(m, h->price_version, h->price_row) : NULL;
    if (!price)
        return;
    v->price = core_str(price->model, price->model_n);
    for (uint32_t last = 0;;) {
        uint32_t next = 0;
        for (const struct proto_point *p = price->point; p < price->point + price->points; p++)
            if (p->above > last && (next == 0 || p->above < next))
                next = p->above;
        if (next == 0)
            return;
        v->tiers.e[v->tiers.n++].above = last = next;
    }
}

static uint32_t count_twins(struct core_machine *m, const struct core_batch *b)
{
    const struct core_expiry_queue *q = &m->batches;
    uint32_t n = 0;
    for (uint32_t i = 0; i < q->n; i++) {
        const struct core_open_hold *o = &q->nodes[q->heap[i]];
        const struct core_batch *other = core_batch_get(m, &o->org, o->ordinal).b;
        n += other && other != b && other->id.n == 0 && other->marks == b->marks &&
             proto_str_eq(core_text_str(&other->provider), core_text_str(&b->provider));
    }
    return n;
}

static bool hides_id(const struct page *p, const struct core_batch *b)
{
    return b->guessed && p->who.role == PROTO_ROLE_key;
}

/* Members and viewers see what batches cost, but nothing that names those of others. */
static bool only_looks(struct page *p, uint32_t member)
{
    return (p->who.role == PROTO_ROLE_member || p->who.role == PROTO_ROLE_viewer) &&
           core_machine_level(p->m) >= PROTO_LEVEL_OWN_BATCHES &&
           (member == 0 || member != p->who.user);
}

static enum core_batch_tie tie_of(struct page *p, const struct core_batching *y)
{
    return p->who.role == PROTO_ROLE_key ? core_batch_tie(p->m, y, &p->who) : CORE_BATCH_OWN;
}

static bool is_listed(struct page *p, const struct core_batching *y)
{
    const enum core_batch_tie tie = tie_of(p, y);
    return tie == CORE_BATCH_OWN ||
           (tie == CORE_BATCH_OPEN && core_batch_quota(p->m, &y->org_id).shared_list);
}

static bool batch_row(struct page *p, const struct core_batching *y)
{
    const struct core_batch *b = y->b;
    const bool live = !proto_batch_ended(b->state);
    const uint32_t member = core_batch_member(p->m, &y->org_id, b->key);
    struct proto_writer object = proto_writer_over(p->m->texts, PROTO_BATCH_OBJECT_MAX);
    struct proto_writer row = proto_writer_over(p->m->long_row, PROTO_ANSWER_MAX);
    struct proto_batch_row v = {.org = y->org_id,
                                .batch = y->number,
                                .hold = b->hold,
                                .state = b->state,
                                .key = b->key,
                                .provider = core_text_str(&b->provider),
                                .api = core_text_str(&b->api),
                                .model = core_text_str(&b->model),
                                .file = core_text_str(&b->file),
                                .id = hides_id(p, b) ? core_str("", 0) : core_text_str(&b->id),
                                .guessed = b->guessed,
                                .lines = b->lines,
                                .marks = b->marks,
                                .factor_ppm = b->factor_ppm,
                                .held = b->held,
                                .charged = b->charged,
                                .created_us = b->created_us,
                                .create_by_us = b->create_by_us,
                                .ended_us = b->ended_us,
                                .member = b->personal ? member : 0,
                                .gone = b->gone,
                                .cancel = live && must_cancel(p->m, y)};
    if (live && b->state != PROTO_BATCH_lost)
        v.due_us = core_time_of_day(p->m, core_batch_due_us(p->m, y));
    if (live && p->who.role == PROTO_ROLE_service) {
        add_price(p->m, y, &v);
        const bool asked_by_number = p->q->kind == PROTO_QUERY_batches && p->q->of != 0;
        if (asked_by_number && b->id.n == 0)
            v.twins = count_twins(p->m, b);
    }
    if (only_looks(p, member)) {
        v.id = v.file = core_str("", 0);
        v.marks = 0;
    }
    if (p->who.role == PROTO_ROLE_key && v.id.n > 0)
        core_batch_object(p->m, y, &object);
    v.object = core_str((const char *)object.base, object.n);
    proto_batch_row_put(&row, &v);
    return core_page_add(p, &row);
}

static void one_row(struct page *p, const struct core_batching *y)
{
    if (y->b)
        (void)batch_row(p, y);
    if (p->n == 0)
        p->code = PROTO_NOT_FOUND;
}

static void list_batches(struct page *p)
{
    uint32_t number = core_batch_last(p->m, &p->q->org);
    if (p->after != 0 && p->after <= number)
        number = p->after - 1;
    for (uint32_t seen = 0; number > 0; number--, seen++) {
        const struct core_batching y = core_batch_get(p->m, &p->q->org, number);
        if (!y.b)
            return;
        if (seen == PROTO_BATCH_SCAN_ROWS || (is_listed(p, &y) && !batch_row(p, &y))) {
            p->next = number + 1;
            return;
        }
    }
}

static void read_batches(struct page *p)
{
    struct core_batching y;
    if (p->q->of != 0) {
        y = core_batch_get(p->m, &p->q->org, p->q->of);
    } else if (p->q->name.n > 0) {
        y = core_batch_of_id(p->m, p->q->name);
        if (y.b && (!proto_uuid_eq(&y.org_id, &p->q->org) || hides_id(p, y.b)))
            y.b = NULL;
    } else {
        list_batches(p);
        return;
    }
    const bool open = y.b && tie_of(p, &y) == CORE_BATCH_OPEN;
    const bool by_id = p->q->of == 0;
    if (y.b && !is_listed(p, &y) && !(open && by_id))
        y.b = NULL;
    one_row(p, &y);
}

static void read_due(struct page *p)
{
    struct core_machine *m = p->m;
    const struct core_open_hold *list[PROTO_BATCH_DUE_ROWS];
    if (p->q->name.n > 0) {
        const struct core_batching y = core_batch_of_id(m, p->q->name);
        one_row(p, &y);
        return;
    }
    const uint32_t n =
        core_expiry_queue_earliest(&m->batches, m->at.clock_us, list, PROTO_BATCH_DUE_ROWS);
    for (uint32_t i = 0; i < n; i++) {
        const struct core_batching y = core_batch_get(m, &list[i]->org, list[i]->ordinal);
        if (y.b)
            (void)batch_row(p, &y);
    }
}

const struct core_reader core_read_batches = {.rows = read_batches};
const struct core_reader core_read_batches_due = {.rows = read_due, .any_org = true};

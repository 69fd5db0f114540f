/* SPDX-License-Identifier: Apache-2.0 */
#include "ledger/core/hold_list.h"

#include "ledger/core/hold.h"
#include "ledger/core/page.h"

/* ---- walks ---- */

bool core_hold_walk_has_ended(const struct core_machine *m, const struct core_hold_walk *walk)
{
    return walk->place >= m->expiry.used || m->failed != 0;
}

/* A hold moves within the heap, but it keeps its node. */
const struct core_hold *core_hold_walk_next(struct core_machine *m, struct core_hold_walk *walk)
{
    const struct core_expiry_queue *q = &m->expiry;
    while (!core_hold_walk_has_ended(m, walk) && walk->records < CORE_HOLD_WALK_RECORDS) {
        const uint32_t node = walk->place++;
        const struct core_open_hold *o = &q->nodes[node];
        const bool is_in_use = o->place < q->n && q->heap[o->place] == node;
        if (!is_in_use)
            continue;
        walk->records++;
        walk->found = o;
        const struct core_hold *h = core_hold_get(m, &o->org, &o->id);
        if (h != NULL)
            return h;
    }
    return NULL;
}

/* ---- queries ---- */
static bool sooner(const struct core_open_hold *a, const struct core_open_hold *b)
{
    if (a->deadline_us != b->deadline_us)
        return a->deadline_us < b->deadline_us;
    return a->index != b->index ? a->index < b->index : a->ordinal < b->ordinal;
}

/* The list has only one page, so holds that the asker does not see must take no place in it. */
static bool is_listed(struct page *p, const struct core_hold *h)
{
    const struct proto_uuid *org = &p->q->org;
    const uint32_t key = p->after;
    if (!h || (key != 0 && h->key != key) || !core_hold_undecided(p->m, org, h) ||
        (core_hold_is_batch(h) && h->state == CORE_HOLD_OPEN))
        return false;
    return core_sight_covers_subject(p->m, org, p->sight, PROTO_SCOPE_key, h->key);
}

/* Lists those whose time is up first, at most `most` (> 0), in that order. Returns how many. Looks
 * at every hold that is open or unconfirmed. */
static uint32_t find_soonest(struct page *p, const struct core_open_hold **list, uint32_t most)
{
    const struct core_expiry_queue *q = &p->m->expiry;
    uint32_t n = 0;
    for (uint32_t i = 0; i < q->n && p->m->failed == 0; i++) {
        const struct core_open_hold *o = &q->nodes[q->heap[i]];
        if (!proto_uuid_eq(&o->org, &p->q->org) || (n == most && !sooner(o, list[n - 1])))
            continue;
        if (!is_listed(p, core_hold_get(p->m, &o->org, &o->id)))
            continue;
        uint32_t at = n < most ? n++ : n - 1;
        for (; at > 0 && sooner(o, list[at - 1]); at--)
            list[at] = list[at - 1];
        list[at] = o;
    }
    return n;
}

static bool hold_row(struct page *p, const struct proto_uuid *id, const struct core_hold *h)
{
    const int64_t end_us = h->state == CORE_HOLD_OPEN ? 0 : h->end_us;
    struct proto_hold_row v = {.hold = *id,
                               .amount = core_hold_amount(h),
                               .key = h->key,
                               .label = core_page_name(p, PROTO_SCOPE_key, h->key),
                               .created_us = core_time_of_day(p->m, h->created_us),
                               .end_us = core_time_of_day(p->m, end_us)};
    RETURN_ROW(p, hold_row, &v)
}

static void list_holds(struct page *p)
{
    const struct core_open_hold *list[PROTO_ANSWER_ROWS];
    uint32_t n = find_soonest(p, list, PROTO_ANSWER_ROWS);
    for (uint32_t i = 0; i < n && p->m->failed == 0; i++) {
        const struct core_hold *h = core_hold_get(p->m, &p->q->org, &list[i]->id);
        if (!h || !hold_row(p, &list[i]->id, h))
            return;
    }
}

const struct core_reader core_read_holds = {.rows = list_holds};

static bool unconfirmed_row(struct page *p, const struct core_open_hold *o,
                            const struct core_hold *h)
{
    const struct proto_unconfirmed_row v = {.org = o->org,
                                            .hold = o->id,
                                            .amount = core_hold_amount(h),
                                            .deadline_us = core_time_of_day(p->m, h->deadline_us)};
    RETURN_ROW(p, unconfirmed_row, &v)
}

static void list_unconfirmed(struct page *p)
{
    struct core_hold_walk walk = {.place = p->after};
    if (core_unconfirmed_holds(p->m) == 0)
        return;
    for (const struct core_hold *h; (h = core_hold_walk_next(p->m, &walk)) != NULL;) {
        if (h->state != CORE_HOLD_UNCONFIRMED || core_hold_is_batch(h))
            continue;
        if (p->org != NULL && !proto_uuid_eq(&walk.found->org, &p->q->org))
            continue;
        if (!unconfirmed_row(p, walk.found, h)) {
            walk.place--; /* The next page begins with this hold. */
            break;
        }
    }
    if (!core_hold_walk_has_ended(p->m, &walk))
        p->next = walk.place;
}

const struct core_reader core_read_unconfirmed = {.rows = list_unconfirmed, .any_org = true};

/* SPDX-License-Identifier: Apache-2.0
 * The queries `children` and `child` (proto/message/child.h).
 */
#include "ledger/core/child/child.h"
#include "ledger/core/fixed_names.h"
#include "ledger/core/models.h"
#include "ledger/core/page.h"

static uint8_t state_of(struct page *p, struct core_child *c)
{
    struct core_path path;
    switch (core_child_check(p->m, &p->q->org, c, &path)) {
    case PROTO_OK:
        return PROTO_CHILD_active;
    case PROTO_KEY_EXPIRED:
        return PROTO_CHILD_expired;
    default:
        return PROTO_CHILD_revoked;
    }
}

static bool child_row(struct page *p, struct core_child *c)
{
    struct proto_child_row v = {.child = c->number,
                                .parent = c->parent,
                                .key = c->key,
                                .depth = c->depth,
                                .state = state_of(p, c),
                                .created_us = core_time_of_day(p->m, c->created_us),
                                .expires_us = core_time_of_day(p->m, c->end_us),
                                .spent = c->spent,
                                .held = c->held,
                                .left = core_child_left(c),
                                .kept = c->free,
                                .open = c->open,
                                .calls = c->calls,
                                .refused = c->refused,
                                .cut_short = c->cut_short,
                                .budget = c->budget,
                                .set_aside = c->set_aside,
                                .label = core_child_text(c, CORE_CHILD_LABEL)};
    v.written_off = core_child_written_off(p->m, &p->q->org, c);
    v.spent -= v.written_off;
    if (v.state == PROTO_CHILD_active && c->parent == 0 &&
        c->number <= core_cuts_get(p->m, &p->q->org, c->key)->released)
        v.set_aside = false;
    v.models.n = core_models_unpack(c->tail, c->models_bytes, v.models.e);
    const struct core_apikey *root = core_get_numbered(p->m, CORE_TABLE_key, &p->q->org, c->key);
    struct proto_str *const names[] = {&v.customer, &v.user, &v.agent, &v.session, &v.env};
    core_names_fix(root, c, names);
    if (root && !p->who.child)
        v.key_label = core_str(root->label, root->label_n);
    RETURN_ROW(p, child_row, &v)
}

static bool is_wanted(struct page *p, struct core_child *c)
{
    if (!c || (p->q->of != 0 && c->key != p->q->of))
        return false;
    return p->q->name.n == 0 ||
           proto_str_eq(p->q->name, proto_str_of(proto_child_state_name(state_of(p, c))));
}

static void read_children(struct page *p)
{
    const struct core_cuts *cuts = core_cuts_get(p->m, &p->q->org, p->q->of);
    const uint64_t oldest = core_cuts_oldest(p->m, cuts);
    uint64_t newest = cuts->last;
    if (oldest == 0)
        return;
    if (p->q->after != 0 && p->q->after <= newest)
        newest = p->q->after - 1;
    for (uint64_t number = newest; number >= oldest && p->m->failed == 0; number--) {
        struct core_child *c = core_child_get(p->m, &p->q->org, number);
        if (newest - number == PROTO_CHILD_SCAN || (is_wanted(p, c) && !child_row(p, c))) {
            p->next = number + 1;
            return;
        }
    }
}

const struct core_reader core_read_children = {.rows = read_children};

static void read_child(struct page *p)
{
    struct core_child *c = p->who.child;
    if (p->who.role != PROTO_ROLE_key)
        c = core_child_get(p->m, &p->q->org, p->q->after);
    else if (p->q->after != 0)
        c = core_child_below(p->m, &p->q->org, p->who.key, p->who.child, p->q->after);
    if (c)
        (void)child_row(p, c);
    if (p->n == 0)
        p->code = PROTO_KEY_UNKNOWN;
}

const struct core_reader core_read_child = {.rows = read_child};

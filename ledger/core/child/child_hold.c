/* SPDX-License-Identifier: Apache-2.0
 * Follows the holds of child keys from their checks to their end.
 */
#include "ledger/core/child/child_hold.h"

#include "ledger/core/budget/counter.h"
#include "ledger/core/hold.h"

#include <errno.h>
#include <sys/param.h>

/* ---- checks ---- */
/* A hold is inside of a child if it comes through a child of it that is set aside. */
static bool is_inside(const struct core_path *path, uint32_t i)
{
    return i > 0 && path->e[i - 1]->set_aside;
}

static int64_t kept_in(const struct core_path *path, uint32_t i)
{
    return is_inside(path, i) ? 0 : path->e[i]->free;
}

static int64_t headroom_in(const struct core_path *path, uint32_t i)
{
    return core_child_headroom(path->e[i]) - kept_in(path, i);
}

/* A new hold leaves free half of what the growing ones hold, so that running calls can finish. */
static int64_t spared_in(const struct core_path *path, uint32_t i)
{
    if (is_inside(path, i))
        return 0;
    return path->e[i]->growing / 2;
}

int64_t core_path_room(const struct core_path *path, uint32_t i)
{
    return headroom_in(path, i) - spared_in(path, i);
}

static enum proto_code refuse(struct core_command *x, const struct core_child *c, int64_t kept,
                              int64_t amount)
{
    const struct proto_str label = core_child_text(c, CORE_CHILD_LABEL);
    const enum proto_code code = core_budget_code(amount, c->budget, c->spent, c->unconfirmed);
    *x->r = (struct proto_result){.code = (uint16_t)code, .shape = PROTO_SHAPE_refused};
    x->r->body.refused = (struct proto_refused){.org = x->org_id,
                                                .scope = PROTO_SCOPE_key,
                                                .subject = c->key,
                                                .instance = label,
                                                .label = label,
                                                .window = PROTO_WINDOW_absolute,
                                                .spent = c->spent,
                                                .held = core_add_capped(c->held, kept),
                                                .unconfirmed = c->unconfirmed,
                                                .limit = c->budget,
                                                .needed = amount,
                                                .status = (uint16_t)proto_code_http(code),
                                                .child = c->number,
                                                .set_aside = kept};
    return code;
}

enum proto_code core_path_check(const struct core_machine *m, struct core_command *x,
                                const struct core_path *path, int64_t amount, bool is_new,
                                enum proto_code code)
{
    struct proto_refused *named = &x->r->body.refused;
    for (uint32_t i = path->n; amount > 0 && i-- > 0;) {
        const int64_t headroom = headroom_in(path, i);
        if (code != PROTO_OK) /* A child's budget never resets. */
            named->reset_room = MIN(named->reset_room, MAX(headroom, 1));
        int64_t spared = 0;
        if (is_new)
            spared = spared_in(path, i);
        if (amount <= headroom - spared)
            continue;
        if (code != PROTO_OK &&
            headroom > named->limit - core_add_capped(named->spent, named->held))
            continue;
        code = refuse(x, path->e[i], kept_in(path, i), amount);
        if (m->group.level >= PROTO_LEVEL_GROWTH_ROOM)
            named->growth_room = spared;
    }
    return code;
}

void core_path_left(const struct core_path *path, struct core_budget_left *left)
{
    for (uint32_t i = path->n; i-- > 0;) {
        const int64_t room = MAX(headroom_in(path, i), 0);
        if (left->budget == 0 || room <= left->left)
            *left = (struct core_budget_left){
                .budget = PROTO_BUDGET_OF_CHILD, .limit = path->e[i]->budget, .left = room};
    }
}

int64_t core_path_unspent(const struct core_path *path)
{
    int64_t least = INT64_MAX;
    for (uint32_t i = 0; i < path->n; i++) {
        const struct core_child *c = path->e[i];
        const int64_t gone = core_add_capped(c->spent, c->unconfirmed);
        least = MIN(least, c->budget - core_add_capped(gone, kept_in(path, i)));
    }
    return least;
}

enum proto_code core_answer_child_quota(struct core_command *x, enum proto_child_bound bound,
                                        uint32_t limit)
{
    *x->r = (struct proto_result){.code = PROTO_QUOTA_EXCEEDED, .shape = PROTO_SHAPE_child_quota};
    x->r->body.child_quota = (struct proto_child_quota){(uint8_t)bound, limit};
    return PROTO_QUOTA_EXCEEDED;
}

/* ---- counting ---- */
/* What an event in the life of a hold adds to each child of its path. */
struct change {
    int64_t spent, held, unconfirmed, growing;
    int32_t holds, open;
    uint32_t calls, cut_short;
};

static void count_inside(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_child *top, const struct core_hold *h, int64_t more)
{
    core_aside_add(m, org_id, top->key, top->team, top->user, (struct core_aside){.running = more});
    for (unsigned i = 0; i < h->counters; i++) {
        struct core_counter *counter = core_counter_get(m, org_id, &h->counter[i]);
        if (!counter || core_hold_is_part(h, i))
            continue;
        counter->covered += more;
        core_touch(m, counter);
    }
}

static void count_in_path(struct core_machine *m, const struct proto_uuid *org_id,
                          const struct core_path *path, const struct change *by)
{
    for (uint32_t i = 0; i < path->n; i++) {
        struct core_child *c = path->e[i];
        const int64_t was_left = core_child_left(c);
        c->spent = core_add_capped(c->spent, by->spent);
        c->held += by->held;
        c->unconfirmed += by->unconfirmed;
        c->growing += by->growing;
        c->holds += (uint32_t)by->holds;
        c->open += (uint32_t)by->open;
        c->calls += by->calls;
        c->cut_short += by->cut_short;
        core_touch(m, c);
        if (c->queued)
            core_aside_tell_parent(m, org_id, c, core_child_left(c) - was_left);
    }
}

static void count(struct core_machine *m, const struct proto_uuid *org_id,
                  const struct core_path *path, const struct core_hold *h, const struct change *by)
{
    count_in_path(m, org_id, path, by);
    /* This ignores path->released, because a hold must leave the sums that it has entered. */
    if (by->held != 0 && core_path_top(path)->set_aside)
        count_inside(m, org_id, core_path_top(path), h, by->held);
}

static void count_for_hold(struct core_machine *m, const struct proto_uuid *org_id,
                           const struct core_hold *h, const struct change *by)
{
    struct core_path path;
    if (core_child_path(m, org_id, core_child_get(m, org_id, *core_hold_child(h)), &path))
        count(m, org_id, &path, h, by);
    else
        core_fail(m, -EIO, "a hold's child key is missing: the state is damaged");
}

void core_path_hold(struct core_machine *m, const struct proto_uuid *org_id,
                    const struct core_path *path, int64_t amount, struct core_hold *h)
{
    struct change by = {.held = amount, .holds = 1, .open = 1};
    if (h->grows)
        by.growing = amount;
    h->candidate |= CORE_HOLD_HAS_CHILD;
    *core_hold_child(h) = path->e[0]->number;
    count(m, org_id, path, h, &by);
}

void core_path_add(struct core_machine *m, const struct proto_uuid *org_id,
                   const struct core_hold *h, int64_t amount, int64_t growing)
{
    count_for_hold(m, org_id, h, &(struct change){.held = amount, .growing = growing});
}

void core_path_unconfirm(struct core_machine *m, const struct proto_uuid *org_id,
                         const struct core_hold *h)
{
    struct change by = {.unconfirmed = core_hold_amount(h), .open = -1};
    if (h->grows)
        by.growing = -core_hold_amount(h);
    count_for_hold(m, org_id, h, &by);
}

void core_path_add_unconfirmed(struct core_machine *m, const struct proto_uuid *org_id,
                               const struct core_hold *h, int64_t more)
{
    count_for_hold(m, org_id, h, &(struct change){.held = more, .unconfirmed = more});
}

void core_path_end(struct core_machine *m, const struct proto_uuid *org_id,
                   const struct core_hold *h, int64_t spent, const struct proto_command *end)
{
    const bool was_made = !end || end->head.kind != PROTO_CMD_release;
    struct change by = {
        .spent = spent, .held = -core_hold_amount(h), .holds = -1, .calls = was_made};
    if (end && end->head.kind == PROTO_CMD_settle)
        by.cut_short = end->body.settle.status == 402 || end->body.settle.status == 429;
    if (h->state == CORE_HOLD_UNCONFIRMED) {
        by.unconfirmed = by.held;
    } else {
        by.open = -1;
        if (h->grows)
            by.growing = by.held;
    }
    count_for_hold(m, org_id, h, &by);
}

void core_path_mark_write_off(struct core_machine *m, const struct proto_uuid *org_id,
                              const struct core_path *path, int64_t amount)
{
    for (uint32_t i = 0; i < path->n && amount != 0; i++) {
        const struct core_child *c = path->e[i];
        const struct core_child_write_off now = {
            .amount = MAX(core_child_written_off(m, org_id, c) + amount, 0),
            .keep_until_us = MAX(c->end_us, m->at.clock_us) + CORE_CHILD_WRITE_OFF_KEEP_US};
        struct core_key k;
        core_key_child(&k, CORE_TABLE_child_write_off, org_id, c->number);
        memcpy(core_put(m, &k, sizeof now), &now, sizeof now);
    }
}

void core_path_free(struct core_machine *m, const struct proto_uuid *org_id, uint64_t child,
                    int64_t amount, int64_t written_off)
{
    struct core_path path;
    if (!core_child_path(m, org_id, core_child_get(m, org_id, child), &path))
        return;
    count_in_path(m, org_id, &path, &(struct change){.spent = -amount});
    core_path_mark_write_off(m, org_id, &path, -written_off);
}

void core_path_refused(struct core_machine *m, const struct core_command *x, uint32_t calls)
{
    struct core_path path;
    if (core_child_check(m, &x->org_id, x->who.child, &path) != PROTO_OK)
        return;
    for (uint32_t i = 0; i < path.n; i++) {
        path.e[i]->refused += calls;
        core_touch(m, path.e[i]);
    }
}
